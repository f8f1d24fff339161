package e2e_test

import (
	"fmt"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/tui/contract"
	"kdrill/tui/dialogs/help"
	"kdrill/tui/screens"
	"kdrill/tui/screens/topics"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestTheHelpHasOnlyTheKeysOfTheConsoleThatReachIt(t *testing.T) {
	console := []ui.Key{
		{Keys: "q", Does: "leave for good", Task: ui.Handling},
		{Keys: "Z", Does: "hold the display", Task: ui.Handling},
		{Keys: "enter", Does: "replaced by the screen", Task: ui.Handling},
		{Keys: "1", Does: "the first tab", Task: ui.Switching},
	}
	for want, open := range map[string]*topics.Screen{"q Z": topics.New(), "Z": topics.Pick()} {
		open.Update(uitest.Healthy())
		dialog := help.New(screens.Place{Screen: contract.TopicsScreen}, open, console, contract.Access{})
		dialog.Press(tea.KeyPressMsg{Code: tea.KeyTab})
		text := fmt.Sprint(dialog.Box(ui.Area{Width: 80, Height: 200}).Lines)

		var listed []string
		for _, k := range console {
			if strings.Contains(text, k.Does) {
				listed = append(listed, k.Keys)
			}
		}
		if got := strings.Join(listed, " "); got != want {
			t.Errorf("got the keys %q, want %q", got, want)
		}
	}
}
