package records

import (
	"context"
	"errors"
	"net"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// epochLog replaces the log of orders/0. Each digit is the leader epoch of one record, and the last one that of the leader.
type epochLog struct {
	mu        sync.Mutex
	epochs    string
	isElected bool
}

func (l *epochLog) elect(epochs string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.epochs = epochs
	l.isElected = true
}

func (l *epochLog) serve(c *kfake.Cluster) {
	c.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		l.mu.Lock()
		defer l.mu.Unlock()
		switch request := request.(type) {
		case *kmsg.FetchRequest:
			return l.fetch(request), nil, true
		case *kmsg.OffsetForLeaderEpochRequest:
			return l.endOfEpoch(request), nil, true
		}
		return nil, nil, false
	})
}

func (l *epochLog) fetch(request *kmsg.FetchRequest) kmsg.Response {
	from := request.Topics[0].Partitions[0].FetchOffset
	p := kmsg.NewFetchResponseTopicPartition()
	p.HighWatermark = int64(len(l.epochs) - 1)
	switch {
	case l.isElected:
		p.ErrorCode = kerr.NotLeaderForPartition.Code
	case from > p.HighWatermark:
		p.ErrorCode = kerr.OffsetOutOfRange.Code
	}
	l.isElected = false

	for offset := from; offset < p.HighWatermark; offset++ {
		b := newOutgoing(nil, day)
		b.add(&Record{}, day.UnixMilli(), day)
		b.seal(nil)
		b.stamp(nobody, 0)
		b.data[lengthAt-1] = byte(offset)
		copy(b.data[lengthEnd:], []byte{0, 0, 0, l.epochs[offset] - '0'})
		p.RecordBatches = append(p.RecordBatches, b.data...)
	}
	response := request.ResponseKind().(*kmsg.FetchResponse)
	response.Topics = []kmsg.FetchResponseTopic{{Topic: "orders", TopicID: request.Topics[0].TopicID}}
	response.Topics[0].Partitions = append(response.Topics[0].Partitions, p)
	return response
}

func (l *epochLog) endOfEpoch(request *kmsg.OffsetForLeaderEpochRequest) kmsg.Response {
	wanted := request.Topics[0].Partitions[0].LeaderEpoch
	p := kmsg.OffsetForLeaderEpochResponseTopicPartition{LeaderEpoch: wanted}
	for offset, digit := range l.epochs {
		if p.EndOffset = int64(offset); digit-'0' > wanted {
			break
		}
		p.LeaderEpoch = digit - '0'
	}
	if wanted > int32(l.epochs[len(l.epochs)-1]-'0') {
		p.LeaderEpoch, p.EndOffset = -1, -1
	}
	response := request.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
	response.Topics = []kmsg.OffsetForLeaderEpochResponseTopic{{Topic: "orders"}}
	response.Topics[0].Partitions = append(response.Topics[0].Partitions, p)
	return response
}

// lossScreen shows the epoch of each record of its tails, or x if it is lost.
type lossScreen struct {
	Progress
	records []Record
}

func (s *lossScreen) String() (text string) {
	for _, r := range s.records {
		mark := '0' + r.LeaderEpoch
		for _, l := range s.Losses {
			if l.Covers(&r) {
				mark = 'x'
			}
		}
		text += string(mark)
	}
	return text
}

func (s *lossScreen) await(t *testing.T, tail *Tail, want string) {
	t.Helper()
	for b := range tail.Batches() {
		s.Progress = b.Progress
		s.records = append(s.records, b.Records...)
		if s.String() == want {
			return
		}
	}
	t.Fatalf("got %s, want %s; losses: %v", s, want, s.Losses)
}

// runTail runs a tail until the test ends or stop is called.
func runTail(t *testing.T, tail *Tail) (stop func()) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	var running sync.WaitGroup
	running.Go(func() {
		if err := tail.Run(ctx); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
	t.Cleanup(running.Wait)
	return func() {
		cancel()
		running.Wait()
	}
}

func TestLossesCoverExactlyTheLostRecords(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ name, before, after, want string }{
		{"clean failover", "0000", "000111", "00011"},
		{"no new records", "00000", "001", "00xx"},
		{"the same end", "00000", "00111", "00xx11"},
		{"past the old end", "00000", "0011111", "00xx1111"},
		{"everything", "000", "11", "xx1"},
		{"several epochs", "001122", "033", "0xxxx3"},
		{"the first leader returns", "00111", "000002", "00xx000"},
		{"alternating leaders", "00222", "011113", "0xxx1111"},
	} {
		for name, restarts := range map[string]bool{"following": false, "between two tails": true} {
			t.Run(tt.name+", "+name, func(t *testing.T) {
				c, seeds := cluster(t)
				log := epochLog{epochs: tt.before}
				log.serve(c)
				spec := Spec{Topic: "orders", Partitions: []int32{0}, Follow: true}
				tail := NewTail(spec, seeds)
				stop := runTail(t, tail)
				var screen lossScreen
				screen.await(t, tail, tt.before[:len(tt.before)-1])

				if restarts {
					stop()
					for b := range tail.Batches() {
						screen.Progress = b.Progress
					}
					log.elect(tt.after)
					spec.Start = Start{Kind: StartPlace, Place: screen.To, Epochs: screen.Epochs}
					tail = NewTail(spec, seeds)
					runTail(t, tail)
				} else {
					log.elect(tt.after)
				}
				screen.await(t, tail, tt.want)
			})
		}
	}
}

func TestReasonsNameTheBroker(t *testing.T) {
	for want, err := range map[string]error{
		"broker-1 is unreachable":    &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED},
		"broker-1 does not answer":   context.DeadlineExceeded,
		"broker-1 is not its leader": kerr.NotLeaderForPartition,
	} {
		if got := reason(err, 1); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestARefusedWriteFailsAtOnce(t *testing.T) {
	t.Parallel()
	c, seeds := cluster(t)
	leaderless(c)
	c.ControlKey(int16(kmsg.Produce), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind().(*kmsg.ProduceResponse)
		refused := []kmsg.ProduceResponseTopicPartition{{ErrorCode: kerr.NotEnoughReplicas.Code}}
		id := request.(*kmsg.ProduceRequest).Topics[0].TopicID
		response.Topics = []kmsg.ProduceResponseTopic{{Topic: "orders", TopicID: id, Partitions: refused}}
		return response, nil, true
	})
	for partition, want := range []error{kerr.NotEnoughReplicas, kerr.LeaderNotAvailable} {
		p, err := NewProducer(Produce{Topic: "orders", Partition: int32(partition), FailsFast: true}, seeds)
		if err != nil {
			t.Fatal(err)
		}
		p.Send(t.Context(), &Record{Value: []byte("tea")})
		if _, err := p.Close(t.Context()); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}
