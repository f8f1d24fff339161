package recall

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/tui/widgets/ui"
)

// Kind names a list of earlier inputs, also in the layouts. The syntax differs between kinds.
type Kind string

// The kinds of inputs.
const (
	RowFilters    Kind = "" // not stored
	RecordFilters Kind = "filters"
	CommandLines  Kind = "commands"
)

// Lists are the earlier filters and command lines, the oldest first.
type Lists struct {
	store Store
	lists map[Kind][]string
}

// Store keeps the lists for later consoles.
type Store interface {
	History(kind string) []string
	SaveHistory(kind string, list []string) tea.Cmd
}

// NewLists returns lists that are read from a store when they are first needed.
func NewLists(store Store) *Lists {
	return &Lists{store: store, lists: map[Kind][]string{}}
}

// The limits of a list: the number of inputs, and the bytes of one.
const (
	maxInputs    = 30
	maxInputSize = 1000
)

// Remember is the request to add a text to its list.
type Remember struct {
	Kind Kind
	Text string
}

// Earlier returns a copy of a list without a text.
func (in *Lists) Earlier(kind Kind, without string) []string {
	list, isLoaded := in.lists[kind]
	if !isLoaded && kind != RowFilters {
		list = in.store.History(string(kind))
	}
	return slices.DeleteFunc(slices.Clone(list), func(text string) bool { return text == without || ui.Clean(text) != text })
}

// Add adds a text to its list, and saves that for the next console.
func (in *Lists) Add(r Remember) tea.Cmd {
	if strings.TrimSpace(r.Text) == "" || len(r.Text) > maxInputSize {
		return nil
	}
	list := append(in.Earlier(r.Kind, r.Text), r.Text)
	in.lists[r.Kind] = list[max(0, len(list)-maxInputs):]
	if r.Kind == RowFilters {
		return nil
	}
	return in.store.SaveHistory(string(r.Kind), in.lists[r.Kind])
}
