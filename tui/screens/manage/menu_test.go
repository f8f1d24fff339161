package manage

import (
	"strings"
	"testing"

	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func TestASmallMenuDescribesEachListWithoutReadingIt(t *testing.T) {
	for _, data := range []contract.Data{{}, uitest.Healthy()} {
		menu := NewMenu(noTabs)
		if requests := menu.Update(data); len(requests) > 0 {
			t.Errorf("it sends %v", requests)
		}
		for _, kind := range Kinds {
			menu.table.Select(string(kind.Name))
			if view := menu.View(uitest.Frame(data, 120, 40)); kind.Example == "" && !strings.Contains(view, ":"+string(kind.Name)) {
				t.Errorf("%s has no detail:\n%s", kind.Name, view)
			}
		}
	}
}

func noTabs(*contract.Data) []Tab { return nil }
