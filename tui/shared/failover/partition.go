package failover

import (
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/themes"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

// Axis is the time axis of a story for one partition.
type Axis struct {
	axis
	begin   time.Time
	outages failure.Spans // from all faults of the story
	stills  []period
}

// AxisOf returns an axis for the faults and for the outages of a partition.
func (s *Story) AxisOf(at admin.TopicPartition, now time.Time, width int) Axis {
	isMeant := func(other admin.TopicPartition) bool { return other == at }
	a := Axis{begin: s.Begin(), outages: s.Spans.In(failure.Failing...).During(s.Begin(), time.Time{}).OfPartitions(isMeant)}
	a.stills = standstills(stoppedSteps(a.outages), 1, s.Begin())

	length := max(s.since(now), 1)
	failing := lane{aftermath: returnOfTraffic}
	for _, still := range a.stills {
		failing.add(still.from, min(still.to, length), waiting)
	}
	a.axis = newAxis(s, []lane{failing}, length, max(width, minAxis))
	return a
}

// Had reports whether the partition was in a state at a time.
func (a Axis) Had(state failure.State, at time.Time) bool {
	return len(a.outages.In(state).Rewind(at).Open()) > 0
}

// LookOf returns the sign of a partition's state on every time axis.
func LookOf(state failure.State) ui.Span { return lookOf(&failure.Span{State: state}) }

// Times returns the middle of each cell. It is zero for the future, and where the axis leaves out a calm time.
func (a Axis) Times() []time.Time {
	times := make([]time.Time, len(a.cells))
	for i, cell := range a.cells {
		if cell != (period{}) && cell.from <= a.now {
			times[i] = a.begin.Add(min((cell.from+cell.to)/2, a.now))
		}
	}
	return times
}

// Labels returns the times below the cells.
func (a Axis) Labels() ui.Line { return ui.Styled(themes.Faint, string(a.labels)) }

// Written returns the lane of the partition's records with their present rate, or nil if none were seen.
func (a Axis) Written(samples []traffic.Sample, shown time.Time, resultWidth int) ui.Line {
	lanes := trafficLanes(samples, a.stills, a.begin, shown)
	if lanes == nil || samples[0].From.After(a.begin) { // the screen was opened after the fault
		return nil
	}
	bars := a.draw(lanes[0]).Line()
	if strings.TrimSpace(bars.String()) == "" { // no reading lies within the axis
		return nil
	}
	return append(bars.Gap(resultGap), ui.FirstFitting(resultWidth-resultGap, lanes[0].result...)...)
}
