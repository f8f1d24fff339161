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
	leader   int32
	isr      []int32
	records  []*ackedRecord
}

// ackedRecord is a record that was written with acks=all.
type ackedRecord struct {
	value   string
	holders []int32
	fate    fate
	isFound bool // after the repair
}

// fate is what the witness expects of a record.
type fate int

const (
	mustRemain fate = iota
	dropped         // by an election during a fault, so kdrill has to report its loss
	excused         // kdrill has announced its loss, or the test has deleted its last copy
)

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
	if p.leader, p.isr = now.Leader, now.ISR; p.leader < 0 {
		return
	}

	for _, r := range p.records {
		switch {
		case slices.Contains(r.holders, now.Leader):
			r.holders = append(admin.Without(r.holders, now.ISR), now.ISR...)
		case r.fate == mustRemain && !w.forbidsLoss: // no advice can help
			r.fate = dropped
		}
	}
}

// writeUnconfirmed gives a leader records with acks=1 that its paused followers in the ISR lack. They make its logs the longest ones.
func (w *recordWitness) writeUnconfirmed(address string, leader int32) {
	client := w.connect([]string{address}, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableIdempotentWrite(),
		kgo.RequiredAcks(kgo.LeaderAck()), kgo.ProducerLinger(0))
	defer client.Close()
	ctx, cancel := context.WithTimeout(w.t.Context(), w.patience)
	defer cancel()

	for range 2 { // a fetch that was waiting may still get the first records
		var records []*kgo.Record
		for _, p := range w.partitions {
			for i := 0; p.leader == leader && len(p.isr) > 1 && i < 10; i++ {
				records = append(records, &kgo.Record{Topic: p.Topic, Partition: p.Partition, Value: []byte("unconfirmed")})
			}
		}
		if err := client.ProduceSync(ctx, records...).FirstErr(); err != nil {
			w.t.Fatalf("a write with acks=1: %v", err)
		}
	}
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
		if w.written++; p.leader >= 0 {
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
		if now := m.Topics[p.Topic].Partitions[p.Partition]; len(now.ISR) > 0 {
			p.isr = now.ISR
		}
		p.records = append(p.records, &ackedRecord{value: value.(string), holders: p.isr})
	}
}

func (w *recordWitness) hasReplicaOn(broker int32) bool {
	isOnBroker := func(p *witnessed) bool { return slices.Contains(p.replicas, broker) }
	return slices.ContainsFunc(slices.Collect(maps.Values(w.partitions)), isOnBroker)
}

// noteEmptyDisk removes a broker from the holders. If the test itself has emptied the disk, the records without another copy are excused.
func (w *recordWitness) noteEmptyDisk(broker int32, isByHand bool) {
	for _, p := range w.partitions {
		for _, r := range p.records {
			r.holders = admin.Without(r.holders, []int32{broker})
			if isByHand && len(r.holders) == 0 {
				r.fate = excused
			}
		}
	}
}

// excuse gives up the records whose loss kdrill has announced.
func (w *recordWitness) excuse(matches func(*witnessed) bool) {
	for _, p := range w.partitions {
		for _, r := range p.records {
			if r.fate == mustRemain && matches(p) {
				r.fate = excused
			}
		}
	}
}

// missing returns the records with one of some fates that the partition lacks after the repair.
func (p *witnessed) missing(fates ...fate) (values []string) {
	for _, r := range p.records {
		if !r.isFound && slices.Contains(fates, r.fate) {
			values = append(values, fmt.Sprintf("%s (on the brokers %v)", r.value, r.holders))
		}
	}
	return values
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
			for _, known := range w.partitions[at].records {
				known.isFound = known.isFound || known.value == string(r.Value)
			}
			if string(r.Value) == last {
				delete(open, at)
			}
		})
	}
	for _, p := range w.partitions {
		if lost := p.missing(mustRemain); len(lost) > 0 {
			w.t.Errorf("%s has lost the acknowledged records %v", p.TopicPartition, lost)
		}
	}
}
