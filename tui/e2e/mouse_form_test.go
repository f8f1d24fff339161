package e2e

import (
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
)

func TestAFormWorksWithTheMouse(t *testing.T) {
	for _, size := range [][2]int{{60, 16}, {120, 36}} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			c.data(fixture("healthy"))
			click := func(text string) {
				c.sees(text)
				rows := strings.Split(c.screen(), "\n")
				y := slices.IndexFunc(rows, func(row string) bool { return strings.Contains(row, text) })
				before, _, _ := strings.Cut(rows[y], text)
				c.send(tea.MouseClickMsg{Button: tea.MouseLeft, X: len([]rune(before)), Y: y})
			}

			c.keys("n")
			c.typed("notes")
			c.send(tea.MouseWheelMsg{Button: tea.MouseWheelDown})
			c.typed("7")
			click("○ compact")
			click("ctrl+s create")
			want := []string{"kdrill topic create notes --partitions 7 --replication-factor 3 --config cleanup.policy=compact"}
			if !slices.Equal(c.fake.actions, want) {
				t.Errorf("at %v: got %q, want %q", size, c.fake.actions, want)
			}
		})
	}
}
