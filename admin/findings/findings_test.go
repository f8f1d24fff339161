package findings

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/listing"
)

// The rules that need a history are tested with an observer's world, in package observe.

const offsetsTopic = "__consumer_offsets"

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

// clusterOf returns a healthy cluster with a broker in each named rack.
func clusterOf(racks ...string) *admin.Snapshot {
	s := &admin.Snapshot{At: noon, TopicsAt: noon, GroupsAt: noon, Observed: noon.Add(-time.Hour), Controller: 1}
	for i, rack := range racks {
		s.Brokers = append(s.Brokers, admin.Broker{ID: int32(i + 1), Rack: rack, Registered: true, Answered: noon})
	}
	return s
}

// with adds a topic whose replicas rotate over the first brokers.
func with(s *admin.Snapshot, name string, partitions, replicas, minISR, brokers int) *admin.Snapshot {
	t := &admin.Topic{Name: name, MinISR: minISR, Internal: strings.HasPrefix(name, "__")}
	for i := range partitions {
		p := admin.Partition{ID: int32(i)}
		for r := range replicas {
			p.Replicas = append(p.Replicas, int32((i+r)%brokers+1))
		}
		p.Leader, p.ISR = p.Replicas[0], p.Replicas
		t.Partitions = append(t.Partitions, p)
	}
	s.Topics = append(s.Topics, t)
	slices.SortFunc(s.Topics, func(a, b *admin.Topic) int { return admin.ByName(a, b.Name) })
	return s
}

func changed(s *admin.Snapshot, change func(*admin.Snapshot)) *admin.Snapshot {
	change(s)
	return s
}

func leaveEveryISR(s *admin.Snapshot, broker int32) {
	for i := range s.Topics[0].Partitions {
		p := &s.Topics[0].Partitions[i]
		p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return id == broker })
		p.Leader = p.ISR[0]
	}
}

func TestPlacement(t *testing.T) {
	three := func() *admin.Snapshot { return with(clusterOf("", "", ""), "orders", 30, 3, 2, 3) }
	const gb = 1_000_000_000
	for name, c := range map[string]struct {
		in   *admin.Snapshot
		want string
	}{
		"three replicas":   {three(), ""},
		"a single broker":  {with(clusterOf(""), "__consumer_offsets", 50, 1, 1, 1), ""},
		"a single rack":    {with(clusterOf("a", "a", "a"), "orders", 3, 3, 2, 3), ""},
		"one replica":      {with(three(), "audit", 1, 1, 1, 3), "fragile:audit false without broker-1, 1 partition goes offline"},
		"no spare replica": {with(three(), "ledger", 1, 2, 2, 3), "fragile:ledger false without broker-1, 1 partition refuses writes"},
		"an internal one":  {with(three(), "__consumer_offsets", 3, 1, 1, 3), "fragile:__consumer_offsets true without broker-1, 1 partition goes offline"},
		"one rack has all": {with(clusterOf("a", "a", "b"), "state", 1, 2, 1, 2), "fragile:state false without rack a, 1 partition goes offline"},
		"many topics": {changed(three(), func(s *admin.Snapshot) {
			for i := range 9 {
				with(s, fmt.Sprint("t", i), 1, 1, 1, 3)
			}
		}), "fragile:cluster false 9 topics, such as t0: without broker-1, 1 partition goes offline"},
		"during a fault": {
			changed(three(), func(s *admin.Snapshot) { s.Topics[0].Partitions[0].ISR = []int32{1, 2} }),
			"slow:broker-3 false it runs, but is out of sync in 1 partition",
		},
		"the first look at a broker that shuts down": {changed(three(), func(s *admin.Snapshot) {
			s.Observed = s.At
			leaveEveryISR(s, 3)
		}), "down:broker-3 false it runs, but leads nothing, and is out of sync in 30 partitions"},
		"the first look at a broker that catches up": {changed(three(), func(s *admin.Snapshot) {
			s.Observed = s.At
			leaveEveryISR(s, 3)
			s.Topics[0].Partitions[0].ISR = []int32{1, 2, 3}
		}), "down:broker-3 false it runs, but leads nothing, and is out of sync in 29 partitions"},
		"a broker that never catches up": {
			changed(three(), func(s *admin.Snapshot) { leaveEveryISR(s, 3) }),
			"slow:broker-3 false it runs, but is out of sync in 30 partitions",
		},
		"after a restart": {changed(three(), func(s *admin.Snapshot) {
			for i := range s.Topics[0].Partitions {
				if p := &s.Topics[0].Partitions[i]; p.Leader == 3 {
					p.Leader = 1
				}
			}
		}), "skewed:leaders false broker-3 leads 0 partitions, should lead 10"},
		"a login that sees only some topics": {changed(with(clusterOf("", "", "", ""), "orders", 60, 3, 2, 3), func(s *admin.Snapshot) {
			s.Hidden = []string{admin.HiddenTopics}
		}), "skewed:leaders false broker-4 leads 0 visible partitions, the mean is 15"},
		"a move of another topic": {changed(with(three(), "audit", 1, 1, 1, 3), func(s *admin.Snapshot) {
			moving := &with(s, "moving", 1, 2, 1, 3).Topics[1].Partitions[0]
			moving.ISR = []int32{1}
			moving.Adding = 1
		}), "fragile:audit false without broker-1, 1 partition goes offline"},
		"too few replicas for an old broker": {changed(with(three(), "audit", 1, 2, 3, 3), func(s *admin.Snapshot) {
			s.Strict = true
			s.Topics[0].Strict = true
		}), "fragile:audit true it refuses every write with acks=all"},
		"a new broker":   {with(clusterOf("", "", "", ""), "orders", 60, 3, 2, 3), "skewed:leaders false broker-4 leads 0 partitions, the mean is 15"},
		"few partitions": {with(clusterOf("", "", "", ""), "orders", 3, 3, 2, 3), ""},
		"uneven disks":   {changed(three(), func(s *admin.Snapshot) { s.Brokers[0].LogBytes = 9 * gb }), "skewed:disk false broker-1 stores 9.0 GB, the others 0 B each"},
		"a full disk": {changed(three(), func(s *admin.Snapshot) {
			s.Brokers[1].Volume = admin.Volume{Total: 100 * gb, Usable: 4 * gb, Logs: 90 * gb}
		}), "full:broker-2 true its disk is 96 % full, 4.0 GB are free"},
		"a crowded laptop": {changed(three(), func(s *admin.Snapshot) { s.Brokers[1].Volume = admin.Volume{Total: 100 * gb, Usable: 4 * gb, Logs: gb} }), ""},
	} {
		var got []string
		for _, f := range listing.Lines(new(Judge(c.in, admin.Judgement{}))) {
			got = append(got, fmt.Sprint(f.Key(), " ", f.Urgent, " ", f.Summary))
		}
		if strings.Join(got, "\n") != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAFindingOutlastsMissingEvidence(t *testing.T) {
	before := admin.Judgement{At: noon, Findings: []admin.Finding{{Kind: admin.Stuck, Subject: "billing"}, {Kind: admin.Fragile, Subject: "audit"}}}
	s := with(clusterOf("", ""), "audit", 1, 1, 1, 2)
	s.Brokers[1].Error = "refuses connections"
	if got := Judge(s, before); len(got.Findings) != 3 || got.Find(admin.Down, "broker-2") == nil || len(got.Unjudged) == 0 {
		t.Errorf("while a broker is silent: %+v", got)
	}
	if got := Judge(clusterOf("", ""), before); len(got.Findings) != 0 || len(got.Unjudged) != 0 {
		t.Errorf("after the group and the topic were deleted: %+v", got)
	}
}

func TestOneReadingCannotShowThatAGroupIsStuck(t *testing.T) {
	s := with(clusterOf(""), "orders", 1, 1, 1, 1)
	s.Observed = time.Time{}
	row := admin.GroupLag{Topic: "orders", Committed: 42, End: 400, Lag: 358, Member: "m", BehindMS: 600_000, Kept: true, Next: admin.Next{State: admin.NextFound}}
	s.Groups = []admin.Group{{ID: "billing", State: "Stable", At: noon, Lag: 358, Members: []admin.Member{{ID: "m"}}, Partitions: []admin.GroupLag{row}}}
	got := Judge(s, admin.Judgement{})
	if all := strings.Join(got.Unjudged, "\n"); len(got.Findings) > 0 || !strings.Contains(all, "stuck: billing") || !strings.Contains(all, "behind: whether the delay of billing grows") {
		t.Errorf("%+v", got)
	}
}

func TestAFullListOfLossesIsReportedAsIncomplete(t *testing.T) {
	for missing, want := range []int{2, 0} {
		s := clusterOf("")
		s.Vanished = slices.Repeat([]admin.VanishedGroup{{Offsets: admin.Rewind{At: noon}}}, admin.MostVanished-missing)
		s.Truncations = make([]admin.Truncation, admin.MostTruncations-missing)
		if got := strings.Join(Judge(s, admin.Judgement{}).Unjudged, "\n"); strings.Count(got, "remembers the last") != want {
			t.Errorf("with room for %d more: %q", missing, got)
		}
	}
}
