package screens

import (
	"cmp"
	"slices"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/contexts"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// LayoutStore remembers how the user has arranged the screens, also after the console has ended.
type LayoutStore interface {
	Of(contexts.Place) contract.Layout
	Set(contexts.Place, contract.Layout)
	// Save writes the changes to a file.
	Save() error
}

// Layouts restores the layouts of new screens, and stores the user's changes.
type Layouts struct {
	store   LayoutStore // nil to remember nothing
	cluster string
	noted   contract.Layout // of the open screen, as it is remembered
}

// NewLayouts returns the layouts of a cluster. store may be nil.
func NewLayouts(store LayoutStore, cluster string) *Layouts {
	return &Layouts{store: store, cluster: cluster}
}

// History returns the stored inputs of a kind.
func (l *Layouts) History(kind string) []string {
	if l.store == nil {
		return nil
	}
	return l.store.Of(contexts.Place{Cluster: l.cluster, Screen: kind}).History
}

// SaveHistory stores the inputs of a kind.
func (l *Layouts) SaveHistory(kind string, list []string) tea.Cmd {
	if l.store == nil {
		return nil
	}
	return l.save(contexts.Place{Cluster: l.cluster, Screen: kind}, contract.Layout{History: list})
}

// placeOf returns the place that has the layout of a screen.
func (l *Layouts) placeOf(p Place) contexts.Place {
	row := p.Row()
	at := contexts.Place{Cluster: l.cluster, Screen: string(cmp.Or(row.LayoutOf, row.Name))}
	if row.HasTopicLayout {
		at.Topic, _ = contract.CutGroup(p.Arg)
		if one, ok := admin.ParsePartition(at.Topic); ok {
			at.Topic = one.Topic
		}
		if contract.IsScope(p.Arg) { // whatever the filter, and the order of the names
			at.Topic = contract.Scope{Topics: slices.Sorted(slices.Values(contract.ParseScope(p.Arg).Topics))}.String()
		}
	}
	return at
}

// Restore restores the layout of a new screen.
func (l *Layouts) Restore(p Place, s contract.Screen) {
	if l.store == nil {
		return
	}
	if _, ok := contract.LayoutOf(s); ok {
		contract.Arrange(s, l.store.Of(l.placeOf(p)))
	}
}

// Note notes the layout of the open screen, so that [Layouts.Keep] finds changes.
func (l *Layouts) Note(s contract.Screen) { l.noted, _ = contract.LayoutOf(s) }

// Keep remembers the layout of the open screen if the user has just changed it.
func (l *Layouts) Keep(p Place, s contract.Screen) tea.Cmd {
	now, ok := contract.LayoutOf(s)
	if !ok || l.store == nil || now.Equal(l.noted) {
		return nil
	}
	l.noted = now
	return l.save(l.placeOf(p), now)
}

func (l *Layouts) save(at contexts.Place, layout contract.Layout) tea.Cmd {
	l.store.Set(at, layout)
	return func() tea.Msg {
		if err := l.store.Save(); err != nil {
			return ui.Warning(human.Capital(err.Error()) + ".")
		}
		return nil
	}
}
