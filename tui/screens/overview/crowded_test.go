package overview

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

// crowded is a cluster in which writes wait now, and several clients have come and gone.
func crowded() contract.Data {
	d := uitest.Failed()
	at := func(seconds int) time.Time { return d.Now.Add(time.Duration(-seconds) * time.Second) }
	d.Events = []admin.Event{{At: at(580), Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicCreated, New: "3 partitions"}}}
	for i, name := range []string{"writer-1", "reader-1", "writer-2", "coordinator-1"} {
		d.Events = append(d.Events, admin.Event{At: at(500 - 50*i), Subject: name, Detail: admin.Noted{Kind: admin.KindStarted}})
	}
	for i, name := range []string{"writer-1", "reader-1"} {
		d.Events = append(d.Events, admin.Event{At: at(300 - i), Subject: name, Detail: admin.Exited{How: "status 0"}})
	}
	d.Events = append(d.Events,
		admin.Event{At: at(100), Subject: "coordinator-3", Detail: admin.Faulted{Verb: "pause"}},
		admin.Event{At: at(60), Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"}},
		admin.Event{At: at(60), Subject: "orders/0", Detail: admin.LeaderChanged{From: 2, To: -1}})
	status := *d.Status
	status.Nodes = append(status.Nodes[:len(status.Nodes):len(status.Nodes)], cluster.NodeStatus{
		Name: "writer-2", Role: cluster.Measuring, State: cluster.Serving,
	})
	d.Status = &status
	wait := waits.Wait{Does: "write", Partition: waits.Partition{Topic: "orders"}, From: at(60), Seconds: 5}
	d.Apps.Clients = []apps.Client{
		{Identity: apps.Identity{Client: "mail"}, Connections: 1, Stalls: []waits.Wait{wait}},
		{Identity: apps.Identity{Client: "shop"}, Connections: 1, Waits: []waits.Wait{wait}},
		{Identity: apps.Identity{Client: "import"}, Stalls: []waits.Wait{wait}},
	}
	return d
}

// Clients that have ended do not push the topics and groups off the screen.
func TestCrowdedScreen(t *testing.T) {
	d := watched(crowded())
	for _, size := range uitest.Sizes {
		s := New()
		s.Update(d)
		uitest.Golden(t, fmt.Sprintf("crowded-%dx%d", size[0], size[1]), themes.New(themes.Dark), size[0], size[1], s.View(uitest.Frame(d,
			size[0], size[1])))
	}
}

// running returns a group whose member reads one partition.
func running(id string, lag int64) admin.Group {
	partitions := []admin.GroupLag{{Topic: "orders", Member: id, Lag: lag}}
	return admin.Group{ID: id, Lag: lag, Members: []admin.Member{{ID: id}}, Partitions: partitions}
}

func TestASmallLagPaneCountsAllGroups(t *testing.T) {
	d := uitest.Healthy()
	snapshot := *d.Snapshot
	snapshot.Groups = []admin.Group{running("audit", 0), running("billing", 0), running("mail", 0), {ID: "old"}}
	d.Snapshot = &snapshot
	s := New()
	s.Update(d)

	for _, height := range []int{3, 4, 5, 8} {
		got := ansi.Strip(s.drawGroups(uitest.Frame(d, 32, height)))
		if !strings.Contains(got, "3 keep up, 1 inactive") || strings.Contains(got, "old") {
			t.Errorf("in %d lines:\n%s", height, got)
		}
	}
}
