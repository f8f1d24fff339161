package overview

import (
	"slices"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

const recordTail = "record of the problem"

// stuckRecord is the record that the group of the selected finding does not get past.
type stuckRecord struct {
	at   admin.Position // its topic is empty for none
	line ui.Line        // nil until it was read
}

// stuckAt returns the position of that record, but only if the findings have fetched it before, and so are allowed to.
func (s *Screen) stuckAt() (none admin.Position) {
	for _, f := range s.attention.selected() {
		g, isGroup := s.data.Snapshot.Group(f.Subject)
		if f.Kind != admin.Stuck || f.Record == nil || !isGroup || s.data.IsPast {
			continue
		}
		wasFetched := func(p admin.GroupLag) bool {
			return p.Partition == f.Record.Partition && p.Next.State == admin.NextFound
		}
		if slices.ContainsFunc(g.Of(f.Record.Topic), wasFetched) {
			return *f.Record
		}
	}
	return none
}

// readRecord requests the record once for each selection.
func (s *Screen) readRecord() []ui.Request {
	at := s.stuckAt()
	if at == s.attention.record.at {
		return nil
	}
	s.attention.record = stuckRecord{at: at}
	if at.Topic == "" {
		return []ui.Request{contract.Untail{Name: recordTail}}
	}
	return []ui.Request{contract.Tail{Name: recordTail, Spec: wording.RecordAt(at)}}
}

func (r *stuckRecord) update(msg any) {
	if b, ok := msg.(contract.Batch); ok && b.Name == recordTail && len(b.Records) > 0 {
		r.line = wording.RecordLine(&b.Records[0])
	}
}
