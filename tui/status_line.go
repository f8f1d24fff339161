package tui

import (
	"strings"

	"kdrill/cluster/drill/play"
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
	if s := m.feed.data.Status; s != nil && s.Problem != "" && !m.feed.isStopped() {
		notices = ui.Wrap(themes.Warn, ui.Trouble(s.Problem), m.terminal.width-2)
	}
	if s := m.feed.data.Status; s != nil && s.FullDisk != "" {
		notices = append(notices, ui.Wrap(themes.Bad, human.Sentence(s.FullDisk), m.terminal.width-2)...)
	}
	if story := m.feed.data.Story; story == nil || m.notice.Text != story.What()+"." { // the time axis or the status line has that
		notices = append(notices, ui.Wrap(m.notice.Role, m.notice.Text, m.terminal.width-2)...)
	}
	for _, l := range notices[:min(len(notices), m.terminal.height/2)] {
		lines = append(lines, append(ui.Line{}.Gap(1), l...))
	}
	return lines
}

// activity describes the shown moment, or else the running tasks and the faults.
func (m *Model) activity() (line ui.Line) {
	if shown := m.feed.moment(); shown != nil {
		return shown.line(m.feed, m.terminal.width)
	}
	all := m.tasks.lines()
	if len(all) == 0 && m.feed.isStopped() {
		return m.stoppedLine()
	}
	here := m.router.here().screen
	hasPane := here == contract.OverviewScreen && m.feed.data.ShowsDrill
	if m.feed.playing() && !hasPane && (here != contract.DrillScreen || m.feed.data.Drill.Pause != play.NoPause) {
		all = append(all, m.feed.drillLine())
	}
	for _, part := range all {
		line = append(line.Gap(2*min(len(line), 1)), part...)
	}
	offersUndo := m.tasks.restart == nil && m.tasks.launching == "" && !m.feed.playing() && m.dialogs.top() == nil
	answering, canAnswer := m.router.screen().(contract.Answering)
	hasAxis := !m.router.isEnlarged && (here == contract.OverviewScreen || (canAnswer && answering.ShowsAnswer()))
	return append(line, m.feed.faultStatus(m.terminal.width-line.Width(), offersUndo, hasAxis)...)
}
