package e2e

import (
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

func TestOnlyHarmfulActsPreselectCancel(t *testing.T) {
	for _, tt := range []struct{ data, keys, chosen, shownKeys string }{
		{"healthy", "K", "[ Cancel ]", "y and then enter to confirm   esc cancel"},
		{"healthy", "R", "[ Cancel ]", "y and then enter to confirm"},
		{"healthy", "2 x o t h e r enter f", "[ Cancel ]", "y and then enter to confirm"},
		{"healthy", "3 D", "[ Cancel ]", "enter continue   esc cancel"},
		{"healthy", "8 R", "[ Cancel ]", "y and then enter to confirm"},
		{"healthy", "B", "[ Play it ]", "tab choose   enter confirm   esc cancel"},
		{"healthy", "W", "[ Start ]", "enter confirm"},
		{"failed", "2 j R", "[ Start ]", "enter confirm"},
		{"troubled", "2 E", "[ Elect ]", "enter confirm"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.send(tea.WindowSizeMsg{Width: 60, Height: 16})
			c.data(fixture(tt.data))
			c.keys(strings.Fields(tt.keys)...)
			c.pass(time.Second)
			c.sees(tt.chosen)
			border := ""
			for line := range strings.Lines(c.screen()) {
				if strings.Contains(line, tt.shownKeys) && strings.Contains(line, "━┛") {
					border = line
				}
			}
			if border == "" {
				t.Errorf("after %s, the question does not show %q:\n%s", tt.keys, tt.shownKeys, c.screen())
			}
		})
	}
}

func TestAnOpenQuestionFollowsTheClusterAndAsksAgainAboutNewHarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.keys("K")
		c.sees("Kill broker-1")
		c.lacks("below min ISR")

		c.data(fixture("failed"))
		c.sees("Kill broker-1")
		c.sees("writes with acks=all fail")

		c.keys("y", "enter")
		c.sees("The cluster changed while the question was open")
	})
}

func TestAFollowerThatIsElectedDuringTheQuestionIsNotPaused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openTail(t, uitest.Healthy())
		c.keys("P")
		c.sees("Pause broker-2 as a follower of orders/0")

		c.data(withLeader(2))
		c.keys("y", "enter")
		c.sees("Nothing was paused: the follower has just become the leader of orders/0.")
	})
}
