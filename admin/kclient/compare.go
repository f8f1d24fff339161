package kclient

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
)

// A broker that is cut off from ZooKeeper or the controllers keeps answering with its last metadata, in which all may be well. Only the
// other brokers can contradict it.

const (
	// mostOpinions limits the large requests, because some services give each client another list of brokers.
	mostOpinions = 3
	// rejoinTime is the pause before a cut is confirmed. A broker that starts, stops or resumes disagrees for a moment.
	rejoinTime = time.Second
)

// opinion is the metadata of the brokers that list the same members.
type opinion struct {
	members  map[int32]string // their addresses
	holders  []string         // the addresses that answered so
	metadata *kmsg.MetadataResponse
}

// CompareMetadata checks the metadata of all topics against the other brokers. It returns the current metadata, and the brokers
// that still answer with an older one although the cluster has given them up. If all agree, that costs each a small request.
func (c *Client) CompareMetadata(ctx context.Context, first *kmsg.MetadataResponse) (current *kmsg.MetadataResponse, cutOff []int32) {
	addrs, _ := c.addrs()
	if len(addrs) < 2 {
		return first, nil
	}
	opinions := c.collectOpinions(ctx, first, c.askForMembers(ctx, addrs))
	newest := slices.MaxFunc(opinions, compareOpinions)
	var outdated []string
	dropped := map[int32]string{}
	for _, o := range opinions {
		if compareOpinions(newest, o) > 0 {
			outdated = append(outdated, o.holders...)
			maps.Copy(dropped, o.members)
		}
	}
	c.outdated.Store(&outdated)
	if newest.metadata != first {
		c.learn(newest.metadata)
	}
	if len(c.findRunning(ctx, dropped, newest.holders)) == 0 || sleep.For(ctx, rejoinTime) != nil {
		return newest.metadata, nil
	}
	return newest.metadata, c.findRunning(ctx, dropped, newest.holders)
}

// AskLast names the brokers that have left the cluster. They get a request for any broker only if no other one answers in time.
func (c *Client) AskLast(brokers []int32) {
	var outdated []string
	for _, id := range brokers {
		if addr := c.Addr(id); addr != "" {
			outdated = append(outdated, addr)
		}
	}
	c.outdated.Store(&outdated)
}

// askForMembers returns the members that each address lists. A hanging broker would delay the reading, so it waits only a short
// time for a minority. If most brokers are slow, the link is, and they get the whole deadline.
func (c *Client) askForMembers(ctx context.Context, addrs []string) map[string]map[int32]string {
	answers := make(chan answer, len(addrs))
	for _, addr := range addrs {
		c.inBackground(func(lifetime context.Context) {
			resp, err := c.Ask(lifetime, addr, metadataOf([]string{}))
			answers <- answer{addr, resp, err}
		})
	}
	var lastCall <-chan time.Time
	lists := map[string]map[int32]string{}
	for awaited := len(addrs); awaited > 0; awaited-- {
		if lastCall == nil && countBrokers(lists) > awaited {
			lastCall = time.After(c.cfg.Deadline / 4)
		}
		select {
		case <-ctx.Done():
			return lists
		case <-lastCall:
			return lists
		case a := <-answers:
			if resp, ok := a.resp.(*kmsg.MetadataResponse); a.err == nil && ok && c.describesThisCluster(resp) {
				lists[a.addr] = membersOf(resp)
			}
		}
	}
	return lists
}

// countBrokers counts the addresses that list themselves. Any other one may be a second name of the same broker.
func countBrokers(lists map[string]map[int32]string) (brokers int) {
	for addr, members := range lists {
		if slices.Contains(slices.Collect(maps.Values(members)), addr) {
			brokers++
		}
	}
	return brokers
}

func (c *Client) describesThisCluster(resp *kmsg.MetadataResponse) bool {
	isForeign := resp.ClusterID != nil && *resp.ClusterID != c.cluster.Load().clusterID
	return len(resp.Brokers) > 0 && !isForeign
}

func membersOf(resp *kmsg.MetadataResponse) map[int32]string {
	members := map[int32]string{}
	for _, b := range resp.Brokers {
		members[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	}
	return members
}

// collectOpinions groups the lists of members, and requests the metadata behind each one. The result begins with first.
func (c *Client) collectOpinions(ctx context.Context, first *kmsg.MetadataResponse, lists map[string]map[int32]string) []*opinion {
	opinions := []*opinion{{members: membersOf(first), metadata: first}}
	for _, addr := range slices.Sorted(maps.Keys(lists)) {
		agrees := func(o *opinion) bool { return haveSameIDs(o.members, lists[addr]) }
		if i := slices.IndexFunc(opinions, agrees); i >= 0 {
			opinions[i].holders = append(opinions[i].holders, addr)
		} else if len(opinions) < mostOpinions {
			opinions = append(opinions, &opinion{members: lists[addr], holders: []string{addr}})
		}
	}
	for _, o := range opinions[1:] {
		if resp, err := c.AskAside(ctx, o.holders[0], metadataOf(nil)); err == nil {
			o.metadata = resp.(*kmsg.MetadataResponse)
		}
	}
	return slices.DeleteFunc(opinions, func(o *opinion) bool { return o.metadata == nil })
}

func haveSameIDs(a, b map[int32]string) bool {
	return maps.EqualFunc(a, b, func(string, string) bool { return true })
}

// compareOpinions is positive if a is newer. The loss of a broker that led nothing may change no epoch.
func compareOpinions(a, b *opinion) int {
	lead := countNewerEpochs(a.metadata, maps.Collect(partitionsOf(b.metadata)))
	switch {
	case lead != 0:
		return lead
	case a.outvotesMembersOf(b):
		return 1
	case b.outvotesMembersOf(a):
		return -1
	}
	return 0
}

// outvotesMembersOf reports whether o lists only a part of the other's members, and at least as many brokers share it.
func (o *opinion) outvotesMembersOf(other *opinion) bool {
	for id := range o.members {
		if other.members[id] == "" {
			return false
		}
	}
	return len(o.members) < len(other.members) && len(o.holders) >= len(other.holders)
}

// countNewerEpochs returns the number of partitions with a greater leader epoch in a, less those with a greater one in b.
func countNewerEpochs(a *kmsg.MetadataResponse, b partitionIndex) (lead int) {
	for at, p := range partitionsOf(a) {
		if other := b[at]; other != nil {
			lead += cmp.Compare(p.LeaderEpoch, other.LeaderEpoch)
		}
	}
	return lead
}

type partitionKey struct {
	topic     string
	topicID   [16]byte // a new topic with an old name begins with epoch 0
	partition int32
}

type partitionIndex map[partitionKey]*kmsg.MetadataResponseTopicPartition

func partitionsOf(resp *kmsg.MetadataResponse) iter.Seq2[partitionKey, *kmsg.MetadataResponseTopicPartition] {
	return func(yield func(partitionKey, *kmsg.MetadataResponseTopicPartition) bool) {
		for _, t := range resp.Topics {
			for i, p := range t.Partitions {
				if t.Topic != nil && !yield(partitionKey{*t.Topic, t.TopicID, p.Partition}, &t.Partitions[i]) {
					return
				}
			}
		}
	}
}

// findRunning returns the brokers that take themselves for members, although none of the witnesses lists them.
func (c *Client) findRunning(ctx context.Context, brokers map[int32]string, witnesses []string) (running []int32) {
	if len(brokers) == 0 {
		return nil
	}
	addrs := slices.AppendSeq(slices.Clone(witnesses), maps.Values(brokers))
	slices.Sort(addrs)
	lists := c.askForMembers(ctx, slices.Compact(addrs))
	for id, addr := range brokers {
		lacks := func(witness string) bool { return lists[witness] != nil && lists[witness][id] == "" }
		knows := func(witness string) bool { return lists[witness][id] != "" }
		if lists[addr][id] == addr && slices.ContainsFunc(witnesses, lacks) && !slices.ContainsFunc(witnesses, knows) {
			running = append(running, id)
		}
	}
	return running
}
