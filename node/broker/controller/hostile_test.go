package controller

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cluster/testkit/stage"
	"kdrill/internal/layout"
	"kdrill/node/broker/zookeeper"
)

// hostile are znodes that no broker writes, and what the controller says of each.
var hostile = []struct{ path, data, said string }{
	{"/brokers/ids/one", `{}`, "/brokers/ids/one"},
	{"/brokers/ids/+1", `{"endpoints":["PLAINTEXT://127.0.0.1:9001"]}`, "/brokers/ids/+1"},
	{"/brokers/ids/-7", `{"endpoints":["PLAINTEXT://127.0.0.1:9001"]}`, "/brokers/ids/-7"},
	{"/brokers/ids/99999999999", `{}`, "/brokers/ids/99999999999"},
	{"/brokers/ids/7", `{"endpoints":`, "/brokers/ids/7:"},
	{"/brokers/ids/8", `null`, "/brokers/ids/8:"},
	{"/brokers/ids/9", `{"endpoints":["PLAINTEXT://127.0.0.1:99999999999"],"port":99999999999}`, "/brokers/ids/9:"},
	{"/brokers/ids/10", `{"endpoints":["nowhere"]}`, "/brokers/ids/10:"},
	{"/brokers/topics/not-json", "\x1b[2J", "/brokers/topics/not-json:"},
	{"/brokers/topics/null", `null`, "/brokers/topics/null:"},
	{"/brokers/topics/no-partitions", `{"partitions":{}}`, "/brokers/topics/no-partitions:"},
	{"/brokers/topics/no-number", `{"partitions":{"x":[1]}}`, "/brokers/topics/no-number:"},
	{"/brokers/topics/two-names", `{"partitions":{"0":[1],"00":[1]}}`, "/brokers/topics/two-names:"},
	{"/brokers/topics/negative", `{"partitions":{"-1":[1]}}`, "/brokers/topics/negative:"},
	{"/brokers/topics/twice", `{"partitions":{"0":[1,1]}}`, "/brokers/topics/twice:"},
	{"/brokers/topics/no-broker", `{"partitions":{"0":[-1]}}`, "/brokers/topics/no-broker:"},
	{"/brokers/topics/huge", `{"partitions":{"0":[99999999999]}}`, "/brokers/topics/huge:"},
	{"/brokers/topics/ä", `{"partitions":{"0":[1]}}`, "topic name"},
	{"/brokers/topics/a b", `{"partitions":{"0":[1]}}`, "topic name"},
	{"/brokers/topics/far", `{"partitions":{"2147483647":[1]}}`, ""},
	{"/admin/preferred_replica_election", `[]`, "/admin/preferred_replica_election:"},
	{"/log_dir_event_notification/log_dir_event_x", `"`, ""},
}

// testOutput is a log that can be read while it is written.
type testOutput struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *testOutput) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *testOutput) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

func TestHostileZnodesAreNamedAndHarmNothingElse(t *testing.T) {
	for _, when := range []string{"before a controller is elected", "while there is one"} {
		t.Run(when, func(t *testing.T) {
			c, said := newCluster(t), new(testOutput)
			c.log = slog.New(slog.NewTextHandler(said, nil))
			place := func() {
				for _, h := range hostile {
					c.create(h.path, []byte(h.data))
				}
			}
			if when == "before a controller is elected" {
				place()
			}
			n := c.start(1)
			c.awaitController(n, 1)
			if when == "while there is one" {
				place()
			}
			c.createTopic("good", []int32{1})
			c.awaitState("good", 0, seen{1, 0, []int32{1}})
			n.await(t, "who leads good/0", func(all []kmsg.Request) bool { return lastMetadata(all, "good", 0) != nil })
			c.awaitState("far", 1<<31-1, seen{1, 0, []int32{1}})
			c.awaitGone(layout.PreferredElection)
			for _, req := range n.told() {
				if update, ok := req.(*kmsg.UpdateMetadataRequest); ok && len(update.LiveBrokers) != 1 {
					t.Errorf("brokers that cannot be are told of: %+v", update.LiveBrokers)
				}
			}
			for _, h := range hostile {
				stage.Eventually(t, ample, "the log names "+h.path, func() bool { return strings.Contains(said.String(), h.said) })
			}
			if strings.Contains(said.String(), "controller failed") || strings.ContainsAny(said.String(), "\x1b\u009b") {
				t.Errorf("said\n%s", said)
			}
			if _, err := c.zk.Set("/brokers/topics/null", layout.Encode(withTopicID(layout.NewTopicAssignment("", [][]int32{{1}}))), -1); err != nil {
				t.Fatal(err)
			}
			c.awaitState("null", 0, seen{1, 0, []int32{1}}) // mended
		})
	}
}

func TestAPartitionWithoutItsStateDoesNotKeepABrokerFromStopping(t *testing.T) {
	c, nodes := three(t)
	for i := range 3 {
		c.createTopic(fmt.Sprint("t", i), []int32{2, 3, 1}, []int32{3, 2, 1})
		c.awaitState(fmt.Sprint("t", i), 0, seen{2, 0, []int32{2, 3, 1}})
		c.awaitState(fmt.Sprint("t", i), 1, seen{3, 0, []int32{3, 2, 1}})
	}
	for _, p := range []int32{0, 1} {
		if err := c.zk.Delete(layout.State("t0", p), -1); err != nil {
			t.Fatal(err)
		}
	}
	req := kmsg.NewPtrControlledShutdownRequest()
	req.Version, req.BrokerID, req.BrokerEpoch = 3, 2, nodes[2].epoch(t)
	if resp := nodes[1].ControlledShutdown(t.Context(), req); resp.ErrorCode != 0 {
		t.Errorf("refused with %s", errorText(resp.ErrorCode))
	}
	c.awaitState("t1", 0, seen{3, 1, []int32{3, 1}})
}

func TestAnEpochThatIsNoneIsNamed(t *testing.T) {
	c := newCluster(t)
	n := c.start(1)
	c.awaitController(n, 1)
	for _, epoch := range []string{"", "x", "-1", "2147483647", "99999999999"} {
		if _, err := c.zk.Set(layout.ControllerEpoch, []byte(epoch), -1); err != nil {
			t.Fatal(err)
		}
		_, _, err := readEpoch(&store{ctx: t.Context(), Session: &zookeeper.Session{Conn: c.zk}})
		if err == nil || !strings.Contains(err.Error(), layout.ControllerEpoch) {
			t.Errorf("%q: %v", epoch, err)
		}
	}
}
