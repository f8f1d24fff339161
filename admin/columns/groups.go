package columns

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/listing"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Group is a row of the list of groups.
type Group struct {
	*admin.Group
	Snapshot  *admin.Snapshot
	Now       time.Time
	LastEntry inspect.LastEntry // zero unless Kafka's log has dated its end
	Verdict   admin.FindingKind // see [listing.GroupVerdicts]; the console shows findings in Trend

	Trend, Note tabular.Cell // only the console has the history for them
}

// groupStates are the values of org.apache.kafka.common.GroupState, and AwaitingSync from before Kafka 1.0.
const groupStates = "Empty Stable PreparingRebalance CompletingRebalance AwaitingSync Assigning Reconciling NotReady Dead"

// The columns of groups.
var (
	GroupName = tabular.NewField(tabular.Column{Title: "group", Aliases: "name", Kind: tabular.Name, Min: 20, Fill: true},
		func(g *Group) tabular.Cell { return tabular.Cell{Text: g.ID, Role: themes.Strong} })
	GroupType = tabular.NewField(tabular.Column{Title: "type", Values: "classic consumer share streams", Min: 7, Priority: 6},
		func(g *Group) tabular.Cell {
			return tabular.Cell{Text: g.Type, Role: themes.Dim, IsUnknown: g.Type == ""}
		})
	GroupState = tabular.NewField(tabular.Column{Title: "state", Values: groupStates, Priority: 2, Watch: true}, (*Group).stateCell)
	Members    = tabular.NewField(tabular.Column{Title: "members", Kind: tabular.Figure, Watch: true, Priority: 3},
		func(g *Group) tabular.Cell {
			return tabular.Cell{Text: human.Count(g.MemberCount()), Order: float64(g.MemberCount())}
		})
	GroupPartitions = tabular.NewField(tabular.Column{Title: "partitions", Kind: tabular.Figure, Priority: 5}, func(g *Group) tabular.Cell {
		n := len(g.Snapshot.WithAllPartitions(g.Group).Partitions)
		return tabular.Cell{Text: human.Count(int64(n)), Role: themes.Dim, Order: float64(n), IsLowerLimit: g.Error != ""}
	})
	GroupLag = tabular.NewField(tabular.Column{Title: "lag", Kind: tabular.Figure, Min: 8}, (*Group).lagCell)
	Behind   = tabular.NewField(tabular.Column{Title: "behind", Kind: tabular.Figure, Unit: tabular.Seconds, Min: 6, Priority: 2},
		(*Group).behindCell)
	Trend = tabular.NewField(tabular.Column{Title: "trend", Kind: tabular.Verdict, Min: 8},
		func(g *Group) tabular.Cell { return g.Trend })
	Inactive = tabular.NewField(
		tabular.Column{Title: "inactive for", Aliases: "inactive", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: 1},
		(*Group).inactiveCell)
	ReadRate = tabular.NewField(tabular.Column{Title: "read rate", Aliases: "rate read", Kind: tabular.Figure, Priority: 2},
		func(g *Group) tabular.Cell {
			return tabular.Cell{Text: human.Rate(g.PerSecond), Role: themes.Dim, Order: g.PerSecond}
		})
	Coordinator = tabular.NewField(tabular.Column{Title: "coordinator", Prefix: "broker-", Watch: true, Min: 9, Priority: 4},
		func(g *Group) tabular.Cell {
			return tabular.Cell{Text: admin.NodeName(g.Coordinator), Role: themes.Dim, IsUnknown: g.Coordinator < 0}
		})
	Reader = tabular.NewField(readerColumn, func(g *Group) tabular.Cell {
		if state := g.ReaderState(); g.Verdict == "" || state == admin.ReaderStopped || state == admin.ReaderUnsubscribed {
			return tabular.Cell{Text: state.Word(), IsUnknown: g.Error != ""}
		}
		return tabular.Cell{Text: string(g.Verdict), IsUnknown: g.Error != ""}
	})
	GroupNote = tabular.NewField(tabular.Column{Priority: 1}, func(g *Group) tabular.Cell { return g.Note })
)

var readerColumn = tabular.Column{
	Title: "reader", Kind: tabular.Text, Values: readerStates(), Synonym: admin.ReaderStalled.String() + "=" + admin.ReaderStalled.Word(),
}

func readerStates() string {
	var names []string
	for state := range admin.ReaderStopped + 1 {
		if state != admin.ReaderStalled { // its word is the kind of a finding
			names = append(names, state.String())
		}
	}
	for _, kind := range admin.FindingKinds {
		if kind.OfGroup() || kind == admin.Hanging {
			names = append(names, string(kind))
		}
	}
	return strings.Join(append(names, string(listing.Unchecked)), " ")
}

// noFigure is the cell of a figure that a row does not have.
var noFigure = tabular.Cell{Text: "-", Role: themes.Faint, Order: -1}

// hasNothingToRead reports whether a group is known to have no lag at all, such as the remains of a console consumer. Access rules may
// hide offsets, and a member without a commit may have records to read.
func (g *Group) hasNothingToRead() bool {
	lag, isKnown := admin.LagOf(g.Partitions)
	lacksOffsets := lag < 0 && isKnown && g.Error == "" && !g.Snapshot.MayHide(admin.HiddenTopics)
	lacksEnd := func(p admin.GroupLag) bool { return p.End < 0 && !p.Gone }
	return lacksOffsets && g.MaybeUnread == 0 && !slices.ContainsFunc(g.Partitions, lacksEnd)
}

func (g *Group) lagCell() tabular.Cell {
	if g.hasNothingToRead() {
		return noFigure
	}
	return tabular.Cell{Text: phrases.Behind(g.Group), Order: float64(g.Lag), IsLowerLimit: g.MaybeUnread > 0}
}

func (g *Group) behindCell() tabular.Cell {
	if g.hasNothingToRead() {
		return noFigure
	}
	return Delay(g.Delay())
}

// Delay returns a cell with a lag in time.
func Delay(d time.Duration) tabular.Cell {
	c := tabular.Cell{Text: admin.DelayWords(d), Role: themes.Dim, Order: d.Seconds()}
	if d >= admin.TrendOver {
		c.Role = themes.Text
	}
	return c
}

// stateCell colours a state. A group that rebalances consumes nothing; a group without members is normal.
func (g *Group) stateCell() tabular.Cell {
	cell := tabular.Cell{Text: g.State, Role: themes.Warn, IsUnknown: g.State == "" || g.State == "Unknown"}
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
func (g *Group) inactiveCell() tabular.Cell {
	since := g.InactiveSince()
	at, before, after := since.Earliest, "", ""
	switch {
	case since.Latest.IsZero():
		return tabular.Cell{Order: -1, IsUnknown: g.Error != "", IsIncomparable: g.Error == ""} // !inactive<30d selects no running group
	case since.Kind == admin.Before:
		at, after = since.Latest, "+"
	case !since.IsExact():
		before = "about "
	}
	text := before + human.RoughAge(g.Now.Sub(at)) + after
	return tabular.Cell{Text: text, Role: themes.Dim, Order: float64(g.Now.Unix() - at.Unix()), IsLowerLimit: since.Kind == admin.Before}
}
