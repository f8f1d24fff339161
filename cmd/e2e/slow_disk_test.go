package e2e

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
	"kdrill/cluster/host"
	"kdrill/internal/disk"
	"kdrill/internal/testkit/need"
)

// slowSync is more than twice the session timeout of brokers, and the timeouts of all elections.
const slowSync = 5 * time.Second

// slowCluster is a cluster whose syncs have become slow, with a producer that writes to the topic orders.
type slowCluster struct {
	*localCluster
	t     *testing.T
	delay string // the file of disk.SlowSync
	since time.Time

	stopWriting  func()
	mu           sync.Mutex
	acknowledged []string
}

func startSlowCluster(t *testing.T, upArgs ...string) *slowCluster {
	delay := filepath.Join(t.TempDir(), "delay")
	c := &slowCluster{localCluster: &localCluster{prepare(t, disk.SlowSync+"="+delay)}, t: t, delay: delay}
	t.Cleanup(c.speedUp)
	c.Run(append([]string{"up", "--wait"}, upArgs...)...)
	c.Run("topic", "create", "orders", "--partitions", "3", "--replication-factor", "3", "--config", "min.insync.replicas=2")
	c.startWriting()
	c.awaitWrites()
	c.since = time.Now()
	if err := os.WriteFile(delay, []byte(slowSync.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *slowCluster) speedUp() {
	if err := os.RemoveAll(c.delay); err != nil {
		c.t.Error(err)
	}
}

func (c *slowCluster) startWriting() {
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Status().Bootstrap...), kgo.DefaultProduceTopic("orders"), kgo.DisableIdempotentWrite(),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.MetadataMinAge(100*time.Millisecond))
	if err != nil {
		c.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	var writing sync.WaitGroup
	writing.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			client.Produce(ctx, kgo.StringRecord(strconv.Itoa(i)), c.noteAcknowledged)
			host.Wait(ctx, 20*time.Millisecond)
		}
	})
	c.stopWriting = sync.OnceFunc(func() {
		cancel()
		writing.Wait()
		client.Close()
	})
	c.t.Cleanup(c.stopWriting)
}

func (c *slowCluster) noteAcknowledged(r *kgo.Record, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		c.acknowledged = append(c.acknowledged, string(r.Value))
	}
}

func (c *slowCluster) written() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.acknowledged)
}

func (c *slowCluster) awaitWrites() {
	before := len(c.written())
	eventually(c.t, "writes are acknowledged", func() bool { return len(c.written()) > before+30 })
}

// logged returns the lines with a text that the nodes have logged since the syncs became slow.
func (c *slowCluster) logged(text string) (lines []string) {
	for _, n := range c.Status().Nodes {
		content, err := os.ReadFile(n.Log)
		if err != nil {
			c.t.Fatal(err)
		}
		for line := range strings.Lines(string(content)) {
			if strings.Contains(line, text) && timeOfLine(line).After(c.since) {
				lines = append(lines, line)
			}
		}
	}
	slices.Sort(lines)
	return lines
}

func timeOfLine(line string) time.Time {
	first, _, _ := strings.Cut(line, " ")
	at, _ := time.Parse(time.RFC3339, strings.TrimPrefix(first, "time="))
	return at
}

// expectNotLogged fails the test if a node has logged one of the texts.
func (c *slowCluster) expectNotLogged(texts ...string) {
	c.t.Helper()
	for _, text := range texts {
		if lines := c.logged(text); len(lines) > 0 {
			c.t.Fatalf("with slow syncs, the nodes have logged:\n%s", strings.Join(lines, ""))
		}
	}
}

// expectNothingLost reads the topic, and compares it with the acknowledged records.
func (c *slowCluster) expectNothingLost() {
	c.stopWriting()
	stored := strings.Fields(c.Run("tail", "orders", "--from-beginning", "--values"))
	for _, value := range c.written() {
		if !slices.Contains(stored, value) {
			c.t.Fatalf("record %s was acknowledged, and is not among the %d stored ones", value, len(stored))
		}
	}
}

// quorumLeader returns the node that leads the ZooKeeper nodes or the controllers, "" if there is none.
func (c *slowCluster) quorumLeader() string {
	out, _, _ := c.Try("coordinators") // it fails without a leader
	for line := range strings.Lines(out) {
		if fields := strings.Fields(line); slices.Contains(fields, "leader") {
			return c.nodeNamedIn(fields)
		}
	}
	return ""
}

// nodeNamedIn returns the node whose name or address is one of the words.
func (c *slowCluster) nodeNamedIn(words []string) string {
	for _, n := range c.Status().Nodes {
		if slices.Contains(words, n.Name) || slices.Contains(words, n.Address) {
			return n.Name
		}
	}
	c.t.Fatalf("%q names no node", words)
	return ""
}

// What nodes log when they take a broker for dead, and when they have elected a leader.
const (
	sessionExpired = `msg="session expired"`
	brokerSilent   = "broker was silent for too long"
	zooKeeperRole  = "ZooKeeper node serving"
	kraftLeader    = "quorum has a leader"
)

var slowModes = []struct {
	name            string
	up              []string
	givenUp, leader string
}{
	{"zookeeper", nil, sessionExpired, zooKeeperRole},
	{"kraft", []string{"--mode", "kraft"}, brokerSilent, kraftLeader},
	{"combined", []string{"--mode", "kraft", "--coordinators", "0"}, brokerSilent, kraftLeader},
}

func TestSlowSyncsCauseNoFailoverAndHideNoFault(t *testing.T) {
	need.Long(t, "a cluster whose syncs take 5 s")
	t.Parallel()
	for _, mode := range slowModes {
		t.Run(mode.name, func(t *testing.T) {
			t.Parallel()
			c := startSlowCluster(t, mode.up...)
			leader := c.quorumLeader()

			// Changes of the metadata wait for the disks, and the brokers that send them must stay alive.
			for _, topic := range []string{"returns", "invoices"} {
				_, _, _ = c.Try("topic", "create", topic, "--partitions", "3") // the request may time out, but takes effect
			}
			eventually(t, "the topics exist", func() bool {
				out, _, _ := c.Try("topics")
				return strings.Contains(out, "returns") && strings.Contains(out, "invoices")
			})
			eventually(t, "the nodes have waited for many syncs", func() bool { return len(c.logged("slow disk")) >= 9 })
			c.awaitWrites()
			c.expectNotLogged(mode.givenUp, mode.leader, "isr shrinks", "connection to ZooKeeper lost")
			for _, e := range c.Events(c.since) {
				if slices.Contains([]admin.Kind{admin.KindSession, admin.KindController, admin.KindLeader, admin.KindExit}, e.Kind()) {
					t.Errorf("an event without a fault: %+v", e)
				}
			}

			victim := "broker-3"
			if leader == victim {
				victim = "broker-2"
			}
			c.Run("pause", victim, "--yes")
			paused := time.Now()
			eventually(t, "the paused broker is given up", func() bool { return len(c.logged(mode.givenUp)) > 0 })
			if took := timeOfLine(c.logged(mode.givenUp)[0]).Sub(paused); took > slowSync-time.Second {
				t.Errorf("the paused broker was given up after %v, with a session of 2 s", took)
			}
			eventually(t, "the failover is committed", func() bool {
				former := []string{victim, "none"} // if it was the controller, its partitions are offline first
				replacesVictim := func(e admin.Event) bool {
					return e.Kind() == admin.KindLeader && slices.Contains(former, e.Words().Old)
				}
				return slices.ContainsFunc(c.Events(c.since), replacesVictim)
			})
			c.awaitWrites()
			c.speedUp()
			c.Run("resume", victim)
			eventually(t, "the broker is in sync again", func() bool { // until then, it serves its old log as the leader
				recovered := func(e admin.Event) bool { return e.Kind() == "recovered" && e.Subject == victim }
				return slices.ContainsFunc(c.Events(paused), recovered)
			})
			c.expectNothingLost()
		})
	}
}

func TestSlowSyncsLetAQuorumReplaceItsLeader(t *testing.T) {
	need.Long(t, "an election whose syncs take 5 s")
	t.Parallel()
	for _, mode := range slowModes[:2] {
		t.Run(mode.name, func(t *testing.T) {
			t.Parallel()
			c := startSlowCluster(t, mode.up...)
			old := c.quorumLeader()
			c.Run("kill", old, "--yes")
			eventually(t, "another node leads", func() bool { return !slices.Contains([]string{"", old}, c.quorumLeader()) })
			t.Logf("another node leads after %v", time.Since(c.since))
			eventually(t, "the new leader has written its log", func() bool { return len(c.logged("slow disk")) >= 8 })
			c.awaitWrites()
			c.speedUp()
			eventually(t, "the metadata can change", func() bool {
				_, errText, err := c.Try("topic", "create", "returns")
				return err == nil || strings.Contains(errText, "exists")
			})
			for _, e := range c.Events(c.since) {
				if e.Kind() == admin.KindSession || e.Kind() == admin.KindLeader {
					t.Errorf("an event without a fault: %+v", e)
				}
			}
			c.expectNotLogged(brokerSilent, "ZooKeeper session expired")
			c.expectNothingLost()
		})
	}
}
