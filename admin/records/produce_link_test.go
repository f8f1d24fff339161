package records

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/link"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/parallel"
)

// quiet is a connection on which no response arrives between 1.5 and 3.5 MB of requests.
type quiet struct {
	net.Conn
	t       *testing.T
	mu      *sync.Mutex
	more    *sync.Cond
	written int
	closed  bool
}

func (q *quiet) Write(p []byte) (int, error) {
	n, err := q.Conn.Write(p)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.written += n
	q.more.Broadcast()
	return n, err
}

func (q *quiet) Read(p []byte) (int, error) {
	n, err := q.Conn.Read(p)
	defer time.AfterFunc(20*time.Second, func() {
		q.t.Error("the producer waits for each batch")
		q.end()
	}).Stop()
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.written > 1_500_000 && q.written < 3_500_000 && !q.closed {
		q.more.Wait()
	}
	return n, err
}

func (q *quiet) end() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	q.more.Broadcast()
}

func (q *quiet) Close() error {
	q.end()
	return q.Conn.Close()
}

// TestBatchesOfAPartitionFollowEachOther: several batches of a partition can be in flight on a long link.
func TestBatchesOfAPartitionFollowEachOther(t *testing.T) {
	_, seeds := cluster(t)
	dial := kgo.Dialer(func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		mu := new(sync.Mutex)
		return &quiet{Conn: conn, t: t, mu: mu, more: sync.NewCond(mu)}, err
	})
	p, err := NewProducer(Produce{Topic: "orders", Partition: 0, Idempotent: true, Timeout: 10 * time.Second}, seeds, dial)
	if err != nil {
		t.Fatal(err)
	}
	value := make([]byte, 900_000) // a batch for each, however slowly they are added
	for range 7 {
		p.Send(t.Context(), &Record{Value: value})
	}
	if s, err := p.Close(t.Context()); err != nil || s.Acked != 7 {
		t.Error(s, err)
	}
}

// TestASlowLinkFailsNoRecord: records that take longer than the timeout are written while the leader keeps answering.
func TestASlowLinkFailsNoRecord(t *testing.T) {
	need.Long(t, "a slow link")
	slow := link.Link{Rate: 4 << 20}
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"), kfake.ListenFn(slow.Listen))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	p, err := NewProducer(Produce{Topic: "orders", Partition: -1, Idempotent: true, Timeout: 2 * time.Second}, kgo.SeedBrokers(c.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	value := make([]byte, 100_000)
	for range 140 {
		p.Send(t.Context(), &Record{Value: value})
	}
	if s, err := p.Close(t.Context()); err != nil || s.Acked != 140 || s.Elapsed < 2*time.Second {
		t.Error(s, err)
	}
}

// leader is a partition's leader that writes batches and often does not say so. Like one that was restarted, it recognizes only the last batch.
type leader struct {
	random    *rand.Rand
	next      int32 // sequence number
	last      int32
	producer  int64
	log       []string
	uncertain int
}

func (l *leader) write(sent []byte) *kerr.Error {
	var batch kmsg.RecordBatch
	if err := batch.ReadFrom(sent); err != nil {
		return kerr.CorruptMessage
	}
	switch {
	case l.random.IntN(20) == 0:
		return kerr.NotEnoughReplicas
	case batch.ProducerID == l.producer && batch.FirstSequence == l.last:
		return nil
	case batch.ProducerID == l.producer && batch.FirstSequence != l.next:
		return kerr.OutOfOrderSequenceNumber
	}
	l.producer, l.last, l.next = batch.ProducerID, batch.FirstSequence, batch.FirstSequence+batch.NumRecords
	in, _ := reader(1 << 20)
	_, _ = in.each(sent, 0, 0, func(r Record) error { l.log = append(l.log, string(r.Value[:6])); return nil })
	if l.random.IntN(3) == 0 {
		l.uncertain++
		return kerr.RequestTimedOut
	}
	return nil
}

// TestUncertainBatchesAreWrittenOnce, in order, by a leader that recognizes only the last of them.
func TestUncertainBatchesAreWrittenOnce(t *testing.T) {
	parallel.InShortRun(t)
	c, seeds := cluster(t)
	l := leader{random: rand.New(rand.NewPCG(1, 2)), producer: -1}
	c.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		request := r.(*kmsg.ProduceRequest)
		response := request.ResponseKind().(*kmsg.ProduceResponse)
		topic, partition := kmsg.NewProduceResponseTopic(), kmsg.NewProduceResponseTopicPartition()
		topic.Topic, topic.TopicID = request.Topics[0].Topic, request.Topics[0].TopicID
		if err := l.write(request.Topics[0].Partitions[0].Records); err != nil {
			partition.ErrorCode = err.Code
		}
		topic.Partitions = append(topic.Partitions, partition)
		response.Topics = append(response.Topics, topic)
		return response, nil, true
	})
	p, err := NewProducer(Produce{Topic: "orders", Partition: 0, Idempotent: true}, seeds)
	if err != nil {
		t.Fatal(err)
	}
	const all = 600
	for i := range all {
		p.Send(t.Context(), &Record{Value: fmt.Appendf(nil, "%06d%050000d", i, 0)})
	}
	if s, err := p.Close(t.Context()); err != nil || s.Acked != all {
		t.Fatal(s, err)
	}
	for i, value := range l.log {
		if value != fmt.Sprintf("%06d", i) {
			t.Fatalf("record %d is %s", i, value)
		}
	}
	if len(l.log) != all || l.uncertain == 0 {
		t.Errorf("%d records, want %d; %d uncertain batches", len(l.log), all, l.uncertain)
	}
}
