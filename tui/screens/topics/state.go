package topics

import (
	"fmt"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/health"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// The columns that only the console has, because they need a history.
var (
	stateField = tabular.NewField(ui.Column{Title: "state", Kind: tabular.Verdict, Ranked: true, Min: 12, Watch: true},
		func(t *columns.Topic) ui.Cell { return stateOf(t.Totals(), t.Failure) })
	rateField = tabular.NewField(ui.Column{Title: "rate", Kind: tabular.Figure, Priority: 2, Min: 7},
		func(t *columns.Topic) ui.Cell { return wording.Rate(t.PerSecond, t.IsHot) })
)

// stateOf describes the problem of a topic. Worse problems have a lower order.
func stateOf(sum admin.Totals, f health.Count) ui.Cell {
	if sum.New > 0 && f.Partitions == 0 {
		f = health.Count{State: admin.Leaderless, Partitions: sum.New}
	}
	switch {
	case f.Partitions > 0:
		text := fmt.Sprintf("%d %s", f.Partitions, f.State.Predicate(f.Partitions))
		return ui.Cell{Text: text, Role: failover.ConditionRole(f.State), Order: float64(f.State.Rank() - len(admin.Conditions))}
	case sum.UnderReplicated > 0:
		return ui.Cell{Text: fmt.Sprintf("%d under-replicated", sum.UnderReplicated), Role: themes.Warn, Order: -1}
	case sum.Opaque > 0:
		return ui.Cell{Text: "replicas unknown", Role: themes.Dim, IsUnknown: true}
	}
	return ui.Cell{Text: "in sync", Role: themes.Dim}
}
