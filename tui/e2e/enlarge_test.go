package e2e

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
)

func TestEveryScreenCanEnlargeItsFocusedPane(t *testing.T) {
	for _, p := range everyScreen {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.send(tea.WindowSizeMsg{Width: 120, Height: 36})
			c.data(fixture("applications"))
			c.run(c.model.GoTo(p))
			c.settle()
			c.records(3)
			c.znodes()
			if _, isPaned := c.model.State().Screen.(contract.Paned); !isPaned {
				return
			}
			before := c.screen()
			c.keys("_")
			c.sees("_ all panes")
			if got := c.screen(); strings.Contains(got, "╭") || strings.Count(got, "┃\n") != 30 {
				t.Errorf("%s is not one pane:\n%s", p.Screen, got)
			}
			c.keys("esc")
			if c.screen() != before {
				t.Errorf("esc does not restore %s:\n%s", p.Screen, c.screen())
			}
		})
	}
}
