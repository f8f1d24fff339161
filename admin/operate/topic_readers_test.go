package operate

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

func TestDeletionsNameTheGroups(t *testing.T) {
	inOrders := []admin.GroupLag{{Topic: "orders"}}
	groups := []admin.Group{
		{ID: "archive", State: "Empty", Partitions: inOrders},
		{ID: "billing", State: "Stable", Members: []admin.Member{{Assigned: map[string][]int32{"orders": {0}}}}},
		{ID: "mail", State: "Stable", Members: []admin.Member{{Subscribed: []string{"letters"}}}},
		{ID: "sorter", State: "PreparingRebalance", Members: []admin.Member{{}}, Partitions: inOrders},
	}
	const named = "Groups that are reading: billing and sorter. Groups that have offsets there, but are not reading now: archive."
	const unknown = "It is unknown which groups are reading: "
	offline := &admin.Topic{Name: offsetsTopic, Partitions: []admin.Partition{{Leader: -1}}}
	for want, change := range map[string]func(*admin.Snapshot){
		"No consumer group is reading.": func(s *admin.Snapshot) { s.Groups = groups[2:3] },
		named:                           func(s *admin.Snapshot) { s.Groups = groups },
		named + " It is unknown whether other groups are reading: you may not be allowed to see all groups.": func(s *admin.Snapshot) {
			s.Groups, s.Hidden = groups, []string{admin.HiddenGroups}
		},
		unknown + "no list of groups from broker-2.": func(s *admin.Snapshot) {
			s.Brokers, s.Unread = []admin.Broker{{ID: 2}}, map[string]string{"groups of broker-2": "timeout"}
		},
		unknown + "a partition of __consumer_offsets is offline.": func(s *admin.Snapshot) {
			s.Topics = []*admin.Topic{offline, s.Topics[0]}
		},
		unknown + "group a could not be read.":    func(s *admin.Snapshot) { s.Groups = []admin.Group{{ID: "a", Error: "busy"}} },
		unknown + "the groups could not be read.": func(s *admin.Snapshot) { s.GroupsAt = time.Time{} },
	} {
		s := &admin.Snapshot{GroupsAt: time.Now(), Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{End: 5}}}}}
		change(s)
		for _, o := range []Operation{DeleteTopics{Topics: justOrders}, TruncateTopics{Topics: justOrders}} {
			if plan, err := planFor(o, s); err != nil || !strings.HasSuffix(plan.Cost(), ". "+want) {
				t.Errorf("%s: %q, %v, want %q", o.Line(), plan.Cost(), err, want)
			}
		}
	}
}

func TestTheGroupsOfADeletionAreRead(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	expect := func(want string) {
		t.Helper()
		if cost := s.plan(DeleteTopics{Topics: justOrders}).Cost(); !strings.HasSuffix(cost, want) {
			t.Errorf("%q, want %q", cost, want)
		}
	}
	expect("No consumer group is reading.")
	s.join()
	expect("Groups that are reading: billing.")
	answer(s, kmsg.DescribeCluster, func(resp *kmsg.DescribeClusterResponse) { resp.ClusterAuthorizedOperations = 0 })
	expect("you may not be allowed to see all groups.")
}

func TestAGroupWithOffsetsInOneOfSeveralTopicsIsCounted(t *testing.T) {
	billing := admin.Group{
		ID: "billing", State: "Stable", Members: []admin.Member{{Subscribed: []string{"pay"}}},
		Partitions: []admin.GroupLag{{Topic: "orders", Committed: 5}},
	}
	s := &admin.Snapshot{Groups: []admin.Group{billing}}
	first, _ := findReaders(s, []string{"orders", "pay"})
	last, _ := findReaders(s, []string{"pay", "orders"})
	if !reflect.DeepEqual(first, last) {
		t.Errorf("the order of the topics matters: %+v, and %+v", first, last)
	}
}
