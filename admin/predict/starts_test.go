package predict_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/admin/values/logs"
	"kdrill/internal/testkit/seed"
)

// afterOutage returns a cluster whose brokers 1 to 4 are down, and have ended in that order. Each partition is a list of replicas, of which
// the first one is in sync.
func afterOutage(topic admin.Topic, partitions ...[]int32) *admin.Snapshot {
	topic.Name = "t"
	for i, replicas := range partitions {
		topic.Partitions = append(topic.Partitions, admin.Partition{ID: int32(i), Leader: -1, Replicas: replicas, ISR: replicas[:1]})
	}
	s := &admin.Snapshot{Topics: []*admin.Topic{&topic}}
	var missing []admin.Missing
	for id := int32(1); id <= 4; id++ {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id})
		missing = append(missing, admin.Missing{ID: id, Broker: true, Since: int64(id)})
	}
	return s.Without(missing...)
}

func describeStarts(order predict.Starts) string {
	var parts []string
	for _, turn := range order.Turns {
		parts = append(parts, fmt.Sprint(turn.Brokers))
	}
	for _, loss := range order.Losses {
		parts = append(parts, "loses "+loss.String())
	}
	return strings.Join(parts, " ")
}

func TestStaleBrokersWaitForCompleteOnes(t *testing.T) {
	unclean, clean, unread := admin.Topic{MinISR: 1, AllowsUnclean: true}, admin.Topic{MinISR: 1}, admin.Topic{}
	all := predict.Return{Brokers: []int32{1, 2, 3}}
	voters := predict.Return{Brokers: all.Brokers, Voters: all.Brokers, MissingVotes: 2}
	unnoticed := afterOutage(unclean, []int32{1, 2, 3})
	unnoticed.Topics[0].Partitions[0].ISR = []int32{1, 2, 3}
	for name, c := range map[string]struct {
		cluster *admin.Snapshot
		returns predict.Return
		want    string
	}{
		"no unclean elections":        {afterOutage(clean, []int32{2, 1}), all, "[1 2 3]"},
		"one is stale":                {afterOutage(unclean, []int32{2, 1}), all, "[2 3] [1]"},
		"the config is unknown":       {afterOutage(unread, []int32{2, 1}), all, "[2 3] [1]"},
		"a chain":                     {afterOutage(unclean, []int32{2, 1}, []int32{1, 3}), all, "[2] [1] [3]"},
		"opposite orders":             {afterOutage(unclean, []int32{2, 1}, []int32{2, 1}, []int32{1, 2}), all, "[3] [2] [1] loses t/2"},
		"only the stale one":          {afterOutage(unclean, []int32{2, 1}), predict.Return{Brokers: []int32{1}}, "[1] loses t/0"},
		"only the complete one":       {afterOutage(unclean, []int32{2, 1}), predict.Return{Brokers: []int32{2}}, "[2]"},
		"the quorum needs another":    {afterOutage(unclean, []int32{2, 1}), voters, "[2 3] [1]"},
		"the quorum needs a stale":    {afterOutage(unclean, []int32{2, 1, 3}), voters, "[2 1] [3] loses t/0"},
		"no broker reported the last": {unnoticed, all, "[3] [1 2]"},
	} {
		if got := describeStarts(predict.StartOrder(c.cluster, c.returns)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// TestAnOrderOfStartsLosesOnlyWhatItNames lets the first replica to return lead. It also tries every order of the brokers, to check that a
// loss is only announced if none avoids it.
func TestAnOrderOfStartsLosesOnlyWhatItNames(t *testing.T) {
	chance := rand.New(rand.NewPCG(seed.New(t), 0))
	brokers := []int32{1, 2, 3, 4}
	for range 500 {
		partitions := make([][]int32, 1+chance.IntN(5))
		for i := range partitions {
			for _, index := range chance.Perm(len(brokers))[:1+chance.IntN(3)] {
				partitions[i] = append(partitions[i], brokers[index])
			}
		}
		s := afterOutage(admin.Topic{MinISR: 1, AllowsUnclean: true}, partitions...)
		order := predict.StartOrder(s, predict.Return{Brokers: brokers})

		var turns [][]int32
		for _, turn := range order.Turns {
			turns = append(turns, turn.Brokers)
		}
		if lost := countLost(partitions, turns); lost != len(order.Losses) {
			t.Fatalf("%v: %s, but %d lose records", partitions, describeStarts(order), lost)
		}
		if len(order.Losses) > 0 && hasSafeOrder(partitions, nil, brokers) {
			t.Fatalf("%v: %s, but another order loses nothing", partitions, describeStarts(order))
		}
	}
}

// countLost counts the partitions with a stale replica that returns no later than the complete one.
func countLost(partitions, turns [][]int32) (lost int) {
	turnOf := func(id int32) int {
		return slices.IndexFunc(turns, func(turn []int32) bool { return slices.Contains(turn, id) })
	}
	for _, replicas := range partitions {
		if slices.ContainsFunc(replicas[1:], func(stale int32) bool { return turnOf(stale) <= turnOf(replicas[0]) }) {
			lost++
		}
	}
	return lost
}

func hasSafeOrder(partitions, turns [][]int32, left []int32) bool {
	if len(left) == 0 {
		return countLost(partitions, turns) == 0
	}
	return slices.ContainsFunc(left, func(id int32) bool {
		return hasSafeOrder(partitions, append(slices.Clone(turns), []int32{id}), admin.Without(left, []int32{id}))
	})
}

func TestOnlyARunningClusterIsAdvisedToForbidUncleanElections(t *testing.T) {
	s := afterOutage(admin.Topic{MinISR: 1, AllowsUnclean: true}, []int32{2, 1}, []int32{1, 2})
	order := predict.StartOrder(s, predict.Return{Brokers: []int32{1, 2}})
	if order.CanForbidUnclean(s) {
		t.Error("no broker runs, but the advice changes a config")
	}

	running := &admin.Snapshot{Topics: s.Topics, Brokers: slices.Clone(s.Brokers)}
	running.Brokers[2] = admin.Broker{ID: 3, Registered: true}
	if !order.CanForbidUnclean(running) {
		t.Error("broker-3 runs, but the advice does not change the config")
	}
}

// stored returns a log of one leader epoch whose records are committed.
func stored(epoch int32, end int64) logs.Stored {
	return logs.Stored{Log: logs.Log{End: end, Epochs: []logs.EpochStart{{Epoch: epoch}}}, Committed: end}
}

var missingLog = logs.Stored{IsDamaged: true}

func withLogs(s *admin.Snapshot, partitions ...map[int32]logs.Stored) *admin.Snapshot {
	disks := admin.Disks{}
	for i, all := range partitions {
		disks[admin.TopicPartition{Topic: "t", Partition: int32(i)}] = all
	}
	return s.WithDisks(disks)
}

func TestTheDisksDecideTheOrder(t *testing.T) {
	unclean, clean := admin.Topic{MinISR: 1, AllowsUnclean: true}, admin.Topic{MinISR: 1}
	uncommitted := stored(0, 9)
	uncommitted.Committed = 5
	for name, c := range map[string]struct {
		topic         admin.Topic
		isr           []int32
		first, second logs.Stored
		want          string
	}{
		"Kafka waits for an empty disk":      {clean, []int32{1}, missingLog, stored(0, 5), "[1 2] loses t/0"},
		"Kafka waits for an old backup":      {clean, []int32{1}, stored(0, 3), stored(0, 5), "[1 2] loses t/0"},
		"the other one may win uncleanly":    {unclean, []int32{1}, missingLog, stored(0, 5), "[2] [1]"},
		"the other one is in sync, too":      {clean, []int32{1, 2}, missingLog, stored(0, 5), "[2] [1]"},
		"the empty disk is a follower's":     {clean, []int32{1}, stored(0, 5), missingLog, "[1 2]"},
		"neither has records":                {clean, []int32{1}, missingLog, stored(0, 0), "[1 2]"},
		"the longer end was never committed": {clean, []int32{1}, stored(0, 5), uncommitted, "[1 2]"},
		"the stale one has the same records": {unclean, []int32{1}, stored(0, 5), stored(0, 5), "[1 2]"},
		"the stale one lacks records":        {unclean, []int32{1}, stored(0, 5), stored(0, 3), "[1] [2]"},
		"the one that ended last has fewer":  {unclean, []int32{1, 2}, uncommitted, stored(0, 5), "[1] [2]"},
	} {
		s := afterOutage(c.topic, []int32{1, 2})
		s.Topics[0].Partitions[0].ISR = c.isr
		s = withLogs(s, map[int32]logs.Stored{1: c.first, 2: c.second})
		if got := describeStarts(predict.StartOrder(s, predict.Return{Brokers: []int32{1, 2}})); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestTheRescueFromAnEmptiedLeaderNamesOnlyItsPartitions(t *testing.T) {
	s := afterOutage(admin.Topic{MinISR: 1}, []int32{1, 2}, []int32{1, 2}, []int32{4, 3}, []int32{1, 3})
	pair := func(emptied, complete int32) map[int32]logs.Stored {
		return map[int32]logs.Stored{emptied: missingLog, complete: stored(0, 5)}
	}
	s = withLogs(s, pair(1, 2), pair(1, 2), pair(4, 3), pair(1, 3))

	const rescue = "kdrill heal broker-2 broker-3 && kdrill elect t/0 t/1 t/3 --unclean"
	if got := predict.StartOrder(s, predict.Return{Brokers: []int32{1, 2, 3}}).Rescue(); got != rescue+" && kdrill heal" {
		t.Errorf("got %s", got)
	}
	if got := predict.StartOrder(s, predict.Return{Brokers: []int32{1, 2, 3, 4}}).Rescue(); got != rescue {
		t.Errorf("with a second empty disk: got %s", got)
	}
	if got := (predict.Starts{}).DescribeLosses(); got != "" {
		t.Errorf("without losses: %s", got)
	}
}

func storedIn(folder string, log logs.Stored) logs.Stored {
	log.Folder = folder
	return log
}

func TestTheAdviceToCopyCoversEveryErasedReplica(t *testing.T) {
	s := afterOutage(admin.Topic{MinISR: 1}, []int32{4, 1}, []int32{4, 1}, []int32{4, 2})
	pair := func(broker int32, folder string) map[int32]logs.Stored {
		return map[int32]logs.Stored{4: stored(1, 3), broker: storedIn(folder, stored(0, 5))}
	}
	s = withLogs(s, pair(1, "/one/t-0"), pair(1, "/one/t-1"), pair(2, "/two/t-2"))
	for want, brokers := range map[string][]int32{"/two/t-2": {2}, "/one": {1}, "/one and /two": {1, 2}} {
		got := predict.StartOrder(s, predict.Return{Brokers: brokers}).DescribeErasures()
		if !strings.HasSuffix(got, " first copy "+want+".") {
			t.Errorf("brokers %v: %s", brokers, got)
		}
	}
}
