package e2e

import (
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

// withOnlyGroups is the healthy cluster with other groups.
func withOnlyGroups(groups ...admin.Group) contract.Data {
	d := uitest.Healthy()
	for i := range groups {
		groups[i].At = d.Snapshot.At
	}
	d.Snapshot.Groups = groups
	return d
}

func lagIn(partition int32, lag int64, member string) admin.GroupLag {
	return admin.GroupLag{Topic: "orders", Partition: partition, Lag: lag, Member: member}
}

func TestACommandNamesTheWayToATopicWithItsName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), uitest.Healthy()
		d.Snapshot.Topics = append([]*admin.Topic{uitest.Topic("events", 1, 3, false)}, d.Snapshot.Topics...)
		c.data(d)
		c.command("events")
		c.sees("Timeline[", ":events is a command. :topic events opens the topic.")
	})
}

func TestANarrowConsoleShowsTheSizeOfATopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), uitest.Healthy()
		orders, _ := d.Snapshot.Topic("orders")
		for i := range orders.Partitions {
			orders.Partitions[i].Size = 7_000
		}
		c.data(d)
		c.keys("3")
		c.sees("21 kB per replica")
		c.keys("enter")
		c.sees("21 kB per replica")
	})
}

func TestALagWithUncommittedPartitionsIsALowerLimit(t *testing.T) {
	uncommitted := lagIn(1, -1, "")
	uncommitted.Committed, uncommitted.MaybeUnread = -1, 900
	billing := admin.Group{ID: "billing", State: "Empty", Lag: 600, MaybeUnread: 900}
	billing.Partitions = []admin.GroupLag{lagIn(0, 600, ""), uncommitted}
	for _, tab := range []string{"1", "3"} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(withOnlyGroups(billing))
			c.keys(tab)
			c.sees("600+")
		})
	}
}

func TestGroupsWithoutLagsHaveNoTotal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(withOnlyGroups(admin.Group{ID: "billing", State: "Empty", Lag: -1}))
		c.keys("4")
		c.sees("lag ? ━")
	})
}

func TestTheLagOfAStoppedGroupIsNotShownBesideAnotherConsumer(t *testing.T) {
	member := admin.Member{ID: "m", ClientID: "audit-a", Assigned: map[string][]int32{"orders": {0, 1}}}
	audit := admin.Group{ID: "audit", State: "Stable", Members: []admin.Member{member}}
	audit.Partitions = []admin.GroupLag{lagIn(0, 0, "m"), lagIn(1, 3, "m")}
	billing := admin.Group{ID: "billing", State: "Empty", Lag: 705, Partitions: []admin.GroupLag{lagIn(0, 705, ""), lagIn(1, 0, "")}}
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 100, Height: 30})
		c.data(withOnlyGroups(audit, billing))
		c.command("topic orders")
		c.seesLines(` 0  audit-a `, ` 3  audit-a `)

		c.data(withOnlyGroups(billing))
		c.seesLines(` 705  none `)
	})
}

func TestTheHeaderNamesItsOnlyFinding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), uitest.Healthy()
		d.Snapshot.Judgement.Findings = []admin.Finding{{Kind: admin.Unconsumed, Subject: "billing", Since: uitest.Now}}
		c.data(d)
		c.sees("risk: billing (unread)")
	})
}

func TestADeletedTopicGivesWayToTheList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.command("topic orders")
		c.keys("D")
		c.pass(time.Second)
		c.typed("orders")
		c.keys("enter")
		c.pass(time.Second)
		c.sees("Topics[")
	})
}

func TestACancelledQuestionAboutThePartitionKeepsTheRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.command("topic orders")
		c.keys("down", "p", "k", "tab")
		c.typed("my value")
		c.keys("ctrl+s")
		c.sees("This key belongs to another partition")

		c.pass(time.Second)
		c.keys("esc")
		c.sees("Produce one record", "my value")
	})
}
