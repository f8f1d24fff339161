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

// drawStory draws the fault that has hit a partition, with its headline as the title. The least important lines are left out first.
func (s *Screen) drawStory(f *contract.Frame, fault *impact.Impact, p *admin.Partition) string {
	width, free := f.Width-ui.Margin, f.Height-ui.Border
	take := func(lines []ui.Line) []ui.Line {
		lines = lines[:max(min(len(lines), free), 0)]
		free -= len(lines)
		return lines
	}

	answer, meaning := s.answerLines(f, fault, p, width), s.meaningLine(p)
	meaningLines := take(failover.Shorten(f.Names, meaning, width, 1))
	succession := take(s.successionLines(p))
	var lanes []ui.Line
	if all := s.storyLanes(f, p, width); free >= 2 { // a lane, and the times
		lanes = take(slices.Delete(all, min(len(all), free)-1, len(all)-1))
	}
	effects := take(answer[1:])
	replicas := succession
	if len(succession) == 0 {
		replicas = take(s.laggingLines(&f.Data, p))
	}
	if whole := meaning.Wrap(width); len(whole) == 2 && len(take(whole[1:])) > 0 {
		meaningLines = whole
	}

	pane := ui.Pane{Title: answer[0], Footer: failover.Footer(fault.Timeout(), f.Width, nil)}
	return pane.Lines(f.Area(), slices.Concat(effects, meaningLines, replicas, take([]ui.Line{nil}), lanes)...)
}

// laggingLines returns a line for each replica whose log is known to differ from the leader's.
func (s *Screen) laggingLines(d *contract.Data, p *admin.Partition) (lines []ui.Line) {
	for _, r := range s.replicasOf(d, p) {
		if remark := r.remark(p.End); remark != nil && (r.age == 0 || r.surplus > 0) {
			lines = append(lines, append(ui.Line{r.state.Glyph()}.Gap(1).Text(admin.NodeName(r.broker)).Gap(2), remark...))
		}
	}
	return lines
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
