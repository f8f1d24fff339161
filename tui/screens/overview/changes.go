package overview

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/health"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// mostChanges is more than the pane of changes can show.
const mostChanges = 60

var toTimeline = ui.Styled(themes.Faint, "more in the Timeline")

// drawChanges draws the latest changes of leaders and ISRs.
func (s *Screen) drawChanges(f contract.Frame) string {
	width := f.Width - ui.Margin
	pane := ui.Titled("Leaders and ISR")
	pane.Footer = describeReplication(&f.Data)
	if len(s.changes) == 0 && len(f.Facts.Unseen)+len(s.earlier) > 0 {
		return s.drawEarlier(f, pane)
	}
	if len(s.changes) == 0 {
		return pane.Lines(f.Area(), ui.Wrap(themes.Faint, "No changes seen.", width)...)
	}
	rows := max(f.Height-ui.Border, 0)
	if recent := countRecent(s.changes, f.Facts.Begin()); recent > rows {
		if f.Width < minTimedWaves {
			pane.Note = ui.Styled(themes.Faint, timeOf(f.Data, s.changes[0].At))
		}
		return pane.Lines(f.Area(), waveLines(f, s.waves[:min(len(s.waves), rows)])...)
	}

	shown := s.changes[:min(len(s.changes), rows)]
	if lines := changeLines(f, shown, true); len(lines) == 0 || lines[0].Width() <= width {
		if len(shown) < len(s.changes) {
			pane.Note = ui.FirstFitting(width-20, toTimeline, nil)
		}
		return pane.Lines(f.Area(), lines...)
	}

	// Without room for their times, the latest changes share the one in the frame, and earlier ones are folded.
	latest := shown[:countRecent(shown, time.Time{})]
	lines, waves := changeLines(f, latest, false), s.waves
	if lines[0].Width() > width {
		lines = nil
	} else {
		pane.Note = ui.Styled(themes.Faint, "latest at "+timeOf(f.Data, latest[0].At))
		since := latest[0].At.Add(-time.Second)
		waves = slices.DeleteFunc(slices.Clone(waves), func(w diff.Wave) bool { return !w.At.Before(since) })
	}
	return pane.Lines(f.Area(), append(lines, waveLines(f, waves[:min(len(waves), rows-len(lines))])...)...)
}

// countRecent returns the number of changes since a time, or in the latest second if that is zero.
func countRecent(all []diff.Change, since time.Time) int {
	if since.IsZero() {
		since = all[0].At.Add(-time.Second)
	}
	return slices.IndexFunc(append(slices.Clip(all), diff.Change{}), func(c diff.Change) bool { return c.At.Before(since) })
}

// minTimedWaves is the width of the pane from which each wave has its time.
const minTimedWaves = 40

// waveLines returns a line with a count for each wave of changes.
func waveLines(f contract.Frame, waves []diff.Wave) (lines []ui.Line) {
	roles := [...]themes.Role{
		diff.LostLeader: themes.Bad, diff.NewLeader: themes.Changed, diff.Shrank: themes.Warn, diff.Grew: themes.Good,
	}
	for _, w := range waves {
		var line ui.Line
		if f.Width >= minTimedWaves {
			line = ui.Styled(themes.Faint, timeOf(f.Data, w.At)).Gap(2)
		}
		line = line.Text(ui.Clean(w.Lead)).Add(roles[w.Kind], human.Count(int64(w.Partitions))).Text(" " + ui.Clean(w.Text))
		if w.At.Before(f.Facts.Begin()) {
			line = ui.Styled(themes.Faint, line.String())
		}
		lines = append(lines, line)
	}
	return lines
}

// changeLines returns lines of equal width.
func changeLines(f contract.Frame, changes []diff.Change, withTime bool) []ui.Line {
	lines := make([]ui.Line, len(changes))
	addColumn := func(cell func(diff.Change) ui.Line) {
		width := 0
		for i, c := range changes {
			lines[i] = append(lines[i].Gap(2*min(len(lines[i]), 1)), cell(c)...)
			width = max(width, lines[i].Width())
		}
		for i := range lines {
			lines[i] = lines[i].Gap(width - lines[i].Width())
		}
	}
	if withTime {
		addColumn(func(c diff.Change) ui.Line { return ui.Styled(themes.Faint, timeOf(f.Data, c.At)) })
	}
	names := ui.AmongRows(f.Names, changes, func(c diff.Change) string { return c.Partition.Topic })
	addColumn(func(c diff.Change) ui.Line { return ui.Plain(names.Short(c.Partition.String(), f.Width*2/5)) })
	if slices.ContainsFunc(changes, func(c diff.Change) bool { return c.NewLeader != "" && c.NewISR != "" }) {
		addColumn(leaderChange)
		addColumn(isrChange)
	} else {
		addColumn(func(c diff.Change) ui.Line { return append(leaderChange(c), isrChange(c)...) })
	}

	for i, c := range changes {
		if c.At.Before(f.Facts.Begin()) {
			lines[i] = ui.Styled(themes.Faint, lines[i].String())
		}
	}
	return lines
}

func leaderChange(c diff.Change) ui.Line {
	role := themes.Changed
	if c.NewLeader == admin.NodeName(-1) {
		role = themes.Bad
	}
	return transition("leader ", strings.TrimPrefix(c.OldLeader, "broker-"), strings.TrimPrefix(c.NewLeader, "broker-"), role)
}

func isrChange(c diff.Change) ui.Line {
	if len(c.NewISR) > len(c.OldISR) {
		return transition("ISR ", c.OldISR, c.NewISR, themes.Good)
	}
	return transition("ISR ", c.OldISR, c.NewISR, themes.Warn)
}

func transition(label, old, now string, role themes.Role) ui.Line {
	if now == "" {
		return nil
	}
	return ui.Styled(themes.Dim, label+old+" "+themes.Arrow+" ").Add(role, now)
}

func timeOf(d contract.Data, at time.Time) string { return d.Local(at).Format(time.TimeOnly) }

// describeReplication counts the partitions that lack a replica in sync.
func describeReplication(d *contract.Data) ui.Line {
	switch {
	case d.Snapshot == nil || d.Snapshot.Problem != "" || d.Health.Level == health.Unjudged:
	case d.Facts.IsFailingOver():
	case d.Health.UnderReplicated > 0:
		return ui.Styled(themes.Warn, human.Count(int64(d.Health.UnderReplicated))+" under-replicated")
	case d.Health.Level == health.Healthy && d.Facts.AllWork() && d.Snapshot.PartitionCount() > 0:
		return ui.Styled(themes.Dim, "all "+wording.Visible(d.Snapshot, admin.HiddenTopics)+"replicas are in sync")
	}
	return nil
}
