package records

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// deadLetterKeys returns the keys for the selected record. They only have hints if it is a dead letter.
func (s *Screen) deadLetterKeys(r *records.Record) []ui.Key {
	letter, isDead := r.DeadLetter()
	original := ui.Key{Keys: "o", Does: "open the original of a dead letter", Hint: "original", Not: s.whyNoOriginal(letter)}
	original.Act = func() []ui.Request {
		original := fmt.Sprintf("%s/%d@%d", letter.Topic, letter.Partition, letter.Offset)
		return []ui.Request{ui.Open{Screen: contract.RecordsScreen, Arg: original}}
	}
	keys := []ui.Key{s.sendBackKey(func() []ui.Request { return s.askSendBack(r, letter) }), original, traceKey(r)}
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
		lines := func(width int) []ui.Line { return page{width: width}.textLines("header", letter.Trace, false) }
		return []ui.Request{ui.Ask{Overlay: &ui.Pager{Title: "Stack trace", Lines: lines, Copy: letter.Trace}}}
	}
	return k
}

func (s *Screen) whyNoOriginal(letter records.DeadLetter) string {
	if letter.Topic == "" || min(int64(letter.Partition), letter.Offset) < 0 {
		return "its headers do not name the original"
	}
	if s.data.Snapshot == nil {
		return "the topics are not known yet"
	}
	if _, ok := s.data.Snapshot.Topic(letter.Topic); !ok {
		return "there is no topic " + cellText(letter.Topic)
	}
	return ""
}

// openWanted opens the record that the name of the screen selects. It never opens another one instead.
func (s *Screen) openWanted() {
	if s.wanted == nil || len(s.rows) == 0 && !s.progress.Live {
		return
	}
	exists := len(s.rows) > 0 && s.rows[0].Offset == *s.wanted
	if s.open = exists && !s.isInList; !exists {
		const text = "%s/%d has no record at offset %d: it may have been deleted or compacted."
		s.startNote = fmt.Sprintf(text, s.topic, s.partitions[0], *s.wanted)
	}
	s.wanted = nil
}

func (s *Screen) sendBackKey(act func() []ui.Request) ui.Key {
	const does = "send dead letters back to their original topics"
	return ui.Key{Keys: "O", Does: does, Hint: "send back", Task: ui.Changing, Not: s.data.Access.NoWrites, Act: act}
}

func (s *Screen) askSendBack(r *records.Record, letter records.DeadLetter) []ui.Request {
	if len(s.marks) > 0 {
		return s.sendBackChosen(s.marks)
	}
	send := func(filter string) func() []ui.Request {
		return func() []ui.Request { return s.sendBack(filter) }
	}
	all := "all dead letters"
	if s.searchedFilter != "" {
		all = "all matches of the search"
	}
	return []ui.Request{ui.Ask{Overlay: ui.NewMenu("Send back", []ui.Key{
		{Keys: "r", Does: "this record", Act: func() []ui.Request { return s.sendBackChosen(map[identity]bool{identify(r): true}) }},
		{Keys: "c", Does: all + " with this cause", Act: send(s.narrowed(causePath + " == " + records.Literal(letter.Cause())))},
		{Keys: "a", Does: all, Act: send(s.searchedFilter)},
	})}}
}

// positionFilter returns a filter for exactly these records.
func positionFilter(chosen map[identity]bool) string {
	offsets := map[int32][]string{}
	for _, id := range slices.SortedFunc(maps.Keys(chosen), identity.compare) {
		offsets[id.partition] = append(offsets[id.partition], strconv.FormatInt(id.offset, 10))
	}
	var conditions []string
	for _, p := range slices.Sorted(maps.Keys(offsets)) {
		conditions = append(conditions, fmt.Sprintf("$partition == %d and ($offset | IN(%s))", p, strings.Join(offsets[p], ",")))
	}
	return strings.Join(conditions, " or ")
}

// sendBackChosen asks before it sends exactly these records.
func (s *Screen) sendBackChosen(chosen map[identity]bool) []ui.Request {
	return s.previewSendBack(positionFilter(chosen))
}

// sendBack asks before it sends the matches in the topic, or in the shown partition.
func (s *Screen) sendBack(filter string) []ui.Request {
	if s.latest {
		return []ui.Request{ui.Toast{Text: ui.Keyed("This would also send older values. Press {L} to show them first."), Role: themes.Warn}}
	}
	return s.previewSendBack(filter)
}

// previewSendBack continues an interrupted run with the same filter.
func (s *Screen) previewSendBack(filter string) []ui.Request {
	o := operate.CopyRecords{From: s.topic, Back: true}
	if filter != "" {
		o.Filters = []string{filter}
	}
	if len(s.partitions) == 1 {
		o.Filters = append(o.Filters, fmt.Sprint("$partition == ", s.partitions[0]))
	}
	title := "Send dead letters back"
	var warnings []ui.Caution
	if s.interrupted.Resume != "" && slices.Equal(o.Filters, s.interrupted.Filters) {
		o = s.interrupted
		title = "Continue to send dead letters back"
	} else if s.sentAt != "" {
		text := "You already sent dead letters from here at " + s.sentAt + ". If they match again, they are sent twice."
		warnings = []ui.Caution{{Text: text}}
	}
	const needless = "No matching record names an original topic."
	return []ui.Request{contract.Preview{Title: title, Verb: "Send back", Of: o, Warnings: warnings, Needless: needless}}
}

// noteSent remembers where an interrupted run can continue.
func (s *Screen) noteSent(done contract.Done) {
	o, ok := done.Action.(operate.CopyRecords)
	if !ok || !o.Back || o.From != s.topic {
		return
	}
	at := s.data.Local(done.At).Format("15:04:05")
	if partial, ok := errors.AsType[*operate.PartialCopy](done.Err); ok {
		o.Resume = partial.Rest.String()
		s.interrupted = o
		s.sentAt = at
		s.sentNote = "Sending back was interrupted. " + done.Result + " To continue, send the same selection again."
	} else if done.Err == nil {
		s.interrupted = operate.CopyRecords{}
		s.sentNote = "Sent back at " + at + ". " + done.Result + " The dead letters stay here."
		s.sentAt = at
		s.marks = nil
	}
}

// failure returns the root cause and the origin of a dead letter, or nothing for another record.
func (p page) failure() []ui.Line {
	letter, ok := p.record.DeadLetter()
	if !ok {
		return nil
	}
	lines := breakLine(highlight(ui.Styled(themes.Warn, ui.Clean(letter.Exception)), "header", p.filters), p.width, 2)
	if letter.Frame != "" {
		lines = append(lines, ui.Styled(themes.Dim, "  at "+letter.Frame))
	}
	origin := ui.Styled(themes.Dim, "  "+letter.Framework)
	if letter.Topic != "" {
		origin = origin.Dim(", from ").Text(cellText(letter.Topic))
	}
	if letter.Partition >= 0 && letter.Offset >= 0 {
		origin = origin.Text(fmt.Sprintf("/%d offset %s", letter.Partition, human.Count(letter.Offset)))
	}
	return append(lines, origin)
}
