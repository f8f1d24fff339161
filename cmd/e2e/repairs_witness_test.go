package e2e

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
	"kdrill/cluster/testkit/stage"
)

// recordWitness is a client that shares no code with kdrill. It knows the records that were acknowledged with acks=all, and which brokers
// have them.
type recordWitness struct {
	t               *testing.T
	patience        time.Duration
	brokers, voters []string // their addresses

	topics     []string
	partitions map[admin.TopicPartition]*witnessed
	written    int
	// forbidsLoss is true after a step that is no fault.
	forbidsLoss bool
}

type witnessed struct {
	admin.TopicPartition
	replicas []int32
	holders  []int32 // the brokers with all records
	records  []string
	isLed    bool
}

func (w *recordWitness) connect(addresses []string, more ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(more, kgo.SeedBrokers(addresses...), kgo.MetadataMinAge(50*time.Millisecond))...)
	if err != nil {
		w.t.Fatal(err)
	}
	return client
}

// metadata returns the view of the first broker, and whether it has answered.
func (w *recordWitness) metadata(addresses []string) (kadm.Metadata, bool) {
	if len(addresses) == 0 {
		return kadm.Metadata{}, false
	}
	client := w.connect(addresses[:1])
	defer client.Close()
	ctx, cancel := context.WithTimeout(w.t.Context(), 5*time.Second)
	defer cancel()
	m, err := kadm.NewClient(client).Metadata(ctx, w.topics...)
	return m, err == nil && m.Topics.Error() == nil
}

func (w *recordWitness) begin(topics []string) {
	w.topics, w.partitions = topics, map[admin.TopicPartition]*witnessed{}
	stage.Eventually(w.t, w.patience, "the new topics are whole", func() bool { return w.damage(w.brokers) == 0 })
	w.awaitMembers(w.brokers)
	w.write(w.brokers)
}

// awaitMembers waits until exactly the running brokers are members, and those of them that can follow a leader are in sync.
func (w *recordWitness) awaitMembers(running []string) {
	var m kadm.Metadata
	stage.Eventually(w.t, w.patience, fmt.Sprint("the cluster consists of ", running), func() (isSettled bool) {
		m, isSettled = w.metadata(running)
		var members []int32
		for _, b := range m.Brokers {
			members = append(members, b.NodeID)
			isSettled = isSettled && slices.Contains(running, net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
		}
		m.Topics.EachPartition(func(p kadm.PartitionDetail) {
			present := admin.Without(p.Replicas, admin.Without(p.Replicas, members))
			isInSync := len(p.ISR) == len(present) && len(admin.Without(p.ISR, present)) == 0 && slices.Contains(present, p.Leader)
			isSettled = isSettled && (p.Leader < 0 || isInSync)
		})
		return isSettled && len(members) == len(running)
	})
	m.Topics.EachPartition(w.noteLeader)
}

func (w *recordWitness) noteLeader(now kadm.PartitionDetail) {
	at := admin.TopicPartition{Topic: now.Topic, Partition: now.Partition}
	if w.partitions[at] == nil {
		w.partitions[at] = &witnessed{TopicPartition: at, replicas: now.Replicas}
	}
	p := w.partitions[at]
	if p.isLed = now.Leader >= 0; !p.isLed {
		return
	}

	if !w.forbidsLoss && !slices.Contains(p.holders, now.Leader) {
		p.records, p.holders = nil, nil // a fault has lost them, and no advice can help
	}
	p.holders = append(admin.Without(p.holders, now.ISR), now.ISR...)
}

// write sends a record to each partition with a leader.
func (w *recordWitness) write(running []string) {
	client := w.connect(running, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableIdempotentWrite(), kgo.RecordRetries(2))
	defer client.Close()
	ctx, cancel := context.WithTimeout(w.t.Context(), 3*time.Second)
	defer cancel()
	stop := context.AfterFunc(ctx, client.Close)
	defer stop()

	var waiting sync.WaitGroup
	var acknowledged sync.Map
	for _, p := range w.partitions {
		if w.written++; p.isLed {
			waiting.Add(1)
			record := &kgo.Record{Topic: p.Topic, Partition: p.Partition, Value: []byte(strconv.Itoa(w.written))}
			client.Produce(ctx, record, func(r *kgo.Record, err error) {
				if err == nil {
					acknowledged.Store(p, string(r.Value))
				}
				waiting.Done()
			})
		}
	}
	waiting.Wait()

	m, _ := w.metadata(running)
	for key, value := range acknowledged.Range {
		p := key.(*witnessed)
		p.records = append(p.records, value.(string))
		if now := m.Topics[p.Topic].Partitions[p.Partition]; len(now.ISR) > 0 {
			p.holders = now.ISR
		}
	}
}

func (w *recordWitness) hasReplicaOn(broker int32) bool {
	isOnBroker := func(p *witnessed) bool { return slices.Contains(p.replicas, broker) }
	return slices.ContainsFunc(slices.Collect(maps.Values(w.partitions)), isOnBroker)
}

func (w *recordWitness) noteEmptyDisk(broker int32) {
	for _, p := range w.partitions {
		p.holders = admin.Without(p.holders, []int32{broker})
	}
}

// excuse forgets the records whose loss kdrill has announced.
func (w *recordWitness) excuse(matches func(*witnessed) bool) {
	for _, p := range w.partitions {
		if matches(p) {
			p.records = nil
		}
	}
}

// damage returns a figure that each repair lowers, and that is 0 for a whole cluster. A quorum weighs most, because its return can show
// further damage. Then follow the brokers, the leaders and the replicas.
func (w *recordWitness) damage(running []string) (n int) {
	const voter, broker, leader = 1_000_000, 10_000, 100
	for _, address := range w.voters {
		conn, err := net.DialTimeout("tcp", address, time.Second)
		if err != nil {
			n += voter
			continue
		}
		_ = conn.Close() // nothing was sent
	}

	m, hasAnswered := w.metadata(running)
	if !hasAnswered {
		return n + (len(w.brokers)+1)*broker
	}
	m.Topics.EachPartition(func(p kadm.PartitionDetail) {
		n += len(p.Replicas) - len(p.ISR)
		if p.Leader < 0 {
			n += leader
		}
	})
	return n + broker*(len(w.brokers)-min(len(running), len(m.Brokers)))
}

// checkRecords reads each partition up to a new record.
func (w *recordWitness) checkRecords() {
	ctx, cancel := context.WithTimeout(w.t.Context(), w.patience)
	defer cancel()
	client := w.connect(w.brokers, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ConsumeTopics(w.topics...))
	defer client.Close()
	const last = "last"
	var ends []*kgo.Record
	for at := range w.partitions {
		ends = append(ends, &kgo.Record{Topic: at.Topic, Partition: at.Partition, Value: []byte(last)})
	}
	if err := client.ProduceSync(ctx, ends...).FirstErr(); err != nil {
		w.t.Fatalf("a write after the repair: %v", err)
	}

	for open := maps.Clone(w.partitions); len(open) > 0; {
		fetches := client.PollFetches(ctx)
		if ctx.Err() != nil {
			w.t.Fatalf("%d partitions cannot be read after the repair", len(open))
		}
		fetches.EachRecord(func(r *kgo.Record) {
			at := admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}
			p := w.partitions[at]
			p.records = slices.DeleteFunc(p.records, func(value string) bool { return value == string(r.Value) })
			if string(r.Value) == last {
				delete(open, at)
			}
		})
	}
	for _, p := range w.partitions {
		if len(p.records) > 0 {
			w.t.Errorf("%s has lost the acknowledged records %v, which were on the brokers %v", p.TopicPartition, p.records, p.holders)
		}
	}
}
