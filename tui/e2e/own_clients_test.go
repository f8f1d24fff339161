package e2e

import (
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func withWriter(state cluster.State, exit, reason string) contract.Data {
	d := uitest.Healthy()
	d.Status.Nodes = append(d.Status.Nodes, cluster.NodeStatus{
		Name: "writer-1", Role: cluster.Measuring, State: state, Exit: exit, Reason: reason, Writes: []string{"orders"},
		Traffic: cluster.Traffic{Rate: 50, Count: 500, IsComplete: exit == "status 0"},
	})
	return d
}

func TestAClientThatReachesItsCountIsAnnounced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(withWriter(cluster.Serving, "", ""))
		c.keys("9")
		c.sees("writes orders, 50/s", "stops after")
		c.data(withWriter(cluster.Exited, "status 0", "wrote 500 records"))
		c.sees("finished: 500 records", "writer-1 has finished: it wrote 500 records.")
		c.keys("+")
		c.sees("500, then stops")

		c.keys("esc", "1")
		c.send(tea.WindowSizeMsg{Width: 120, Height: 40})
		c.sees("· writer-1 finished")
		c.keys("9")
		c.data(withWriter(cluster.Serving, "", ""))
		c.data(withWriter(cluster.Exited, "status 1", "the broker refuses the sample"))
		c.sees("writer-1 ended early: the broker refuses")
	})
}

func TestTestClientsShowTheirRatesAndStopFromEachList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := withWriter(cluster.Serving, "", "")
		d.Status.Nodes[len(d.Status.Nodes)-1].PID = 7
		orders, _ := d.Snapshot.Topic("orders")
		orders.PerSecond = 37
		c := open(t, nil)
		c.data(d)

		c.keys("9")
		c.sees("37/s", "X stop writer-1")
		for _, screen := range [][]string{{"9"}, {"4"}, {"4", "enter"}} {
			c.keys(screen...)
			c.keys("W")
			c.sees("Stop the test clients")
			c.keys("esc")
		}
	})
}
