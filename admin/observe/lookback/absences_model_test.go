package lookback

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
)

// pastCluster plays the past of a cluster in steps, and then answers searches from its logs.
type pastCluster struct {
	isKRaft bool
	// waitsForAll makes producers use acks=all, with min ISR 2.
	waitsForAll bool
	// hidesEpochs answers each search with the current epoch.
	hidesEpochs bool
	session     time.Duration
	now         time.Time
	topics      []*pastTopic
	downAt      map[int32]time.Time // of each broker that does not run
	brokers     int32
	// controller is ZooKeeper's, or 0. Its successor first takes the partitions that it led offline, which skips an epoch.
	controller int32

	truth    []*pastAbsence
	steps    []string
	requests atomic.Int64
}

// pastAbsence is what has really happened to a broker.
type pastAbsence struct {
	broker      int32
	at, back    time.Time
	gained      []time.Time // when it became a leader afterwards
	isInvisible bool        // it led nothing
}

// pastTopic has a producer, which returns the timestamp of its record in a step, or zero.
type pastTopic struct {
	name       string
	isAppended bool // with LogAppendTime
	produce    func(now time.Time) time.Time
	partitions []*pastPartition
}

type pastPartition struct {
	admin.Partition
	waiting []time.Time
	log     []pastRecord
}

type pastRecord struct {
	at, newest time.Time // newest includes all earlier records
	epoch      int32
}

const pastStep = 500 * time.Millisecond

func steadily(now time.Time) time.Time { return now }

// newPast begins some time before now.
func newPast(isKRaft bool, brokers int32, length time.Duration) *pastCluster {
	return &pastCluster{
		isKRaft: isKRaft, brokers: brokers, session: 18 * time.Second, now: time.Now().Add(-length), downAt: map[int32]time.Time{},
	}
}

// addTopic gives each broker two partitions with three replicas.
func (c *pastCluster) addTopic(name string, produce func(time.Time) time.Time) *pastTopic {
	t := &pastTopic{name: name, produce: produce}
	for id := range 2 * c.brokers {
		first, shift := id%c.brokers, 1+id/c.brokers%(c.brokers-1)
		replicas := []int32{1 + first, 1 + (first+shift)%c.brokers, 1 + (first+shift%(c.brokers-1)+1)%c.brokers}
		p := admin.Partition{ID: id, Leader: replicas[0], Replicas: replicas, ISR: slices.Clone(replicas), Start: -1, End: -1}
		t.partitions = append(t.partitions, &pastPartition{Partition: p})
	}
	c.topics = append(c.topics, t)
	return t
}

// addSingles adds a topic with one replica on each broker.
func (c *pastCluster) addSingles() *pastTopic {
	t := c.addTopic("singles", steadily)
	for _, p := range t.partitions {
		p.Replicas, p.ISR = p.Replicas[:1], p.ISR[:1]
	}
	return t
}

func (c *pastCluster) note(step ...any) {
	c.steps = append(c.steps, fmt.Sprintf("%.1fm %s", time.Since(c.now).Minutes(), fmt.Sprint(step...)))
}

func (c *pastCluster) String() string {
	var topics []string
	for _, t := range c.topics {
		topics = append(topics, t.name+map[bool]string{true: " (appended)"}[t.isAppended])
	}
	steps := strings.Join(c.steps, ", ")
	return fmt.Sprintf("KRaft %v, acks=all %v, %d brokers, %v: %s", c.isKRaft, c.waitsForAll, c.brokers, topics, steps)
}

func (c *pastCluster) each(f func(*pastTopic, *pastPartition)) {
	for _, t := range c.topics {
		for _, p := range t.partitions {
			f(t, p)
		}
	}
}

func (c *pastCluster) runs(broker int32) bool { return c.downAt[broker].IsZero() }

// pass lets the producers write, and the sessions of dead brokers end.
func (c *pastCluster) pass(d time.Duration) {
	for end := c.now.Add(d); c.now.Before(end); {
		c.now = c.now.Add(pastStep)
		for _, broker := range slices.Sorted(maps.Keys(c.downAt)) {
			if c.now.Sub(c.downAt[broker]) == c.session {
				c.remove(broker)
			}
		}
		c.each(c.write)
	}
}

func (c *pastCluster) write(t *pastTopic, p *pastPartition) {
	if at := t.produce(c.now); !at.IsZero() {
		p.waiting = append(p.waiting, at)
	}
	isStalled := len(p.ISR) < min(2, len(p.Replicas)) || slices.ContainsFunc(p.ISR, func(id int32) bool { return !c.runs(id) })
	if !c.runs(p.Leader) || (c.waitsForAll && isStalled) {
		return
	}
	for _, at := range p.waiting {
		if t.isAppended {
			at = c.now
		}
		r := pastRecord{at: at, newest: at, epoch: p.LeaderEpoch}
		if n := len(p.log); n > 0 {
			r.newest = latest(at, p.log[n-1].newest)
		}
		p.log = append(p.log, r)
	}
	p.waiting = nil
}

func (c *pastCluster) remove(broker int32) {
	c.each(func(_ *pastTopic, p *pastPartition) {
		if !slices.Contains(p.ISR, broker) {
			return
		}
		if len(p.Replicas) == 1 { // it is offline until the broker returns
			p.LeaderEpoch += 2
			return
		}
		p.ISR = slices.DeleteFunc(p.ISR, func(id int32) bool { return id == broker })
		if p.Leader == broker || !c.isKRaft {
			p.LeaderEpoch++
		}
		if p.Leader == broker && broker == c.controller && c.now.After(c.downAt[broker]) {
			p.LeaderEpoch++
		}
		if p.Leader == broker {
			c.lead(p, those(p.Replicas, func(id int32) bool { return slices.Contains(p.ISR, id) })[0])
		}
	})
	for c.controller != 0 && !c.runs(c.controller) {
		c.controller = 1 + c.controller%c.brokers
	}
}

func (c *pastCluster) lead(p *pastPartition, broker int32) {
	p.Leader = broker
	for _, a := range c.truth {
		if a.broker == broker {
			a.gained = append(a.gained, c.now)
		}
	}
}

// sicken takes a broker out of the ISRs in which it follows. That changes no leader epoch.
func (c *pastCluster) sicken(broker int32) {
	c.each(func(_ *pastTopic, p *pastPartition) {
		if p.Leader != broker && len(p.ISR) > 2 {
			p.ISR = admin.Without(p.ISR, []int32{broker})
		}
	})
}

func (c *pastCluster) kill(broker int32) {
	c.note("down ", broker)
	a := &pastAbsence{broker: broker, at: c.now, isInvisible: true}
	c.each(func(_ *pastTopic, p *pastPartition) {
		a.isInvisible = a.isInvisible && (p.Leader != broker || len(p.Replicas) == 1)
	})
	c.downAt[broker], c.truth = c.now, append(c.truth, a)
}

func (c *pastCluster) stop(broker int32) {
	c.kill(broker)
	c.remove(broker)
}

func (c *pastCluster) start(broker int32) {
	c.note("up ", broker)
	delete(c.downAt, broker)
	for _, a := range c.truth {
		if a.broker == broker && a.back.IsZero() {
			a.back = c.now
		}
	}
	c.each(func(_ *pastTopic, p *pastPartition) {
		if slices.Contains(p.Replicas, broker) && !slices.Contains(p.ISR, broker) {
			p.ISR = append(p.ISR, broker)
		}
	})
}

func (c *pastCluster) elect() {
	c.note("elect")
	c.each(func(_ *pastTopic, p *pastPartition) {
		if p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0]) {
			c.lead(p, p.Replicas[0])
			p.LeaderEpoch++
		}
	})
}

// move gives each partition of a topic its replicas in another order, and their first one as its leader. A single replica
// goes to the next broker.
func (c *pastCluster) move(t *pastTopic) {
	c.note("move ", t.name)
	for _, p := range t.partitions {
		p.Replicas = append(p.Replicas[1:], p.Replicas[0])
		if next := 1 + p.Leader%c.brokers; len(p.Replicas) == 1 {
			p.Replicas, p.ISR = []int32{next}, []int32{next}
			p.LeaderEpoch++
		}
		c.lead(p, p.Replicas[0])
		p.LeaderEpoch++
	}
}

// reader plays the rest of the past, and returns a reader of the present.
func (c *pastCluster) reader() *reader {
	c.pass(time.Since(c.now))
	s := &admin.Snapshot{At: c.now, Looks: admin.Looks{c.now}}
	if c.isKRaft {
		s.Features = []admin.Feature{{Name: "metadata.version", Level: 21}}
	}
	for id := int32(1); id <= c.brokers; id++ {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id, Registered: c.runs(id)})
	}
	for _, t := range c.topics {
		topic := &admin.Topic{Name: t.name, MinISR: 2, HasAppendTime: t.isAppended}
		for _, p := range t.partitions {
			topic.Partitions = append(topic.Partitions, p.Partition)
		}
		s.Topics = append(s.Topics, topic)
	}
	slices.SortFunc(s.Topics, func(a, b *admin.Topic) int { return strings.Compare(a.Name, b.Name) })
	s.Count()
	r := newReader(nil, s)
	r.send = c.answer
	return r
}

func (c *pastCluster) answer(_ context.Context, _ int32, req kmsg.Request) (kmsg.Response, error) {
	c.requests.Add(1)
	if ends, isForEnds := req.(*kmsg.OffsetForLeaderEpochRequest); isForEnds {
		return c.answerEnds(ends), nil
	}

	resp := kmsg.NewPtrListOffsetsResponse()
	for _, asked := range req.(*kmsg.ListOffsetsRequest).Topics {
		t := c.topic(asked.Topic)
		answer := kmsg.ListOffsetsResponseTopic{Topic: t.name}
		for _, q := range asked.Partitions {
			found := t.partitions[q.Partition].search(q.Timestamp)
			if c.hidesEpochs {
				found.LeaderEpoch = t.partitions[q.Partition].LeaderEpoch
			}
			answer.Partitions = append(answer.Partitions, found)
		}
		resp.Topics = append(resp.Topics, answer)
	}
	return resp, nil
}

func (c *pastCluster) topic(name string) *pastTopic {
	return c.topics[slices.IndexFunc(c.topics, func(t *pastTopic) bool { return t.name == name })]
}

func (c *pastCluster) answerEnds(req *kmsg.OffsetForLeaderEpochRequest) kmsg.Response {
	resp := kmsg.NewPtrOffsetForLeaderEpochResponse()
	for _, asked := range req.Topics {
		answer := kmsg.OffsetForLeaderEpochResponseTopic{Topic: asked.Topic}
		for _, q := range asked.Partitions {
			log := c.topic(asked.Topic).partitions[q.Partition].log
			end := sort.Search(len(log), func(i int) bool { return log[i].epoch > q.LeaderEpoch })
			found := kmsg.OffsetForLeaderEpochResponseTopicPartition{Partition: q.Partition, EndOffset: int64(end)}
			answer.Partitions = append(answer.Partitions, found)
		}
		resp.Topics = append(resp.Topics, answer)
	}
	return resp
}

func (p *pastPartition) search(millis int64) kmsg.ListOffsetsResponseTopicPartition {
	found := kmsg.NewListOffsetsResponseTopicPartition()
	found.Partition = p.ID
	i := sort.Search(len(p.log), func(i int) bool { return p.log[i].newest.UnixMilli() >= millis })
	switch {
	case millis == listoffsets.Latest:
		found.Offset = int64(len(p.log))
	case millis == listoffsets.Earliest, millis == listoffsets.EarliestLocal:
		found.Offset, found.Timestamp = 0, -1
	case i < len(p.log):
		found.Offset, found.Timestamp, found.LeaderEpoch = int64(i), p.log[i].at.UnixMilli(), p.log[i].epoch
	}
	return found
}
