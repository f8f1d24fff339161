package group

import (
	"cmp"
	"fmt"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// next is the first record that the group has not committed in the selected partition. It is read on demand, or when the partition stands still.
type next struct {
	at      admin.Position // that was asked for; its topic is empty for none
	record  *records.Record
	problem string
	opens   bool // the user waits for the record
}

func (s *Screen) tailName() string { return "next of " + s.id }

// selected returns the selected partition, or nil.
func (s *Screen) selected() *admin.GroupLag {
	at, ok := admin.ParsePartition(s.tables[lagTab].Selection())
	if !ok || s.group == nil || s.tab != lagTab {
		return nil
	}
	rows := s.listed.Of(at.Topic)
	for i := range rows {
		if rows[i].Partition == at.Partition {
			return &rows[i]
		}
	}
	return nil
}

// position returns where the next record of the selected partition is, or why there is none.
func (s *Screen) position() (at admin.Position, not string) {
	p := s.selected()
	switch {
	case p == nil:
		return at, "first select a partition on the lag tab"
	case p.Committed < 0:
		return at, "the group has not committed an offset in " + p.At().String()
	case p.Lag <= 0 || p.Next.State == admin.NextNone:
		return at, "no unread record is known in " + p.At().String()
	}
	return admin.Position{TopicPartition: p.At(), Offset: max(p.FirstKept(), p.Next.Offset)}, ""
}

// standsStill reports whether the selected partition is worth reading without a key.
func (s *Screen) standsStill() bool {
	p := s.selected()
	return p != nil && !s.data.IsPast && (p.Next.State == admin.NextFound || p.Trend.Held >= admin.TrendOver)
}

// readNext returns the request for the next record if it is needed and was not asked for.
func (s *Screen) readNext(opens bool) []ui.Request {
	at, not := s.position()
	if not != "" || !opens && (!s.standsStill() || at == s.next.at) {
		return nil
	}
	if at == s.next.at && s.next.record != nil {
		return s.openNext()
	}
	s.next = next{at: at, opens: opens}
	return []ui.Request{contract.Tail{Name: s.tailName(), Spec: wording.RecordAt(at)}}
}

// onBatch takes the answer.
func (s *Screen) onBatch(b contract.Batch) []ui.Request {
	n := &s.next
	switch {
	case n.record != nil:
		return nil
	case len(b.Records) > 0:
		n.record = &b.Records[0]
	case b.Err != nil:
		n.problem = b.Err.Error()
	case b.Ended:
		n.problem = "there is no committed record yet"
	default:
		return nil
	}
	if !n.opens {
		return nil
	}
	if n.opens = false; n.record == nil {
		return []ui.Request{ui.Toast{Text: "The next record cannot be shown: " + n.problem + ".", Role: themes.Warn}}
	}
	return s.openNext()
}

// nextLine returns the next record in one line, or nil if it was not read.
func (s *Screen) nextLine() ui.Line {
	if at, not := s.position(); not != "" || at != s.next.at {
		return nil
	}
	var line ui.Line
	r := s.next.record
	if r == nil {
		return line.Add(themes.Faint, cmp.Or(s.next.problem, "reading"))
	}
	return wording.RecordLine(r)
}

// openNext opens the page of the record.
func (s *Screen) openNext() []ui.Request {
	place := fmt.Sprintf("%s@%d", s.next.at.TopicPartition, s.next.record.Offset)
	return []ui.Request{ui.Open{Screen: contract.RecordsScreen, Arg: place}}
}
