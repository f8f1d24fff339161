package tui

import (
	"strings"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// statusLines returns the line about what is going on, and above it any notice. If nothing is going on, a notice takes that line.
func (m *Model) statusLines() []ui.Line {
	lines := m.noticeLines()
	line := m.activity()
	if len(lines) == 1 && len(line) > 0 { // a notice fits beside the key that undoes a fault, and then moves no pane
		if free := line[0].Text; strings.TrimSpace(free) == "" && len(free) > lines[0].Width() {
			return []ui.Line{append(lines[0].To(len(free)), line[1:]...)}
		}
	}
	if len(line) > 0 || len(lines) == 0 {
		lines = append(lines, line)
	}
	return lines
}

func (m *Model) noticeLines() (lines []ui.Line) {
	var notices []ui.Line
	if s := m.feed.Shown().Status; s != nil && s.Problem != "" && !m.feed.IsStopped() {
		notices = ui.Wrap(themes.Warn, ui.Trouble(s.Problem), m.terminal.Width()-2)
	}
	if s := m.feed.Shown().Status; s != nil && s.FullDisk != "" {
		notices = append(notices, ui.Wrap(themes.Bad, human.Sentence(s.FullDisk), m.terminal.Width()-2)...)
	}
	fault := m.feed.Shown().Facts.Shown()
	repeatsFault := fault != nil && m.notice.Text == impact.What(fault.Fault)+"." // the time axis or the status line has that
	if isOutOfPlace := m.notice.isOfPresent && m.feed.IsEarlier(); !repeatsFault && !isOutOfPlace {
		notices = append(notices, ui.Wrap(m.notice.Role, m.notice.Text, m.terminal.Width()-2)...)
	}
	for _, l := range notices[:min(len(notices), m.terminal.Height()/2)] {
		lines = append(lines, append(ui.Line{}.Gap(1), l...))
	}
	return lines
}

// activity describes the shown moment, or else the running tasks and the faults.
func (m *Model) activity() (line ui.Line) {
	if m.feed.IsEarlier() {
		return m.feed.EarlierLine(m.terminal.Width())
	}
	all := m.tasks.Lines()
	if len(all) == 0 && m.feed.IsStopped() {
		return m.stoppedLine()
	}
	here := m.router.here().Screen
	hasPane := here == contract.OverviewScreen && m.feed.Shown().ShowsDrill
	if m.feed.Playing() && !hasPane && (here != contract.DrillScreen || m.feed.Shown().Drill.Pause != play.NoPause) {
		all = append(all, m.feed.DrillLine())
	}
	for _, part := range all {
		line = append(line.Gap(2*min(len(line), 1)), part...)
	}
	offersUndo := !m.tasks.StartsNodes() && !m.feed.Playing() && m.dialogs.Top() == nil
	answering, canAnswer := m.router.screen().(contract.Answering)
	hasAxis := !m.router.isEnlarged && (here == contract.OverviewScreen || (canAnswer && answering.ShowsAnswer()))
	return append(line, m.feed.FaultStatus(m.terminal.Width()-line.Width(), offersUndo, hasAxis)...)
}
