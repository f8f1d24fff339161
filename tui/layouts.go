package tui

import (
	"cmp"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/contexts"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Layouts remembers how the user has arranged the screens, also after the console has ended.
type Layouts interface {
	Of(contexts.Place) contract.Layout
	Set(contexts.Place, contract.Layout)
	// Save writes the changes to a file.
	Save() error
}

// layouts restores the layouts of new screens, and stores the user's changes.
type layouts struct {
	store   Layouts // nil to remember nothing
	cluster string
	noted   contract.Layout // of the open screen, as it is remembered
}

// placeOf returns the place that has the layout of a screen.
func (l *layouts) placeOf(p place) contexts.Place {
	row := p.row()
	at := contexts.Place{Cluster: l.cluster, Screen: string(cmp.Or(row.layoutOf, row.name))}
	if row.hasTopicLayout {
		at.Topic = p.arg
		if one, ok := admin.ParsePartition(p.arg); ok {
			at.Topic = one.Topic
		}
	}
	return at
}

// restore restores the layout of a new screen.
func (l *layouts) restore(p place, s contract.Screen) {
	if l.store == nil {
		return
	}
	if _, ok := contract.LayoutOf(s); ok {
		contract.Arrange(s, l.store.Of(l.placeOf(p)))
	}
}

// note notes the layout of the open screen, so that [layouts.keep] finds changes.
func (l *layouts) note(s contract.Screen) { l.noted, _ = contract.LayoutOf(s) }

// keep remembers the layout of the open screen if the user has just changed it.
func (l *layouts) keep(p place, s contract.Screen) tea.Cmd {
	now, ok := contract.LayoutOf(s)
	if !ok || l.store == nil || now.Equal(l.noted) {
		return nil
	}
	l.noted = now
	return l.save(l.placeOf(p), now)
}

func (l *layouts) save(at contexts.Place, layout contract.Layout) tea.Cmd {
	l.store.Set(at, layout)
	return func() tea.Msg {
		if err := l.store.Save(); err != nil {
			return ui.Warning(human.Capital(err.Error()) + ".")
		}
		return nil
	}
}
