package placement

import (
	"cmp"
	"slices"

	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// totals returns the lines below the rows, the most important one first.
func (s *Screen) totals(g grid) []ui.Line {
	snapshot := s.data.Snapshot
	loads := snapshot.Loads()
	preferred := ui.Line{}.Dim("balanced")
	switch {
	case s.astray > 0:
		preferred = ui.Line{}.Add(themes.Warn, "leaders moved: "+human.Count(int64(s.astray))).Dim(ui.Keyed("; {E} elects"))
	case slices.ContainsFunc(s.brokers, func(c column) bool { return loads[c.id].Leads != c.preferred }):
		preferred = ui.Line{}.Dim("some are out of sync")
	}
	internal := ui.Plain("").Dim(failover.WithInternal(snapshot)) // a narrow map leaves out the second span
	stopping := ui.Line{}.Dim("partitions").Dim(" that stop if the broker fails")
	if s.supposes() { // the totals do not follow the preview
		internal = ui.Line{}.Dim("now").Dim(" (" + cmp.Or(failover.WithInternal(snapshot), "all topics") + ")")
		stopping = ui.Line{}.Dim("partitions").Dim(" that stop if that column's broker fails")
	}
	return []ui.Line{
		s.total(g, "leaders", human.Count, themes.Text, internal, func(c column) int64 { return int64(loads[c.id].Leads) }),
		s.total(g, "preferred", human.Count, themes.Dim, preferred, func(c column) int64 { return int64(c.preferred) }),
		s.total(g, "size", human.Memory, themes.Text, nil, func(c column) int64 {
			if b, ok := snapshot.Broker(c.id); ok {
				return b.LogBytes
			}
			return -1
		}),
		s.total(g, "at risk", human.Count, themes.Warn, stopping, func(c column) int64 {
			i := slices.IndexFunc(s.risks, func(r predict.Risk) bool { return r.Role() == "" && r.Brokers[0] == c.id })
			if s.down(c.id) {
				return notApplicable
			}
			if i < 0 || !s.risks[i].Harms() && s.risks[i].Unknown > 0 {
				return -1
			}
			return int64(s.risks[i].Offline + s.risks[i].NoWrites)
		}),
	}
}

// notApplicable is the value of a total that a stopped broker cannot have.
const notApplicable = -2

// total returns a value for each broker. If the numbers do not fit, it draws bars and gives their range. A negative value
// is unknown.
func (s *Screen) total(g grid, name string, format func(int64) string, role themes.Role, remark ui.Line, value func(column) int64) ui.Line {
	least, most, fits := int64(-1), int64(0), true
	for _, c := range s.brokers {
		if v := value(c); v >= 0 {
			if least < 0 || v < least {
				least = v
			}
			most, fits = max(most, v), fits && len(format(v)) < g.cell
		}
	}
	if !fits && role != themes.Dim {
		remark = append(ui.Line{}.Dim(format(least)+"-"+format(most)+" "), remark...)
	}
	return g.line(label(name), func(c column) (themes.Role, string) {
		switch v := value(c); {
		case v == notApplicable:
			return themes.Faint, "-"
		case v < 0:
			return themes.Faint, human.Unknown
		case v == 0:
			return themes.Dim, "0"
		case fits:
			return role, format(v)
		default:
			return role, ui.Trend([]float64{float64(v)}, float64(most), 1)
		}
	}, remark)
}
