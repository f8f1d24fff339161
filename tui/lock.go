package tui

import (
	"cmp"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/contexts"
	"kdrill/internal/shell"
	"kdrill/tui/dialogs"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/feed"
	"kdrill/tui/tasks"
	"kdrill/tui/widgets/ui"
)

// lock lets the user allow changes on a read-only cluster, and forbid them again. It shows the state of [Config.Guard], which the
// backend and the connections enforce.
type lock struct {
	cfg     *Config
	dialogs *dialogs.Stack
	feed    *feed.Feed
	tasks   *tasks.Tasks
	router  *router

	pressed  string     // the last key, unless a dialog took it
	question ui.Overlay // the last one, or nil
}

// contextChanged reports that the guard's state differs from the shown one.
type contextChanged struct{}

// typeaheadTime is the time between the answer and the permission. The keys that arrive meanwhile were typed ahead, and are dropped.
const typeaheadTime = 150 * time.Millisecond

func (cfg *Config) take(p contexts.Permission) {
	cfg.ReadOnly = !p.IsAllowed
	cfg.Production = p.Production
	cfg.protector = p.Protector
}

// savedName returns the name of the cluster in its context, which the user has to type in production.
func (cfg *Config) savedName() string { return cmp.Or(cfg.protector, cfg.Cluster) }

func (l *lock) key() ui.Key {
	k := ui.Key{Keys: "ctrl+o", Does: "make the cluster read-only", Task: ui.Handling, Act: l.askForbid}
	if l.cfg.ReadOnly {
		k.Does, k.Label = "allow changes on this read-only cluster", "allow changes"
		k.Act = func() []ui.Request { return ui.InOrder(l.ask("")) }
	}
	switch {
	case l.cfg.Guard != nil:
	case l.cfg.Replay:
		k.Not = l.feed.Newest().Access.NoWrites
	case l.cfg.ReadOnly:
		k.Not = clusters.StartedReadOnly + ": to allow changes, start it without that flag"
	default:
		k.Not = "a local cluster always allows changes, unless you start the console with --read-only"
	}
	return k
}

// hasRefused reports whether a toast refuses an action because of a read-only state that the user may end.
func (l *lock) hasRefused(t ui.Toast) bool {
	return l.cfg.Guard != nil && l.cfg.ReadOnly && t.Refusal == l.feed.Newest().Access.NoWrites
}

// offer replaces such a toast with the question, unless the key has another obstacle.
func (l *lock) offer() ui.Request {
	if l.pressed == "" {
		return l.askUnexpectedly("Choose the action again.")
	}
	key, requests := l.keyIfAllowed(l.pressed)
	if key.Not != "" {
		return ui.InOrder(requests, key.Press())
	}
	return ui.InOrder(requests, l.askUnexpectedly("Press "+ui.KeyFor(l.pressed)+" again."))
}

// keyIfAllowed returns a key of the screen as it would be if changes were allowed, and the requests of the screen meanwhile.
func (l *lock) keyIfAllowed(name string) (ui.Key, []ui.Request) {
	allowed := *l.cfg
	allowed.ReadOnly = false
	data := *l.feed.Shown()
	data.Access = access(allowed)

	requests := l.router.send(l.router.here(), data)
	key, _ := ui.Find(l.router.screen().Keys(), name)
	return key, append(requests, l.router.ShowData()...)
}

// askUnexpectedly takes no answer for a moment, because the next keys were meant for the refused action.
func (l *lock) askUnexpectedly(next string) ui.Request {
	l.dialogs.Expect(false)
	return l.ask(next)
}

// ask opens the question. next is what the user does afterwards, and may be empty.
func (l *lock) ask(next string) ui.Request {
	answer := func(always bool) ui.Request {
		return ui.Next(func() ui.Request {
			cover := &checking{}
			allow := ui.Next(func() ui.Request { return l.allow(always, next) })
			return tea.Batch(l.dialogs.Push(cover), ui.After(typeaheadTime, checked{cover, allow}))
		})
	}
	cancelled := ui.Toast{Text: "The cluster stays read-only."}
	if l.cfg.Copier != nil {
		cancelled.Text += ui.Keyed(" {ctrl+t} starts a local copy of the cluster.")
	}
	l.question = clusters.AskAllow(l.cfg.savedName(), l.cfg.Address, l.cfg.Guard.Permission(), answer, cancelled)
	return l.dialogs.Push(l.question)
}

func (l *lock) allow(always bool, next string) ui.Request {
	if err := l.cfg.Guard.Allow(always); err != nil {
		return ui.Failure(err)
	}
	if next == "" {
		next = ui.Keyed("{ctrl+o} makes the cluster read-only again.")
	}
	return ui.InOrder(l.show(), ui.Toast{Text: "Changes are allowed. " + next})
}

// askForbid asks if the saved context would change, because that also stops scripts. In vim, the key goes back.
func (l *lock) askForbid() []ui.Request {
	if !l.cfg.Guard.HasSaved() {
		return l.forbid()
	}
	forbid := ui.Next(func() ui.Request { return l.forbid() })
	return ui.InOrder(ui.Ask{Overlay: &ui.Confirm{
		Title: "Make " + l.cfg.Cluster + " read-only", Choices: []ui.Choice{{Name: "Read-only", Act: forbid}},
		Body: []ui.Line{ui.Plain("Saved: commands and scripts can no longer change it.")},
	}})
}

func (l *lock) forbid() []ui.Request {
	wasSaved := l.cfg.Guard.Permission().SavedAllows
	if err := l.cfg.Guard.Forbid(); err != nil {
		return ui.InOrder(l.show(), ui.Warning("This console is read-only, but kdrill "+err.Error()+"."))
	}

	text := "The cluster is read-only."
	switch {
	case l.cfg.Guard.Permission().SavedAllows:
		command := shell.Command("kdrill context add", l.cfg.Cluster).Add("--read-only")
		text = "Read-only until the console closes. For always: " + command.String()
	case wasSaved:
		text = "The cluster is read-only again, also for commands."
	}
	return ui.InOrder(l.show(), ui.Toast{Text: text + l.noteOfTask()})
}

func (l *lock) noteOfTask() string {
	if l.tasks.NotStoppable() != "" {
		return ""
	}
	return ui.Keyed(" The running task continues: {ctrl+x} stops it.")
}

// show applies the guard's state to the header and the keys.
func (l *lock) show() ui.Request {
	l.cfg.take(l.cfg.Guard.Permission())
	l.feed.SetAccess(access(*l.cfg))
	return l.router.ShowData()
}

// isShown reports whether the console shows a state.
func (cfg *Config) isShown(p contexts.Permission) bool {
	return cfg.ReadOnly != p.IsAllowed && cfg.Production == p.Production && cfg.protector == p.Protector
}

// watchContext looks for a change of the saved context.
func (l *lock) watchContext() ui.Request {
	if l.cfg.Guard == nil {
		return nil
	}
	guard, shown := l.cfg.Guard, Config{ReadOnly: l.cfg.ReadOnly, Production: l.cfg.Production, protector: l.cfg.protector}
	return tea.Cmd(func() tea.Msg {
		if shown.isShown(guard.Reload()) {
			return nil
		}
		return contextChanged{}
	})
}

func (l *lock) onContextChanged() ui.Request {
	p := l.cfg.Guard.Permission()
	if l.cfg.isShown(p) {
		return nil
	}
	l.dialogs.Remove(l.question) // it is outdated

	text := "The saved cluster " + l.cfg.Cluster + " has changed: "
	switch {
	case p.Protector != "":
		text = "This is the saved cluster " + p.Protector + ", so its protection applies."
	case l.cfg.protector != "":
		text = "The saved cluster " + l.cfg.protector + " no longer protects this cluster."
	case !p.IsSaved:
		text += "it is removed, unreadable or has other addresses. This console is read-only."
	case p.IsAllowed:
		text += "changes are allowed."
	default:
		text += "it is read-only." + l.noteOfTask()
	}
	return ui.InOrder(l.show(), ui.Warning(text))
}
