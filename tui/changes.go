package tui

import (
	"errors"
	"slices"
	"strings"
	"time"

	"kdrill/admin/kclient/connect"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/themes"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs"
	"kdrill/tui/feed"
	"kdrill/tui/screens"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/tasks"
	"kdrill/tui/terminal"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// changes takes an action from its question to its result: it checks that the action is allowed, asks, starts it and reports.
type changes struct {
	cfg      *Config
	backend  *backend.Backend
	terminal *terminal.Terminal
	dialogs  *dialogs.Stack
	feed     *feed.Feed
	tasks    *tasks.Tasks
	router   *router

	typeahead *typeahead
	running   contract.Action // the last action until its result, or nil
	started   int             // counts the actions
	startedAt time.Time       // of the last action

	lastFault cluster.Order // caused by this console
	awaited   string        // the command line of the last action, until the next key or click
}

// ask opens an overlay, unless it is a question about an action that is not allowed here.
func (c *changes) ask(o ui.Overlay) ui.Request {
	if o == c.dialogs.RepeatingForm() { // it has stayed open below its question
		return nil
	}
	if question, ok := o.(*ui.Confirm); ok && len(question.Choices) > 0 {
		if a, ok := question.Choices[0].Act.(contract.Action); ok && c.feed.Forbidden(a) != "" {
			return ui.Refusal(c.feed.Forbidden(a))
		}
		if first := question.Choices[0]; !first.Danger && question.Type == "" && c.isHarmless(first.Act) {
			question.PreferAction()
		}
	}
	return c.dialogs.Push(c.dialogs.Restore(o))
}

// isHarmless reports whether a request loses nothing, and interrupts no client. Its question does not preselect Cancel.
func (c *changes) isHarmless(r ui.Request) bool {
	if a, isAction := r.(contract.Action); isAction {
		r = contract.Unwrap(a)
	}
	switch r := r.(type) {
	case ui.Save, operate.CreateTopic, operate.Elect, contract.StartProxy:
		return true
	case operate.TurnConnectors:
		return r.To == connect.Running
	case contract.PlayDrill: // each fault of a lesson waits for a key
		status := c.feed.Shown().Status
		return r.IsGuided && status != nil && status.Attached == nil
	}
	return false
}

// confirmProduction asks the user to type the name of a production cluster before a change, and then calls proceed.
func (c *changes) confirmProduction(a contract.Action, proceed ui.Next) ui.Request {
	if !c.cfg.Production || feed.Harmless(a) || c.feed.Forbidden(a) != "" {
		return proceed()
	}
	return c.dialogs.Push(&ui.Confirm{
		Title: "Change " + c.cfg.savedName(), Body: []ui.Line{ui.Styled(themes.Bad, "This cluster is in production.")},
		Same: c.feed.Shown().Line(a), Type: c.cfg.savedName(), Choices: []ui.Choice{{Name: "Continue", Danger: true, Act: proceed}},
	})
}

// do carries out an action if it is allowed.
func (c *changes) do(a contract.Action) ui.Request {
	if why := c.feed.Forbidden(a); why != "" {
		return ui.Refusal(why)
	}
	if err := c.tasks.Begin(contract.Unwrap(a)); err != nil {
		return ui.Refusal(err.Error())
	}
	c.tasks.Await(contract.Unwrap(a))
	c.awaited = contract.Unwrap(a).Line().String()
	c.running = contract.Unwrap(a)
	c.started++
	c.startedAt = c.feed.Now()
	c.feed.BeginAction(a)
	run := c.backend.Do(a, c.feed.Shown().Now)
	switch a := a.(type) {
	case contract.Demo: // it takes seconds
		return ui.InOrder(ui.Toast{Text: "Running " + c.feed.Shown().Line(a) + "."}, run)
	case cluster.Order:
		if a.Verb != cluster.Start { // it is no fault, and its repetition would start a node without a question
			c.lastFault = a
		}
	}
	return run
}

// onDone adds an action to the action log and shows its result.
func (c *changes) onDone(done contract.Done) ui.Request {
	var then ui.Request
	if first, rest, _ := strings.Cut(done.Result, "\n"); rest != "" {
		then = c.dialogs.Push(resultPager(done))
		done.Result = first
	}
	if done.Measured != nil {
		c.feed.Newest().LastResult = verbs.MeasuredPager(done.Measured, c.feed.Newest())
		then = ui.InOrder(c.router.refresh(), c.dialogs.Push(c.feed.Newest().LastResult))
	}
	done.Took = max(0, c.feed.Now().Sub(done.At))
	c.feed.EndAction(done)
	c.tasks.End(done.Action)
	c.endRunning(done)
	sent := c.dialogs.TakeForm(done.Action)
	if c.showInForm(done, sent) {
		return ui.InOrder(then, c.router.broadcast(done))
	}
	if done.Err != nil {
		return ui.InOrder(then, c.onFailed(done, sent), c.router.broadcast(done))
	}
	c.backend.Refresh()
	toast := ui.Toast{Text: done.Result}
	switch a := done.Action.(type) {
	case contract.StartCluster:
		if c.isIdle() {
			then = quit{Outcome{Context: a.Name, Plan: a.Plan}}
		}
	case operate.CreateTopic:
		here := c.router.here().Screen
		listsTopics := here == contract.TopicsScreen || here == contract.OverviewScreen || here == contract.TopicScreen
		if listsTopics && c.dialogs.Top() == nil { // the user may have begun to type something else
			open := c.router.open
			if here == contract.TopicScreen { // esc leaves a topic, and does not open another
				open = c.router.redirect
			}
			then = open(screens.Place{Screen: contract.TopicScreen, Arg: a.Topic})
			toast.Text += ui.Keyed(" {t} tails it, {p} writes a record.")
		}
	case operate.DeleteTopics:
		if here := c.router.here(); here.Screen == contract.TopicScreen && slices.Contains(a.Topics, here.Arg) && c.dialogs.Top() == nil {
			then = c.router.redirect(screens.Place{Screen: contract.TopicsScreen})
		}
	case contract.Measure:
		if !a.Stop && ui.Width(toast.Text) > c.terminal.Width()-2 {
			toast.Text = ui.Keyed("Writer and reader started. {W} stops them, and shows the result.")
		}
	case operate.CancelMoves:
		then = c.tasks.Moves().Watch()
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
		c.backend.Refresh()
		return c.dialogs.Push(stoppedRollPager(c.describeFailure(done)))
	}
	if loss, isRefused := errors.AsType[fault.StartsError](done.Err); isRefused {
		return c.askLoss(done.Action, loss)
	}
	if partial, isPartial := errors.AsType[*operate.TopicsError](done.Err); isPartial {
		c.backend.Refresh()
		return ui.InOrder(ui.Toast{Text: partial.Summary() + ".", Role: themes.Bad}, c.dialogs.Push(failuresPager(partial)))
	}
	isFree := c.dialogs.Top() == nil
	if sent != nil && isFree && c.awaited == done.Action.Line().String() {
		return c.dialogs.Push(sent.Refuse(done.Err))
	}
	if o, writes := done.Action.(operate.Produce); writes && sent == nil && isFree {
		return verbs.AskEdited(*c.feed.Shown(), o, done.Err)
	}

	c.backend.Refresh()
	text := c.describeFailure(done)
	if sent != nil && c.dialogs.SetAside(sent.Refuse(done.Err), done.Action) {
		text = sent.Title + " failed: " + strings.TrimSuffix(text, ".") + ". The form has your input when you open it again."
	}
	return ui.Toast{Text: text, Role: themes.Bad}
}

// showInForm reports whether the form for a record has stayed open, and shows the result there.
func (c *changes) showInForm(done contract.Done, sent *form.Form) bool {
	open := c.dialogs.RepeatingForm()
	_, writes := done.Action.(operate.Produce)
	switch {
	case !writes, open == nil, sent != nil && sent != open:
		return false
	case done.Err != nil:
		open.ShowResult(themes.Bad, c.describeFailure(done))
	default:
		open.ShowResult(themes.Good, done.Result)
	}
	c.backend.Refresh()
	return true
}

// describeFailure returns the error of an action, with commands that the user can paste.
func (c *changes) describeFailure(done contract.Done) string {
	_, isElsewhere := done.Action.(contract.Elsewhere)
	if _, isComplete := errors.AsType[shell.Advised](done.Err); isComplete || isElsewhere {
		return done.Err.Error()
	}
	return c.feed.Shown().Advice(done.Err.Error())
}

// stoppedRollPager shows why a node has failed with a change, and the way back.
func stoppedRollPager(why string) *ui.Pager {
	return &ui.Pager{Title: "The restart has stopped", Copy: why, Lines: func(width int) []ui.Line {
		next := ui.Wrap(themes.Text, ui.Keyed("Close this, and press {U} to go back."), width)
		return slices.Concat(ui.Wrap(themes.Bad, why, width), []ui.Line{nil}, next)
	}}
}

// failuresPager shows each topic that was not changed, with its reason.
func failuresPager(result *operate.TopicsError) *ui.Pager {
	var text strings.Builder
	for _, f := range result.Failures {
		text.WriteString(f.Topic + ": " + f.Err.Error() + "\n")
	}
	return &ui.Pager{Title: result.Summary(), Copy: text.String(), Lines: func(width int) []ui.Line {
		lines := []ui.Line{ui.Plain(human.Counted(len(result.Changed), "topic") + " changed. The failed ones stay marked.")}
		for _, f := range result.Failures {
			lines = append(lines, nil)
			lines = append(lines, ui.Styled(themes.Bad, ui.Clean(f.Topic)).Wrap(width)...)
			lines = append(lines, ui.Plain(ui.Clean(f.Err.Error())).Wrap(width)...)
		}
		return lines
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

// isIdle reports whether the console can open again without ending a dialog or a task of the user.
func (c *changes) isIdle() bool {
	return c.dialogs.Top() == nil && !c.feed.Playing() && c.tasks.Title() == ""
}
