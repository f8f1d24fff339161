package records

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/need"
)

// leaderless has brokers say that partition 1 of topic orders has no leader, until the switch is set.
func leaderless(c *kfake.Cluster) (returned *atomic.Bool) {
	returned = &atomic.Bool{}
	c.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		if returned.Load() {
			return nil, nil, false
		}
		response := r.ResponseKind().(*kmsg.MetadataResponse)
		for i, address := range c.ListenAddrs() {
			host, port, _ := strings.Cut(address, ":")
			n, _ := strconv.Atoi(port)
			response.Brokers = append(response.Brokers, kmsg.MetadataResponseBroker{NodeID: int32(i), Host: host, Port: int32(n)})
		}
		topic := kmsg.NewMetadataResponseTopic()
		info := c.TopicInfo("orders")
		topic.Topic, topic.TopicID = kmsg.StringPtr("orders"), info.TopicID
		for p := range int32(2) {
			partition := kmsg.NewMetadataResponseTopicPartition()
			partition.Partition, partition.Leader = p, c.LeaderFor("orders", p)
			if p == 1 {
				partition.Leader, partition.ErrorCode = -1, kerr.LeaderNotAvailable.Code
			}
			topic.Partitions = append(topic.Partitions, partition)
		}
		response.Topics = append(response.Topics, topic)
		return response, nil, true
	})
	return returned
}

const partition1 = "orders/1 cannot be read: it has no leader"

// A read with an end delivers the records of all other partitions. It fails if the missing ones were requested and needed.
func TestAPartitionWithoutALeaderKeepsNoOthersFromBeingRead(t *testing.T) {
	t.Parallel()
	c, seeds := cluster(t)
	send(t, seeds, numbered(0, 6)...)
	leaderless(c)
	for _, tt := range []struct {
		name      string
		spec      Spec
		got, lost string
		err       string
	}{
		{"the last ones", Spec{Start: Start{Kind: StartLast, Last: 2}}, "2 4", "", "records of orders are missing: " + partition1},
		{"all", Spec{Start: Start{Kind: StartBeginning}}, "0 2 4", "", "records of orders are missing: " + partition1},
		{"another partition", Spec{Start: Start{Kind: StartBeginning}, Partitions: []int32{0}}, "0 2 4", "", ""},
		{"a part is enough", Spec{Start: Start{Kind: StartLast, Last: 2}, Partial: true}, "2 4", partition1, ""},
		{"this one alone", Spec{Start: Start{Kind: StartBeginning}, Partitions: []int32{1}}, "", "", partition1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.got == "" {
				need.Long(t, "waiting in vain for a leader")
			}
			t.Parallel()
			tt.spec.Topic = "orders"
			tail := NewTail(tt.spec, seeds)
			lost, failed := "", ""
			tail.Lost = func(problem string) { lost += problem }
			var got []Record
			if err := tail.Each(t.Context(), func(r Record) error { got = append(got, r); return nil }); err != nil {
				failed = err.Error()
			}
			if values(got) != tt.got || lost != tt.lost || failed != tt.err {
				t.Errorf("%q, %q, %q", values(got), lost, failed)
			}
		})
	}
}

// A tail that follows reads partitions that get a leader again, and partitions that are added.
func TestFollowsPartitionsThatComeLater(t *testing.T) {
	need.Long(t, "waiting for new metadata")
	t.Parallel()
	c, seeds := cluster(t)
	send(t, seeds, numbered(0, 6)...)
	returned := leaderless(c)
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	defer stop()
	tail := NewTail(Spec{Topic: "orders", Follow: true, Start: Start{Kind: StartLast, Last: 1}}, seeds)
	lost := make(chan string, 10)
	tail.Lost = func(problem string) { lost <- problem }
	got := make(chan string)
	ended := make(chan error, 1)
	go func() {
		ended <- tail.Each(ctx, func(r Record) error { got <- string(r.Value); return nil })
	}()
	next := func(want string) {
		t.Helper()
		select {
		case value := <-got:
			if value != want {
				t.Fatalf("%s, want %s", value, want)
			}
		case err := <-ended:
			t.Fatalf("ended before %s: %v", want, err)
		}
	}
	next("value-4")
	if problem := <-lost; problem != partition1 {
		t.Error(problem)
	}
	returned.Store(true)
	send(t, seeds, &kgo.Record{Partition: 1, Value: []byte("back")})
	next("back")
	add := kmsg.NewPtrCreatePartitionsRequest()
	topic := kmsg.NewCreatePartitionsRequestTopic()
	topic.Topic, topic.Count = "orders", 3
	add.Topics = append(add.Topics, topic)
	client, err := kgo.NewClient(seeds)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if response, err := add.RequestWith(ctx, client); err != nil || response.Topics[0].ErrorCode != 0 {
		t.Fatal(response, err)
	}
	send(t, seeds, &kgo.Record{Partition: 2, Value: []byte("new")})
	next("new")
	stop()
	if err := <-ended; err != context.Canceled {
		t.Error(err)
	}
}

// A read that ends does not wait for ever for a partition that it has lost; one that follows does not stop for it.
func TestALostPartitionIsGivenUp(t *testing.T) {
	long := time.Now().Add(-longestAbsence - time.Second)
	r := &reading{spec: Spec{Topic: "orders"}}
	for p, missing := range []absence{{}, {noLeader, long}, {noLeader, time.Now()}} {
		name := partitionName{"orders", int32(p)}
		r.cursors = append(r.cursors, &cursor{partitionName: name, isLocated: true, until: 5, missing: missing})
	}
	r.open = slices.Clone(r.cursors)
	if r.abandonMissing(); !r.sweep() || len(r.open) != 2 || r.open[1].partition != 2 {
		t.Errorf("still to read: %v", r.open)
	}
	if err := r.incomplete(); err == nil || err.Error() != "records of orders are missing: "+partition1 {
		t.Error(err)
	}
}

// hideEnds has the leaders refuse the end of each log, as after an election below min ISR.
func hideEnds(c *kfake.Cluster) {
	c.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		asked := r.(*kmsg.ListOffsetsRequest).Topics[0]
		if asked.Partitions[0].Timestamp != latest {
			return nil, nil, false
		}
		topic := kmsg.ListOffsetsResponseTopic{Topic: asked.Topic}
		for _, p := range asked.Partitions {
			refused := kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition, ErrorCode: kerr.OffsetNotAvailable.Code}
			topic.Partitions = append(topic.Partitions, refused)
		}
		response := r.ResponseKind().(*kmsg.ListOffsetsResponse)
		response.Topics = append(response.Topics, topic)
		return response, nil, true
	})
}

func TestATailContinuesWhileANewLeaderHidesItsEnd(t *testing.T) {
	t.Parallel()
	c, seeds := cluster(t)
	send(t, seeds, numbered(0, 6)...)
	hideEnds(c)

	var got []string
	enough := errors.New("enough")
	spec := Spec{Topic: "orders", Follow: true, Start: Start{Kind: StartPlace, Place: Place{0: 2, 1: 2}}}
	err := NewTail(spec, seeds).Each(t.Context(), func(r Record) error {
		if got = append(got, string(r.Value)); len(got) == 2 {
			return enough
		}
		return nil
	})
	if slices.Sort(got); !errors.Is(err, enough) || strings.Join(got, " ") != "value-4 value-5" {
		t.Errorf("got %q and %v, want the records 4 and 5", got, err)
	}
}

func TestASampleWaitsOnlyAMomentForLeaders(t *testing.T) {
	located := &cursor{isLocated: true}
	electing, refused := &cursor{missing: absence{why: noLeader}}, &cursor{missing: absence{why: "refused"}}
	for name, c := range map[string]struct {
		cursors []*cursor
		waited  time.Duration
		want    bool
	}{
		"one leader is known": {[]*cursor{located, electing}, -time.Hour, true},
		"an election begins":  {[]*cursor{electing}, -time.Hour, false},
		"an election lasts":   {[]*cursor{electing}, time.Hour, true},
		"another reason":      {[]*cursor{refused}, time.Hour, false},
	} {
		r := readingOf(Spec{Start: Start{Kind: StartSample}}, c.cursors...)
		r.opened = time.Now().Add(-c.waited)
		if got := r.isElectionOver(); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
