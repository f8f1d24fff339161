package e2e

import (
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

func TestTheRowsOfAGroupAddUpToItsLag(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Healthy()
		g := &d.Snapshot.Groups[0]
		g.Partitions, g.Members = g.Partitions[:1], g.Members[:1]
		g.MaybeUnread = 40_201 + 40_290
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 160, Height: 45})
		c.data(d)

		c.command("groups")
		c.seesLines(`Groups.* lag 118 to 80,609`)
		c.seesLines(`billing .* 3 +118 to 80,609`)
		c.sees("118 unread, up to", "0 to 40,201", "0 to 40,290")

		c.command("group billing")
		c.sees("lag 118 to 80,609", "118 unread, up to 80,491 more in 2 partitions without a commit")
		c.seesLines(`orders/0 .* 118 `, `orders/1 +none .* 0 to 40,201`, `orders/2 +none .* 0 to 40,290`)
		c.keys("down", "d")
		c.sees("has not committed an offset in orders/1")
	})
}
