package tui

import (
	"cmp"
	"fmt"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// askFault asks for confirmation of a fault and shows its consequences. Orders that harm nothing need no question.
func (c *changes) askFault(o cluster.Order) ui.Request {
	if c.feed.data.Access.NoFaults != "" {
		return ui.RefusalOf(string(o.Verb), c.feed.data.Access.NoFaults)
	}
	for _, name := range o.Nodes {
		if _, ok := c.feed.data.Node(name); !ok {
			return ui.Warning(name + " is not a node of this cluster.")
		}
	}
	o.By = "console"
	if !fault.NeedsAnswer(o) {
		return c.do(o)
	}
	if o.Changes() {
		return c.planChange(o)
	}
	if choice, isOfBroker := choosePause(o, c.feed.newest()); isOfBroker {
		return c.askPause(o, choice)
	}
	return c.confirmFault(o, fault.ChangePlan{}, nil)
}

// changePlanned is the result of [changes.planChange].
type changePlanned struct {
	order cluster.Order
	plan  fault.ChangePlan
	err   error
}

// planChange finds out what a restart would change in each node. That needs files and the brokers.
func (c *changes) planChange(o cluster.Order) ui.Request {
	status := c.feed.newest().Status
	var err error
	if o.Nodes, err = c.feed.currentNodes(o); err != nil || status == nil {
		return c.onChangePlanned(changePlanned{order: o, err: cmp.Or(err, errNotStarted)})
	}
	cover, ctx := &checking{contract.Preview{Form: c.dialogs.formOf(o)}}, c.backend.ctx
	check := tea.Cmd(func() tea.Msg {
		plan, err := fault.PlanChange(ctx, *status, o)
		return checked{cover, deliver{changePlanned{o, plan, err}}}
	})
	return ui.InOrder(c.dialogs.push(cover), check)
}

func (c *changes) onChangePlanned(msg changePlanned) ui.Request {
	if msg.err == nil {
		msg.order.IsWarned = true
		return c.confirmFault(msg.order, msg.plan, nil)
	}
	if form := c.dialogs.formOf(msg.order); form != nil {
		return c.dialogs.push(form.Refuse(msg.err))
	}
	return ui.Failure(msg.err)
}

// askPause asks whether to pause the replication of a broker or its process. The order decides which one is preselected.
func (c *changes) askPause(o cluster.Order, choice pauseChoice) ui.Request {
	orders := []cluster.Order{choice.follower, choice.process}
	names := []string{choice.name, "whole process (SIGSTOP)"}
	question := &faultQuestion{}
	for i, order := range orders {
		if order.Verb == "" {
			continue
		}
		order, asked, err := c.describeFault(order, fault.ChangePlan{})
		if err != nil && order.Verb == o.Verb {
			return ui.Refusal(err.Error())
		} else if err != nil {
			continue
		}

		option := c.faultOption(order, fault.ChangePlan{}, asked)
		option.name = names[i]
		if choice.note != "" {
			option.Body = append(ui.Wrap(themes.Dim, choice.note, c.factsWidth()), option.Body...)
		}
		if o.Verb == cluster.Pause {
			question.selected = len(question.options)
		}
		question.options = append(question.options, option)
	}

	if len(question.options) == 0 {
		return c.confirmFault(o, fault.ChangePlan{}, nil)
	}
	return c.dialogs.push(question)
}

// describeFault returns an order for the nodes that have its roles now, and its question.
func (c *changes) describeFault(o cluster.Order, plan fault.ChangePlan) (cluster.Order, fault.Question, error) {
	now := c.feed.newest() // the display may be frozen
	var err error
	if o.Nodes, err = c.feed.currentNodes(o); err != nil {
		return o, fault.Question{}, err
	}

	question, err := fault.Ask(o, now.Status, now.Snapshot)
	question = plan.AddTo(question)
	o.Sure = question.Warned
	return o, question, err
}

// confirmFault causes a fault if the confirmed question still covers it. Otherwise it asks.
func (c *changes) confirmFault(o cluster.Order, plan fault.ChangePlan, confirmed *fault.Question) ui.Request {
	o, question, err := c.describeFault(o, plan)
	if err != nil {
		return ui.Refusal(err.Error())
	}
	if confirmed != nil && confirmed.Covers(question) {
		return c.do(o)
	}

	option := c.faultOption(o, plan, question)
	if confirmed != nil {
		option.Body = append(contract.ChangedLines(), option.Body...)
		c.dialogs.isRequested = false // the user expects no second question
	} else if question.IsHarmless {
		option.PreferAction()
	}
	return c.dialogs.push(&faultQuestion{options: []faultOption{option}})
}

func (c *changes) factsWidth() int { return max(30, c.terminal.width-6) }

func (c *changes) faultOption(o cluster.Order, plan fault.ChangePlan, question fault.Question) faultOption {
	ask := &ui.Confirm{Title: question.Title, Body: factLines(fault.CostFirst(question.Facts), c.factsWidth()), Same: c.feed.data.Line(o)}
	if question.Warned {
		ask.Type = c.cfg.Cluster
	}

	proceed := func() ui.Request { return c.confirmFault(o, plan, &question) }
	confirm := func() ui.Request { return c.confirmProduction(o, proceed) }
	ask.Choices = []ui.Choice{{Name: question.Button, Danger: !question.IsHarmless, Act: ui.Next(confirm)}}
	return faultOption{Confirm: ask, predicted: predict(o, c.feed.newest())}
}

// repeatKey repeats the last fault of this console.
func (c *changes) repeatKey() ui.Key {
	key := ui.Key{Keys: ".", Does: "repeat the last fault", Task: ui.Rehearsing, Not: c.feed.data.Access.NoFaults}
	if key.Not == "" && c.lastFault.Verb == "" {
		key.Not = "this console has not caused a fault yet"
	}
	key.Act = func() []ui.Request { return []ui.Request{c.lastFault} }
	return key
}

// factLabels replace some names of facts on the screen. The names themselves are in JSON, and must stay.
var factLabels = map[string]string{"the cluster": "impact", "also moves": "also fails over"}

// factLines draws facts with their names on the left.
func factLines(facts []fault.Fact, width int) (lines []ui.Line) {
	const nameWidth = 18
	for _, f := range facts {
		left := nameWidth
		if f.Name == "" {
			left = 0
		}
		for i, l := range ui.Wrap(wording.MoodRole(f.Mood, themes.Text), f.Value, width-left) {
			label := ui.Line{}.Dim(ui.Fit(cmp.Or(factLabels[f.Name], f.Name), left, false))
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
	result := strings.Join(done, ", ") + " " + fault.Of(o.Verb).Became(fault.Reach(strings.Join(done, ", "), o.Extent))
	switch {
	case err != nil && len(done) > 0:
		return "", fmt.Errorf("%w; %s", err, result)
	case err != nil:
		return "", err
	case len(done) == 0:
		return strings.Join(others, "; ") + ".", nil
	}
	return strings.Join(append([]string{result}, others...), "; ") + ".", nil
}

// heal undoes faults as the command line does.
func (b *backend) heal(h contract.Heal) (string, error) {
	if b.nodes == nil {
		return "", errNotStarted
	}
	var healed []string
	if fault.AreIDs(h.Nodes) {
		err := fault.Undo(b.ctx, b.nodes, "console", func(s fault.Step) { healed = append(healed, s.Text) }, h.Nodes...)
		return strings.Join(healed, "; ") + ".", err
	}

	err := fault.Heal(b.ctx, b.nodes, "console", func(s fault.Step) {
		if s.Done != nil {
			healed = append(healed, s.Done.Name)
		}
	}, h.Nodes...)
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
	return strings.Join(healed, ", ") + " restored.", nil
}
