package replica

import (
	"context"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/seed"
	"kdrill/internal/testkit/synctest"
	"kdrill/node/testkit/hostile"
)

// A partition's name becomes the name of a folder. Any client that reaches a broker can send what controllers send.
func TestNamesThatAreNoPartitionsTouchNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		b := c.brokers[1]
		for _, k := range []key{{Topic: "../victim"}, {Topic: "victim/../../victim"}, {Topic: "a/b"}, {Topic: ""}, {Topic: "orders", Partition: -1}} {
			victim := filepath.Join(b.path, "victim-0", "file")
			if err := os.MkdirAll(victim, 0o755); err != nil {
				t.Fatal(err)
			}
			before := names(t, b.path)
			s := state{topicID: [16]byte{1}, replicas: []int32{1}, isr: []int32{1}, leader: 1}
			if got := b.LeaderAndISR(t.Context(), c.leaderAndISR(k, s, b)).Topics[0].Partitions[0].ErrorCode; got != kerr.InvalidTopicException.Code {
				t.Errorf("LeaderAndIsr for %q: %v", k, kerr.ErrorForCode(got))
			}
			stop := kmsg.NewPtrStopReplicaRequest()
			stop.Version, stop.ControllerEpoch, stop.BrokerEpoch, stop.DeletePartitions = 2, 1, b.epoch, true
			stop.Topics = []kmsg.StopReplicaRequestTopic{{Topic: k.Topic, Partitions: []int32{k.Partition}}}
			if got := b.StopReplica(t.Context(), stop).Partitions[0].ErrorCode; got != kerr.InvalidTopicException.Code {
				t.Errorf("StopReplica for %q: %v", k, kerr.ErrorForCode(got))
			}
			if after := names(t, b.path); !slices.Equal(after, before) {
				t.Errorf("%q changed what is on the disk from %d files and folders to %d", k, len(before), len(after))
			}
		}
	})
}

// names are the paths of all files and folders below one.
func names(t *testing.T, root string) (all []string) {
	t.Helper()
	if err := filepath.WalkDir(root, func(path string, _ os.DirEntry, err error) error {
		all = append(all, path)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return all
}

// A controller that gives old topics ids names the epoch that is known; here nothing is.
func TestATopicsIDForAPartitionThatIsNotHere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		b := c.brokers[1]
		s := state{topicID: [16]byte{1}, replicas: []int32{1}, isr: []int32{1}, leader: 1, epoch: -1}
		got := b.LeaderAndISR(t.Context(), c.leaderAndISR(key{Topic: "orders"}, s, b)).Topics[0].Partitions[0].ErrorCode
		if got != kerr.StaleControllerEpoch.Code {
			t.Errorf("answered %v", kerr.ErrorForCode(got))
		}
	})
}

// No request that a controller, a follower or a client may send has a handler fail, whatever it says.
func TestRequestsThatSayAnything(t *testing.T) {
	seed := seed.New(t)
	r := rand.New(rand.NewPCG(seed, 0))
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		k := c.create("orders", 0, 1, 2)
		c.mustProduce(1, k, -1, "a", "b")
		b := c.brokers[1]
		requests := []kmsg.Request{
			new(kmsg.LeaderAndISRRequest), new(kmsg.StopReplicaRequest), new(kmsg.FetchRequest), new(kmsg.ListOffsetsRequest), new(kmsg.OffsetForLeaderEpochRequest),
			new(kmsg.DeleteRecordsRequest), new(kmsg.ProduceRequest), new(kmsg.DescribeLogDirsRequest), new(kmsg.AlterReplicaLogDirsRequest),
		}
		for range 3000 {
			req := requests[r.IntN(len(requests))]
			hostile.Fill(reflect.ValueOf(req).Elem(), r, "orders", "new", "..", "a/b", b.dir.All()[0].Path())
			req.SetVersion(int16(r.IntN(int(req.MaxVersion()) + 1)))
			switch q := req.(type) {
			case *kmsg.LeaderAndISRRequest:
				q.ControllerEpoch, q.BrokerEpoch = 1, b.epoch
			case *kmsg.StopReplicaRequest:
				q.ControllerEpoch, q.BrokerEpoch = 1, b.epoch
			}
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
			b.answer(ctx, recode(req))
			cancel()
		}
		if found, err := filepath.Glob(filepath.Join(b.path, "*")); err != nil || len(found) != 2 {
			t.Errorf("beside the log directories there are %q, %v", found, err)
		}
	})
}

func (r *Replicas) answer(ctx context.Context, req kmsg.Request) {
	switch q := req.(type) {
	case *kmsg.LeaderAndISRRequest:
		r.LeaderAndISR(ctx, q)
	case *kmsg.StopReplicaRequest:
		r.StopReplica(ctx, q)
	case *kmsg.FetchRequest:
		r.Fetch(ctx, q)
	case *kmsg.ListOffsetsRequest:
		r.ListOffsets(ctx, q)
	case *kmsg.OffsetForLeaderEpochRequest:
		r.OffsetForLeaderEpoch(ctx, q)
	case *kmsg.DeleteRecordsRequest:
		r.DeleteRecords(ctx, q)
	case *kmsg.ProduceRequest:
		r.Produce(ctx, q)
	case *kmsg.DescribeLogDirsRequest:
		r.DescribeLogDirs(ctx, q)
	case *kmsg.AlterReplicaLogDirsRequest:
		r.AlterReplicaLogDirs(ctx, q)
	}
}

func TestAPanicOfManyIsTheirCallers(t *testing.T) {
	defer func() {
		if p := recover(); p == nil {
			t.Error("nothing is known of it")
		}
	}()
	inParallel([]int{1, 2, 3}, func(i int) { panic(i) })
}
