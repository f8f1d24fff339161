package controller

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
	"kdrill/node/kafka/record"
	"kdrill/node/kraft/quorum"
)

// memoryLog is a quorum of one without a disk.
type memoryLog struct {
	machine quorum.Machine

	mu       sync.Mutex
	epoch    int32
	end      int64
	batches  []quorum.Batch
	sent     int // batches that are committed
	snapshot quorum.Batch
	held     bool // nothing is committed
	lost     bool // Append fails
}

func (l *memoryLog) Version() int16 { return 1 }

func (l *memoryLog) Upgrade(int32, bool) error { return nil }

func (l *memoryLog) Append(epoch int32, records [][]byte) (int64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if epoch != l.epoch || l.lost {
		return 0, quorum.ErrNotLeader
	}
	l.batches = append(l.batches, quorum.Batch{Offset: l.end, Epoch: epoch, Time: time.Now(), Records: records})
	l.end += int64(len(records))
	l.commit()
	return l.end - 1, nil
}

func (l *memoryLog) End() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.end
}

func (l *memoryLog) Snapshot(end int64, _ int32, _ time.Time, records iter.Seq[[]byte]) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.snapshot = quorum.Batch{Offset: end - 1, Records: slices.Collect(records)}
	return nil
}

func (l *memoryLog) commit() {
	if !l.held && l.sent < len(l.batches) {
		l.machine.Commit(slices.Clone(l.batches[l.sent:]))
		l.sent = len(l.batches)
	}
}

func (l *memoryLog) hold(held bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.held = held
	l.commit()
}

// lead begins an epoch in which this node leads. What was not committed is lost.
func (l *memoryLog) lead() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.batches, l.held = l.batches[:l.sent], false
	l.end = 0
	if l.sent > 0 {
		l.end = l.batches[l.sent-1].End()
	}
	l.epoch++
	l.machine.Lead(l.epoch)
}

// cluster is a controller with its log, in the bubble of a test.
type cluster struct {
	*testing.T
	*Controller
	memory *memoryLog
	seen   int // batches that recent has returned
}

func newCluster(t *testing.T, change func(*Settings)) *cluster {
	settings := DefaultSettings()
	settings.NodeID, settings.ClusterID = 100, "cluster"
	if change != nil {
		change(&settings)
	}
	c := &cluster{T: t, Controller: New(settings, slog.New(slog.DiscardHandler))}
	c.memory = &memoryLog{machine: c.Controller}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = c.Controller.Run(ctx, c.memory)
	}()
	t.Cleanup(func() { cancel(); <-done })
	c.memory.lead()
	synctest.Wait()
	return c
}

// send sends a request in its newest version, and returns the response.
func send[R kmsg.Response](c *cluster, req kmsg.Request) R {
	c.Helper()
	req.SetVersion(req.MaxVersion())
	resp, err := c.Answer(c.Context(), req)
	if err != nil {
		resp = Refuse(req, err)
	}
	return resp.(R)
}

// recent returns the committed records since the last call, one a line, without NoOps.
func (c *cluster) recent() string {
	synctest.Wait()
	c.memory.mu.Lock()
	defer c.memory.mu.Unlock()
	var lines []string
	for _, b := range c.memory.batches[c.seen:c.memory.sent] {
		for _, value := range b.Records {
			r, err := record.Decode(value)
			if err != nil {
				c.Fatal(err)
			}
			if _, idle := r.(*record.NoOp); !idle {
				lines = append(lines, c.describe(r))
			}
		}
	}
	c.seen = c.memory.sent
	return strings.Join(lines, "\n")
}

// describe prints a record with the fields that are set. Topics have their names, and directories the ids of their
// brokers.
func (c *cluster) describe(r record.Record) string {
	v := reflect.ValueOf(r).Elem()
	text := v.Type().Name()
	for i := range v.NumField() {
		f, name := v.Field(i), v.Type().Field(i).Name
		if f.IsZero() && name != "PartitionID" || name == "EndPoints" || name == "Features" || name == "IncarnationID" {
			continue
		}
		value := f.Interface()
		switch x := value.(type) {
		case record.UUID:
			if t := c.Image().Topics.Get(x); t != nil {
				value = t.Name
			} else {
				value = "?"
			}
		case []record.UUID:
			ids := []int32{}
			for _, dir := range x {
				ids = append(ids, int32(dir[0]))
			}
			value = ids
		}
		data, _ := json.Marshal(value)
		text += fmt.Sprintf(" %s=%s", name, data)
	}
	return text
}

func (c *cluster) expect(what, want string) {
	c.Helper()
	want = strings.Join(strings.FieldsFunc(strings.ReplaceAll(want, "\t", ""), func(r rune) bool { return r == '\n' }), "\n")
	if got := c.recent(); got != want {
		c.Errorf("%s\ngot:\n%s\n\nwant:\n%s", what, got, want)
	}
}

// broker is a broker process that follows the log.
type broker struct {
	*cluster
	id    int32
	epoch int64
}

func (c *cluster) register(id int32, incarnation byte, previous int64) (*broker, int16) {
	c.Helper()
	req := kmsg.NewPtrBrokerRegistrationRequest()
	req.BrokerID, req.ClusterID, req.IncarnationID = id, "cluster", [16]byte{byte(id), incarnation}
	req.LogDirs, req.PreviousBrokerEpoch = [][16]byte{dirOf(id)}, previous
	for _, f := range supported {
		req.Features = append(req.Features, kmsg.BrokerRegistrationRequestFeature{Name: f.name, MinSupportedVersion: f.min, MaxSupportedVersion: f.max})
	}
	resp := send[*kmsg.BrokerRegistrationResponse](c, req)
	return &broker{cluster: c, id: id, epoch: resp.BrokerEpoch}, resp.ErrorCode
}

func dirOf(id int32) record.UUID { return record.UUID{byte(id), 7: 1} }

// start registers a broker, and sends heartbeats until it is unfenced.
func (c *cluster) start(id int32, incarnation byte, previous int64) *broker {
	c.Helper()
	b, code := c.register(id, incarnation, previous)
	if code != 0 {
		c.Fatalf("broker %d was refused: %d", id, code)
	}
	b.beat(func(req *kmsg.BrokerHeartbeatRequest) { req.CordonedLogDirs = [][16]byte{} })
	return b
}

func (b *broker) beat(change func(*kmsg.BrokerHeartbeatRequest)) *kmsg.BrokerHeartbeatResponse {
	b.Helper()
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.BrokerID, req.BrokerEpoch, req.CurrentMetadataOffset = b.id, b.epoch, b.memory.End()-1
	if change != nil {
		change(req)
	}
	return send[*kmsg.BrokerHeartbeatResponse](b.cluster, req)
}

// live lets time pass in which only the given brokers send heartbeats.
func (c *cluster) live(d time.Duration, brokers ...*broker) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) { // in a bubble, this takes no time
		for _, b := range brokers {
			b.beat(nil)
		}
	}
}

func (c *cluster) partition(topic string, id int32) *record.Partition {
	c.Helper()
	synctest.Wait()
	t := c.Image().Topic(topic)
	if t == nil || t.Partitions.Get(id) == nil {
		c.Fatalf("no partition %s-%d", topic, id)
	}
	return t.Partitions.Get(id)
}

// alterISR lets the leader propose an ISR.
func (c *cluster) alterISR(topic string, id int32, isr ...int32) int16 {
	c.Helper()
	p := c.partition(topic, id)
	req := kmsg.NewPtrAlterPartitionRequest()
	req.BrokerID, req.BrokerEpoch = p.Leader, c.Image().Brokers.Get(p.Leader).BrokerEpoch
	wish := kmsg.NewAlterPartitionRequestTopicPartition()
	wish.Partition, wish.LeaderEpoch, wish.PartitionEpoch = id, p.LeaderEpoch, p.PartitionEpoch
	for _, member := range isr {
		wish.NewEpochISR = append(wish.NewEpochISR, kmsg.AlterPartitionRequestTopicPartitionNewEpochISR{BrokerID: member, BrokerEpoch: -1})
	}
	req.Topics = []kmsg.AlterPartitionRequestTopic{{TopicID: p.TopicID, Partitions: []kmsg.AlterPartitionRequestTopicPartition{wish}}}
	resp := send[*kmsg.AlterPartitionResponse](c, req)
	if resp.ErrorCode != 0 {
		return resp.ErrorCode
	}
	return resp.Topics[0].Partitions[0].ErrorCode
}

// create creates a topic with the given replicas.
func (c *cluster) create(topic string, configs map[string]string, replicas ...[]int32) int16 {
	c.Helper()
	req := kmsg.NewPtrCreateTopicsRequest()
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = topic, -1, -1
	for i, ids := range replicas {
		t.ReplicaAssignment = append(t.ReplicaAssignment, kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i), Replicas: ids})
	}
	for key, value := range configs {
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: &value})
	}
	req.Topics = append(req.Topics, t)
	return send[*kmsg.CreateTopicsResponse](c, req).Topics[0].ErrorCode
}

// epochs puts a broker's epoch in place of #.
func (c *cluster) epochs(want string, b *broker) string {
	return strings.ReplaceAll(want, "#", fmt.Sprint(b.epoch))
}
