package tui

import (
	"slices"
	"time"
	"unicode"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

const (
	// maxKeyWait is how long keys wait for a screen or an action. A sick cluster must not freeze the console.
	maxKeyWait = 3 * time.Second
	// repeatDelay is longer than the usual times after which a held key begins to repeat. The longest is X11's, 660 ms.
	repeatDelay = 680 * time.Millisecond
)

// typeahead keeps keys and pasted text until their target exists, so that they have the same effect at any speed of typing.
type typeahead struct {
	queue   []tea.Msg
	awaited any // the cause of the present wait, or nil
	waits   int // counts the waits, for their timers
	overdue any // the cause that has taken too long; keys do not wait for it again

	enters       int // counts the presses of enter, for their timers
	mayHoldEnter bool
}

// The ends of the timers.
type (
	keyWaitEnded  int
	enterReleased int
)

// The causes of a wait, besides a [screens.Place] that loads and a [*checking].
type (
	firstData     struct{}
	runningAction struct {
		number       int
		createsTopic bool
	}
)

// add appends an input. Most terminals do not mark the repeats of a held key, so each enter soon after another one counts as a repeat.
func (t *typeahead) add(input tea.Msg) (timer tea.Cmd) {
	k, _ := input.(tea.KeyPressMsg)
	isEnter := k.Code == tea.KeyEnter
	if isEnter {
		k.IsRepeat = k.IsRepeat || t.mayHoldEnter
		input = k
		t.enters++
		timer = ui.After(repeatDelay, enterReleased(t.enters))
	}
	t.mayHoldEnter = isEnter
	t.queue = append(t.queue, input)
	return timer
}

func (t *typeahead) onEnterReleased(enter enterReleased) {
	if int(enter) == t.enters {
		t.mayHoldEnter = false
	}
}

// await begins to wait for a cause. A check has its own timeout, and esc cancels it.
func (t *typeahead) await(cause any) (timer tea.Cmd) {
	if cause == t.awaited {
		return nil
	}
	t.awaited = cause
	t.waits++
	if _, isCheck := cause.(*checking); isCheck {
		return nil
	}
	return ui.After(maxKeyWait, keyWaitEnded(t.waits))
}

// onWaitEnded lets the keys pass. A change that was typed for a new topic must not reach another one, so it is dropped.
func (t *typeahead) onWaitEnded(wait keyWaitEnded) ui.Request {
	if int(wait) != t.waits || t.awaited == nil {
		return nil
	}
	t.overdue = t.awaited

	action, _ := t.awaited.(runningAction)
	first := slices.IndexFunc(t.queue, mayChangeCluster)
	if !action.createsTopic || first < 0 {
		return nil
	}
	dropped := len(t.queue) - first
	t.queue = t.queue[:first]
	return ui.Warning("Ignored " + human.Plural(dropped, "key") + ": the topic is not created yet.")
}

// drop forgets the input for a target that will not come.
func (t *typeahead) drop() {
	t.queue = nil
	t.awaited = nil
}

func actionOf(input tea.Msg) (name string, task ui.Task) {
	k, isKey := input.(tea.KeyPressMsg)
	if !isKey {
		return "", ui.Looking
	}
	name = ui.Meant(k)
	action, _ := ui.ActionOf(name)
	return name, action.Task
}

func mayChangeCluster(input tea.Msg) bool {
	name, task := actionOf(input)
	return task == ui.Changing || task == ui.Rehearsing || name == "x"
}

// onInput queues a key or pasted text. The keys of the terminal never wait, and neither does the esc that cancels a check.
func (m *Model) onInput(input tea.Msg) ui.Request {
	k, _ := input.(tea.KeyPressMsg)
	if second, isPair := m.afterEscape(k); isPair {
		return ui.InOrder(deliver{tea.KeyPressMsg{Code: tea.KeyEscape}}, deliver{second})
	}

	_, isChecking := m.dialogs.Top().(*checking)
	switch name := k.String(); {
	case name == "ctrl+c", name == "esc" && isChecking:
		m.typeahead.drop()
		return m.take(input)
	case name == "ctrl+z", name == "ctrl+l":
		return m.take(input)
	}
	return m.typeahead.add(input)
}

// afterEscape returns the key that has followed esc within moments. A terminal sends the same bytes for alt with that key.
func (m *Model) afterEscape(k tea.KeyPressMsg) (second tea.KeyPressMsg, isPair bool) {
	if k.Mod&^tea.ModShift != tea.ModAlt {
		return k, false
	}
	_, isBound := ui.ActionOf(ui.Meant(k))
	editsWords := m.dialogs.Top() != nil && slices.Contains([]string{"alt+b", "alt+f", "alt+d"}, k.String())
	switch {
	case isBound || editsWords:
		return k, false
	case k.Code == tea.KeyEscape:
		return tea.KeyPressMsg{Code: k.Code}, true
	case k.Mod&tea.ModShift != 0:
		k.Code = unicode.ToUpper(k.Code)
	}
	return tea.KeyPressMsg{Code: k.Code, Text: string(k.Code)}, unicode.IsPrint(k.Code)
}

// takeQueued handles the queued input, until some of it has to wait.
func (m *Model) takeQueued() tea.Cmd {
	t := m.typeahead
	var cmds []tea.Cmd
	for len(t.queue) > 0 {
		input := t.queue[0]
		if cause := m.causeToWait(input); cause != nil && cause != t.overdue {
			return tea.Batch(append(cmds, t.await(cause))...)
		}

		t.queue = t.queue[1:]
		t.awaited = nil
		m.last.isCurrent = false
		cmds = append(cmds, m.take(input))
	}
	return tea.Batch(cmds...)
}

func (m *Model) take(input tea.Msg) tea.Cmd {
	if paste, isPaste := input.(tea.PasteMsg); isPaste {
		return m.handle(m.dialogs.Paste(paste))
	}
	m.attend()
	return m.press(input.(tea.KeyPressMsg))
}

// causeToWait returns why an input cannot be handled yet, or nil.
func (m *Model) causeToWait(input tea.Msg) any {
	switch top := m.dialogs.Top().(type) {
	case nil:
	case *checking:
		return top
	case *form.Form: // records are written in the order in which they were typed
		k, _ := input.(tea.KeyPressMsg)
		if top.HasRepeated() && m.changes.running != nil && slices.Contains([]string{form.RepeatKey, "ctrl+s", "enter"}, k.String()) {
			return runningAction{number: m.changes.started}
		}
		return nil
	default:
		return nil
	}
	if running := m.changes.running; decidesNext(running, input) {
		_, createsTopic := running.(operate.CreateTopic)
		isSlow := m.feed.Now().Sub(m.changes.startedAt) >= maxKeyWait // a consumer may need 45 s to join its group
		if createsTopic || !isSlow {
			return runningAction{m.changes.started, createsTopic}
		}
	}

	name, task := actionOf(input)
	needsNoData := task == ui.Switching || name == "C" || (task == ui.Handling && name != "x")
	if needsNoData || m.feed.IsHeld() {
		return nil
	}
	lacksSnapshot := m.cfg.Snapshots != nil && m.feed.Shown().Snapshot == nil
	lacksStatus := m.cfg.FirstStatus != nil && m.feed.Shown().Status == nil
	if lacksSnapshot || lacksStatus {
		return firstData{}
	}

	leaves := slices.Contains([]string{":", "tab", "shift+tab", "[", "]", "U"}, name)
	if s, loads := m.router.screen().(contract.Loader); loads && !leaves && s.IsLoading(name) {
		return m.router.here()
	}
	return nil
}

// decidesNext reports whether the effect of an input depends on the result of a running action, which may be nil.
func decidesNext(running contract.Action, input tea.Msg) bool {
	if _, opensTopic := running.(operate.CreateTopic); opensTopic {
		return true
	}
	if !backend.ChangesNodes(running) {
		return false
	}
	name, task := actionOf(input)
	return task == ui.Rehearsing && name != "ctrl+x"
}
