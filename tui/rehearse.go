package tui

import (
	"slices"
	"strings"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/feed"
	"kdrill/tui/screens/plan"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// rehearsal leads from a cluster to a local copy of it, and back.
type rehearsal struct {
	cfg      *Config
	feed     *feed.Feed
	clusters *switcher
	router   *router
}

func (r *rehearsal) key() ui.Key {
	k := ui.Key{Keys: "ctrl+t", Does: "try on a local copy, or go back", Task: ui.Navigating, Act: r.askCopy}
	switch {
	case r.feed.Origin() != nil:
		k.Act = r.askBack
	case r.cfg.Copier == nil:
		k.Not = backend.ErrNoLauncher.Error()
	case r.feed.IsRecorded():
		k.Not = "this is the past: export the recording, and copy it with kdrill up --like FILE --at TIME"
	case r.router.here().Screen == contract.PlanScreen:
		k.Hint = "try on a copy"
	}
	return k
}

// offer adds the key to a refusal that would not apply to a copy.
func (r *rehearsal) offer(t ui.Toast) ui.Toast {
	access := r.feed.Shown().Access
	isRefusal := t.Refusal != "" && (t.Refusal == access.NoWrites || t.Refusal == access.NoFaults)
	if isRefusal && r.cfg.Copier != nil && !r.feed.IsRecorded() {
		t.Text = strings.TrimSuffix(t.Text, ".") + ui.Keyed(". {ctrl+t} starts a local copy of the cluster.")
	}
	return t
}

// start shows the plan that the user has taken along from the original.
func (r *rehearsal) start() ui.Request {
	if r.cfg.Plan == nil {
		return nil
	}
	return verbs.PlanMoves(r.cfg.Plan)
}

// draft returns the plan on the screen for a copy, or nil.
func (r *rehearsal) draft() reassign.Work {
	if screen, isPlan := r.router.screen().(*plan.Screen); isPlan {
		return operate.Transfer(screen.Draft())
	}
	return nil
}

func (r *rehearsal) askCopy() []ui.Request {
	draft := r.draft()
	form := ui.Ask{Overlay: ask.CopyForm(r.cfg.Cluster, r.clusters.names(), draft)}
	name, origin := r.cfg.Copier.Newest()
	if name == "" {
		return ui.InOrder(form)
	}
	question := &ui.Confirm{
		Title:   "Try on a local copy",
		Body:    []ui.Line{ui.Plain("Cluster " + name + " is a " + origin.String() + ".")},
		Choices: []ui.Choice{{Name: "Switch to it", Act: quit{Outcome{Context: name, Plan: draft}}}, {Name: "New copy", Act: form}},
	}
	question.PreferAction()
	return ui.InOrder(ui.Ask{Overlay: question})
}

func (r *rehearsal) askBack() []ui.Request {
	origin := r.feed.Origin()
	question := &ui.Confirm{Title: human.Capital(origin.String()), Cancel: "Stay here"}
	for _, note := range r.cfg.CopyNotes {
		question.Body = append(question.Body, ui.Plain(note))
	}
	all := &ui.Pager{Title: question.Title, Lines: func(width int) (lines []ui.Line) {
		for _, note := range r.cfg.CopyNotes {
			lines = append(lines, ui.Wrap(themes.Text, note, width)...)
		}
		return lines
	}}
	if origin.Name != r.cfg.Cluster && slices.Contains(r.clusters.names(), origin.Name) {
		question.Choices = []ui.Choice{{Name: "Switch to " + plain.Line(origin.Name), Act: r.clusters.switchTo(origin.Name)}}
	} else {
		question.Body = append(question.Body, ui.Styled(themes.Dim, "The original is not among the clusters of this console."))
	}
	if len(r.cfg.CopyNotes) > 4 { // a question does not scroll
		question.Choices = append(question.Choices, ui.Choice{Name: "Show all", Act: ui.Ask{Overlay: all}})
	}
	return ui.InOrder(ui.Ask{Overlay: question})
}
