package e2e

import (
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

func TestClientsNamesTheConsumerThatIsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Troubled()
		d.Apps = uitest.Proxied().Apps
		g, _ := d.Snapshot.Group("fulfilment")
		g.Members = append(g.Members, admin.Member{ID: "z", ClientID: "packer"})
		g.Partitions[4].Member = "z"
		for _, id := range []string{"packer", "other"} {
			client := apps.Client{Identity: apps.Identity{Client: id}, Groups: []string{g.ID}, Connections: 1, Seen: uitest.Now}
			d.Apps.Clients = append(d.Apps.Clients, client)
		}

		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 160, Height: 45})
		c.data(d)
		c.keys("9")
		if got := c.screen(); strings.Count(got, "STUCK orders.created/4") != 1 || strings.Count(got, " ok ") != 1 {
			t.Errorf("want one stuck and one healthy consumer:\n%s", got)
		}
	})
}

func TestOnlyAGroupWithAFindingIsInTrouble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Troubled()
		stuck, _ := d.Snapshot.Group("fulfilment")
		job := admin.Group{ID: "job", At: stuck.At, IsStandalone: true, Lag: 90, Trend: admin.Trend{Over: time.Minute, Change: 1}}
		job.Partitions = []admin.GroupLag{{Topic: "orders", End: 90, Lag: 90}}
		d.Snapshot.Groups = []admin.Group{*stuck, job}
		d.Snapshot.Judgement = admin.Judgement{}

		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 160, Height: 45})
		c.data(d)
		c.keys("1")
		c.sees("rising")
		if got := c.screen(); strings.Contains(got, "with a problem") {
			t.Errorf("no problem is listed:\n%s", got)
		}
	})
}
