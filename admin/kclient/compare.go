package kclient

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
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

// maxWitnesses is the number of brokers that confirm the metadata of some topics.
const maxWitnesses = 3

// opinion is the metadata of the brokers that agree with each other.
type opinion struct {
	members  map[int32]string // their addresses
	holders  []string         // the addresses that answered so
	metadata *kmsg.MetadataResponse
}

// testimony has the metadata of several brokers, by address.
type testimony map[string]*kmsg.MetadataResponse

// CompareMetadata checks the metadata of all topics against the other brokers. It returns the current metadata, and the brokers
// that still answer with an older one although the cluster has given them up. If all agree, that costs each a small request.
func (c *Client) CompareMetadata(ctx context.Context, first *kmsg.MetadataResponse) (current *kmsg.MetadataResponse, cutOff []int32) {
	addrs, _ := c.addrs()
	if len(addrs) < 2 {
		return first, nil
	}
	opinions := groupOpinions(first, c.askEach(ctx, addrs), haveSameMembers)
	opinions = opinions[:min(len(opinions), mostOpinions)]
	for _, o := range opinions[1:] {
		resp, err := c.AskAside(ctx, o.holders[0], metadataOf(nil))
		if o.metadata = nil; err == nil {
			o.metadata = resp.(*kmsg.MetadataResponse)
		}
	}
	newest, dropped := c.adoptNewest(slices.DeleteFunc(opinions, func(o *opinion) bool { return o.metadata == nil }))
	if len(c.findRunning(ctx, dropped, newest.holders)) == 0 || sleep.For(ctx, rejoinTime) != nil {
		return newest.metadata, nil
	}
	return newest.metadata, c.findRunning(ctx, dropped, newest.holders)
}

// Confirmed is [Client.CompareMetadata] for the metadata of some topics, which may not exist. It returns first itself unless other
// brokers have newer metadata, which has as many topics. It asks a few brokers, and all of them only if one disagrees.
func (c *Client) Confirmed(ctx context.Context, first *kmsg.MetadataResponse) *kmsg.MetadataResponse {
	if !c.isDialed(namesIn(first)) {
		return c.confirm(ctx, first)
	}
	c.dialedCheck.begin.Do(func() { // the readers and writers of a command share it
		c.dialedCheck.done = make(chan struct{})
		background.Go(func() {
			defer close(c.dialedCheck.done)
			c.dialedCheck.current = c.confirm(c.lifetime, c.dialed)
		})
	})
	select {
	case <-ctx.Done():
	case <-c.dialedCheck.done:
		if current := c.dialedCheck.current; current != c.dialed && !agree(current, first) {
			return cloneMetadata(current)
		}
	}
	return first
}

// dialedCheck is the result of [Client.Confirmed] for [Config.Topics].
type dialedCheck struct {
	begin   sync.Once
	done    chan struct{}
	current *kmsg.MetadataResponse
}

// ConfirmedMetadata is [Client.Metadata] for an answer that must not depend on one broker. A caller that has other requests to send
// saves round trips with [WhileConfirming].
func (c *Client) ConfirmedMetadata(ctx context.Context, topics ...string) (*kmsg.MetadataResponse, error) {
	m, err := c.Metadata(ctx, topics...)
	if err != nil {
		return nil, err
	}
	if topics == nil {
		m, _ = c.CompareMetadata(ctx, m)
		return m, nil
	}
	return c.Confirmed(ctx, m), nil
}

// WhileConfirming runs read during [Client.Confirmed], because brokers nearly always agree. If they do not, it cancels read, and runs it
// again with the current metadata. With a nil client, it only runs read.
func WhileConfirming[T any](
	ctx context.Context, c *Client, first *kmsg.MetadataResponse, read func(context.Context, *kmsg.MetadataResponse) (T, error),
) (T, error) {
	if c == nil {
		return read(ctx, first)
	}
	unrefuted, refute := context.WithCancel(ctx)
	defer refute()
	var current *kmsg.MetadataResponse
	var confirming background.Group
	confirming.Go(func() {
		if current = c.Confirmed(ctx, first); current != first {
			refute()
		}
	})
	result, err := read(unrefuted, first)
	if confirming.Wait(); current != first {
		return read(ctx, current)
	}
	return result, err
}

func (c *Client) confirm(ctx context.Context, first *kmsg.MetadataResponse) *kmsg.MetadataResponse {
	topics := namesIn(first)
	if len(first.Brokers) < 2 || len(topics) == 0 || firstRefusedTopic(first) != "" { // each broker would log the denial
		return first
	}
	if len(groupOpinions(first, c.askEach(ctx, chooseWitnesses(first), topics...), agree)) == 1 {
		return first
	}
	addrs, _ := c.addrs()
	newest, _ := c.adoptNewest(groupOpinions(first, c.askEach(ctx, addrs, topics...), agree))
	return newest.metadata
}

// chooseWitnesses returns the addresses of a few brokers. It prefers leaders, to which a command connects anyway.
func chooseWitnesses(m *kmsg.MetadataResponse) (addrs []string) {
	members := membersOf(m)
	var leaders []int32
	for _, p := range partitionsOf(m) {
		leaders = append(leaders, p.Leader)
	}
	for _, id := range slices.Concat(leaders, slices.Sorted(maps.Keys(members))) {
		if addr := members[id]; addr != "" && len(addrs) < maxWitnesses && !slices.Contains(addrs, addr) {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

func namesIn(m *kmsg.MetadataResponse) (topics []string) {
	for _, t := range m.Topics {
		if t.Topic != nil {
			topics = append(topics, *t.Topic)
		}
	}
	return topics
}

// adoptNewest returns the newest opinion, or else the first, and the members of older ones. Their holders are asked last from now on.
func (c *Client) adoptNewest(opinions []*opinion) (newest *opinion, dropped map[int32]string) {
	newest, dropped = slices.MaxFunc(opinions, compareOpinions), map[int32]string{}
	var outdated []string
	for _, o := range opinions {
		if o != newest && compareOpinions(newest, o) > 0 {
			outdated = append(outdated, o.holders...)
			maps.Copy(dropped, o.members)
		}
	}
	c.outdated.Store(&outdated)
	if newest != opinions[0] {
		c.isCorrected.Store(true)
		c.learn(newest.metadata)
	}
	return newest, dropped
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

// askEach returns the members that each address lists, and some topics. A hanging broker would delay the reading, so it waits only a
// short time for a minority. If most brokers are slow, the link is, and they get the whole deadline.
func (c *Client) askEach(ctx context.Context, addrs []string, topics ...string) testimony {
	answers := make(chan answer, len(addrs))
	for _, addr := range addrs {
		c.inBackground(func(lifetime context.Context) {
			resp, err := c.Ask(lifetime, addr, metadataOf(append([]string{}, topics...)))
			answers <- answer{addr, resp, err}
		})
	}
	isWhole := func(resp *kmsg.MetadataResponse) bool { return len(topics) == 0 || len(resp.Topics) == len(topics) }
	var lastCall <-chan time.Time
	all, brokers := testimony{}, 0
	for awaited := len(addrs); awaited > 0; awaited-- {
		if lastCall == nil && brokers > awaited {
			lastCall = time.After(c.cfg.Deadline / 4)
		}
		select {
		case <-ctx.Done():
			return all
		case <-lastCall:
			return all
		case a := <-answers:
			if resp, ok := a.resp.(*kmsg.MetadataResponse); a.err == nil && ok && c.describesThisCluster(resp) && isWhole(resp) {
				all[a.addr] = resp
				brokers += countBrokers(membersOf(resp), a.addr)
			}
		}
	}
	return all
}

// countBrokers counts the addresses that members have advertised. Any other one may be a second name of the same broker.
func countBrokers(members map[int32]string, addrs ...string) (brokers int) {
	for _, addr := range members {
		if slices.Contains(addrs, addr) {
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

// groupOpinions joins the brokers whose metadata is the same. The result begins with first.
func groupOpinions(first *kmsg.MetadataResponse, all testimony, isSame func(a, b *kmsg.MetadataResponse) bool) []*opinion {
	opinions := []*opinion{{members: membersOf(first), metadata: first}}
	for _, addr := range slices.Sorted(maps.Keys(all)) {
		i := slices.IndexFunc(opinions, func(o *opinion) bool { return isSame(o.metadata, all[addr]) })
		if i < 0 {
			i, opinions = len(opinions), append(opinions, &opinion{members: membersOf(all[addr]), metadata: all[addr]})
		}
		opinions[i].holders = append(opinions[i].holders, addr)
	}
	return opinions
}

func haveSameMembers(a, b *kmsg.MetadataResponse) bool {
	return maps.EqualFunc(membersOf(a), membersOf(b), func(string, string) bool { return true })
}

// agree reports whether two responses have the same members, partitions and leader epochs.
func agree(a, b *kmsg.MetadataResponse) bool {
	haveSameEpoch := func(p, q *kmsg.MetadataResponseTopicPartition) bool { return p.LeaderEpoch == q.LeaderEpoch }
	return haveSameMembers(a, b) && maps.EqualFunc(maps.Collect(partitionsOf(a)), maps.Collect(partitionsOf(b)), haveSameEpoch)
}

// compareOpinions is positive if a is newer. Leader epochs only grow, so they decide first. The loss of a broker that led nothing changes
// no epoch, but shortens the list of members. Until a broker is given up, it is outdated if it lacks partitions of a topic. Nothing shows
// whether a whole topic is new or deleted, so there the majority decides.
func compareOpinions(a, b *opinion) int {
	ofA, ofB := maps.Collect(partitionsOf(a.metadata)), maps.Collect(partitionsOf(b.metadata))
	switch lead := countNewerEpochs(a.metadata, ofB); {
	case lead != 0:
		return lead
	case a.outvotesMembersOf(b):
		return 1
	case b.outvotesMembersOf(a):
		return -1
	case !haveSameMembers(a.metadata, b.metadata):
		return 0
	}
	return cmp.Or(countAdded(ofA, ofB)-countAdded(ofB, ofA), a.votes()-b.votes())
}

func (o *opinion) votes() int { return countBrokers(o.members, o.holders...) }

// outvotesMembersOf reports whether o lists only a part of the other's members, and at least as many brokers share it.
func (o *opinion) outvotesMembersOf(other *opinion) bool {
	for id := range o.members {
		if other.members[id] == "" {
			return false
		}
	}
	return len(o.members) < len(other.members) && o.votes() >= other.votes()
}

// countAdded returns the number of partitions that only a has, in the topics that b has too.
func countAdded(a, b partitionIndex) (added int) {
	for at := range a {
		if b[at] == nil && b[partitionKey{at.topic, at.topicID, 0}] != nil {
			added++
		}
	}
	return added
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
	lists := map[string]map[int32]string{}
	for addr, resp := range c.askEach(ctx, slices.Compact(addrs)) {
		lists[addr] = membersOf(resp)
	}
	for id, addr := range brokers {
		lacks := func(witness string) bool { return lists[witness] != nil && lists[witness][id] == "" }
		knows := func(witness string) bool { return lists[witness][id] != "" }
		if lists[addr][id] == addr && slices.ContainsFunc(witnesses, lacks) && !slices.ContainsFunc(witnesses, knows) {
			running = append(running, id)
		}
	}
	return running
}
