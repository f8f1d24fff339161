package overview

import (
	"fmt"
	"strings"
	"testing"
	"time"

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
	d.Events = []admin.Event{{At: at(580), Kind: admin.KindTopicCreated, Subject: "orders", New: "3 partitions"}}
	for i, name := range []string{"writer-1", "reader-1", "writer-2", "coordinator-1"} {
		d.Events = append(d.Events, admin.Event{At: at(500 - 50*i), Kind: admin.KindStarted, Subject: name})
	}
	for i, name := range []string{"writer-1", "reader-1"} {
		d.Events = append(d.Events, admin.Event{At: at(300 - i), Kind: admin.KindExit, Subject: name, New: "status 0"})
	}
	d.Events = append(d.Events,
		admin.Event{At: at(100), Kind: admin.KindFault, Subject: "coordinator-3", New: "pause"},
		admin.Event{At: at(60), Kind: admin.KindFault, Subject: "broker-2", New: "kill"},
		admin.Event{At: at(60), Kind: admin.KindOffline, Subject: "orders/0", New: "none"})
	status := *d.Status
	status.Nodes = append(status.Nodes[:len(status.Nodes):len(status.Nodes)], cluster.NodeStatus{Name: "writer-2", Role: cluster.Measuring, State: cluster.Serving})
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
		uitest.Golden(t, fmt.Sprintf("crowded-%dx%d", size[0], size[1]), themes.New(themes.Dark), size[0], size[1], s.View(uitest.Frame(d, size[0], size[1])))
	}
}

func TestASmallLagPaneCountsItsHiddenGroups(t *testing.T) {
	d := uitest.Healthy()
	snapshot := *d.Snapshot
	snapshot.Groups = []admin.Group{{ID: "audit"}, {ID: "billing"}, {ID: "mail"}}
	d.Snapshot = &snapshot
	s := New()
	s.Update(d)
	for height, want := range map[int]string{3: "and 2 more", 4: "and 1 more", 5: "mail"} {
		if got := s.drawGroups(uitest.Frame(d, 32, height)); !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}
