package lookback

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

var firstOrders = admin.TopicPartition{Topic: "orders"}

// parseLog returns a log of orders/0 that begins at noon. An entry follows 5 s after the last one, unless a duration precedes it.
// A number is a commit, and -1 a deletion. The other entries are "empty", "gen1:app", "join:app" and "leave:app". Members whose
// names begin with "static" have an instance id.
func parseLog(script string) *Log {
	log := &Log{From: noon}
	at, gap := noon, time.Duration(0)
	for word := range strings.FieldsSeq(script) {
		offset, err := strconv.ParseInt(word, 10, 64)
		if d, notDuration := time.ParseDuration(word); err != nil && notDuration == nil {
			gap = d
			continue
		}

		e := Entry{Kind: Commit, Position: admin.Position{TopicPartition: firstOrders, Offset: offset}, LeaderEpoch: -1}
		if err != nil {
			e = parseMembers(word)
		}
		at, gap = at.Add(gap), 5*time.Second
		e.At = at
		log.Entries = append(log.Entries, e)
	}
	return log
}

func parseMembers(word string) Entry {
	kind, id, hasMember := strings.Cut(word, ":")
	if !hasMember {
		return Entry{Kind: Generation}
	}
	m := admin.Member{ID: id, ClientID: id}
	if strings.HasPrefix(id, "static") && kind != "leave" {
		m.InstanceID = "pod"
	}
	e := Entry{Kind: map[string]EntryKind{"join": Join, "leave": Leave}[kind], Members: []admin.Member{m}}
	if _, err := fmt.Sscanf(kind, "gen%d", &e.generation); err == nil {
		e.Kind = Generation
	}
	return e
}

// secondsAfterNoon returns -1 for the zero time.
func secondsAfterNoon(at time.Time) int {
	if at.IsZero() {
		return -1
	}
	return int(at.Sub(noon).Seconds())
}

func TestOnlyTheCommitsOfAConsumerCountAsReading(t *testing.T) {
	for _, test := range []struct {
		log          string
		isStandalone bool
		want         string // each offset with the records that were read
	}{
		{"gen1:app 0 10 10 30", false, "0+0 10+10 30+20"},
		{"gen1:app 10 gen2:app 20", false, "10+0 20+10"},
		{"gen1:app 10 -1 500 510", false, "10+0 500+0 510+10"},
		{"10 500", false, "10+0"},
		{"10 empty empty 20 -1 30", false, "10+0"},
		{"10 20 -1 30", true, "10+0 20+10 30+0"},
		{"10 20 gen1:app 30 empty 40", true, "10+0 20+10 30+10 40+10"},
		{"10 20 20 20 30", false, "10+0"},
		{"10 20 30 40 50", false, "10+0 40+10 50+10"},
		{"10 20 30 5m 40", false, "10+0 40+10"},
		{"10 20 30 40 5m 900", false, "10+0 40+10"},
		{"10 20 5m 30", true, "10+0 20+10 30+10"},
		{"10 20 5 30", true, "10+0 20+10 30+25"},
		{"10 20 5 5m 30", true, "10+0 20+10"},
		{"10 5 30", true, "10+0"},
		{"gen1:app 10 20 empty 30", false, "10+0 20+10"},
	} {
		log := parseLog(test.log)
		log.markJumps(&admin.Group{IsStandalone: test.isStandalone})
		var got []string
		for e, read := range log.Moves {
			got = append(got, fmt.Sprintf("%d+%d", e.Offset, read))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s, standalone %v: got %v, want %s", test.log, test.isStandalone, got, test.want)
		}
	}
}

func TestALogDatesTheLastSignsOfAGroup(t *testing.T) {
	type seconds struct{ commit, repeated, departure, entry int }
	for script, want := range map[string]seconds{
		"7 7":                {5, -1, -1, 5},
		"7 7 7":              {10, 10, -1, 10},
		"7 8 9":              {10, -1, -1, 10},
		"7 -1 -1 -1":         {0, -1, -1, 0},
		"7 7 7 gen1:app":     {10, -1, -1, 15},
		"7 empty gen2:app 8": {15, -1, 5, 15},
	} {
		log := parseLog(script)
		r := &Result{At: noon.Add(time.Minute), Logs: map[string]*Log{"g": log}, cluster: &admin.Snapshot{}}
		got := seconds{
			secondsAfterNoon(log.LastCommits()[firstOrders]), secondsAfterNoon(log.LastRepeatedCommit()),
			secondsAfterNoon(log.LastDeparture()), secondsAfterNoon(r.Group(&admin.Group{ID: "g"}).LastEntry),
		}
		if got != want || len(log.LastCommits()) != 1 {
			t.Errorf("%s: got %+v and the commits %v, want %+v", script, got, log.LastCommits(), want)
		}
	}
}

func TestOneOutageIsNoSchedule(t *testing.T) {
	for script, want := range map[string]bool{
		"1 2 3 4 10m 5 6 7":                  false,
		"1 2 3 4 10m 5 6 7 8 10m 9 10 11 12": true,
		"1 50s 2 50s 3 50s 4 20m 5 50s 6":    true,
		"1 10m 2":                            true,
		"1 -1 10m 2":                         false, // no commit is known to have advanced
	} {
		if every, period := parseLog(script).rhythm(); (period > 0) != want {
			t.Errorf("%s: commits every %s, period %s; want a period: %v", script, every, period, want)
		}
	}
}

func TestAStaticMemberThatReturnsHasRestartedWithoutARebalance(t *testing.T) {
	for script, want := range map[string]string{
		"gen1:static1 7 gen1:static2":     "1 restarts [pod], 1 rebalances",
		"gen1:static1 gen2:static2":       "0 restarts [], 2 rebalances",
		"gen1:app gen1:app":               "0 restarts [], 2 rebalances",
		"gen1:app empty empty":            "0 restarts [], 2 rebalances",
		"leave:static1 0s join:static2":   "1 restarts [pod], 0 rebalances",
		"leave:static1 join:static2":      "0 restarts [], 2 rebalances",
		"leave:app1 0s join:app2":         "0 restarts [], 2 rebalances",
		"join:static1 0s join:static2":    "0 restarts [], 2 rebalances",
		"join:static1 gen0:static2":       "0 restarts [], 2 rebalances",
		"join:static1 join:static1 7 8 9": "0 restarts [], 1 rebalances",
	} {
		log := parseLog(script)
		log.markRestarts()
		var past admin.GroupPast
		addMembers(&past, log, nil)
		if got := fmt.Sprintf("%d restarts %v, %d rebalances", past.Restarts, past.LastRestart.Joined, past.Rebalances); got != want {
			t.Errorf("%s: got %s, want %s", script, got, want)
		}
	}
}

func TestTheFirstGenerationOfALogIsARestartIfItsStateIsOld(t *testing.T) {
	for _, test := range []struct {
		stateChanged int64
		want         int
	}{{-1, 0}, {noon.Add(-time.Second).UnixMilli(), 0}, {noon.Add(-time.Hour).UnixMilli(), 1}} {
		value := kmsg.GroupMetadataValue{Version: 3, CurrentStateTimestamp: test.stateChanged, Members: []kmsg.GroupMetadataValueMember{
			{MemberID: "a", InstanceID: new("pod"), SessionTimeoutMillis: 9000}, {MemberID: "b", SessionTimeoutMillis: 45000},
		}}
		e, err := decodeGeneration(value.AppendTo(nil))
		e.At = noon
		log := &Log{Entries: []Entry{e}}
		log.markRestarts()

		var past admin.GroupPast
		addMembers(&past, log, nil)
		if err != nil || past.Restarts != test.want || len(past.LastRestart.Joined) > 0 {
			t.Errorf("%+v: got %d restarts of %v, %v", test, past.Restarts, past.LastRestart.Joined, err)
		}
		if got := fmt.Sprint(log.sessionTimeouts()); got != "map[pod:9s]" {
			t.Errorf("got the session timeouts %s, want only the static member's", got)
		}
	}
}

func TestACommitHasItsLeaderEpochSinceVersion3(t *testing.T) {
	for version, want := range map[int16]int32{1: -1, 3: 4} {
		e, err := decodeCommit((&kmsg.OffsetCommitValue{Version: version, Offset: 7, LeaderEpoch: 4}).AppendTo(nil))
		if err != nil || e.Offset != 7 || e.LeaderEpoch != want {
			t.Errorf("version %d: got %+v, %v; want the epoch %d", version, e, err, want)
		}
	}
}

func TestLostOffsetsHaveTheRecordsThatMayBeSkipped(t *testing.T) {
	type setup = func(*Result, *admin.Group)
	writes := func(c Curve) setup { return func(r *Result, _ *admin.Group) { r.Writes[firstOrders] = c } }
	end := func(offset int64) setup {
		return func(r *Result, _ *admin.Group) { r.cluster.Topics[0].Partitions[0].End = offset }
	}
	reads := func(partition int32) setup {
		return func(_ *Result, g *admin.Group) {
			g.Partitions = []admin.GroupLag{{Topic: "orders", Partition: partition}}
		}
	}
	usual := func(*Result, *admin.Group) {}
	const lost, skipped = "100 1m -1 1m ", "at 120 s: 100 -> -1, skipped "

	// The partition ends at 100 at noon, and grows by a record a second.
	for _, test := range []struct {
		log    string
		change setup
		want   string
	}{
		{"100 1m 160", usual, ""},
		{lost, usual, "at 60 s: 100 -> -1, skipped unknown"},
		{lost + "empty leave:app", usual, "at 60 s: 100 -> -1, skipped unknown"},
		{"1m -1 1m 220", usual, "at 120 s: -1 -> -1, skipped unknown"},
		{lost + "230 240", usual, skipped + "120"},
		{lost + "gen1:app", usual, skipped + "120"},
		{lost + "40 230", usual, "at 120 s: 100 -> 40, skipped 0"},
		{lost + "150", usual, skipped + "0"},
		{"100 -1 110", usual, "at 10 s: 100 -> -1, skipped 0"},
		{lost + "230", writes(nil), skipped + "130"},
		{lost + "join:app", writes(nil), skipped + "unknown"},
		{lost + "230", reads(0), skipped + "120"},
		{lost + "230", reads(1), ""},
		{lost + "230", end(-1), skipped + "120"},
		{lost, end(50), ""},
		{lost, writes(Curve{{noon, 20}, {noon.Add(10 * time.Minute), 200}}), ""},
		{"1m -1", writes(Curve{{noon, 0}}), ""},
		{lost, func(r *Result, _ *admin.Group) { r.cluster.Topics = nil }, ""},
		{lost, func(r *Result, _ *admin.Group) { r.cluster.Topics[0].Partitions = nil }, ""},
		{lost, func(r *Result, _ *admin.Group) { r.Logs["g"].ownChanges = []time.Time{noon.Add(time.Minute)} }, ""},
		{lost, func(_ *Result, g *admin.Group) { g.At = noon.Add(time.Second) }, ""},
	} {
		r := &Result{
			At: noon.Add(10 * time.Minute), Logs: map[string]*Log{"g": parseLog(test.log)},
			Writes:  map[admin.TopicPartition]Curve{firstOrders: {{noon, 100}, {noon.Add(10 * time.Minute), 700}}},
			cluster: &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{End: 700}}}}},
		}
		g := &admin.Group{ID: "g"}
		test.change(r, g)
		if got := describeLost(r.LostOffsets(g)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.log, got, test.want)
		}
	}
}

func describeLost(lost admin.Rewind) (text string) {
	for _, c := range lost.Partitions {
		skipped := "unknown"
		if c.IsSkipKnown {
			skipped = fmt.Sprint(c.MaybeSkipped)
		}
		text += fmt.Sprintf("at %d s: %d -> %d, skipped %s", secondsAfterNoon(lost.At), c.From, c.To, skipped)
	}
	return text
}
