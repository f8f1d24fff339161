package lookback

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

func TestAPartitionMustHaveFailedOnlyByAKnownRule(t *testing.T) {
	both := []int32{2, 1}
	for name, test := range map[string]struct {
		change func(*admin.Topic)
		want   string
	}{
		"min ISR 2":       {func(*admin.Topic) {}, "[{too_few_in_sync [orders/0]}] []"},
		"unknown configs": {func(orders *admin.Topic) { orders.MinISR = 0 }, "[] [the min ISR of orders is unknown]"},
		"no ISR":          {func(orders *admin.Topic) { orders.Storage.Replication = admin.ByMajority }, "[] []"},
		"a younger topic": {func(orders *admin.Topic) { orders.CreatedAt = secondOf(60) }, "[] []"},
	} {
		orders := &admin.Topic{Name: "orders", MinISR: 2, Partitions: []admin.Partition{{Leader: 2, Replicas: both, ISR: both}}}
		test.change(orders)
		a := admin.Absence{Broker: 1, Began: admin.InferredBetween(noon, noon)}
		addFailedPartitions(&a, &admin.Snapshot{Topics: []*admin.Topic{orders}})
		if got := fmt.Sprint(a.Failed, a.Unexamined); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestAPartitionMustHaveFailedOnlyIfTheRangesLeaveATimeWithoutItsBroker(t *testing.T) {
	single := admin.Partition{Leader: 1, LeaderEpoch: 2, Replicas: []int32{1}}
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "clicks", Partitions: []admin.Partition{single}}}}
	for ledAgain, want := range map[time.Duration]string{
		1: "[] [too short to show whether partitions failed]",
		9: "[{no_leader [clicks/0]}] []",
	} {
		a := admin.Absence{Broker: 1, Began: admin.InferredBetween(secondOf(0), secondOf(2)), End: admin.LedAgain}
		a.Ended = admin.InferredBetween(secondOf(ledAgain), secondOf(ledAgain+2))
		addFailedPartitions(&a, s)
		if got := fmt.Sprint(a.Failed, a.Unexamined); got != want {
			t.Errorf("led again in second %d: got %s, want %s", ledAgain, got, want)
		}
	}
}

func TestAnAbsenceNamesTheBrokersThatMayStillHaveBeenOut(t *testing.T) {
	const doubt = "unknown whether broker-2 had returned"
	ledAt := func(second time.Duration) admin.Absence {
		return admin.Absence{Broker: 2, End: admin.LedAgain, Ended: admin.InferredBetween(secondOf(second), secondOf(second))}
	}
	for name, test := range map[string]struct {
		earlier admin.Absence
		want    string
	}{
		"it still leads nothing": {admin.Absence{Broker: 2, End: admin.LeadsNothing}, doubt},
		"it led only later":      {ledAt(60), doubt},
		"it led before":          {ledAt(-60), ""},
		"it is known to be out":  {admin.Absence{Broker: 3, End: admin.LeadsNothing}, ""},
		"the same broker":        {admin.Absence{Broker: 1, End: admin.LeadsNothing}, ""},
	} {
		a := admin.Absence{Broker: 1, Began: admin.InferredBetween(noon, noon), AlsoOut: []int32{3}}
		if addDoubts(&a, []admin.Absence{test.earlier}); strings.Join(a.Unexamined, "") != test.want {
			t.Errorf("%s: got %q, want %q", name, a.Unexamined, test.want)
		}
	}
}

// The group commits every 5 s, and pauses from second 50 to 70.
func TestAPauseBelongsOnlyToTheDatedAbsenceInWhichItBegan(t *testing.T) {
	at := func(second time.Duration) admin.Beginning {
		return admin.InferredBetween(secondOf(second), secondOf(second))
	}
	log := parseLog("1 2 3 4 5 6 7 8 9 10 11 10s gen2:app 10s 12 13")
	for name, test := range map[string]struct {
		began    admin.Beginning
		later    []admin.Absence
		groupsAt time.Time
		want     string
	}{
		"during its failover": {at(42), nil, noon, "20s"},
		"after its failover":  {at(22), nil, noon, ""},
		"after the next one":  {at(42), []admin.Absence{{Began: at(52)}}, noon, ""},
		"only a bound": {
			admin.Beginning{Kind: admin.Before, Earliest: secondOf(42)}, nil, noon, "the commits of g were not examined",
		},
		"groups were not read": {at(22), nil, time.Time{}, "groups were not examined"},
	} {
		r := &reader{Result: &Result{Logs: map[string]*Log{"g": log}, cluster: &admin.Snapshot{GroupsAt: test.groupsAt}}}
		a := admin.Absence{Began: test.began}
		r.addPauses(&a, []*admin.Group{{ID: "g"}}, test.later)
		got := strings.Join(a.Unexamined, "")
		for _, p := range a.Pauses {
			got += p.To.Sub(p.From).String()
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestCommitsAreReadOnlyForRunningGroupsAndRecentAbsences(t *testing.T) {
	for name, test := range map[string]struct {
		members int
		age     time.Duration
		isRead  bool
		want    string
	}{
		"a recent absence": {1, time.Minute, true, ""},
		"an old one":       {1, 2 * admin.PastWindow, false, "the commits of g were not examined"},
		"an ended group":   {0, time.Minute, false, ""},
	} {
		inBubble(t, name, func(t *testing.T) {
			var requests atomic.Int64
			client := newClient(t, func(address string, req kmsg.Request) kmsg.Response {
				requests.Add(1)
				return coordinator{every: 30 * time.Second}.answer(address, req)
			})
			s := &admin.Snapshot{
				Topics:  []*admin.Topic{{Name: OffsetsTopic, Partitions: []admin.Partition{{Leader: 1}}}},
				Brokers: []admin.Broker{{ID: 1, Registered: true}},
				Groups:  []admin.Group{{ID: "g", Members: make([]admin.Member, test.members)}}, GroupsAt: time.Now(),
			}
			began := time.Now().Add(-test.age)
			a := WithPauses(t.Context(), client, s, []admin.Absence{{Began: admin.InferredBetween(began, began)}})[0]
			if got := strings.Join(a.Unexamined, ""); got != test.want || (requests.Load() > 0) != test.isRead {
				t.Errorf("got %q after %d requests, want %q", got, requests.Load(), test.want)
			}
		})
	}
}
