package records

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// notEdited returns why the selected record cannot be edited and sent again, empty if it can.
func (s *Screen) notEdited() string {
	r := s.list.selected()
	switch {
	case s.data.Access.NoWrites != "":
		return s.data.Access.NoWrites
	case r.Value == nil:
		return ui.Keyed("it is a tombstone: {D} writes one")
	case r.Cut != (records.Cut{}) || len(r.Value) > entry.MaxShown:
		return "it is too large for the editor: use kdrill copy to send it whole"
	case strings.HasPrefix(s.session.TopicOf(r), "__"):
		return "this is an internal topic of Kafka"
	}
	return ""
}

// fitsForm reports whether the fields of a form can hold a record without changing it.
func fitsForm(r *records.Record) bool {
	ofKey, ofValue, headers := schemas.SchemaHeaders(*r) // the form keeps the first two with their schemas
	lacksSchema := len(ofKey) > 0 && r.KeyAs.JSON == nil || len(ofValue) > 0 && r.ValueAs.JSON == nil
	isOdd := func(h records.Header) bool {
		return h.Value == nil || !inLine(h.Value) || strings.Contains(h.Key, "=") || strings.Contains(string(h.Value), "; ")
	}
	if lacksSchema || slices.ContainsFunc(headers, isOdd) {
		return false
	}
	value := strings.NewReplacer("\n", " ", "\t", " ").Replace(string(r.ValueAs.Of(r.Value))) // its field has several lines
	return value != "" && inLine([]byte(value)) && inLine(r.KeyAs.Of(r.Key))
}

// inLine reports whether a text fits into a single line of input.
func inLine(text []byte) bool { return ui.Clean(string(text)) == string(text) }

// another returns a copy of the selected record.
func (s *Screen) another() operate.Produce {
	r := s.list.selected()
	return operate.Produce{
		Topic:    s.session.TopicOf(r),
		Record:   records.Record{Key: r.Key, Value: r.Value, Headers: r.Headers, KeyAs: r.KeyAs, ValueAs: r.ValueAs},
		Original: s.original(),
	}
}

// original returns the key and the position of the selected record.
func (s *Screen) original() *records.Record {
	r := s.list.selected()
	return &records.Record{
		Topic: r.Topic, Partition: r.Partition, Offset: r.Offset, LeaderEpoch: r.LeaderEpoch, Time: r.Time, Key: r.Key, KeyAs: r.KeyAs,
	}
}

// again opens a form with the selected record. If the record does not fit, it offers to send it unchanged.
func (s *Screen) again() []ui.Request {
	r := s.list.selected()
	o := s.another()
	title := fmt.Sprintf("Send %s/%d offset %d again", o.Topic, r.Partition, r.Offset)
	if fitsForm(r) {
		return s.askProduce(title, o)
	}
	text := ui.Keyed("Its key, its value or a header does not fit into a line of text. To change the record, cancel and press {e}.")
	return verbs.AskIfPermitted(o, &ui.Confirm{
		Title: title, Same: s.data.Line(o), Body: ui.Wrap(themes.Text, text, 54),
		Choices: []ui.Choice{{Name: "Send it unchanged", Act: o}},
	})
}

// edit opens the selected record in an editor.
func (s *Screen) edit() []ui.Request {
	o := s.another()
	return []ui.Request{contract.IfPermitted{Operation: o, Then: contract.EditRecord{Produce: o}}}
}

func (s *Screen) notTombstone() string {
	if r := s.list.selected(); s.data.Access.NoWrites == "" && (r.Key == nil || r.Cut.Key > 0) {
		return "it has no key, or a key that is too large"
	}
	return s.data.Access.NoWrites
}

// tombstone asks before it deletes the key of the selected record from a compacted topic.
func (s *Screen) tombstone() []ui.Request {
	r := s.list.selected()
	ofKey, _, _ := schemas.SchemaHeaders(*r) // without them, the key would get its id in front, and be another key
	onlyKey := records.Record{Key: r.Key, KeyAs: r.KeyAs, Headers: ofKey}
	o := operate.Produce{Topic: s.session.TopicOf(r), Record: onlyKey, Original: s.original()}
	return verbs.AskIfPermitted(o, &ui.Confirm{
		Title: "Write a tombstone for the key " + records.Text(records.Head(o.Record.Key, 40)), Same: s.data.Line(o),
		Body: []ui.Line{
			ui.Plain(fmt.Sprintf("In a compacted topic, this deletes the key from partition %d.", o.Original.Partition)),
			ui.Plain("Consumers get a record without a value."),
		},
		Choices: []ui.Choice{{Name: "Write it", Act: o}},
	})
}
