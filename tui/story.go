package tui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/failover"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// followFault puts the shown fault into the data of the screens.
func (m *Model) followFault() {
	d := &m.data
	if d.Status == nil {
		m.stopwatch.clocks = failover.Observed(d.Events, d.Snapshot)
	}
	d.Story = failover.Of(m.stopwatch.visible(d.Now), d.Events)
	d.FormerLeaders = d.Story.FormerLeaders()
}

// study is a fault that the user steps through. Newer data waits in feed.held meanwhile.
type study struct {
	end   parts.Data // when the user began
	steps []failover.Step
	at    int
}

// stepFault shows an earlier or a later step of the fault on the Overview. Everywhere else, it shows another recorded moment.
func (m *Model) stepFault(by int) tea.Cmd {
	if m.study == nil {
		hasFault := m.data.Story != nil && m.data.Snapshot != nil && m.data.Snapshot.Problem == ""
		if !hasFault || m.here().screen != "overview" || m.past.shown() {
			return m.step(by)
		}
		m.study = &study{end: m.data, steps: m.data.Story.Steps(), at: -1}
		if by < 0 {
			m.study.at = len(m.study.steps)
		}
		if m.held == nil {
			m.freeze()
		}
	}
	s := m.study
	switch next := s.at + by; {
	case next >= len(s.steps):
		return m.endStudy()
	case next < 0 && m.cfg.Past != nil:
		return tea.Batch(m.endStudy(), m.look(s.steps[0].At.Add(-1), 0))
	case next >= 0:
		s.at = next
	}
	m.showStep(s.end, s.steps[s.at])
	return m.toScreen(m.data)
}

func (m *Model) showStep(end parts.Data, step failover.Step) {
	d := &m.data
	story := *end.Story
	story.Cursor = &step
	d.Story = &story
	d.Snapshot, d.Status = story.Rewind(step, end.Snapshot, end.Status)
	d.Health = admin.Check(d.Snapshot)
	d.Events = slices.DeleteFunc(slices.Clone(end.Events), func(e admin.Event) bool { return e.At.After(step.At) })
	d.Access = parts.Access{NoFaults: notNow, NoWrites: notNow}
}

// endStudy returns to the present, if a step is shown.
func (m *Model) endStudy() tea.Cmd {
	if m.study == nil {
		return nil
	}
	m.study = nil
	m.data.Now = m.held.Now
	return m.toggleFreeze()
}

// line describes the shown step.
func (s *study) line(width int) ui.Line {
	step := s.steps[s.at]
	line := ui.Line{}.Gap(1).Add(themes.Flash, fmt.Sprintf(" step %d of %d ", step.Number, step.Of))
	line = line.Dim("  +" + human.Seconds(step.At.Sub(s.steps[0].At))).Strong("  " + step.Text)
	return ui.Justify(line, ui.Hint("esc", "now "), width)
}

// faultQuestion is the question before a fault. It leaves the cards in view, which show its prediction.
type faultQuestion struct {
	*ui.Confirm
	predicted *parts.Prediction
}

// Box implements ui.Overlay.
func (q faultQuestion) Box(a ui.Area) ui.Box {
	box := q.Confirm.Box(a)
	box.Low = true
	return box
}

// predict returns the result of an order, or nil if it does not take running nodes away at once.
func predict(o cluster.Order, d *parts.Data) *parts.Prediction {
	if d.Snapshot == nil || !slices.Contains([]cluster.Verb{cluster.Kill, cluster.Stop, cluster.Pause}, o.Verb) {
		return nil
	}
	lost := cluster.Status{Mode: d.Status.Mode}
	for _, name := range o.Nodes {
		n, _ := d.Node(name)
		n.State = cluster.Exited
		n.PID = 0
		lost.Nodes = append(lost.Nodes, n)
	}
	return &parts.Prediction{Nodes: o.Nodes, Became: fault.Of(o.Verb).Past, Loss: d.Snapshot.Lose(fault.Missing(&lost)...)}
}

// undoKey undoes the newest fault that lasts, from every screen.
func (m *Model) undoKey() ui.Key {
	key := ui.Key{Keys: "U", Does: "undo the latest fault", Task: ui.Rehearsing, Not: cmp.Or(m.data.Access.NoFaults, "no fault is open")}
	subject := m.lastingFault()
	if subject == "" || m.data.Access.NoFaults != "" {
		return key
	}
	var undo parts.Action = parts.Heal{Nodes: []string{subject}}
	if subject == admin.Applications {
		undo = parts.HealClients{}
	}
	key.Not = ""
	key.Act = func() []ui.Request { return []ui.Request{undo} }
	return key
}

// lastingFault returns the subject of the newest fault that is not undone, or "". A group recovers while its consumer stays dead.
func (m *Model) lastingFault() string {
	isDown := func(n cluster.NodeStatus) bool { return (n.PID == 0 || n.State == cluster.Paused) && !n.Finished() }
	for _, c := range slices.Backward(m.stopwatch.clocks) {
		n, isKnown := m.data.Node(c.Fault.Subject)
		keepsRunning := fault.Of(cluster.Verb(c.Fault.New)).KeepsRunning || c.Fault.Subject == admin.Applications
		if isKnown && isDown(n) || keepsRunning && c.Open() && c.Resumed == 0 {
			return c.Fault.Subject
		}
	}
	if s := m.data.Status; s != nil && s.Attached == nil {
		if i := slices.IndexFunc(s.Nodes, isDown); i >= 0 {
			return s.Nodes[i].Name
		}
	}
	return ""
}

// faultStatus describes the shown fault in a line, with the key that undoes one.
func (m *Model) faultStatus(width int) ui.Line {
	var line, undo ui.Line
	if story := m.data.Story; story != nil {
		line = append(line.Gap(1), parts.FaultLine(&story.Clock, m.data.Now)...)
	}
	if m.undoKey().Not == "" && m.tasks.restart == nil && !m.playing() && m.dialogs.top() == nil {
		undo = ui.Styled(themes.Flash, " U ").Text(" restores " + m.lastingFault() + " ")
	}
	for i := len(line) - 1; i > 0 && line.Width()+undo.Width()+2 > width; i-- {
		if isGap := strings.TrimSpace(line[i].Text) == ""; isGap { // a fact is left out whole
			line = line[:i]
		}
	}
	if len(undo) == 0 {
		return line
	}
	return ui.Justify(line.Cut(width-undo.Width()-2), undo, width)
}
