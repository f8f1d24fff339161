package console

import (
	"slices"
	"testing"

	"go.yaml.in/yaml/v3"

	"kdrill/tui/widgets/ui"
)

func keymapOf(t *testing.T, text string) (ui.Keymap, error) {
	t.Helper()
	var file yaml.Node
	if err := yaml.Unmarshal([]byte(text), &file); err != nil {
		t.Fatal(err)
	}
	keymap, _, err := readKeys(file.Content[0])
	return keymap, err
}

func TestSettingsKeepAKeyThatBecameADefault(t *testing.T) {
	kill, _ := ui.ActionOf("K")
	for written, key := range map[string]string{"ctrl+o": "ctrl+o", "Ctrl-A": "ctrl+a"} {
		later, _ := ui.ActionOf(key)
		m, err := keymapOf(t, "kill: "+written)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(m.Keys(kill), []string{key}) || m.FirstKey(later) != ui.NoKey {
			t.Errorf("kill has %q and %s %q, want %s and no key", m.Keys(kill), later.Name, m.Keys(later), key)
		}
	}
}

func TestAnActionWithALaterDefaultKeepsTheKeyOfTheSettings(t *testing.T) {
	later, _ := ui.ActionOf("ctrl+o")
	if m, err := keymapOf(t, "kill: ctrl+o\nread-only: f2"); err != nil || m.FirstKey(later) != "f2" {
		t.Errorf("read-only has %q, want f2: %v", m.Keys(later), err)
	}
}

func TestTwoSettingsCannotShareAKeyThatBecameADefault(t *testing.T) {
	if _, err := keymapOf(t, "stop: ctrl+o\nkill: ctrl+o"); err == nil {
		t.Error("got no error")
	}
}
