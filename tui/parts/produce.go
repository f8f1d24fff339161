package parts

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// EditRecord opens a record in the user's editor, and then asks whether to write it. If the result is no record, the form opens again.
type EditRecord struct {
	operate.Produce
	Form  *ui.Form
	Again bool // the user has edited it before
}

// AskEdited asks before it writes a record from the editor, or shows why this failed. The changes are only lost if the user cancels.
func AskEdited(d Data, o operate.Produce, failed error) ui.Ask {
	body := ui.Wrap(themes.Text, records.Text(records.Head(o.Record.ValueAs.Of(o.Record.Value), 400)), 60)
	if failed != nil {
		body = append(append(body, nil), ui.Wrap(themes.Bad, failed.Error(), 60)...)
	}
	return ui.Ask{Overlay: &ui.Confirm{
		Title: "Write the record into " + o.Topic, Same: d.Line(o), Choices: []ui.Choice{{Name: "Write it", Act: o}},
		Body: body, Cancel: "Edit again", First: EditRecord{Produce: o, Again: true},
	}}
}

// AskProduce opens a form to write a record.
func AskProduce(d Data, topic string) []ui.Request {
	return AskAgain(d, "Produce one record into "+topic, operate.Produce{Topic: topic})
}

// AskAgain opens a form to write a record, with the values of another one.
func AskAgain(d Data, title string, o operate.Produce) []ui.Request {
	return AskRecord(d, title, o, func(o operate.Produce, _ *ui.Form) ui.Request { return o })
}

// AskRecord is [AskAgain] with a function that returns the request for the typed record.
func AskRecord(d Data, title string, o operate.Produce, write func(operate.Produce, *ui.Form) ui.Request) []ui.Request {
	var headers []string
	for _, h := range o.Record.Headers {
		headers = append(headers, h.Key+"="+string(h.Value))
	}
	partition := ""
	if o.Partition != nil {
		partition = fmt.Sprintf("%s/%d", o.Topic, *o.Partition)
	}
	partitionHelp := "empty: chosen by key, or any"
	if o.Original != nil {
		partitionHelp = fmt.Sprintf("empty: %d as before, or chosen by key if you change the key", o.Original.Partition)
	}
	now := d.Local(d.Now)
	timeHelp := d.WithZone("empty: now; 15:04, 2006-01-02 15:04:05", now) + ", or 10m for 10 minutes ago"
	read := func(v []string) (operate.Produce, error) { return readRecord(o, v, now) }
	checked := func(i int) func(string) error {
		return func(text string) error {
			v := make([]string, 5)
			v[i] = text
			_, err := read(v)
			return err
		}
	}
	var form *ui.Form
	form = ui.NewForm(ui.Form{
		Title: title,
		Verb:  "send",
		Fields: []ui.Field{
			{Name: "key", Value: string(o.Record.KeyAs.Of(o.Record.Key)), Verbatim: true, Help: "empty: no key"},
			{Name: "value", Value: string(o.Record.ValueAs.Of(o.Record.Value)), Verbatim: true, Help: "empty: a tombstone, which deletes the key in a compacted topic"},
			{Name: "headers", Value: strings.Join(headers, "; "), Verbatim: true, Help: "name=value; name=value", Check: checked(2)},
			{Name: "partition", Value: partition, Help: partitionHelp, Check: checked(3)},
			{Name: "time", Help: timeHelp, Check: checked(4)},
		},
		Line: func(v []string) string { o, _ := read(v); return d.Line(o) },
		Submit: func(v []string) ([]ui.Request, error) {
			o, err := read(v)
			if err == nil && v[0] == "" && v[1] == "" {
				err = errors.New("it has neither a key nor a value")
			}
			return []ui.Request{write(o, form)}, err
		},
		Other: ui.Key{Keys: "ctrl+o", Hint: "$EDITOR", Own: true},
		Else: func(v []string) ([]ui.Request, error) {
			o, err := read(v)
			return []ui.Request{EditRecord{Produce: o, Form: form}}, err
		},
	})
	return AskIfPermitted(o, form)
}

// readRecord parses the values: key, value, headers, partition, time. The record keeps the schemas of the previous one.
func readRecord(before operate.Produce, v []string, now time.Time) (o operate.Produce, err error) {
	o.Topic = before.Topic
	o.Original = before.Original
	if v[0] != "" {
		o.Record.Key = []byte(v[0])
	}
	if v[1] != "" {
		o.Record.Value = []byte(v[1])
	}
	if as := before.Record.KeyAs; as.JSON != nil && v[0] != "" {
		o.Record.KeyAs = records.Encoded(o.Record.Key, as.Schema)
	}
	if as := before.Record.ValueAs; as.JSON != nil && v[1] != "" {
		o.Record.ValueAs = records.Encoded(o.Record.Value, as.Schema)
	}
	o.Record = o.Record.Instead(before.Record)
	for pair := range strings.SplitSeq(v[2], "; ") {
		name, value, ok := strings.Cut(pair, "=")
		if pair == "" {
			continue
		}
		if !ok || name == "" {
			return o, fmt.Errorf("%q is not name=value", pair)
		}
		o.Record.Headers = append(o.Record.Headers, records.Header{Key: name, Value: []byte(value)})
	}
	if v[3] != "" {
		n, err := strconv.ParseUint(strings.TrimPrefix(strings.TrimSpace(v[3]), o.Topic+"/"), 10, 31)
		if err != nil {
			return o, fmt.Errorf("%q is not a partition of %s", v[3], o.Topic)
		}
		o.Partition = new(int32(n))
	}
	if v[4] != "" {
		o.Record.Time, err = records.ParseTime(strings.TrimSpace(v[4]), now)
	}
	return o, err
}
