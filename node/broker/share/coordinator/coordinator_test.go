package coordinator

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/internal/testkit/synctest"
	"kdrill/node/broker/share/delivery"
	"kdrill/node/kafka/log"
)

// memoryStore is a log in memory with one partition.
type memoryStore struct {
	batches [][]byte
	start   int
}

func (m *memoryStore) Append(_ context.Context, _, _ int32, batch []byte) (int64, error) {
	b := log.Batch(batch)
	b.Place(int64(len(m.batches)), 0)
	m.batches = append(m.batches, b)
	return int64(len(m.batches) - 1), nil
}

func (m *memoryStore) Read(int32) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for _, b := range m.batches[m.start:] {
			if !yield(b, nil) {
				return
			}
		}
	}
}

func (m *memoryStore) Prune(_ context.Context, _ int32, before int64) error {
	m.start = int(before)
	return nil
}

func start(m *memoryStore) *Coordinator {
	c := New(Config{
		PartitionFor: func(string) int32 { return 0 }, Store: m, Known: func(_ [16]byte, partition int32) bool { return partition < 10 },
		Settings: Settings{UpdatesPerSnapshot: 3, WriteTimeout: time.Second, PruneInterval: time.Minute}, Log: slog.New(slog.DiscardHandler),
	})
	c.Lead(0, 1)
	synctest.Wait()
	return c
}

// A state survives its coordinators, through snapshots and deleted records. Requests of the past are refused.
func TestStates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &memoryStore{}
		c := start(m)
		orders, quiet := Key{"workers", [16]byte{1}, 0}, Key{"workers", [16]byte{1}, 1}
		if err := errors.Join(c.Initialize(orders, 5, -1), c.Initialize(quiet, 5, 7)); err != nil {
			t.Fatal(err)
		}
		if s, _, err := c.Read(orders, 2); err != nil || s != (Summary{StateEpoch: 5, Start: -1, Done: -1}) {
			t.Fatalf("%+v, %v", s, err)
		}
		for _, r := range []struct {
			what string
			got  error
			want error
		}{
			{"initialized in an earlier epoch", c.Initialize(orders, 4, 0), kerr.FencedStateEpoch},
			{"written by an earlier leader", c.Write(orders, Summary{5, 1, 0, 0}, nil), kerr.FencedLeaderEpoch},
			{"written in an earlier epoch", c.Write(orders, Summary{4, 2, 0, 0}, nil), kerr.FencedStateEpoch},
			{"unknown", c.Write(Key{"others", [16]byte{1}, 0}, Summary{}, nil), kerr.InvalidRequest},
			{"of an unknown partition", c.Write(Key{"workers", [16]byte{1}, 10}, Summary{}, nil), kerr.UnknownTopicOrPartition},
		} {
			if !errors.Is(r.got, r.want) {
				t.Errorf("a state %s: %v, not %v", r.what, r.got, r.want)
			}
		}
		for i := range int64(9) {
			b := delivery.Batch{First: 10 * i, Last: 10*i + 9, State: delivery.Acknowledged, Count: 1}
			if err := c.Write(orders, Summary{5, 2, 10 * max(i-2, 0), 20}, []delivery.Batch{b}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(2 * time.Minute)
		c.prune(time.Now())
		if m.start == 0 {
			t.Error("no records were deleted")
		}
		c.led.Close()
		want := Summary{5, 2, 60, 20}
		c = start(m)
		defer c.led.Close()
		s, batches, err := c.Read(orders, 2)
		if err != nil || s != want || !reflect.DeepEqual(batches, []delivery.Batch{{First: 60, Last: 89, State: delivery.Acknowledged, Count: 1}}) {
			t.Errorf("%+v, %v, %v", s, batches, err)
		}
		if s, err := c.Summarize(quiet); err != nil || s != (Summary{StateEpoch: 5, Start: 7}) {
			t.Errorf("the quiet partition is at %+v, %v", s, err)
		}
		if err := c.Delete(orders); err != nil {
			t.Error(err)
		}
		if s, err := c.Summarize(orders); err != nil || s.Start != -1 {
			t.Errorf("the deleted state is %+v, %v", s, err)
		}
	})
}
