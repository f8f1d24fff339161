package compare

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/IBM/sarama"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
)

// copyStep is a command for both clusters, with the number of brokers that are registered after it.
type copyStep struct {
	command string
	brokers int
}

type copySequence struct {
	name   string
	before []copyStep // only on the original, before it is copied
	steps  []copyStep

	flags []string // of the copy
}

// Each sequence begins with the state that the earlier ones have left in the original, and with a new copy.
var copySequences = map[cluster.Metadata][]copySequence{
	cluster.ZooKeeper: {
		{name: "a rack dies", steps: []copyStep{{"kill broker-7 --yes", 3}, {"kill broker-101 --yes", 2}}},
		{name: "maintenance", steps: []copyStep{{"stop broker-205 --yes", 3}, {"heal", 4}, {"elect --yes", 4}}},
		{name: "stricter configs", steps: []copyStep{
			{"topic alter orders --config min.insync.replicas=3 --yes", 4},
			{"topic alter pairs --config min.insync.replicas=1 --yes", 4},
			{"pause broker-1001 --yes", 3},
		}},
		{name: "copied during an outage", before: []copyStep{{"kill broker-101 --yes", 3}}, steps: []copyStep{
			{"kill broker-7 --yes", 2}, {"heal broker-101", 3}, {"elect pairs/0 --unclean --yes", 3},
		}},
		{name: "a move", steps: []copyStep{
			{"topic move single --partition 0 --to 205,1001 --yes", 4},
			{"elect --away-from broker-7 --yes", 4},
			{"kill broker-205 --yes", 3},
		}},
	},
	cluster.KRaft: {
		{name: "two racks die", steps: []copyStep{{"kill broker-205 --yes", 3}, {"kill broker-1001 --yes", 2}}},
		{name: "the wrong replica returns", steps: []copyStep{
			{"stop broker-7 --yes", 3}, {"kill broker-101 --yes", 2}, {"heal broker-7", 3},
		}},
		{name: "another default", steps: []copyStep{
			{"elect --yes", 4},
			{"broker alter --entity-default --config min.insync.replicas=3 --yes", 4},
			{"pause broker-205 --yes", 3},
		}},
		{name: "copied during an outage", before: []copyStep{{"stop broker-101 --yes", 3}, {"kill broker-7 --yes", 2}}, steps: []copyStep{
			{"heal broker-101", 3}, {"heal broker-7", 4},
		}, flags: []string{"--stopped", "101"}},
		{name: "a move", steps: []copyStep{
			{"topic move orders --partition 1 --to 1001,7 --yes", 4},
			{"elect pairs/1 unclean/0 --away-from broker-101 --yes", 4},
			{"kill broker-1001 --yes", 3},
		}},
	},
}

var (
	oddRacks  = map[int]string{7: "eu-1a", 101: "eu-1a", 205: "eu-1b", 1001: "eu-1c"}
	oddTopics = []struct {
		name     string
		replicas [][]int32
		configs  map[string]*string
	}{
		{"orders", [][]int32{{7, 205, 1001}, {101, 7, 205}, {205, 1001, 101}, {1001, 101, 7}}, nil},
		{"pairs", [][]int32{{7, 101}, {101, 7}, {205, 1001}, {1001, 7}}, nil},
		{"single", [][]int32{{7}, {101}, {205}, {1001}}, nil},
		{"strict", [][]int32{{205, 7, 101}, {1001, 205, 7}}, map[string]*string{"min.insync.replicas": new("3")}},
		{"lax", [][]int32{{7, 101}, {1001, 205}}, map[string]*string{"min.insync.replicas": new("1"), "cleanup.policy": new("compact")}},
		{"unclean", [][]int32{{101, 7}, {205, 1001}}, map[string]*string{
			"min.insync.replicas": new("1"), "unclean.leader.election.enable": new("true"),
		}},
	}
)

// After each step, a cluster of Apache's nodes and its embedded copy must have the same leaders, and refuse the same writes.
func TestCopyFailsLikeItsOriginal(t *testing.T) {
	if os.Getenv("KDRILL_COPIES") == "" {
		t.Skip("it restarts many JVMs: set KDRILL_COPIES=1")
	}
	for mode, sequences := range copySequences {
		t.Run(string(mode), func(t *testing.T) {
			t.Parallel()
			original := startOddCluster(t, mode)
			for _, s := range sequences {
				t.Run(s.name, func(t *testing.T) { s.play(t, *original.Cluster) })
			}
		})
	}
}

func startOddCluster(t *testing.T, mode cluster.Metadata) *local {
	version := need.Kafka4
	spec := cluster.NewKRaftSpec("default", 0, 0, cluster.Apache)
	configs := map[string]string{"min.insync.replicas": "2", "auto.leader.rebalance.enable": "false"}
	spec.Settings = cluster.Settings{"broker": configs, "controller": configs}
	if mode == cluster.ZooKeeper {
		version = need.Kafka3
		spec = cluster.NewSpec("default", 0, 0, cluster.Apache)
		configs["reserved.broker.max.id"] = "2000"
		configs["zookeeper.session.timeout.ms"] = "9000"
		spec.Settings = cluster.Settings{"broker": configs}
	}
	spec.Engine = "apache-" + version
	spec.Heap = "-Xmx256m -XX:TieredStopAtLevel=1"
	spec.AnyPorts = true
	spec.AddAt(spec.QuorumRole(), 1, 1)
	for i, id := range slices.Sorted(maps.Keys(oddRacks)) {
		spec.Settings[spec.AddAt(cluster.Broker, id, i+1).Name] = map[string]string{"broker.rack": oddRacks[id]}
	}
	c := prepare(t, version)
	c.Wrap = nil // with a low priority, sessions could expire
	if _, err := control.Create(t.Context(), c.State, spec); err != nil {
		t.Fatal(err)
	}
	c.Run("up", "--timeout", longTimeout.String())
	settle(c.Cluster, len(oddRacks))
	admin := openSarama(t, c.Status().Bootstrap)
	defer admin.Close()
	for _, topic := range oddTopics {
		detail := &sarama.TopicDetail{NumPartitions: -1, ReplicationFactor: -1, ConfigEntries: topic.configs}
		detail.ReplicaAssignment = map[int32][]int32{}
		for i, replicas := range topic.replicas {
			detail.ReplicaAssignment[int32(i)] = replicas
		}
		if err := admin.CreateTopic(topic.name, detail, false); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func (s copySequence) play(t *testing.T, original stage.Cluster) {
	original.T = t
	var brokers int
	for _, step := range append([]copyStep{{"heal", len(oddRacks)}}, s.before...) {
		brokers = step.brokers
		step.run(&original)
		settle(&original, brokers)
	}
	copied := stage.New(t)
	args := []string{"up", "--like", strings.Join(original.Status().Bootstrap, ","), "--timing", "original"}
	t.Log(copied.Run(append(args, s.flags...)...))
	compareOutcomes(t, "copying", settle(&original, brokers), settle(copied, brokers))
	for _, step := range s.steps {
		var both sync.WaitGroup
		both.Go(func() { step.run(&original) })
		both.Go(func() { step.run(copied) })
		both.Wait()
		compareOutcomes(t, step.command, settle(&original, step.brokers), settle(copied, step.brokers))
	}
}

func (s copyStep) run(c *stage.Cluster) {
	if _, errText, err := c.Try(strings.Fields(s.command)...); err != nil {
		c.T.Errorf("kdrill %s: %v\n%s", s.command, err, errText)
	}
}

func compareOutcomes(t *testing.T, after string, original, copied map[string]partitionOutcome) {
	writes := map[string]int{}
	for _, topic := range oddTopics {
		for i := range topic.replicas {
			name := fmt.Sprintf("%s/%d", topic.name, i)
			writes[original[name].write]++
			if original[name] != copied[name] || original[name].write == "" {
				t.Errorf("after %s, %s has %+v in the original, and %+v in the copy", after, name, original[name], copied[name])
			}
		}
	}
	t.Logf("after %s: %v", after, writes)
}
