package console

import (
	"slices"

	"kdrill/tui/widgets/ui"
)

// laterDefaults are the default keys that earlier releases left free.
var laterDefaults = []string{"ctrl+o", "ctrl+a"}

// migrateBindings switches off each action whose later default key the user has given to another action. It applies to all settings,
// because users write them, and kdrill adds no format that would tell their age.
func migrateBindings(bindings []ui.Binding) []ui.Binding {
	for _, key := range laterDefaults {
		action, _ := ui.ActionOf(key) // each default key has one
		isSet := slices.ContainsFunc(bindings, func(b ui.Binding) bool { return b.Action == action })
		isTaken := slices.ContainsFunc(bindings, func(b ui.Binding) bool { return b.Has(key) })
		if isTaken && !isSet {
			bindings = append(bindings, ui.Binding{Action: action, Off: true})
		}
	}
	return bindings
}
