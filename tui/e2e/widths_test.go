package e2e

import (
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/widgets/ui"
)

// In 16 lines, most lists leave no room below, so their detail moves beside them at some width.
func TestAWiderTerminalNeverShowsFewerColumns(t *testing.T) {
	for _, p := range everyScreen {
		for _, data := range []string{"applications", "shop"} {
			synctest.Test(t, func(t *testing.T) {
				c := open(t, nil)
				c.data(fixture(data))
				c.run(c.model.GoTo(p))
				c.settle()
				c.znodes()
				_, isPaned := c.model.State().Screen.(contract.Paned)
				if s, hasTable := c.model.State().Screen.(contract.Tabular); hasTable && isPaned {
					widen(t, c, s.Tables()[0])
				}
			})
		}
	}
}

func widen(t *testing.T, c *console, table *ui.Table) {
	t.Helper()
	var before []string
	for width := 60; width <= 240; width += 5 {
		c.send(tea.WindowSizeMsg{Width: width, Height: 16})
		shown := shownColumns(c.screen(), table)
		if slices.ContainsFunc(before, func(title string) bool { return !slices.Contains(shown, title) }) {
			t.Fatalf("%d cells show %q, but fewer showed %q:\n%s", width, shown, before, c.screen())
		}
		before = shown
	}
}

// shownColumns returns the titles in the line of the focused pane that has the most.
func shownColumns(screen string, table *ui.Table) (most []string) {
	for line := range strings.Lines(screen) {
		_, inside, _ := strings.Cut(line, "┃")
		inside, _, _ = strings.Cut(inside, "┃")
		var titles []string
		for _, column := range table.Columns {
			if column.Title != "" && strings.Contains(inside, "  "+column.Title+" ") {
				titles = append(titles, column.Title)
			}
		}
		if len(titles) > len(most) {
			most = titles
		}
	}
	return most
}

func TestListsKeepTheirImportantColumns(t *testing.T) {
	for _, want := range []struct {
		screen string
		width  int
		column string
	}{{"nodes", 60, "leads"}, {"nodes", 80, "replicas"}, {"topics", 160, "read by"}, {"topics", 160, "min ISR"}} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.send(tea.WindowSizeMsg{Width: want.width, Height: 24})
			c.data(fixture("healthy"))
			c.run(c.model.GoTo(screens.Place{Screen: ui.ScreenName(want.screen)}))
			s, hasTable := c.model.State().Screen.(contract.Tabular)
			if !hasTable || !slices.Contains(shownColumns(c.screen(), s.Tables()[0]), want.column) {
				t.Errorf("no column %q:\n%s", want.column, c.screen())
			}
		})
	}
}
