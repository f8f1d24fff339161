package tui

import (
	"errors"
	"slices"
	"strings"

	"kdrill/admin/kclient/connect"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/shell"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// changes takes an action from its question to its result: it checks that the action is allowed, asks, starts it and reports.
type changes struct {
	cfg      *Config
	backend  *backend
	terminal *terminal
	dialogs  *dialogs
	feed     *feed
	tasks    *tasks
	router   *router

	typeahead *typeahead
	running   contract.Action // the last action until its result, or nil
	started   int             // counts the actions

	lastFault cluster.Order // caused by this console
	awaited   string        // the command line of the last action, until the next key or click
}

// ask opens an overlay, unless it is a question about an action that is not allowed here.
func (c *changes) ask(o ui.Overlay) ui.Request {
	if o == c.dialogs.repeatingForm() { // it has stayed open below its question
		return nil
	}
	if question, ok := o.(*ui.Confirm); ok && len(question.Choices) > 0 {
		if a, ok := question.Choices[0].Act.(contract.Action); ok && c.feed.forbidden(a) != "" {
			return ui.Refusal(c.feed.forbidden(a))
		}
		if first := question.Choices[0]; !first.Danger && question.Type == "" && c.isHarmless(first.Act) {
			question.PreferAction()
		}
	}
	return c.dialogs.push(c.dialogs.restore(o))
}

// isHarmless reports whether a request loses nothing, and interrupts no client. Its question does not preselect Cancel.
func (c *changes) isHarmless(r ui.Request) bool {
	if a, isAction := r.(contract.Action); isAction {
		r = contract.Unwrap(a)
	}
	switch r := r.(type) {
	case ui.Save, operate.CreateTopic, operate.Elect:
		return true
	case operate.TurnConnectors:
		return r.To == connect.Running
	case contract.PlayDrill: // each fault of a lesson waits for a key
		status := c.feed.data.Status
		return r.IsGuided && status != nil && status.Attached == nil
	}
	return false
}

// confirmProduction asks the user to type the name of a production cluster before a change, and then calls proceed.
func (c *changes) confirmProduction(a contract.Action, proceed ui.Next) ui.Request {
	if !c.cfg.Production || harmless(a) || c.feed.forbidden(a) != "" {
		return proceed()
	}
	return c.dialogs.push(&ui.Confirm{
		Title: "Change " + c.cfg.Cluster, Body: []ui.Line{ui.Styled(themes.Bad, "This cluster is in production.")},
		Same: c.feed.data.Line(a), Type: c.cfg.Cluster, Choices: []ui.Choice{{Name: "Continue", Danger: true, Act: proceed}},
	})
}

// do carries out an action if it is allowed.
func (c *changes) do(a contract.Action) ui.Request {
	if why := c.feed.forbidden(a); why != "" {
		return ui.Refusal(why)
	}
	if err := c.tasks.begin(contract.Unwrap(a)); err != nil {
		return ui.Refusal(err.Error())
	}
	c.tasks.await(contract.Unwrap(a))
	c.awaited = contract.Unwrap(a).Line().String()
	c.running = contract.Unwrap(a)
	c.started++
	run := c.backend.do(a, c.feed.data.Now)
	switch a := a.(type) {
	case contract.Demo: // it takes seconds
		return ui.InOrder(ui.Toast{Text: "Running " + c.feed.data.Line(a) + "."}, run)
	case cluster.Order:
		c.lastFault = a
	case contract.Measure:
		c.feed.endsMeasurement = a.Stop
	}
	return run
}

// onDone adds an action to the action log and shows its result.
func (c *changes) onDone(done contract.Done) ui.Request {
	var then ui.Request
	if first, rest, _ := strings.Cut(done.Result, "\n"); rest != "" {
		then = c.dialogs.push(resultPager(done))
		done.Result = first
	}
	if done.Measured != nil {
		c.feed.newest().LastResult = verbs.MeasuredPager(done.Measured, c.feed.newest())
		then = ui.InOrder(c.router.refresh(), c.dialogs.push(c.feed.newest().LastResult))
	}
	if _, isMeasure := done.Action.(contract.Measure); isMeasure {
		c.feed.endsMeasurement = false
	}
	done.Took = max(0, c.feed.now.Sub(done.At))
	c.feed.actions = append(c.feed.actions, done)
	c.tasks.end(done.Action)
	c.endRunning(done)
	sent := c.dialogs.takeForm(done.Action)
	if c.showInForm(done, sent) {
		return ui.InOrder(then, c.router.broadcast(done))
	}
	if done.Err != nil {
		return ui.InOrder(then, c.onFailed(done, sent), c.router.broadcast(done))
	}
	c.backend.refresh()
	toast := ui.Toast{Text: done.Result}
	switch a := done.Action.(type) {
	case contract.StartCluster:
		if c.isIdle() {
			then = quit{Outcome{Context: a.Name, Plan: a.Plan}}
		}
	case operate.CreateTopic:
		here := c.router.here().screen
		listsTopics := here == contract.TopicsScreen || here == contract.OverviewScreen || here == contract.TopicScreen
		if listsTopics && c.dialogs.top() == nil { // the user may have begun to type something else
			then = c.router.open(place{contract.TopicScreen, a.Topic})
			toast.Text += ui.Keyed(" {t} tails it, {p} writes a record.")
		}
	case contract.Measure:
		if !a.Stop && ui.Width(toast.Text) > c.terminal.width-2 {
			toast.Text = ui.Keyed("Writer and reader started. {W} stops them, and shows the result.")
		}
	case operate.CancelMoves:
		then = c.tasks.moves.watch()
	}
	return ui.InOrder(then, toast, c.router.broadcast(done))
}

// endRunning lets the keys pass that wait for an action. After a failure, they have no target.
func (c *changes) endRunning(done contract.Done) {
	if c.running == nil || c.running.Line().String() != done.Action.Line().String() {
		return
	}
	c.running = nil
	if _, isAwaited := c.typeahead.awaited.(runningAction); isAwaited && done.Err != nil {
		c.typeahead.drop()
	}
}

// onFailed shows the error of an action. If the user typed the action into a form or an editor, this opens again with the
// same values. After another key, a form waits until the user opens it, because it would take keys that are meant for the screen.
func (c *changes) onFailed(done contract.Done, sent *form.Form) ui.Request {
	if _, hasStopped := errors.AsType[fault.FailedChange](done.Err); hasStopped { // a notice would cut the reason
		c.backend.refresh()
		return c.dialogs.push(stoppedRollPager(c.describeFailure(done)))
	}
	isFree := c.dialogs.top() == nil
	if sent != nil && isFree && c.awaited == done.Action.Line().String() {
		return c.dialogs.push(sent.Refuse(done.Err))
	}
	if o, writes := done.Action.(operate.Produce); writes && sent == nil && isFree {
		return verbs.AskEdited(c.feed.data, o, done.Err)
	}

	c.backend.refresh()
	text := c.describeFailure(done)
	if sent != nil && c.dialogs.setAside(sent.Refuse(done.Err), done.Action) {
		text = sent.Title + " failed: " + strings.TrimSuffix(text, ".") + ". The form has your input when you open it again."
	}
	return ui.Toast{Text: text, Role: themes.Bad}
}

// showInForm reports whether the form for a record has stayed open, and shows the result there.
func (c *changes) showInForm(done contract.Done, sent *form.Form) bool {
	open := c.dialogs.repeatingForm()
	_, writes := done.Action.(operate.Produce)
	switch {
	case !writes, open == nil, sent != nil && sent != open:
		return false
	case done.Err != nil:
		open.ShowResult(themes.Bad, c.describeFailure(done))
	default:
		open.ShowResult(themes.Good, done.Result)
	}
	c.backend.refresh()
	return true
}

// describeFailure returns the error of an action, with commands that the user can paste.
func (c *changes) describeFailure(done contract.Done) string {
	_, isElsewhere := done.Action.(contract.Elsewhere)
	if _, isComplete := errors.AsType[shell.Advised](done.Err); isComplete || isElsewhere {
		return done.Err.Error()
	}
	return c.feed.data.Advice(done.Err.Error())
}

// stoppedRollPager shows why a node has failed with a change, and the way back.
func stoppedRollPager(why string) *ui.Pager {
	return &ui.Pager{Title: "The restart has stopped", Copy: why, Lines: func(width int) []ui.Line {
		next := ui.Wrap(themes.Text, ui.Keyed("Close this, and press {U} to go back."), width)
		return slices.Concat(ui.Wrap(themes.Bad, why, width), []ui.Line{nil}, next)
	}}
}

// resultPager shows a result of several lines.
func resultPager(done contract.Done) *ui.Pager {
	return &ui.Pager{Title: done.Action.Line().String(), Copy: done.Result, Lines: func(int) (all []ui.Line) {
		for line := range strings.Lines(done.Result) {
			all = append(all, ui.Plain(strings.TrimSuffix(line, "\n")))
		}
		return all
	}}
}
