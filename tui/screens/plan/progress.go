package plan

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

const leastBar = 8

func progressColumns() []ui.Column {
	return []ui.Column{
		{Title: "partition", Kind: tabular.Name, Min: 9, Fill: true},
		{Title: "brokers", Priority: 1},
		{Title: "state", Kind: tabular.Verdict, Min: leastBar},
		{Title: "left", Kind: tabular.Figure, Unit: tabular.Bytes, Min: 6},
		{Title: "time", Kind: tabular.Figure, Unit: tabular.Seconds, Min: 6, Priority: 2},
	}
}

var stateOrder = []reassign.MoveState{
	reassign.MoveCopying, reassign.MoveForeign, reassign.MoveDeleted, reassign.MoveWaiting, reassign.MoveDone,
}

// progressRows lists the running moves first.
func progressRows(m *contract.Move, barWidth int) (rows []ui.Row) {
	isOther := map[admin.TopicPartition]bool{}
	for _, o := range m.Others {
		isOther[o.TopicPartition] = true
		state := ui.Cell{Text: "other tool", Role: themes.Warn}
		cells := []ui.Cell{{Text: o.String()}, {Text: way(o.Removing, o.Adding)}, state, leftCell(o.Left), {}}
		rows = append(rows, ui.Row{ID: o.String(), Cells: cells})
	}
	if !hasPlan(m) {
		return rows
	}
	moves := slices.DeleteFunc(slices.Clone(m.Moves), func(move reassign.ReassignmentStatus) bool { return isOther[move.TopicPartition] })
	slices.SortStableFunc(moves, func(a, b reassign.ReassignmentStatus) int {
		return cmp.Or(slices.Index(stateOrder, a.State)-slices.Index(stateOrder, b.State), cmp.Compare(b.Bytes(), a.Bytes()))
	})
	rates := ratePerCopy(m)
	for _, move := range moves {
		brokers := cmp.Or(strings.TrimSpace(way(move.Removing(), move.Adding())+describeDirs(move.Reassignment)), "order")
		state := stateCell(move, m.IsActive(), barWidth)
		cells := []ui.Cell{{Text: move.String()}, {Text: brokers}, state, leftCell(move.Left), timeCell(move, rates)}
		rows = append(rows, ui.Row{ID: move.String(), Cells: cells})
	}
	return rows
}

// ratePerCopy divides what each broker receives among its arriving replicas.
func ratePerCopy(m *contract.Move) map[int32]float64 {
	rates := map[int32]float64{}
	for _, b := range m.Brokers {
		if b.Receives > 0 && m.Hold == "" {
			rates[b.ID] = float64(b.Receives) / float64(max(m.Arriving(b.ID), 1))
		}
	}
	return rates
}

func timeCell(m reassign.ReassignmentStatus, rates map[int32]float64) ui.Cell {
	rate := 0.0
	for _, id := range m.Adding() {
		rate += rates[id] - max(m.Writes, 0)
	}
	const longest = 99 * 24 * time.Hour
	seconds := float64(m.Left) / max(rate, 1)
	isKnown := rate > 0 && m.Left > 0 && seconds < longest.Seconds()
	if m.State != reassign.MoveCopying || !isKnown {
		return ui.Cell{}
	}
	return ui.Cell{Text: human.Age(time.Duration(seconds+1) * time.Second), Role: themes.Dim, Order: seconds}
}

func way(from, to []int32) string {
	switch {
	case len(from)+len(to) == 0:
		return ""
	case len(from) == 0:
		return "add " + admin.IDs(to)
	case len(to) == 0:
		return "drop " + admin.IDs(from)
	}
	return admin.IDs(from) + arrow + admin.IDs(to)
}

func leftCell(bytes int64) ui.Cell {
	if bytes == 0 {
		return ui.Cell{}
	}
	return ui.Cell{Text: human.Bytes(bytes), Order: float64(bytes)}
}

func stateCell(m reassign.ReassignmentStatus, isActive bool, width int) ui.Cell {
	cell := ui.Cell{Text: string(m.State), Role: themes.Warn, Order: m.Fraction()}
	switch m.State {
	case reassign.MoveCopying:
		full := int(m.Fraction()*float64(width) + 0.5)
		cell.Text = strings.Repeat(themes.Filled, full) + strings.Repeat(themes.Dot, width-full)
		cell.Role = themes.Changed
	case reassign.MoveDone:
		cell.Role = themes.Good
	case reassign.MoveWaiting:
		cell.Role = themes.Dim
		if !isActive {
			cell.Text = "not moved"
		}
	}
	return cell
}

// progressLine draws the bar of the whole plan.
func progressLine(m *contract.Move, width int) ui.Line {
	outlook := m.ShortOutlook() // another pane has the reason
	role := themes.Good
	if m.Hold != "" || stateNotes[m.State] != "" {
		role = themes.Warn
	}
	text := ui.Line{}.Gap(2).Strong(human.Percent(m.Percent)).Text("  " + m.Count() + ", ").Strong(outlook)
	cells := max(0, min(width*3/5, width-text.Width()))
	full := cells * m.Percent / 100
	bar := ui.Styled(role, strings.Repeat(themes.Works, full)).Add(themes.Border, strings.Repeat(themes.Rule, cells-full))
	return append(bar, text...)
}

var stateNotes = map[reassign.PlanState]string{
	reassign.PlanPaused:      "No further batch begins. {P} continues.",
	reassign.PlanInterrupted: "No kdrill runs this plan, so no further batch begins. {P} continues.",
	reassign.PlanSent:        "All moves began at once. {P} waits for their end, removes the throttle and elects the leaders.",
	reassign.PlanCancelled:   "The plan was cancelled. {u} plans the way back.",
}

// meanwhile lists what holds up the plan, and how the cluster fares.
func meanwhile(d contract.Data) (checks []reassign.Check) {
	m := d.Move
	if m == nil {
		return nil
	}
	add := func(applies bool, level reassign.CheckLevel, text string) {
		if applies && text != "" {
			checks = append(checks, reassign.Check{Level: level, Text: text})
		}
	}
	add(true, step, m.Step)
	add(m.Hold != "", waits, m.Hold+".")
	add(true, reassign.CheckNote, ui.Keyed(stateNotes[m.State]))
	add(m.IsActive(), reassign.CheckNote, m.Notice)
	add(len(m.Others) > 0, reassign.CheckNote, "Another tool moves "+human.Plural(len(m.Others), "partition")+".")
	add(m.IsActive() && m.Throttle == 0, reassign.CheckNote, ui.Keyed("There is no throttle. {-} sets one."))
	if m.IsActive() && m.Throttle > 0 {
		checks = append(checks, throttleCheck(m))
	}
	if d.Snapshot != nil && d.Stale(d.Snapshot.TopicsAt) == 0 {
		isHealthy := d.Health.Level == health.Healthy
		add(isHealthy && m.Hold == "", reassign.CheckOK, "All brokers are up.")
		add(!isHealthy, reassign.CheckRisk, "The cluster is "+string(d.Health.Level)+": "+d.Health.Why+".")
	}
	return checks
}

// throttleCheck shows the throttle that the brokers report, and not the one that the plan has set.
func throttleCheck(m *contract.Move) reassign.Check {
	planned := reassign.Rate(m.Throttle)
	switch {
	case m.Copying == 0:
		return reassign.Check{Level: reassign.CheckOK, Text: "The next batch gets a throttle of " + planned + "."}
	case m.ThrottleInForce < 0:
		return reassign.Check{Level: reassign.CheckNote, Text: "The brokers do not confirm the throttle of " + planned + "."}
	case m.ThrottleInForce == 0:
		return reassign.Check{Level: reassign.CheckRisk, Text: "The throttle of " + planned + " is not in force."}
	}
	return reassign.Check{Level: reassign.CheckOK, Text: "The throttle is " + reassign.Rate(m.ThrottleInForce) + "."}
}
