package records

import (
	"errors"
	"fmt"
	"slices"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/detail"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/screens/records/table"
	"kdrill/tui/widgets/ui"
)

// deadLetters sends dead letters back to their topics, and remembers the last run.
type deadLetters struct {
	interrupted operate.CopyRecords // continues sending them back
	note        string
	sentAt      string // the time of the last run, empty before the first one
}

// keys returns the keys for the selected record. They only have hints if it is a dead letter.
func (dl *deadLetters) keys(r *records.Record, marked marks, ses *session.Session, d *contract.Data) []ui.Key {
	letter, isDead := r.DeadLetter()
	original := ui.Key{Keys: "o", Does: "open the original of a dead letter", Hint: "original", Not: whyNoOriginal(letter, d)}
	original.Act = func() []ui.Request {
		original := fmt.Sprintf("%s/%d@%d", letter.Topic, letter.Partition, letter.Offset)
		return []ui.Request{ui.Open{Screen: contract.RecordsScreen, Arg: original}}
	}
	sendBack := sendBackKey(d, func() []ui.Request { return dl.askSendBack(r, letter, marked, ses) })
	keys := []ui.Key{sendBack, original, traceKey(r)}
	if !isDead {
		for i := range keys {
			keys[i].Hint = ""
			keys[i].Not = "this record is not a dead letter"
		}
	}
	return keys
}

func traceKey(r *records.Record) ui.Key {
	letter, _ := r.DeadLetter()
	k := ui.Key{Does: "show the stack trace of a dead letter"}
	if letter.Trace == "" {
		k.Not = "its headers have no stack trace"
		return k
	}
	k.Keys = "d"
	k.Hint = "stack trace"
	k.Act = func() []ui.Request {
		lines := func(width int) []ui.Line { return detail.TraceLines(letter.Trace, width) }
		return []ui.Request{ui.Ask{Overlay: &ui.Pager{Title: "Stack trace", Lines: lines, Copy: letter.Trace}}}
	}
	return k
}

func whyNoOriginal(letter records.DeadLetter, d *contract.Data) string {
	if letter.Topic == "" || min(int64(letter.Partition), letter.Offset) < 0 {
		return "its headers do not name the original"
	}
	if d.Snapshot == nil {
		return "the topics are not known yet"
	}
	if _, ok := d.Snapshot.Topic(letter.Topic); !ok {
		return "there is no topic " + entry.CellText(letter.Topic)
	}
	return ""
}

func sendBackKey(d *contract.Data, act func() []ui.Request) ui.Key {
	const does = "send dead letters back to their original topics"
	return ui.Key{Keys: "O", Does: does, Hint: "send back", Task: ui.Changing, Not: d.Access.NoWrites, Act: act}
}

func (dl *deadLetters) askSendBack(r *records.Record, letter records.DeadLetter, marked marks, ses *session.Session) []ui.Request {
	if len(marked) > 0 {
		return dl.previewSendBack(marked.positionFilter(), ses)
	}
	send := func(filter string) func() []ui.Request {
		return func() []ui.Request { return dl.sendBack(filter, ses) }
	}
	onlyThis := marks{entry.IDOf(r): *r}.positionFilter()
	all := "all dead letters"
	if ses.Filter != "" {
		all = "all matches of the search"
	}
	return []ui.Request{ui.Ask{Overlay: ui.NewMenu("Send back", []ui.Key{
		{Keys: "r", Does: "this record", Act: func() []ui.Request { return dl.previewSendBack(onlyThis, ses) }},
		{Keys: "c", Does: all + " with this cause", Act: send(ses.Narrowed(table.CausePath + " == " + records.Literal(letter.Cause())))},
		{Keys: "a", Does: all, Act: send(ses.Filter)},
	})}}
}

// sendBack asks before it sends the matches in the topic, or in the shown partition.
func (dl *deadLetters) sendBack(filter string, ses *session.Session) []ui.Request {
	if ses.Latest {
		return []ui.Request{ui.Toast{Text: ui.Keyed("This would also send older values. Press {L} to show them first."), Role: themes.Warn}}
	}
	return dl.previewSendBack(filter, ses)
}

// previewSendBack continues an interrupted run with the same filter.
func (dl *deadLetters) previewSendBack(filter string, ses *session.Session) []ui.Request {
	o := operate.CopyRecords{From: ses.Topic, Back: true}
	if filter != "" {
		o.Filters = []string{filter}
	}
	if len(ses.Partitions) == 1 {
		o.Filters = append(o.Filters, fmt.Sprint("$partition == ", ses.Partitions[0]))
	}
	title := "Send dead letters back"
	var warnings []ui.Caution
	if dl.interrupted.Resume != "" && slices.Equal(o.Filters, dl.interrupted.Filters) {
		o = dl.interrupted
		title = "Continue to send dead letters back"
	} else if dl.sentAt != "" {
		text := "You already sent dead letters from here at " + dl.sentAt + ". If they match again, they are sent twice."
		warnings = []ui.Caution{{Text: text}}
	}
	const needless = "No matching record names an original topic."
	return []ui.Request{contract.Preview{Title: title, Verb: "Send back", Of: o, Warnings: warnings, Needless: needless}}
}

// noteSent remembers where an interrupted run can continue. It reports whether a run has sent all records of the topic that it was given.
func (dl *deadLetters) noteSent(done contract.Done, topic string, d *contract.Data) (isComplete bool) {
	o, ok := done.Action.(operate.CopyRecords)
	if !ok || !o.Back || o.From != topic {
		return false
	}
	at := d.Local(done.At).Format("15:04:05")
	if partial, ok := errors.AsType[*operate.PartialCopy](done.Err); ok {
		o.Resume = partial.Rest.String()
		dl.interrupted = o
		dl.sentAt = at
		dl.note = "Sending back was interrupted. " + done.Result + " To continue, send the same selection again."
	} else if done.Err == nil {
		dl.interrupted = operate.CopyRecords{}
		dl.note = "Sent back at " + at + ". " + done.Result + " The dead letters stay here."
		dl.sentAt = at
		return true
	}
	return false
}
