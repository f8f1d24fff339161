package e2e

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cluster"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	"kdrill/internal/testkit/need"
	measuring "kdrill/node/client"
)

// With acks=1, a leader acknowledges records before any other replica has them. Here the follower is paused until the
// leader is killed, and then becomes leader. The clients must report exactly the records that another reader misses.
func TestClientsFindRecordsLostWithAcks1(t *testing.T) {
	need.Long(t, "a cluster that loses records")
	t.Parallel()
	c := startLocal(t, "--brokers", "2", "--coordinators", "1", "--set", "coordinator.maxSessionTimeout=120000",
		"--set", "broker-2.zookeeper.session.timeout.ms=120000", "--set", "broker.replica.lag.time.max.ms=120000")
	place(t, c, "orders", []int32{1, 2})

	c.Run("client", "start", "orders", "--acks", "1", "--rate", "200")
	status := c.Status()
	writer, _ := status.Node("writer-1")
	promised := func() map[int64]bool {
		return acknowledged(t, filepath.Join(filepath.Dir(writer.Log), measuring.NotesFile))
	}
	c.Run("pause", "broker-2")
	before := len(promised())
	eventually(t, "the leader acknowledges records without its follower", func() bool { return len(promised()) > before+100 })
	c.Run("kill", "broker-1")
	c.Run("resume", "broker-2")
	eventually(t, "broker-2 leads", func() bool {
		for _, e := range c.Events(time.Time{}) {
			if e.Kind() == "leader" && e.Subject == "orders.kdrill/0" && e.Words().New == "broker-2" {
				return true
			}
		}
		return false
	})
	c.Run("stop", "writer-1")

	missing := promised()
	for line := range strings.Lines(c.Run("tail", "orders.kdrill", "--from-beginning", "--values")) {
		if line == "test write by kdrill\n" { // a record of the probe
			continue
		}
		var value struct{ Seq int64 }
		if err := json.Unmarshal([]byte(line), &value); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		delete(missing, value.Seq)
	}
	out, errText, err := c.Try("client", "stop", "--output", "json")
	var verdict measure.Verdict
	if parseErr := json.Unmarshal([]byte(out), &verdict); parseErr != nil {
		t.Fatalf("%v: %s%s", parseErr, out, errText)
	}
	if len(missing) < 50 || verdict.Lost != int64(len(missing)) || verdict.Verdict != measure.Broken {
		t.Errorf("%d records are missing, the verdict is %+v", len(missing), verdict)
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != cli.ExitBroken {
		t.Errorf("%v: %s", err, errText)
	}
	for _, n := range c.Status().Nodes {
		if n.Role == cluster.Measuring {
			t.Errorf("%s still runs", n.Name)
		}
	}
}

// place creates a topic with the given replicas for each partition.
func place(t testing.TB, c *localCluster, name string, partitions ...[]int32) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Status().Bootstrap...))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, -1, -1
	for id, replicas := range partitions {
		topic.ReplicaAssignment = append(topic.ReplicaAssignment, kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(id), Replicas: replicas})
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Topics = append(req.Topics, topic)
	if resp, err := req.RequestWith(t.Context(), client); err != nil || resp.Topics[0].ErrorCode != 0 {
		t.Fatal(err, resp)
	}
	awaitTopic(t, client, name)
}

// acknowledged returns the numbers of the acknowledged records, from the notes of a writer to a topic with one
// partition.
func acknowledged(t *testing.T, path string) map[int64]bool {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	all := map[int64]bool{}
	for line := range strings.Lines(string(text)) {
		var note struct{ Acked []struct{ First, Last int64 } }
		_ = json.Unmarshal([]byte(line), &note) // the last line may be incomplete
		for _, s := range note.Acked {
			for n := s.First; n <= s.Last; n++ {
				all[n] = true
			}
		}
	}
	return all
}
