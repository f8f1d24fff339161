package columns

import (
	"time"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Group is a row of the list of groups.
type Group struct {
	*admin.Group
	Snapshot  *admin.Snapshot
	Now       time.Time
	LastEntry inspect.LastEntry // zero unless Kafka's log has dated its end

	HasShortState bool
	Trend, Note   ui.Cell // only the console has the history for them
}

// The columns of groups.
var (
	GroupName = ui.NewField(ui.Column{Title: "group", Kind: tabular.Name, Min: 20, Fill: true},
		func(g *Group) ui.Cell { return ui.Cell{Text: g.ID, Role: themes.Strong} })
	GroupType = ui.NewField(ui.Column{Title: "type", Min: 7, Priority: 6},
		func(g *Group) ui.Cell { return ui.Cell{Text: g.Type, Role: themes.Dim} })
	GroupState = ui.NewField(ui.Column{Title: "state", Min: wording.StateWidth, Priority: 2, Watch: true}, (*Group).stateCell)
	Members    = ui.NewField(ui.Column{Title: "members", Kind: tabular.Figure, Watch: true, Priority: 3},
		func(g *Group) ui.Cell {
			return ui.Cell{Text: human.Count(g.MemberCount()), Order: float64(g.MemberCount())}
		})
	GroupPartitions = ui.NewField(ui.Column{Title: "partitions", Kind: tabular.Figure, Priority: 5}, func(g *Group) ui.Cell {
		n := len(g.Snapshot.WithAllPartitions(g.Group).Partitions)
		return ui.Cell{Text: human.Count(int64(n)), Role: themes.Dim, Order: float64(n)}
	})
	GroupLag = ui.NewField(ui.Column{Title: "lag", Kind: tabular.Figure, Min: 8}, func(g *Group) ui.Cell {
		return ui.Cell{Text: phrases.Behind(g.Group), Order: float64(g.Lag), IsLowerLimit: g.MaybeUnread > 0}
	})
	Behind = ui.NewField(ui.Column{Title: "behind", Kind: tabular.Figure, Unit: tabular.Seconds, Min: 6, Priority: 2},
		func(g *Group) ui.Cell { return wording.Delay(g.Delay()) })
	Trend    = ui.NewField(ui.Column{Title: "trend", Kind: tabular.Verdict, Min: 8}, func(g *Group) ui.Cell { return g.Trend })
	Inactive = ui.NewField(ui.Column{Title: "inactive for", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: 1},
		(*Group).inactiveCell)
	ReadRate = ui.NewField(ui.Column{Title: "read rate", Kind: tabular.Figure, Priority: 2},
		func(g *Group) ui.Cell {
			return ui.Cell{Text: human.Rate(g.PerSecond), Role: themes.Dim, Order: g.PerSecond}
		})
	Coordinator = ui.NewField(ui.Column{Title: "coordinator", Watch: true, Min: 9, Priority: 4},
		func(g *Group) ui.Cell { return ui.Cell{Text: admin.NodeName(g.Coordinator), Role: themes.Dim} })
	Reader    = ui.NewField(tabular.Text.Titled("reader"), func(g *Group) ui.Cell { return ui.Cell{Text: g.ReaderState().String()} })
	GroupNote = ui.NewField(ui.Column{Priority: 1}, func(g *Group) ui.Cell { return g.Note })
)

// stateCell colours a state. A group that rebalances consumes nothing; a group without members is normal.
func (g *Group) stateCell() ui.Cell {
	cell := ui.Cell{Text: g.State, Role: themes.Warn}
	if g.HasShortState {
		cell.Text = wording.State(g.Group)
	}
	switch g.State {
	case "Stable":
		cell.Role = themes.Text
	case "Dead", "Empty":
		cell.Role = themes.Faint
	}
	return cell
}

// IsInactive reports whether a group is known to have no readers.
func (g *Group) IsInactive() bool { return g.Error == "" && len(g.Members) == 0 && !g.HasReaders() }

// LacksLastEntry reports whether only Kafka's log can date the end of a group.
func (g *Group) LacksLastEntry() bool {
	return g.IsInactive() && g.History.ActiveAt.IsZero() && g.LastEntry.At.IsZero()
}

// InactiveSince returns when a group was last at work. It is zero for one that works, or was not observed.
func (g *Group) InactiveSince() admin.Beginning {
	entry, h := g.LastEntry, &g.History
	if entry.At.After(g.At) { // the user looks at an earlier moment
		entry = inspect.LastEntry{}
	}
	switch {
	case !g.IsInactive():
		return admin.Beginning{}
	case h.ActiveAt.After(entry.At):
		return admin.InferredBetween(h.ActiveAt, h.ActiveAt)
	case entry.IsExact:
		return admin.InferredBetween(entry.At, entry.At)
	case !entry.At.IsZero():
		return admin.InferredBetween(entry.At, g.At)
	}
	return admin.BeganBefore(h.Since)
}

// inactiveCell returns for how long a group has been inactive. A plus marks a lower limit.
func (g *Group) inactiveCell() ui.Cell {
	since := g.InactiveSince()
	at, before, after := since.Earliest, "", ""
	switch {
	case since.Latest.IsZero():
		return ui.Cell{Order: -1}
	case since.Kind == admin.Before:
		at, after = since.Latest, "+"
	case !since.IsExact():
		before = "about "
	}
	text := before + human.SteadyAge(max(g.Now.Sub(at), 0)) + after
	return ui.Cell{Text: text, Role: themes.Dim, Order: float64(g.Now.Unix() - at.Unix()), IsLowerLimit: since.Kind == admin.Before}
}
