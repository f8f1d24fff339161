package compare

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/internal/testkit/need"
)

// produceRecord checks that a record can be written to a topic and is acknowledged by all replicas in sync.
func (c *local) produceRecord(topic string) {
	c.T.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Status().Bootstrap...), kgo.DefaultProduceTopic(topic), kgo.RecordDeliveryTimeout(longTimeout), kgo.AlwaysRetryEOF(), kgo.UnknownTopicRetries(-1),
		kgo.ProduceRequestTimeout(3*time.Second), kgo.RequestTimeoutOverhead(2*time.Second)) // a halted broker never answers
	if err != nil {
		c.T.Fatal(err)
	}
	defer client.Close()
	if err := client.ProduceSync(c.T.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
		c.T.Fatalf("produce to %s: %v", topic, err)
	}
}

// createTopic waits until a topic can be created, because the cluster may still be electing a controller.
func (c *local) createTopic(topic string, replicas int) {
	c.T.Helper()
	eventually(c.T, "topic "+topic+" is created", func() bool {
		_, errText, err := c.Try("topic", "create", topic, "--partitions", "3", "--replication-factor", fmt.Sprint(replicas))
		return err == nil || strings.Contains(errText, "already exists")
	})
}

// inject applies a fault to the node with a role, and returns the node's name.
func (c *local) inject(verb, role string) (node string) {
	c.T.Helper()
	eventually(c.T, verb+" "+role, func() bool {
		out, _, err := c.Try(verb, role, "--yes")
		node, _, _ = strings.Cut(out, " ")
		return err == nil
	})
	return node
}

// waitUntilWhole waits until a node serves and every partition has all its replicas in sync.
func (c *local) waitUntilWhole(node string) {
	c.T.Helper()
	eventually(c.T, node+" serves again", func() bool {
		status := c.Status()
		n, _ := status.Node(node)
		return n.State == cluster.Serving
	})
	eventually(c.T, "all replicas are in sync again", c.inSync)
}

// inSync reports whether every partition has a leader and all its replicas in sync.
func (c *local) inSync() bool {
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Status().Bootstrap...))
	if err != nil {
		c.T.Fatal(err)
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(c.T.Context(), 20*time.Second)
	defer cancel()
	topics, err := kadm.NewClient(client).ListTopics(ctx)
	whole := err == nil && len(topics) > 0
	topics.EachPartition(func(p kadm.PartitionDetail) { whole = whole && p.Leader >= 0 && len(p.ISR) == len(p.Replicas) })
	return whole
}

// The cluster must work without any of its brokers, and must be complete again after each repair. The session timeout
// is Apache's default, so that no session ends because of a slow machine.
func TestApacheBrokersOnEmbeddedZooKeeperNodes(t *testing.T) {
	t.Parallel()
	c := startApache(t, need.Kafka3, "--broker-engine", "apache", "--brokers", "3", "--timing", "apache", "--links")
	c.createTopic("orders", 3)
	c.produceRecord("orders")
	c.compareWithBrokers(admin.ModeZooKeeper)
	c.keepSessions(3)
	killed := c.inject("kill", "controller")
	c.produceRecord("orders")
	c.Run("restart", killed, "--yes", "--timeout", longTimeout.String())
	c.waitUntilWhole(killed)
	full := c.inject("fill", "leader:orders/0")
	eventually(t, full+" ends, since it cannot write", func() bool {
		status := c.Status()
		n, _ := status.Node(full)
		return n.State == cluster.Exited && strings.HasPrefix(n.Reason, "its disk is full")
	})
	c.produceRecord("orders")
	c.Run("heal")
	c.waitUntilWhole(full)
	apart := "broker-1"
	c.Run("cut", apart, "coordinators", "--yes")
	eventually(t, "the others lead without "+apart+", which runs", func() bool {
		out, _, err := c.Try("topic", "describe", "orders")
		return err == nil && !strings.Contains(out, " "+apart+" ")
	})
	c.produceRecord("orders")
	c.Run("heal")
	c.waitUntilWhole(apart)
	c.createTopic("later", 2)
	c.produceRecord("later")
}

// The supervisor restarts killed nodes here.
func TestEmbeddedBrokersOnApacheZooKeeper(t *testing.T) {
	t.Parallel()
	c := startApache(t, need.Kafka3, "--coordinator-engine", "apache", "--brokers", "2", "--restart", "on-abnormal")
	c.createTopic("orders", 2)
	c.produceRecord("orders")
	for _, role := range []string{"coordinator-leader", "controller", "leader:orders/0"} {
		killed := c.inject("kill", role)
		c.produceRecord("orders")
		c.waitUntilWhole(killed)
	}
	c.createTopic("later", 2)
	c.produceRecord("later")
}

func TestApacheClusterKeepsDataAfterRestart(t *testing.T) {
	// While the cluster is down, its ports are free. Clusters of other tests use the default ports, or ports up to 900
	// above them.
	port := strconv.Itoa(11_792 + 100*rand.IntN(23))
	folder := t.TempDir()
	dirs := [2]string{filepath.Join(folder, "a"), filepath.Join(folder, "b")}
	c := startApache(t, need.Kafka3, "--engine", "apache", "--brokers", "1", "--coordinators", "1", "--port", port,
		"--set", "broker.log.dirs="+dirs[0]+","+dirs[1], "--set", "broker.transaction.partition.verification.enable=false")
	c.createTopic("orders", 1)
	c.produceRecord("orders")
	before := c.Status()
	if log := c.Run("logs", "broker-1", "-n", "1000"); !strings.Contains(log, "[KafkaServer id=1] started") {
		t.Errorf("the broker's log is not shown:\n%s", log)
	}
	c.Run("down", "--yes")
	c.Run("up", "--timeout", longTimeout.String())
	after := c.Status()
	if before.Bootstrap[0] != "127.0.0.1:"+port || before.Bootstrap[0] != after.Bootstrap[0] || before.ZooKeeper != after.ZooKeeper {
		t.Errorf("ports moved: %v %s, then %v %s", before.Bootstrap, before.ZooKeeper, after.Bootstrap, after.ZooKeeper)
	}
	eventually(t, "the record is read again", func() bool {
		out, _, err := c.Try("tail", "orders", "-n", "5")
		return err == nil && strings.Contains(out, "x")
	})
	c.administer(dirs)
}

func TestKRaftControllersElectAndBrokersJoin(t *testing.T) {
	t.Parallel()
	c := startApache(t, need.Kafka4, "--engine", "apache", "--brokers", "1", "--coordinators", "3") // Kafka 4 only supports KRaft
	c.createTopic("orders", 1)
	eventually(t, "the leader of the controllers is known", func() bool {
		log, _, err := c.Try("logs", "supervisor", "-n", "1000")
		return err == nil && strings.Contains(log, "controller seen")
	})
	began := time.Now()
	killed := c.inject("kill", "controller-leader")
	c.createTopic("later", 1)
	c.produceRecord("later")
	c.compareWithBrokers(admin.ModeKRaft)
	c.groups()
	eventually(t, "the timeline contains the new leader", func() bool {
		for _, e := range c.Events(began) {
			if e.Kind() == "controller" && strings.HasPrefix(e.Words().New, "controller-10") && e.Words().New != killed {
				return true
			}
		}
		return false
	})
	c.Run("add", "broker", "--timeout", longTimeout.String())
	c.createTopic("both", 2)
	halted := c.inject("pause", "leader:both/0")
	c.produceRecord("both")
	c.Run("resume", halted)
	c.waitUntilWhole(halted)
	c.inject("kill", "controller-leader") // the second of three controllers
	c.withoutController()
}

func TestCombinedKRaftNodeServes(t *testing.T) {
	c := startApache(t, need.Kafka3, "--engine", "apache", "--mode", "kraft", "--brokers", "1", "--coordinators", "0")
	c.createTopic("orders", 1)
	c.produceRecord("orders")
	c.compareWithBrokers(admin.ModeKRaft)
	if maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", c.Status().Nodes[0].PID)); err == nil && !strings.Contains(string(maps), "/kdrill/apache-"+need.Kafka3) {
		t.Error("the broker does not use the shared classes of its engine")
	}
	if out := c.Run("ps"); strings.Contains(out, "controller-") || strings.Contains(out, "coordinator-") {
		t.Errorf("wrong nodes in a combined cluster:\n%s", out)
	}
}

func TestReasonOfFailedJVMIsShown(t *testing.T) {
	c := prepare(t, need.Kafka3)
	spec := cluster.NewSpec("default", 1, 1, cluster.Brisk)
	spec.Engines = map[cluster.Role]string{cluster.Broker: "apache-" + need.Kafka3}
	spec.Settings = cluster.Settings{"broker": {"log.retention.hours": "many"}}
	if _, err := control.Create(t.Context(), c.State, spec); err != nil {
		t.Fatal(err)
	}
	_, errText, err := c.Try("up", "--timeout", longTimeout.String())
	if err == nil || !strings.Contains(errText, "broker-1 did not start: Invalid value many for configuration log.retention.hours") {
		t.Errorf("%v: %s", err, errText)
	}
}

// In KRaft mode, too, each half of the cluster can be Apache's.
func TestMixedEnginesWithoutZooKeeper(t *testing.T) {
	t.Parallel()
	for _, half := range []string{"--broker-engine", "--coordinator-engine"} {
		t.Run(half, func(t *testing.T) {
			c := startApache(t, need.Kafka4, "--mode", "kraft", half, "apache", "--brokers", "2")
			c.createTopic("orders", 2)
			c.produceRecord("orders")
			for _, role := range []string{"controller", "leader:orders/0"} {
				killed := c.inject("kill", role)
				c.produceRecord("orders")
				c.Run("restart", killed, "--yes", "--timeout", longTimeout.String())
				c.waitUntilWhole(killed)
			}
		})
	}
}
