package recording

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/stored"
)

// snapshotMigrations get a shallow copy. They must clone what they change, because the next difference applies to the original.
var snapshotMigrations = []stored.Migration[admin.Snapshot]{
	{To: 13, Apply: addFirstLook},
	{To: 12, Apply: forEachFinding(boundBeginning)},
	{To: 12, Apply: forEachFinding(renameFullDisk)},
}

// migrate returns the moment of a block in today's form.
func (b block) migrate(m Moment) Moment {
	if m.Snapshot != nil {
		m.Snapshot = new(*m.Snapshot)
		stored.Migrate(b.format, m.Snapshot, snapshotMigrations...)
	}
	return m
}

// addFirstLook notes when the observer began. Whatever its histories date at that time had begun before. Format 12 stored only the
// number of looks.
func addFirstLook(s *admin.Snapshot) {
	if len(s.Looks) == 0 && !s.Observed.IsZero() {
		s.Looks = admin.Looks{s.Observed}
	}
}

func forEachFinding(change func(*admin.Finding)) func(*admin.Snapshot) {
	return func(s *admin.Snapshot) {
		for _, list := range []*[]admin.Finding{&s.Judgement.Findings, &s.Judgement.Unchecked} {
			*list = slices.Clone(*list)
			for i := range *list {
				change(&(*list)[i])
			}
		}
	}
}

// boundBeginning makes a time without a kind a bound, because it may be the time at which kdrill first looked.
func boundBeginning(f *admin.Finding) { f.SinceKind = cmp.Or(f.SinceKind, admin.Before) }

// renameFullDisk gives a broker's full disk its own kind.
func renameFullDisk(f *admin.Finding) {
	if f.Kind == admin.Skewed && strings.HasPrefix(f.Subject, "broker-") {
		f.Kind = admin.Full
	}
	if id, isOfDisk := strings.CutPrefix(f.CausedBy, "skewed:broker-"); isOfDisk {
		f.CausedBy = "full:broker-" + id
	}
}
