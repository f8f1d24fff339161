package ask

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// recordForm is the state of the form for a record.
type recordForm struct {
	data       contract.Data
	before     operate.Produce // has the values at the start
	ownTitle   string
	key, value *recordPart
}

// NewRecord opens a form to write a record.
func NewRecord(d contract.Data, topic string) []ui.Request {
	return Record(d, "", operate.Produce{Topic: topic}, sendAtOnce)
}

func sendAtOnce(o operate.Produce, _ *form.Form) ui.Request { return o }

// Record opens a form with the values of a record, as soon as its schemas are known. write returns the request for the typed one.
// Without a title, the form names where the record goes.
func Record(d contract.Data, title string, o operate.Produce, write func(operate.Produce, *form.Form) ui.Request) []ui.Request {
	read := contract.ReadOffers{Topic: o.Topic}
	if o.Record.Key != nil || o.Record.Value != nil {
		read.Like = &o.Record
	}
	read.Open = func(offers schemas.Offers) *form.Form {
		keyHeaders, valueHeaders, _ := schemas.SchemaHeaders(o.Record)
		r := recordForm{
			data: d, before: o, ownTitle: title,
			key:   newRecordPart("key", withOwnSchema(offers.Key, o.Record.Key, o.Record.KeyAs, keyHeaders), read.Like == nil),
			value: newRecordPart("value", withOwnSchema(offers.Value, o.Record.Value, o.Record.ValueAs, valueHeaders), read.Like == nil),
		}
		r.before.Partitioner = offers.Partitioner
		r.key.hasRegistry, r.value.hasRegistry = offers.HasRegistry, offers.HasRegistry
		return r.open(write)
	}
	return []ui.Request{contract.IfPermitted{Operation: o, Then: read}}
}

func (r recordForm) open(write func(operate.Produce, *form.Form) ui.Request) *form.Form {
	spec := form.Form{
		Title: r.title(r.before.Partition), Verb: "send", Repeats: true, Fields: r.fields(), OnChange: r.adapt,
		OnAnswer: func(_ *form.Form, answer any) {
			r.key.take(answer)
			r.value.take(answer)
		},
		Line: func(v form.Values) string {
			o, _ := r.read(v)
			return r.data.Line(operate.Outline{Produce: o})
		},
		Other: ui.Key{Keys: "ctrl+o", Hint: "editor", Own: true},
	}
	if warning := operate.WriteWarning(r.data.Snapshot, r.before.Topic); warning != "" {
		spec.PreviewHeight = 3
		spec.Preview = func(width, _ int) []ui.Line { return ui.Wrap(themes.Warn, ui.Clean(warning), width) }
	}

	dialog := form.New(spec)
	if verbs.NoClients(&r.data) == "" {
		repeat := func() []ui.Request { return r.askWriter(dialog.Values()) }
		dialog.Next = ui.Key{Keys: "ctrl+g", Hint: "send many", Own: true, Act: repeat}
	}
	dialog.Submit = func(v form.Values) ([]ui.Request, error) {
		o, err := r.read(v)
		if err == nil && v.Raw("key") == "" && v.Raw("value") == "" {
			err = errors.New("it has neither a key nor a value")
		}
		return []ui.Request{write(o, dialog)}, cmp.Or(err, r.checkKey(v))
	}
	dialog.Else = func(v form.Values) ([]ui.Request, error) {
		o, err := r.read(v)
		err = cmp.Or(err, r.key.checkChosen(v), r.value.checkChosen(v))
		return []ui.Request{contract.EditRecord{Produce: o, Form: dialog}}, err
	}
	return dialog
}

// askWriter opens the form for a client, with the typed record as its sample.
func (r recordForm) askWriter(v form.Values) []ui.Request {
	s := readSample(v)
	s.Subjects = schemas.Subjects{Key: r.key.chosenSubject(v), Value: r.value.chosenSubject(v)}
	writer := measure.Addition{Topic: r.before.Topic, IsWriter: true, Rate: defaultRate, Sample: &s}
	return clientOptions{data: r.data, proposed: writer, typedHeaders: v.Raw("headers")}.read()
}

func (r recordForm) fields() []form.Field {
	before := r.before.Record
	_, _, others := schemas.SchemaHeaders(before)
	partition := ""
	if r.before.Partition != nil {
		partition = fmt.Sprintf("%s/%d", r.before.Topic, *r.before.Partition)
	}
	value := before.Value
	if before.ValueAs.JSON != nil {
		value = indent(before.ValueAs.JSON)
	}

	const partitionWidth = 16
	now := r.data.Local(r.data.Now)
	return slices.Concat(
		r.key.fields(form.Field{Value: string(before.KeyAs.Of(before.Key)), Verbatim: true, Placeholder: "no key"}),
		r.value.fields(form.Field{
			Value: string(value), Multiline: true, Required: true, Placeholder: "a tombstone",
			Highlight: highlightJSON,
		}),
		[]form.Field{{
			Name: "headers", Value: formatHeaders(others), Verbatim: true, Placeholder: "none",
			Help:  `name=value; name=value. Quotes protect a value: type="text/plain; charset=utf-8"`,
			Check: func(text string) error { _, err := readHeaders(text); return err },
		}, {
			Name: "partition", Value: partition, Width: partitionWidth,
			Help:  "A number. Without one, the key chooses the partition, as in the topic's records.",
			Check: func(text string) error { _, err := r.readPartition(text); return err },
		}, {
			Name: "time", Beside: true, Placeholder: "now",
			Help:  r.data.WithZone(TimeFormats, now) + ", or 10m for 10 minutes ago",
			Check: func(text string) error { _, err := r.readTime(text); return err },
		}})
}

func (r recordForm) adapt(f *form.Form, changed string) []ui.Request {
	requests := slices.Concat(r.key.adapt(f, changed), r.value.adapt(f, changed))
	f.Field("partition").Placeholder = r.defaultPartition(f.Values())
	f.Field("headers").Note = countHeaders(f.Field("headers").Text())
	partition, _ := r.readPartition(f.Values().Get("partition"))
	f.Title = r.title(partition)
	return requests
}

// title names the partition that the form has now, which need not be the proposed one.
func (r recordForm) title(partition *int32) string {
	target := r.before.Topic
	if partition != nil {
		target = admin.TopicPartition{Topic: target, Partition: *partition}.String()
	}
	return cmp.Or(r.ownTitle, "Produce one record into "+target)
}

// defaultPartition describes where the record goes if the user names no partition.
func (r recordForm) defaultPartition(v form.Values) string {
	key := v.Raw("key")
	if original := r.before.Original; original != nil && key == string(original.KeyAs.Of(original.Key)) {
		return fmt.Sprintf("%d, as before", original.Partition)
	}
	if key == "" {
		return "any"
	}
	if count := r.partitions(); count > 0 && r.key.template(v) == nil {
		return fmt.Sprintf("%d (from the key)", r.before.Partitioner.Partition([]byte(key), count))
	}
	return "from the key"
}

// checkKey refuses a record that the broker would reject for its missing key.
func (r recordForm) checkKey(v form.Values) error {
	t, exists := cmp.Or(r.data.Snapshot, &admin.Snapshot{}).Topic(r.before.Topic)
	if exists && t.IsCompacted() && v.Raw("key") == "" {
		return fmt.Errorf("%s is compacted, so each record needs a key: type one", t.Name)
	}
	return nil
}

// partitions returns 0 if their number is unknown.
func (r recordForm) partitions() int {
	if t, exists := cmp.Or(r.data.Snapshot, &admin.Snapshot{}).Topic(r.before.Topic); exists {
		return len(t.Partitions)
	}
	return 0
}

func (r recordForm) read(v form.Values) (operate.Produce, error) {
	o := operate.Produce{Topic: r.before.Topic, Original: r.before.Original, Partitioner: r.before.Partitioner}
	key, value := r.key.read(v), r.value.read(v)
	o.Record = records.Record{Key: key.data, KeyAs: key.as, Value: value.data, ValueAs: value.as}
	o.Subjects = schemas.Subjects{Key: key.subject, Value: value.subject}

	headers, wrongHeaders := readHeaders(v.Raw("headers"))
	o.Record.Headers = slices.Concat(headers, key.headers, value.headers)
	var wrongPartition, wrongTime error
	o.Partition, wrongPartition = r.readPartition(v.Get("partition"))
	o.Record.Time, wrongTime = r.readTime(v.Get("time"))
	return o, cmp.Or(wrongHeaders, wrongPartition, wrongTime)
}

func (r recordForm) readPartition(text string) (*int32, error) {
	if text = strings.TrimSpace(text); text == "" {
		return nil, nil
	}
	topic := r.before.Topic
	n, err := strconv.ParseUint(strings.TrimPrefix(text, topic+"/"), 10, 31)
	if err != nil {
		return nil, fmt.Errorf("%q is not a partition of %s", text, topic)
	}
	if count := r.partitions(); count > 0 && int(n) >= count {
		return nil, fmt.Errorf("%s has no partition %d, only 0 to %d", topic, n, count-1)
	}
	return new(int32(n)), nil
}

func (r recordForm) readTime(text string) (time.Time, error) {
	if text = strings.TrimSpace(text); text == "" {
		return time.Time{}, nil
	}
	return human.ParseTime(text, r.data.Local(r.data.Now))
}

// TimeFormats are the ways to type a time, for the help of a field.
const TimeFormats = "hh:mm, or YYYY-MM-DD hh:mm:ss"
