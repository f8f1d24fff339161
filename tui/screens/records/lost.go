package records

import (
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// noteResent marks the lost record that an action has written again.
func noteResent(ses *session.Session, done contract.Done) {
	o, isProduce := done.Action.(operate.Produce)
	if isProduce && done.Err == nil && o.Topic == ses.Topic && o.Original != nil && o.Record.Value != nil {
		ses.Lost.NoteResent(o.Original)
	}
}

func (l *list) listsLost(r *records.Record, ses *session.Session, bar *filterBar) bool {
	if l.onlyLost {
		return true
	}
	if bar.skipsLost(ses.Filter) {
		return ses.Lost.WasFound(r)
	}
	return bar.matchesQuickly(r)
}

// countFound returns the number of matches of the search, including the lost ones.
func (l *list) countFound(ses *session.Session) int64 {
	n := ses.Found
	for i := 0; i < len(l.rows) && len(ses.Lost.Records) > 0; i++ {
		if ses.Lost.Has(l.rows[i]) {
			n++
		}
	}
	return n
}

// lostKey lists only the lost records, which a busy topic soon leaves far behind.
func (s *Screen) lostKey() ui.Key {
	k := ui.Key{Keys: "F", Does: "show only the lost records, or all", Hint: "list lost", Act: s.toggleOnlyLost}
	switch {
	case s.list.onlyLost:
		k.Hint = "list all"
	case len(s.session.Lost.Records) == 0 || s.session.Latest:
		k.Not = "no listed record is lost"
	}
	return k
}

// lostCount is the part of the title about lost records.
func lostCount(ses *session.Session) ui.Line {
	n := len(ses.Lost.Records)
	if n == 0 {
		return nil
	}
	return ui.Styled(themes.Bad, human.Plural(n, "lost row")).Gap(2)
}

func lostNote(r *records.Record, ses *session.Session) ui.Line {
	if !ses.Lost.Has(r) {
		return nil
	}
	return ui.Styled(themes.Bad, ses.Lost.StateOf(r)).Dim(ui.Keyed(": press {a} to resend, {w} to save"))
}

func (l *list) unsearchedNote(ses *session.Session, bar *filterBar) string {
	if !bar.skipsLost(ses.Filter) || ses.Lost.WereAllFound() || l.onlyLost {
		return ""
	}
	return ui.Keyed("This search skips lost records. {F} lists them.")
}

// withLost returns the rows with the matching lost records at their former places.
func (l *list) withLost(ses *session.Session, bar *filterBar) []*records.Record {
	rows := l.rows
	if len(ses.Lost.Records) == 0 || ses.Latest {
		return rows
	}
	all := make([]*records.Record, 0, len(rows)+len(ses.Lost.Records))
	for i := range ses.Lost.Records {
		r := &ses.Lost.Records[i]
		if !l.listsLost(r, ses, bar) {
			continue
		}
		for len(rows) > 0 && precedes(rows[0], r) {
			all = append(all, rows[0])
			rows = rows[1:]
		}
		all = append(all, r)
	}
	return append(all, rows...)
}

func precedes(kept, lost *records.Record) bool {
	if kept.Partition == lost.Partition {
		return kept.Offset < lost.Offset && kept.LeaderEpoch <= lost.LeaderEpoch
	}
	return !kept.Seen.After(lost.Seen)
}
