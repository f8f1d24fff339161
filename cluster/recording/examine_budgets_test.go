package recording_test

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/cluster/recording/examine"
)

func TestGroupsWithoutAnAgeAreNotJudged(t *testing.T) {
	s := &admin.Snapshot{Groups: []admin.Group{
		{ID: "dated", Partitions: []admin.GroupLag{{Lag: 3, BehindMS: 900}}},
		{ID: "hidden", Partitions: []admin.GroupLag{{Lag: 3, BehindMS: -1, Next: admin.Next{State: admin.NextHidden}}}},
		{ID: "left out", Partitions: []admin.GroupLag{{}, {Lag: 3, BehindMS: -1}}},
	}}
	j := examine.WithSpentBudgets(s)
	if doubts := listing.AllDoubts(&j); len(doubts) != 1 || doubts[0].Subject != "left out" {
		t.Errorf("%+v", doubts)
	}
}
