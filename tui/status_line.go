package tui

import (
	"kdrill/themes"
	"kdrill/tui/ui"
)

// statusLines returns the line about what is going on, and above it any notice. If nothing is going on, a notice takes that line.
func (m *Model) statusLines() (lines []ui.Line) {
	var notices []ui.Line
	if s := m.data.Status; s != nil && s.Problem != "" {
		notices = ui.Wrap(themes.Warn, ui.Trouble(s.Problem), m.width-2)
	}
	if story := m.data.Story; story == nil || m.notice.Text != story.What()+"." { // the status line has that
		notices = append(notices, ui.Wrap(m.notice.Role, m.notice.Text, m.width-2)...)
	}
	for _, l := range notices[:min(len(notices), m.height/2)] {
		lines = append(lines, append(ui.Line{}.Gap(1), l...))
	}
	if line := m.activity(); len(line) > 0 || len(lines) == 0 {
		lines = append(lines, line)
	}
	return lines
}

// activity describes the shown moment, or else the running tasks and the faults.
func (m *Model) activity() (line ui.Line) {
	if m.study != nil {
		return m.study.line(m.width)
	}
	if m.past.shown() {
		return m.past.line(m.data, *m.clock(), m.cfg.Replay, m.width)
	}
	all := m.tasks.lines()
	if m.playing() && m.here().screen != "drill" {
		all = append(all, m.drillLine())
	}
	for _, part := range all {
		line = append(line.Gap(2*min(len(line), 1)), part...)
	}
	return append(line, m.faultStatus(m.width-line.Width())...)
}
