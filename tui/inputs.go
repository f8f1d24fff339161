package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/contexts"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// inputKind names a list of earlier inputs, also in the layouts. The syntax differs between kinds.
type inputKind string

const (
	rowFilters    inputKind = "" // not stored
	recordFilters inputKind = "filters"
	commandLines  inputKind = "commands"
)

// inputs are the earlier filters and command lines, the oldest first.
type inputs struct {
	layouts *layouts
	lists   map[inputKind][]string
}

// The limits of a list: the number of inputs, and the bytes of one.
const (
	maxInputs    = 30
	maxInputSize = 1000
)

// rememberInput is the request to add a text to its list.
type rememberInput struct {
	kind inputKind
	text string
}

func (in *inputs) isStored(kind inputKind) bool { return kind != rowFilters && in.layouts.store != nil }

func (in *inputs) place(kind inputKind) contexts.Place {
	return contexts.Place{Cluster: in.layouts.cluster, Screen: string(kind)}
}

// earlier returns a copy of a list without a text.
func (in *inputs) earlier(kind inputKind, without string) []string {
	list, isLoaded := in.lists[kind]
	if !isLoaded && in.isStored(kind) {
		list = in.layouts.store.Of(in.place(kind)).History
	}
	return slices.DeleteFunc(slices.Clone(list), func(text string) bool { return text == without || ui.Clean(text) != text })
}

// remember adds a text to its list, and saves that for the next console.
func (in *inputs) remember(r rememberInput) tea.Cmd {
	if strings.TrimSpace(r.text) == "" || len(r.text) > maxInputSize {
		return nil
	}
	list := append(in.earlier(r.kind, r.text), r.text)
	in.lists[r.kind] = list[max(0, len(list)-maxInputs):]
	if !in.isStored(r.kind) {
		return nil
	}
	return in.layouts.save(in.place(r.kind), contract.Layout{History: in.lists[r.kind]})
}
