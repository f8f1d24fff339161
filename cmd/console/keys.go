package console

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"kdrill/internal/spelling"
	"kdrill/internal/stored"
	"kdrill/tui/widgets/ui"
)

// keysSetting is the setting with the user's own keys, by the name of their action.
const keysSetting = "keys"

// readKeys returns the keymap of the setting, and the actions that this release ignores.
func readKeys(setting *yaml.Node) (_ ui.Keymap, unknown []stored.UnknownKey, _ error) {
	setting = unalias(setting)
	if setting.IsZero() || setting.Tag == "!!null" {
		return ui.Keymap{}, nil, nil
	}
	if setting.Kind != yaml.MappingNode {
		const text = `line %d: keys: must have an indented line for each action, such as "kill: f2"`
		return ui.Keymap{}, nil, fmt.Errorf(text, setting.Line)
	}
	var names []string
	for _, a := range ui.Actions {
		names = append(names, a.Name)
	}
	var bindings []ui.Binding
	lines := map[string]int{}
	for pair := range slices.Chunk(setting.Content, 2) {
		name, line := pair[0].Value, pair[0].Line
		at := slices.Index(names, name)
		switch {
		case lines[name] > 0:
			const text = "line %d: %s is already set in line %d: write several keys as [a, b]"
			return ui.Keymap{}, nil, fmt.Errorf(text, line, name, lines[name])
		case at >= 0:
			lines[name] = line
			bindings = append(bindings, ui.Binding{Action: ui.Actions[at], Keys: keysIn(pair[1]), Off: isNull(pair[1]), Line: line})
		case stored.Misspelt(name, names) != "":
			return ui.Keymap{}, nil, fmt.Errorf("line %d: unknown action %s: %s", line, name, spelling.Meant(name, names))
		default: // another release may know it
			unknown = append(unknown, stored.UnknownKey{Name: name, Line: line})
		}
	}
	keymap, err := ui.NewKeymap(migrateBindings(bindings))
	return keymap, unknown, err
}

// keysIn returns one key or a list of them. YAML reads some bare signs as no text, and the keymap then asks for quotes.
func keysIn(value *yaml.Node) (keys []string) {
	items := []*yaml.Node{value}
	if value = unalias(value); value.Kind == yaml.SequenceNode {
		items = value.Content
	}
	for _, item := range items {
		if item = unalias(item); item.Value == "" || isNull(item) {
			return nil
		}
		keys = append(keys, item.Value)
	}
	return keys
}

// isNull reports whether a value is written as ~ or null. An empty one is more likely a sign that began a comment.
func isNull(value *yaml.Node) bool {
	value = unalias(value)
	return value.Tag == "!!null" && value.Value != ""
}

func unalias(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		return n.Alias
	}
	return n
}

// keyJSON is an action whose keys the user has changed.
type keyJSON struct {
	Action  string   `json:"action"`
	Keys    []string `json:"keys"`
	Default []string `json:"default"`
}

func changedKeys(keymap ui.Keymap) (changed []keyJSON) {
	for _, a := range ui.Actions {
		if keys := keymap.Keys(a); !slices.Equal(keys, a.DefaultKeys()) {
			changed = append(changed, keyJSON{a.Name, keys, a.DefaultKeys()})
		}
	}
	return changed
}
