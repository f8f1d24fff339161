package topics

import (
	"fmt"
	"slices"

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

// showSickness gives the name of a topic the colour of its state. A sick reader colours the lag, and becomes the state unless the
// topic has a trouble of its own. The worse of both orders the row.
func showSickness(of tabular.Fields[columns.Topic], cells []ui.Cell, reader wording.SickReader) []ui.Cell {
	cell := func(title string) *ui.Cell {
		return &cells[slices.IndexFunc(of, func(f *tabular.Field[columns.Topic]) bool { return f.Title == title })]
	}
	state := cell(stateField.Title)
	if reader.Rank() > 0 {
		cell(columns.TopicLag.Title).Role = reader.Role
		if own := readerState(reader); own.Order < state.Order {
			if state.Role == themes.Bad || state.Role == themes.Warn {
				own.Text, own.Role = state.Text, state.Role
			}
			*state = own
		}
	}
	if state.Role == themes.Bad || state.Role == themes.Warn {
		cells[0].Role = state.Role
	}
	return cells
}

// readerState ranks an urgent finding between failing and under-replicated partitions, and a risk after them.
func readerState(reader wording.SickReader) ui.Cell {
	const maxName = 16 // a longer one would displace the figures of all topics
	name, verb := reader.Group, ": "
	if ui.Width(name) > maxName || name == "" {
		name = "group"
	}
	if reader.Kind == admin.Stuck || reader.Kind == admin.Behind {
		verb = " is "
	}
	return ui.Cell{Text: name + verb + string(reader.Kind), Role: reader.Role, Order: 0.5 - float64(reader.Rank())}
}
