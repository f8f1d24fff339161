package broker

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/parallel"
)

// TestALogDirectoryFails takes one of a broker's two log directories away while it runs.
func TestALogDirectoryFails(t *testing.T) {
	parallel.InShortRun(t)
	t.Run("with ZooKeeper", func(t *testing.T) {
		testFailingDirectory(t, func(with func(*testCluster, int32, string) string) *testCluster {
			return startClusterWith(t, 1, 3, with)
		})
	})
	t.Run("without ZooKeeper", func(t *testing.T) {
		testFailingDirectory(t, func(with func(*testCluster, int32, string) string) *testCluster {
			c, _ := startKRaftWith(t, 1, 3, with)
			return c
		})
	})
}

// Apache's broker halts without a log directory, so writes wait for its session.
func TestABrokerWithoutALogDirectoryHandsOverNothing(t *testing.T) {
	parallel.InShortRun(t)
	with := func(_ *testCluster, id int32, properties string) string {
		if id == 2 { // so that a heartbeat falls between the failure and the exit
			properties += "broker.heartbeat.interval.ms=1\n"
		}
		return properties + "replica.high.watermark.checkpoint.interval.ms=100\n"
	}
	for name, start := range map[string]func(*testing.T) *testCluster{
		"with ZooKeeper": func(t *testing.T) *testCluster { return startClusterWith(t, 1, 3, with) },
		"without ZooKeeper": func(t *testing.T) *testCluster {
			c, _ := startKRaftWith(t, 1, 3, with)
			return c
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := start(t)
			c.create(t, "spread", 3, nil)
			produce(t, c.client(t), "spread", 0, 30)
			c.awaitISR(t, "spread", 3)

			failedAt := time.Now()
			takeAway(t, filepath.Join(c.dir, "broker2", "data"))
			produce(t, c.client(t), "spread", 30, 60)
			c.eventually("it leaves the ISRs", c.isInISRs(t, 2, "spread", 0))
			if took := time.Since(failedAt); took < sessionTimeout/2 {
				t.Errorf("the cluster gave the broker up after %v, with a session of %v", took, sessionTimeout)
			}
			if state := c.await(c.brokers[2]); state.ExitCode() != 1 {
				t.Errorf("the broker ended with %v", state)
			}
		})
	}
}

func testFailingDirectory(t *testing.T, start func(with func(*testCluster, int32, string) string) *testCluster) {
	second := func(c *testCluster, id int32, properties string) string {
		data := filepath.Join(c.dir, fmt.Sprint("broker", id), "data")
		return strings.Replace(properties, "log.dirs="+data, "log.dirs="+data+","+filepath.Join(filepath.Dir(data), "more"), 1) +
			"replica.high.watermark.checkpoint.interval.ms=100\n"
	}
	c := start(second)
	victim := c.brokers[2]
	good, bad := filepath.Join(c.dir, "broker2", "data"), filepath.Join(c.dir, "broker2", "more")
	c.create(t, "spread", 6, nil)
	produce(t, c.client(t), "spread", 0, 200)
	c.awaitISR(t, "spread", 3)
	c.testMove(t, good, bad)
	lost := c.replicasIn(t, 2, bad)
	if kept := c.replicasIn(t, 2, good); lost != 3 || kept != 3 {
		t.Fatalf("%d and %d of 6 partitions are in the two directories", kept, lost)
	}

	takeAway(t, bad)
	c.eventually("its replicas there leave the isr and lead no more", c.isInISRs(t, 2, "spread", 3))
	produce(t, c.client(t), "spread", 200, 400)
	c.consume(t, "spread", 400)
	c.eventually("the directory is described as failed", func() bool {
		for _, d := range c.logDirs(t, 2) {
			if d.Dir == bad {
				return d.ErrorCode == kerr.KafkaStorageError.Code
			}
		}
		return false
	})

	c.stopBroker(t, 2)
	c.start(victim) // the directory is still away: what is in the other one is served
	c.awaitBrokers(3)
	c.eventually("three replicas return", c.isInISRs(t, 2, "spread", 3))
	c.stopBroker(t, 2)
	if err := os.Remove(bad); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(bad+".away", bad); err != nil {
		t.Fatal(err)
	}
	c.start(victim)
	c.awaitBrokers(3)
	c.awaitISR(t, "spread", 3)
	c.consume(t, "spread", 400)
}

// takeAway makes a log directory unusable. Its content is in a folder with the suffix .away.
func takeAway(t *testing.T, dir string) {
	t.Helper()
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(dir, nil, 0o600); err != nil { // so that it cannot be made again
		t.Fatal(err)
	}
}

// isInISRs returns a function that reports whether a broker is in the ISR of n partitions, and all have a leader.
func (c *testCluster) isInISRs(t *testing.T, broker int32, topic string, n int) func() bool {
	return func() bool {
		meta, err := c.admin(t).Metadata(t.Context(), topic)
		members := 0
		for _, p := range meta.Topics[topic].Partitions {
			if slices.Contains(p.ISR, broker) {
				members++
			}
			if p.Leader < 0 || p.Err != nil {
				return false
			}
		}
		return err == nil && members == n
	}
}

// stopBroker stops a broker in order.
func (c *testCluster) stopBroker(t *testing.T, id int32) {
	t.Helper()
	c.signal(c.brokers[id], syscall.SIGTERM)
	if state := c.await(c.brokers[id]); state.ExitCode() != 0 {
		t.Fatalf("broker %d ended with %v", id, state)
	}
}

// logDirs describes the log directories of a broker.
func (c *testCluster) logDirs(t *testing.T, id int32) []kmsg.DescribeLogDirsResponseDir {
	t.Helper()
	req := kmsg.NewPtrDescribeLogDirsRequest()
	req.Version = 4
	resp := c.ask(t, id, req).(*kmsg.DescribeLogDirsResponse)
	if resp.ErrorCode != 0 {
		t.Fatal(fmt.Sprint(kerr.ErrorForCode(resp.ErrorCode)))
	}
	return resp.Dirs
}

// replicasIn counts the partitions that are in a directory.
func (c *testCluster) replicasIn(t *testing.T, id int32, dir string) (n int) {
	t.Helper()
	for _, d := range c.logDirs(t, id) {
		for _, topic := range d.Topics {
			if d.Dir == dir && topic.Topic == "spread" {
				n += len(topic.Partitions)
			}
		}
	}
	return n
}

// testMove moves a replica to the other directory and back while records come in.
func (c *testCluster) testMove(t *testing.T, one, other string) {
	move := func(topic string, partition int32, dir string) int16 {
		req := kmsg.NewPtrAlterReplicaLogDirsRequest()
		req.Version = 2
		req.Dirs = []kmsg.AlterReplicaLogDirsRequestDir{{Dir: dir, Topics: []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: topic, Partitions: []int32{partition}}}}}
		return c.ask(t, 2, req).(*kmsg.AlterReplicaLogDirsResponse).Topics[0].Partitions[0].ErrorCode
	}
	for name, test := range map[string]struct{ got, want int16 }{
		"an unknown directory": {move("spread", 0, "/nowhere"), kerr.LogDirNotFound.Code},
		"an unknown partition": {move("spread", 99, one), kerr.ReplicaNotAvailable.Code},
	} {
		if test.got != test.want {
			t.Errorf("%s: %v, want %v", name, kerr.ErrorForCode(test.got), kerr.ErrorForCode(test.want))
		}
	}
	first, second := one, other // partition 0 is in the first
	if !c.replicaIn(t, 0, one) {
		first, second = other, one
	}
	for _, dir := range []string{second, first} {
		if code := move("spread", 0, dir); code != 0 {
			t.Fatal(kerr.ErrorForCode(code))
		}
		c.eventually("partition 0 is in "+dir, func() bool { return c.replicaIn(t, 0, dir) })
	}
	c.awaitISR(t, "spread", 3)
}

// replicaIn reports whether a directory of broker 2 holds a partition, not a copy that is on its way.
func (c *testCluster) replicaIn(t *testing.T, partition int32, dir string) bool {
	t.Helper()
	for _, d := range c.logDirs(t, 2) {
		for _, topic := range d.Topics {
			for _, p := range topic.Partitions {
				if d.Dir == dir && topic.Topic == "spread" && p.Partition == partition && !p.IsFuture {
					return true
				}
			}
		}
	}
	return false
}
