package e2e

import (
	"testing"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

func TestTheCommandLineTakesRolesAndActions(t *testing.T) {
	for _, tt := range []struct{ data, typed, want string }{
		{"healthy", "kill leader:orders/0", "Kill broker-1"},
		{"healthy", "kill follower:orders/0", "kdrill kill follower:orders/0"},
		{"healthy", "kill follower:order/0", "no partition order/0 is known"},
		{"healthy", "kill controller", "Kill broker-"},
		{"healthy", "kill controller-leader", "no node is known to be controller-leader"},
		{"healthy", "pause group-coordinator:billing", "Pause broker-"},
		{"healthy", "kill coordinator-leader", "Kill coordinator-"},
		{"healthy", "kill coordinator-majority", "kdrill kill coordinator-majority"},
		{"healthy", "kill brokers", "kdrill kill brokers"},
		{"healthy", "kill boss:orders", "is not a role"},
		{"racks", "kill rack:c", "Kill broker-5"},
		{"healthy", "new topic", "Create a topic"},
		{"healthy", "add quota", "Press n here: add a quota"},
		{"healthy", "empty", "Press x here: empty the topic"},
		{"healthy", "truncate", "Press x here: empty the topic"},
		{"healthy", "latest fault", "no fault is open"},
		{"healthy", "undo", "Here you can undo your changes"},
	} {
		t.Run(tt.typed, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := open(t, nil)
				c.data(fixture(tt.data))
				c.keys(":")
				c.typed(tt.typed)
				c.keys("enter")
				c.sees(tt.want)
			})
		})
	}
}

func TestATopicWithTheNameOfACommandIsTheSecondSuggestion(t *testing.T) {
	for _, name := range []string{"users", "topic", "log"} {
		synctest.Test(t, func(t *testing.T) {
			d := uitest.Healthy()
			d.Snapshot.Topics = []*admin.Topic{uitest.Topic(name, 3, 3, false)}
			c := open(t, nil)
			c.data(d)
			c.keys(":")
			c.typed(name)
			c.seesLines(`> \w+ `, ` topic `+name+` +open this topic`)
			c.keys("down", "enter")
			c.sees("Topics > " + name)
		})
	}
}

func TestTheStartOfAnActionsNameRanksFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		playJourney(t, "data healthy\nkeys 3 t\nrecords 30\nkeys :\ntype copy the rec\nkeys enter\nsee Copy the records of orders")
	})
}
