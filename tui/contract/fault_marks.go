package contract

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// faultMark is a fault on the axis of a chart.
type faultMark struct {
	at          time.Time
	cell        int
	verb, nodes string
}

func (m faultMark) name() string { return m.verb + " " + m.nodes }

// hides reports whether a name to the left of its mark would reach an earlier mark, or the space after it.
func (m faultMark) hides(earlier faultMark) bool {
	const gap = 5
	return m.cell-earlier.cell < ui.Width(m.name())+gap
}

// MarkFaults adds the faults to the axis of a chart, the latest first.
func (d *Data) MarkFaults(axis *ui.Axis) {
	var runs [][]faultMark // of marks that are close together
	var last faultMark
	for i := range d.Events {
		e := &d.Events[i]
		if e.Kind() != admin.KindFault || e.At.Before(axis.From) || e.At.After(axis.To) {
			continue
		}
		cell := min(ui.CellOf(e.At, axis.From, axis.To, axis.Cells), axis.Cells-1)
		m := faultMark{e.At, cell, strings.TrimSuffix(e.Faulted().Verb, "-replication"), cmp.Or(e.Faulted().AllNodes, e.Subject)}
		switch n := len(runs) - 1; {
		case n < 0 || !m.hides(last):
			runs = append(runs, []faultMark{m})
		case e.Faulted().AllNodes != "" && m.name() == last.name() && m.cell-last.cell <= 1: // another node of the same command
			continue
		default:
			runs[n] = append(runs[n], m)
		}
		last = m
	}

	for _, run := range slices.Backward(runs) {
		if !markEach(axis, run) && !markTogether(axis, run) {
			markBriefly(axis, run)
		}
	}
}

// labelsOf returns the names of a mark, the best first: to its right or left.
func labelsOf(run []faultMark, i int) []string {
	all := []string{themes.Pointer + run[i].name()}
	if i == 0 || !run[i].hides(run[i-1]) {
		all = append(all, run[i].name()+themes.Pointer)
	}
	return all
}

// markEach gives each mark its own name, if all have room.
func markEach(axis *ui.Axis, run []faultMark) bool {
	trial := *axis
	for i, m := range slices.Backward(run) {
		if !trial.Mark(m.at, themes.Bad, labelsOf(run, i)...) {
			return false
		}
	}
	*axis = trial
	return true
}

// markTogether lists the names beside all marks, as in "2 faults: kill broker-1, broker-2".
func markTogether(axis *ui.Axis, run []faultMark) bool {
	pointers, names := themes.Pointer, run[0].name()
	for i, m := range run[1:] {
		before := run[i]
		if m.cell > before.cell {
			pointers += strings.Repeat(" ", m.cell-before.cell-1) + themes.Pointer
		}
		switch {
		case m.verb != before.verb:
			names += ", " + m.name()
		case m.nodes != before.nodes:
			names += ", " + m.nodes
		}
	}
	if len(run) > 1 {
		names = human.Plural(len(run), "fault") + ": " + names
	}
	return axis.Mark(run[0].at, themes.Bad, pointers+names) || axis.Mark(run[len(run)-1].at, themes.Bad, names+pointers)
}

// markBriefly leaves out the names that have no room.
func markBriefly(axis *ui.Axis, run []faultMark) {
	for i, m := range slices.Backward(run) {
		axis.Mark(m.at, themes.Bad, append(labelsOf(run, i), themes.Pointer+m.verb, themes.Pointer)...)
	}
}
