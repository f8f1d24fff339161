package tui

import (
	"cmp"
	"slices"

	tea "charm.land/bubbletea/v2"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/themes"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// askFault asks for confirmation of a fault and shows its consequences. Orders that harm nothing need no question.
func (c *changes) askFault(o cluster.Order) ui.Request {
	if c.feed.Shown().Access.NoFaults != "" {
		return ui.RefusalOf(string(o.Verb), c.feed.Shown().Access.NoFaults)
	}
	for _, name := range o.Nodes {
		if _, ok := c.feed.Shown().Node(name); !ok {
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
	if choice, isOfBroker := choosePause(o, c.feed.Newest()); isOfBroker {
		return c.askPause(o, choice)
	}
	return c.confirmFault(o, fault.ChangePlan{})
}

// changePlanned is the result of [changes.planChange].
type changePlanned struct {
	order cluster.Order
	plan  fault.ChangePlan
	err   error
}

// planChange finds out what a restart would change in each node. That needs files and the brokers.
func (c *changes) planChange(o cluster.Order) ui.Request {
	status := c.feed.Newest().Status
	var err error
	if o.Nodes, err = c.feed.CurrentNodes(o); err != nil || status == nil {
		return c.onChangePlanned(changePlanned{order: o, err: cmp.Or(err, backend.ErrNotStarted)})
	}
	cover, ctx := &checking{contract.Preview{Form: c.dialogs.FormOf(o)}}, c.backend.Context()
	check := tea.Cmd(func() tea.Msg {
		plan, err := fault.PlanChange(ctx, *status, o)
		return checked{cover, deliver{changePlanned{o, plan, err}}}
	})
	return ui.InOrder(c.dialogs.Push(cover), check)
}

func (c *changes) onChangePlanned(msg changePlanned) ui.Request {
	if msg.err == nil {
		msg.order.IsWarned = true
		return c.confirmFault(msg.order, msg.plan)
	}
	if form := c.dialogs.FormOf(msg.order); form != nil {
		return c.dialogs.Push(form.Refuse(msg.err))
	}
	return ui.Failure(msg.err)
}

// askPause asks whether to pause the replication of a broker or its process. The order decides which one is preselected.
func (c *changes) askPause(o cluster.Order, choice pauseChoice) ui.Request {
	question := &faultQuestion{}
	for _, way := range pauseOptions(o, choice, c.feed.Newest()) {
		if way.order.Verb == "" {
			continue
		}
		isOfNode := slices.Equal(way.order.Nodes, o.Nodes)
		order, asked, err := c.describeFault(way.order, fault.ChangePlan{})
		if err != nil && order.Verb == o.Verb && isOfNode {
			return ui.Refusal(err.Error())
		} else if err != nil {
			continue
		}

		option := c.faultOption(order, fault.ChangePlan{}, asked)
		option.name = way.name
		if way.note != "" {
			option.intro = ui.Wrap(themes.Dim, way.note, c.factsWidth())
		}
		if isOfNode && (o.Verb == cluster.Pause || choice.follower.Verb == "") {
			question.selected = len(question.options)
		}
		question.options = append(question.options, option)
	}

	if len(question.options) == 0 {
		return c.confirmFault(o, fault.ChangePlan{})
	}
	return c.dialogs.Push(question)
}

// describeFault returns an order for the nodes that have its roles now, and its question.
func (c *changes) describeFault(o cluster.Order, plan fault.ChangePlan) (cluster.Order, fault.Question, error) {
	now := c.feed.Newest() // the display may be frozen
	var err error
	if o.Nodes, err = c.feed.CurrentNodes(o); err != nil {
		return o, fault.Question{}, err
	}

	question, err := fault.Ask(o, now.Status, now.Snapshot)
	question = plan.AddTo(question)
	o.Sure = question.Warned
	return o, question, err
}

// confirmFault causes a fault if all versions of the confirmed question still cover it. Otherwise it asks.
func (c *changes) confirmFault(o cluster.Order, plan fault.ChangePlan, confirmed ...fault.Question) ui.Request {
	if at, isElected := findElected(o, c.feed.Newest().Snapshot); isElected && confirmed != nil {
		return ui.Warning("Nothing was paused: the follower has just become the leader of " + at.String() + ".")
	}
	o, question, err := c.describeFault(o, plan)
	if err != nil {
		return ui.Refusal(err.Error())
	}
	isOutdated := func(q fault.Question) bool { return !q.Covers(question) }
	if confirmed != nil && !slices.ContainsFunc(confirmed, isOutdated) {
		return c.do(o)
	}

	option := c.faultOption(o, plan, question)
	if confirmed != nil {
		option.intro = contract.ChangedLines()
		c.dialogs.Expect(false) // the user expects no second question
	} else if question.IsHarmless {
		option.PreferAction()
	}
	return c.dialogs.Push(&faultQuestion{options: []*faultOption{option}})
}

// askLoss asks whether brokers should return although that loses records.
func (c *changes) askLoss(a contract.Action, loss fault.StartsError) ui.Request {
	switch refused := a.(type) {
	case cluster.Order:
		refused.AcceptsLoss = true
		a = refused
	case contract.Heal:
		refused.AcceptsLoss = true
		a = refused
	}

	return c.dialogs.Push(&ui.Confirm{
		Title: "This loses records", Same: c.feed.Shown().Line(a) + " --yes",
		Body:    factLines([]fault.Fact{{Value: loss.Harm, Mood: fault.Bad}}, c.factsWidth()),
		Choices: []ui.Choice{{Name: "Lose them", Danger: true, Act: ui.Next(func() ui.Request { return c.do(a) })}},
	})
}

func (c *changes) factsWidth() int { return max(30, c.terminal.Width()-6) }

func (c *changes) faultOption(o cluster.Order, plan fault.ChangePlan, question fault.Question) *faultOption {
	option := &faultOption{Confirm: &ui.Confirm{Title: question.Title, Same: c.feed.Shown().Line(o)}, order: o, plan: plan}
	c.showFacts(option, question)
	if question.Warned {
		option.Type = c.cfg.Cluster
	}

	// The user may have read either the first facts or the latest ones.
	proceed := func() ui.Request { return c.confirmFault(o, plan, question, option.shown) }
	confirm := func() ui.Request { return c.confirmProduction(o, proceed) }
	option.Choices = []ui.Choice{{Name: question.Button, Danger: !question.IsHarmless, Act: ui.Next(confirm)}}
	return option
}

func (c *changes) showFacts(option *faultOption, question fault.Question) {
	option.shown = question
	option.Body = factLines(fault.CostFirst(question.Effects()), c.factsWidth())
	option.predicted = predictionOf(option.order, c.feed.Newest())
}

// refreshFaultQuestion keeps the facts of an open question current, unless a role has moved to another node.
func (c *changes) refreshFaultQuestion() {
	open, isOpen := c.dialogs.Top().(*faultQuestion)
	if !isOpen {
		return
	}
	for _, option := range open.options {
		if _, now, err := c.describeFault(option.order, option.plan); err == nil && now.Title == option.Title {
			c.showFacts(option, now)
		}
	}
}

// repeatKey repeats the last fault of this console.
func (c *changes) repeatKey() ui.Key {
	key := ui.Key{Keys: ".", Does: "repeat the last fault", Task: ui.Rehearsing, Not: c.feed.Shown().Access.NoFaults}
	if key.Not == "" && c.lastFault.Verb == "" {
		key.Not = "this console has not caused a fault yet"
	}
	key.Act = func() []ui.Request { return []ui.Request{c.lastFault} }
	return key
}

// factLabels replace some names of facts on the screen. The names themselves are in JSON, and must stay.
var factLabels = map[string]string{
	"the cluster": "impact", "also moves": "also fails over", "then": "after the wait", "while idle": "idle partitions",
}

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
