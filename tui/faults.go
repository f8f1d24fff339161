package tui

import (
	"fmt"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// askFault asks for confirmation of a fault and shows its consequences. Orders that harm nothing need no question.
func (m *Model) askFault(o cluster.Order) tea.Cmd {
	if m.data.Access.NoFaults != "" {
		return m.toast(ui.Toast{Text: string(o.Verb) + ": " + m.data.Access.NoFaults, Role: themes.Warn})
	}
	for _, name := range o.Nodes {
		if _, ok := m.data.Node(name); !ok {
			return m.toast(ui.Toast{Text: name + " is not a node of this cluster.", Role: themes.Warn})
		}
	}
	o.By = "console"
	if !fault.NeedsAnswer(o) {
		return m.do(o)
	}
	return m.confirmFault(o, nil)
}

// confirmFault causes a fault if the confirmed question still covers it. Otherwise it asks, for the nodes that have its roles now.
func (m *Model) confirmFault(o cluster.Order, confirmed *fault.Question) tea.Cmd {
	now := m.newest() // the display may be frozen
	var err error
	if o.Nodes, err = m.currentNodes(o); err != nil {
		return m.refuse(err.Error())
	}
	question, err := fault.Ask(o, now.Status, now.Snapshot)
	if err != nil {
		return m.toast(ui.Toast{Text: err.Error(), Role: themes.Bad})
	}
	o.Sure = question.Warned
	if confirmed != nil && confirmed.Covers(question) {
		return m.do(o)
	}
	ask := &ui.Confirm{Title: question.Title, Body: factLines(question.Facts, max(30, m.width-6)), Same: m.data.Line(o)}
	if confirmed != nil {
		ask.Body = append(parts.ChangedLines(), ask.Body...)
	}
	if question.Warned {
		ask.Type = m.cfg.Cluster
	}
	verb, _, _ := strings.Cut(question.Title, " ")
	proceed := func() tea.Cmd { return m.confirmFault(o, &question) }
	ask.Choices = []ui.Choice{{Name: verb, Danger: true, Act: next(func() tea.Cmd { return m.confirmProduction(o, proceed) })}}
	return m.dialogs.push(faultQuestion{ask, predict(o, now)})
}

func capital(word string) string { return strings.ToUpper(word[:1]) + word[1:] }

// factLines draws facts with their names on the left.
func factLines(facts []fault.Fact, width int) (lines []ui.Line) {
	const nameWidth = 18
	for _, f := range facts {
		left := nameWidth
		if f.Name == "" {
			left = 0
		}
		for i, l := range ui.Wrap(parts.MoodRole(f.Mood, themes.Text), f.Value, width-left) {
			label := ui.Line{}.Dim(ui.Fit(f.Name, left, false))
			if i > 0 {
				label = ui.Line{}.Gap(left)
			}
			lines = append(lines, append(label, l...))
		}
	}
	return lines
}

// order carries out an order as the command line does. The user can stop a rolling restart between two nodes.
func (b *backend) order(o cluster.Order) (string, error) {
	if b.nodes == nil {
		return "", errNotStarted
	}
	ctx := b.ctx
	if o.Rolling() {
		ctx = b.start(restartTask)
		defer b.cancel(restartTask)
	}
	var done, others []string
	err := fault.Do(ctx, b.nodes, o, func(s fault.Step) {
		b.send(restartMsg(s))
		if s.Done != nil {
			done = append(done, s.Done.Name)
		} else if !s.Waits {
			others = append(others, s.Text)
		}
	})
	result := strings.Join(done, ", ") + " " + fault.Of(o.Verb).Became(o.Extent)
	switch {
	case err != nil && len(done) > 0:
		return "", fmt.Errorf("%w; %s", err, result)
	case err != nil:
		return "", err
	}
	return strings.Join(append([]string{result}, others...), "; ") + ".", nil
}

// heal undoes faults as the command line does.
func (b *backend) heal(h parts.Heal) (string, error) {
	if b.nodes == nil {
		return "", errNotStarted
	}
	var healed []string
	err := fault.Heal(b.ctx, b.nodes, "console", func(s fault.Step) { healed = append(healed, s.Done.Name) }, h.Nodes...)
	if err != nil {
		return "", err
	}
	if len(h.Nodes) == 0 {
		ended, err := fault.HealApplications(b.ctx, b.nodes)
		if err != nil {
			return "", err
		}
		if ended > 0 {
			healed = append(healed, human.Plural(ended, "fault")+" of applications")
		}
	}
	if len(healed) == 0 {
		return "There is nothing to heal.", nil
	}
	return strings.Join(healed, ", ") + " healed.", nil
}
