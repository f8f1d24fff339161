package recording

import (
	"path/filepath"
	"slices"
	"time"

	"kdrill/admin"
)

// LastKnown returns the last snapshot up to a time that shows which replicas have all records, or nil.
//
// When the last member leaves an ISR, it takes a further request to learn the eligible replicas. If the remaining brokers end before they
// answer, the reading before is the better one.
func LastKnown(dir string, until time.Time) *admin.Snapshot {
	const maxReadings = 10
	newest := lastWithTopics(dir, until)
	for s, readings := newest, 0; s != nil && readings < maxReadings; readings++ {
		if !slices.ContainsFunc(s.Topics, lacksEligible) {
			return s
		}
		s = lastWithTopics(dir, s.TopicsAt.Add(-time.Millisecond))
	}
	return newest
}

func lacksEligible(t *admin.Topic) bool {
	return t.Totals().Offline > 0 && slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool {
		isOutdated := p.Eligible == nil || p.Eligible.LastLeader < 0 && len(p.Eligible.Replicas) > 0
		return p.Offline() && len(p.ISR) == 0 && !p.IsUnread() && isOutdated
	})
}

// lastWithTopics skips the files of supervisors that have started while no broker answered.
func lastWithTopics(dir string, until time.Time) *admin.Snapshot {
	if dir == "" {
		return nil
	}

	parts, _ := filesIn(filepath.Join(dir, Folder))
	for _, p := range slices.Backward(parts) {
		f := &file{path: p.path}
		if _, err := f.scan(true); err != nil {
			continue
		}
		last := len(f.blocks) - 1
		for last >= 0 && f.blocks[last].at.After(until) {
			last--
		}
		if last < 0 {
			continue
		}
		if m, err := f.moment(last); err == nil && m.Snapshot != nil && !m.Snapshot.TopicsAt.IsZero() {
			return m.Snapshot
		}
	}
	return nil
}
