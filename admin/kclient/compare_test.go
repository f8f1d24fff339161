package kclient

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

// witness is a broker with its own idea of the cluster.
type witness struct {
	members []int32
	leader  int32
	epoch   int32
	isr     []int32
	delay   time.Duration
	added   int // partitions beside the first; -1 if it does not know the topic
}

func (w witness) after(delay time.Duration) witness {
	w.delay = delay
	return w
}

func (w witness) answer() *kmsg.MetadataResponse {
	time.Sleep(w.delay)
	resp := kmsg.NewPtrMetadataResponse()
	for _, id := range w.members {
		resp.Brokers = append(resp.Brokers, kmsg.MetadataResponseBroker{NodeID: id, Host: fmt.Sprintf("b%d.invalid", id), Port: 9092})
	}
	only := kmsg.MetadataResponseTopicPartition{Leader: w.leader, LeaderEpoch: w.epoch, ISR: w.isr}
	resp.Topics = []kmsg.MetadataResponseTopic{{Topic: new("parcels")}}
	for ; int(only.Partition) <= w.added; only.Partition++ {
		resp.Topics[0].Partitions = append(resp.Topics[0].Partitions, only)
	}
	return resp
}

// askFirstWitness returns a client that knows broker 1 by a second name, and the metadata of that broker.
func askFirstWitness(t *testing.T, brokers []witness) (*Client, *kmsg.MetadataResponse) {
	t.Helper()
	byAddress := map[string]witness{"kafka.invalid:9092": brokers[0]}
	for i, b := range brokers {
		byAddress[fmt.Sprintf("b%d.invalid:9092", i+1)] = b
	}
	c := clientOf(t, Config{
		Bootstrap: []string{"kafka.invalid:9092"}, Deadline: 4 * time.Second,
		Shortcut: func(addr string, _ kmsg.Request) kmsg.Response { return byAddress[addr].answer() },
	})
	first, err := c.Metadata(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return c, first
}

func TestABrokerThatHasLeftIsAskedLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		members := []int32{1, 2}
		c, _ := askFirstWitness(t, []witness{{members: members, leader: 1}, {members: members, leader: 2}})
		time.Sleep(time.Second)
		for _, id := range []int32{2, 1} { // broker 1 has answered most recently
			if _, err := c.MetadataOf(t.Context(), id); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		c.AskLast([]int32{1})
		meta, err := c.Metadata(t.Context())
		if err != nil || meta.Topics[0].Partitions[0].Leader != 2 {
			t.Errorf("broker 2 did not give the answer: %+v, %v", meta, err)
		}
	})
}

func TestBrokersAreComparedOverSlowLinksToo(t *testing.T) {
	const slow = 3 * time.Second
	before := witness{members: []int32{1, 2, 3}, leader: 1}
	since := witness{members: []int32{2, 3}, leader: 2, epoch: 1}
	for name, scene := range map[string]struct {
		brokers []witness
		leader  int32
		cutOff  []int32
		most    time.Duration
	}{
		"all agree":                 {[]witness{before, before, before}, 1, nil, 0},
		"one hangs":                 {[]witness{before, before, before.after(slow)}, 1, nil, time.Second},
		"the first is cut off":      {[]witness{before, since, since}, 2, []int32{1}, rejoinTime},
		"and the others are remote": {[]witness{before, since.after(slow), since.after(slow)}, 2, []int32{1}, 4*slow + rejoinTime},
		"a second name is no second broker": {
			[]witness{{members: []int32{1, 2}, leader: 1}, {members: []int32{2}, leader: 2, epoch: 1, delay: slow}},
			2,
			[]int32{1},
			4*slow + rejoinTime,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, first := askFirstWitness(t, scene.brokers)
				begun := time.Now()
				current, cutOff := c.CompareMetadata(t.Context(), first)
				leader := current.Topics[0].Partitions[0].Leader
				if leader != scene.leader || !slices.Equal(cutOff, scene.cutOff) || time.Since(begun) > scene.most {
					t.Errorf("after %s, the leader is %d, and %v are cut off", time.Since(begun), leader, cutOff)
				}
			})
		})
	}
}

func TestTheNewestLeaderReportsTheISR(t *testing.T) {
	all := []int32{1, 2, 3}
	c, first := askFirstWitness(t, []witness{
		{members: all, leader: 1, isr: all},
		{members: all, leader: 3, epoch: 1, isr: []int32{2, 3}},
		{members: all, leader: 3, epoch: 1, isr: []int32{3}},
	})
	if p := c.MetadataOfLeaders(t.Context(), first, nil).Topics[0].Partitions[0]; p.Leader != 3 || !slices.Equal(p.ISR, []int32{3}) {
		t.Errorf("got %+v", p)
	}
}

func TestATopicIsConfirmedByOtherBrokers(t *testing.T) {
	const unknown, hangs = -1, 3 * time.Second
	all, rest := []int32{1, 2, 3}, []int32{2, 3}
	has, lacks := witness{members: all, leader: 2}, witness{members: all, added: unknown}
	grown, moved := witness{members: all, leader: 2, added: 1}, witness{members: all, leader: 3, epoch: 1}
	hasSince, lacksSince := witness{members: rest, leader: 2}, witness{members: rest, added: unknown}
	for name, scene := range map[string]struct {
		brokers []witness
		leaders []int32
	}{
		"all agree, and one hangs":        {[]witness{has, has, has.after(hangs)}, []int32{2}},
		"created since the cut":           {[]witness{lacks, hasSince, hasSince}, []int32{2}},
		"deleted since the cut":           {[]witness{has, lacksSince, lacksSince}, nil},
		"created before the session ends": {[]witness{lacks, has, has}, []int32{2}},
		"deleted before the session ends": {[]witness{has, lacks, lacks}, nil},
		"another broker is cut off":       {[]witness{has, has, lacks}, []int32{2}},
		"only one knows the growth":       {[]witness{has, has, grown}, []int32{2, 2}},
		"only one knows the new leader":   {[]witness{has, moved, moved.after(hangs)}, []int32{3}},
		"a second name has no vote": {
			[]witness{{members: []int32{1, 2}, leader: 2}, {members: []int32{2}, added: unknown}}, nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, first := askFirstWitness(t, scene.brokers)
				begun := time.Now()
				var leaders []int32
				for _, p := range c.Confirmed(t.Context(), first).Topics[0].Partitions {
					leaders = append(leaders, p.Leader)
				}
				if !slices.Equal(leaders, scene.leaders) || time.Since(begun) >= hangs {
					t.Errorf("the leaders are %v, after %s", leaders, time.Since(begun))
				}
			})
		})
	}
}
