package reassign

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
)

func ids(text string) []int32 {
	all, _ := ReadBrokers(text)
	return all
}

func kindsOf(o Outcome) string {
	var kinds []string
	for _, h := range o.Harms {
		kinds = append(kinds, string(h.Kind))
	}
	return strings.Join(kinds, " ")
}

var firstOrder = admin.TopicPartition{Topic: "orders"}

func TestTheGuardNamesTheHarmOfAMove(t *testing.T) {
	same := func(*admin.Snapshot) {}
	silent := func(s *admin.Snapshot) { s.Brokers[1].Error = "refuses connections" }
	wasOnThird := func(s *admin.Snapshot) { s.Topics[0].Partitions[0].Eligible = &admin.Eligible{Replicas: ids("3")} }
	cordoned := func(s *admin.Snapshot) { s.Brokers[1].Dirs[0].Cordoned = true }
	for _, c := range []struct {
		brokers, from, to string
		change            func(*admin.Snapshot)
		want              string
	}{
		{"1 2 3", "1,2", "3,2", same, ""},
		{"1 2 3", "1,2,3", "1,2", same, "fewer_replicas no_spare"},
		{"1 2 3!", "1,2,3", "1,3", same, "below_min_isr fewer_replicas no_spare may_stall"},
		{"1 2 3! 4", "1,2,3", "1,4,3", same, "may_stall"},
		{"1 2!", "1,2", "2", same, "last_copy"},
		{
			"1 2!", "1,2", "2", func(s *admin.Snapshot) { s.Topics[0].Partitions[0].ISR = ids("2") },
			"only_dead_copy below_min_isr fewer_replicas no_spare may_stall",
		},
		{"1 2 3 4", "1,2,3", "1,4,3", func(s *admin.Snapshot) { s.Topics[0].Partitions[0].ISR = ids("1,2") }, "may_stall"},
		{
			"1 2 3 4", "1,2,3,4", "1,2,4", func(s *admin.Snapshot) { s.Topics[0].Partitions[0].ISR = ids("1,2,3") },
			"fewer_in_sync fewer_replicas may_stall",
		},
		{"1 2! 3", "1,2", "1,3", wasOnThird, "stale_eligible"},
		{"1! 2! 3", "1,2", "1,3", wasOnThird, "last_copy"},
		{"1 2", "1,2", "2", silent, "last_copy"},
		{"1 2 3", "1,2,3", "1,2", silent, "silent_broker"},
		{"1 2!", "1", "2", same, "rejected"},
		{"1 2 3", "1,2", "3,2", cordoned, "rejected"},
		{"1 2 3", "1,2", "1,3", cordoned, ""},
		{"1@a 2@b 3@a", "1,2", "1,3", same, "fewer_racks"},
		{"1@a 2@b 3", "1,2", "1,3", same, "unknown_rack"},
		{"1 2", "1", "2", func(s *admin.Snapshot) { s.Brokers[1].Dirs[0].Usable = 15e9 + 1e6 }, "no_room"},
		{"1 2", "1", "2", func(s *admin.Snapshot) { s.Brokers[1].Dirs = nil }, "unknown_disk"},
		{"1 2 3", "1", "2", func(s *admin.Snapshot) { s.Topics[0].Partitions[0].Replicas = ids("3") }, "outdated"},
		{"1 2", "1", "2", func(s *admin.Snapshot) { s.Topics[0].ID = "second" }, "outdated"},
	} {
		s := placed(c.brokers, "orders "+c.from)
		s.Topics[0].MinISR = 2
		c.change(s)
		move := Reassignment{TopicPartition: firstOrder, TopicID: "first", From: ids(c.from), To: ids(c.to)}
		if got := kindsOf(Guard(State{Snapshot: s}, Change{Start: []Reassignment{move}})); got != c.want {
			t.Errorf("%s to %s on %s: %q, want %q", c.from, c.to, c.brokers, got, c.want)
		}
	}
}

func TestTheGuardNamesTheHarmOfACancellation(t *testing.T) {
	ongoing := Ongoing{TopicPartition: firstOrder, Replicas: ids("3,2,1"), Adding: ids("3"), Removing: ids("1")}
	for _, c := range []struct {
		brokers, isr, eligible string
		minISR                 int
		want                   string
	}{
		{"1 2 3", "1,2", "", 2, ""},
		{"1 2! 3", "1", "", 1, ""},
		{"1 2! 3", "1", "", 2, "still_refuses"}, // the new replica is of no use yet
		{"1 2! 3", "1,3", "", 1, ""},
		{"1 2! 3", "1,3", "", 2, "below_min_isr"},
		{"1 2! 3", "1,3", "", 0, "unknown_min_isr"},
		{"1! 2! 3", "3", "", 1, "last_copy"},
		{"1 2 3!", "3", "", 1, "last_copy"},
		{"1! 2! 3", "1,3", "", 1, "last_copy"},
		{"1! 2! 3!", "", "3", 2, "last_copy"},
		{"1! 2! 3", "1", "", 1, "last_copy"},
		{"1 2 3", "3", "1", 2, "last_copy"},
		{"1 2 3", "1,3", "2", 3, "below_min_isr"},
	} {
		s := placed(c.brokers, "orders 3,2,1")
		s.Topics[0].MinISR = c.minISR
		s.Topics[0].Partitions[0].ISR = ids(c.isr)
		s.Topics[0].Partitions[0].Eligible = &admin.Eligible{Replicas: ids(c.eligible)}
		if got := kindsOf(Guard(State{Snapshot: s}, Change{Cancel: []Ongoing{ongoing}})); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
	offline := placed("1! 2! 3", "orders 3,2,1")
	offline.Mode = admin.ModeKRaft
	offline.Topics[0].Partitions[0] = admin.Partition{Leader: -1, Replicas: ongoing.Replicas, Eligible: &admin.Eligible{Replicas: ids("1")}}
	if got := kindsOf(Guard(State{Snapshot: offline}, Change{Cancel: []Ongoing{ongoing}})); got != "rejected" {
		t.Errorf("an empty ISR: %q", got)
	}
	replaced := placed("1 2 3 4", "orders 4,3,2,1")
	if got := kindsOf(Guard(State{Snapshot: replaced}, Change{Cancel: []Ongoing{ongoing}})); got != "outdated" {
		t.Errorf("a move that was replaced since the controller listed it: %q", got)
	}
	hidden := placed("1 2 3")
	hidden.Unread = map[string]string{admin.UnreadTopics: "denied"}
	if got := kindsOf(Guard(State{Snapshot: hidden}, Change{Cancel: []Ongoing{ongoing}})); got != "last_copy" {
		t.Errorf("a hidden topic: %q", got)
	}
}

func TestTheGuardNamesUncleanElections(t *testing.T) {
	for _, c := range []struct {
		brokers, from, to string
		allows            map[string]bool
		want              string
	}{
		{"1 2", "1", "2", map[string]bool{"orders": false}, ""},
		{"1 2 3", "1,2", "1,3", map[string]bool{"orders": true}, "unclean_election"},
		{"1 2", "1,2", "2,1", map[string]bool{"orders": true}, ""},
		{"1! 2", "1", "2", map[string]bool{"orders": true}, "last_copy"},
		{"1 2", "1", "2", map[string]bool{}, "unclean_election"},
	} {
		s := State{Snapshot: placed(c.brokers, "orders "+c.from), AllowsUnclean: c.allows}
		move := Reassignment{TopicPartition: firstOrder, From: ids(c.from), To: ids(c.to)}
		if got := kindsOf(Guard(s, Change{Start: []Reassignment{move}})); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestOnlyAWorkingReplicaPermitsACancellation(t *testing.T) {
	ongoing := Ongoing{TopicPartition: firstOrder, Replicas: ids("2,1"), Adding: ids("2"), Removing: ids("1")}
	has := func(size int64) []planner.Dir {
		return []planner.Dir{{Path: "/data", Sizes: map[admin.TopicPartition]int64{firstOrder: size}}}
	}
	for name, c := range map[string]struct {
		isr, offline string
		old, new     LogDirs
		want         string
	}{
		"another directory has failed":  {"1,2", "", LogDirs{Dirs: has(9), HasFailedDir: true}, LogDirs{Dirs: has(9)}, ""},
		"only the broker knows":         {"1,2", "", LogDirs{HasFailedDir: true}, LogDirs{Dirs: has(9)}, "last_copy"},
		"the last member of the ISR":    {"1", "1", LogDirs{}, LogDirs{Dirs: has(8)}, "last_copy"},
		"the new replica has no record": {"1", "1", LogDirs{}, LogDirs{Dirs: has(0)}, "still_refuses"},
	} {
		s := State{Snapshot: placed("1 2", "orders 2,1"), Dirs: map[int32]LogDirs{1: c.old, 2: c.new}}
		s.Topics[0].MinISR = 1
		s.Topics[0].Partitions[0].ISR = ids(c.isr)
		s.Topics[0].Partitions[0].OfflineReplicas = ids(c.offline)
		if got := kindsOf(Guard(s, Change{Cancel: []Ongoing{ongoing}})); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestTheGuardNamesTheDirectoryOfEachNewReplica(t *testing.T) {
	dir := func(path string, usedMB, logsMB int64) planner.Dir {
		return planner.Dir{Path: path, LogDir: admin.LogDir{Total: 100e6, Usable: 100e6 - usedMB*1e6}, Bytes: logsMB * 1e6}
	}
	for name, c := range map[string]struct {
		a, b    planner.Dir
		assumed planner.Sharing
		want    string
	}{
		"two disks":                {dir("a", 54, 54), dir("b", 48, 48), planner.Shared, "babab, peak 78"},
		"one of them is full":      {dir("a", 84, 84), dir("b", 48, 48), planner.Separate, "bbb, peak 78 no_room no_room"},
		"one disk":                 {dir("a", 50, 40), dir("b", 50, 10), planner.Separate, "bbb, peak 80 no_room no_room"},
		"two equal disks":          {dir("a", 50, 50), dir("b", 50, 50), planner.Shared, "ababa, peak 80"},
		"undecided, for a preview": {dir("a", 50, 0), dir("b", 50, 0), planner.Separate, "ababa, peak 80"},
		"undecided, for a batch":   {dir("a", 50, 0), dir("b", 50, 0), planner.Shared, "aba, peak 80 no_room no_room"},
	} {
		s := State{Snapshot: placed("1 2", "orders 1 1 1 1 1"), Dirs: map[int32]LogDirs{2: {Dirs: []planner.Dir{c.a, c.b}}}}
		change := Change{Assumed: c.assumed}
		for id := range int32(5) {
			at := admin.TopicPartition{Topic: "orders", Partition: id}
			change.Start = append(change.Start, Reassignment{TopicPartition: at, From: ids("1"), To: ids("2")})
		}
		outcome := Guard(s, change)
		got := ""
		for _, r := range outcome.Start {
			for _, d := range r.Dirs {
				got += d.To
			}
		}
		if got = strings.TrimSpace(fmt.Sprint(got, ", peak ", outcome.PeakDisk[2], " ", kindsOf(outcome))); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
