package topic

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// storyLines is the room that a fault needs beyond the calm pane: its answer and meaning, the writes and the time axis.
const storyLines = 4

// drawStory draws a partition during and after a fault: its logs in one pane, and the time axis in another. The least important lines are
// left out first.
func (s *Screen) drawStory(f *contract.Frame, logs ui.Pane, fault *impact.Impact, p *admin.Partition) string {
	width := f.Width - ui.Margin
	answer := s.answerLines(f, fault, p, width)
	meaning := s.meaningLine(p)
	ends := s.endLines(&f.Data, p, width)
	firstPointer := len(ends) - len(s.pointers(p))
	scale, bars, pointers := ends[:1], ends[1:firstPointer], ends[firstPointer:]
	if succession := s.successionLines(p); succession != nil {
		scale, bars, pointers = nil, succession, nil
	}
	lanes := s.storyLanes(f, p, width)

	const minLanes = 3 // the leader, the ISR and the times
	free := f.Height - ui.Border - len(bars)
	hasAxis := free >= ui.Border+minLanes
	take := func(lines []ui.Line) []ui.Line {
		lines = lines[:max(min(len(lines), free), 0)]
		free -= len(lines)
		return lines
	}
	if hasAxis {
		lanes = slices.Delete(lanes, min(len(lanes), free-ui.Border)-1, len(lanes)-1)
		free -= ui.Border + len(lanes)
		lanes = slices.Concat(take(answer[1:]), lanes)
	} else {
		answer = take(answer)
	}
	watermark := take(pointers[:min(1, len(pointers))])
	meaningLines := take(failover.Shorten(f.Names, meaning, width, 1))
	groups := take(pointers[min(1, len(pointers)):])
	scale = take(scale)
	if whole := meaning.Wrap(width); len(whole) == 2 && len(take(whole[1:])) > 0 {
		meaningLines = whole
	}

	lines := slices.Concat(meaningLines, take([]ui.Line{nil}), scale, bars, watermark, groups)
	footer := failover.Footer(fault.Timeout(), f.Width, nil)
	if !hasAxis {
		logs.Footer = footer
		return logs.Lines(f.Area(), slices.Concat(answer, lines)...)
	}
	return drawAbove(f.Area(), logs, lines, ui.Pane{Title: answer[0], Footer: footer}, lanes)
}

// answerLines returns the headline of a fault, its effect on clients, and the share of a partition if the headline does not imply that.
func (s *Screen) answerLines(f *contract.Frame, fault *impact.Impact, p *admin.Partition, width int) []ui.Line {
	lines := []ui.Line{failover.Headline(f.Names, fault, f.Facts.IsOfStep(), width-1)}
	add := func(role themes.Role, sentence string) {
		if sentence != "" {
			lines = append(lines, f.Names.Shorten(ui.Styled(role, ui.Clean(sentence)), width))
		}
	}
	add(themes.Warn, fault.Hang())
	add(themes.Text, fault.Clients())

	isShown, worst := failover.Includes(s.name, *p), fault.Outage.Worst
	hasHitAllAlike := worst.Count == fault.Fault.Partitions && fault.Share(isShown).Outage.Worst.Length() == worst.Length()
	if !hasHitAllAlike || !fault.Loss.IsZero() {
		add(themes.Text, fault.DescribeShare("this partition", 1, isShown))
	}
	return lines
}

// drawAbove draws the offsets above the time axis. In one frame, they would seem to share a scale.
func drawAbove(a ui.Area, logs ui.Pane, offsets []ui.Line, history ui.Pane, lanes []ui.Line) string {
	height := ui.Border + len(lanes)
	return logs.Lines(a.Sized(a.Width, a.Height-height), offsets...) + "\n" + history.Lines(a.Sized(a.Width, height), lanes...)
}

// meaningLine returns the warning of a partition, or else what its state means.
func (s *Screen) meaningLine(p *admin.Partition) ui.Line {
	if warning := s.warning(p); warning != nil {
		return warning
	}

	meaning := s.data.Facts.MeaningFor(s.topic(), p)
	line := meaning.Line()
	if meaning.AwaitsWrite {
		return line.Text(ui.Keyed(" {p} writes a record."))
	}
	return line
}

// stateStroke draws a state of the partition as every time axis does.
func stateStroke(state failure.State, cells int, labels ...string) ui.Span {
	look := failover.LookOf(state)
	return stroke(look.Role, look.Text, cells, labels...)
}

// storyLanes draws the leader, the ISR and the writes of a partition on the time axis of the fault.
func (s *Screen) storyLanes(f *contract.Frame, p *admin.Partition, width int) []ui.Line {
	const rateWidth = len("  1,000/s")
	axis := f.AxisOf(s.at(p), width-laneNameWidth-rateWidth)
	times := axis.Times()
	leaders, sizes := s.phases(p)

	lane := func(phases []phase, draw func(*admin.Partition, string, int) ui.Span, wait failure.State, label string) ui.Line {
		valueOrWait := func(at time.Time) string {
			if axis.Had(wait, at) {
				return string(wait)
			}
			return valueAt(phases, at)
		}
		return laneAt(times, valueOrWait, func(value string, cells int) ui.Span {
			if value == string(wait) {
				return stateStroke(wait, cells, " "+label+" ")
			}
			return draw(p, value, cells)
		})
	}

	lines := []ui.Line{
		append(laneName("leader"), lane(leaders, s.leaderStroke, failure.AwaitsElection, "no leader")...),
		append(laneName("ISR size"), lane(sizes, s.isrStroke, failure.AwaitsFollower, admin.AwaitsFollower.Label())...),
	}
	if written := axis.Written(s.writes.samples[p.ID], f.ShownTime(), rateWidth); written != nil {
		lines = append(lines, append(laneName("written"), written...))
	}
	return append(lines, append(laneName(""), axis.Labels()...))
}

// valueAt returns the value of the phase at a time, or "" before the first one.
func valueAt(phases []phase, at time.Time) string {
	for _, p := range slices.Backward(phases) {
		if !p.from.After(at) {
			return p.value
		}
	}
	return ""
}

// laneAt draws a stroke for each run of cells with the same value. Cells without a time stay empty.
func laneAt(times []time.Time, value func(time.Time) string, draw func(value string, cells int) ui.Span) (line ui.Line) {
	for len(times) > 0 {
		if times[0].IsZero() {
			line = line.Gap(1)
			times = times[1:]
			continue
		}

		first, cells := value(times[0]), 1
		for cells < len(times) && !times[cells].IsZero() && value(times[cells]) == first {
			cells++
		}
		line = append(line, draw(first, cells))
		times = times[cells:]
	}
	return line
}

// Copied implements contract.Copier. Beside the result of a fault, it returns its paragraph, unless partitions are marked.
func (s *Screen) Copied() string {
	if p := s.selected(); p != nil && s.tab == onPartitions && s.partitions.Marked() == 0 {
		if fault := s.data.Facts.Hitting(s.name, *p); fault != nil {
			return s.data.ParagraphOf([]impact.Impact{*fault}, fault.DescribeShare(s.at(p).String(), 1, failover.Includes(s.name, *p)))
		}
	}
	return strings.Join(s.Chosen(), "\n")
}
