package timelines

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const offsetsTopic = "__consumer_offsets"

var topicDefaults = configs{
	"cleanup.policy": "delete", "retention.ms": "604800000", "retention.bytes": "-1", "min.insync.replicas": "1",
	"segment.bytes": "1073741824", "segment.ms": "604800000", "min.cleanable.dirty.ratio": "0.5", "max.message.bytes": "1048588",
}

// topic is a topic with its producer.
type topic struct {
	model      *model
	name       string
	id         int
	configs    configs
	partitions []*partition

	partitionCount, replicaCount, minISR int64
	isLeaderless                         bool

	rates                []float64
	surge, recordBytes   int64
	neighbourBytes       int64
	clock, producerEvery time.Duration
	checkEvery           time.Duration
	transaction          *transaction // nil if none is open

	movesTo               int32
	copyRate, copiedBytes int64
}

type transaction struct {
	id             string // empty if no coordinator knows it
	began, wroteAt time.Duration
	timeout        time.Duration
	isAbandoned    bool
	firsts         []int64 // offsets, by partition
}

type partition struct {
	topic         *topic
	id            int32
	name          string
	leader        int32
	replicas, isr []int32
	abortedUntil  []int64
	epochEnds     []int64

	batches           []batch
	start, end, bytes int64
	newest            batch // with the greatest timestamp
}

type batch struct {
	first, count, bytes int64
	stamp               time.Duration
	isHidden            bool // a marker, or aborted records

	record func() kmsg.Record // in the offsets topic
}

func (m *model) newTopic(name string) *topic {
	t := &topic{model: m, name: name, id: m.nextID(), configs: configs{}, partitionCount: 3, rates: []float64{4}, recordBytes: 100}
	t.surge = 1
	t.replicaCount = min(3, int64(len(m.brokers)))
	if name == offsetsTopic {
		t.rates = []float64{0}
	}
	return t
}

func (t *topic) settings(s settings) configs {
	s.number("partitions", &t.partitionCount, "their number")
	s.number("replicas", &t.replicaCount, "of new partitions; partition 0 begins at broker 1, and so on")
	s.toggle("leaderless", &t.isLeaderless, "the controller elects no leaders")
	s.Func("rate", "records a second in each partition, or a list by partition", t.setRates)
	s.number("surge", &t.surge, "multiplies the rates")
	s.number("size", &t.recordBytes, "the bytes of a record")
	s.number("neighbour", &t.neighbourBytes, "the bytes a second that another group commits to each partition of the offsets topic")
	s.duration("clock", &t.clock, "how far timestamps are ahead")
	s.duration("new-producer-every", &t.producerEvery, "each writes one record")
	s.withNumber("write", t.writeEverywhere, "writes so many records to each partition")
	s.withNumber("write-large", func(bytes int64) { t.partitions[0].add(batch{count: 1, bytes: bytes}) }, "one record in partition 0")
	s.withNumber("loses", t.lose, "new leaders lack so many of the last records")
	s.action("empty-disk", func() { t.partitions[0].empty() }, "the leader of partition 0 returns without its log")
	s.action("restart", func() { t.partitions[0].elect(t.partitions[0].leader) }, "it returns with its log")
	s.withNumber("keep", t.keep, "deletes all but so many offsets of each partition")
	s.withNumber("move-to", t.beginMove, "adds a replica on a broker")
	s.number("copy-rate", &t.copyRate, "the bytes a second of that move")
	s.withList("begin", t.begin, "opens a transaction with an id; with none, no coordinator knows it")
	s.action("abandon", func() { t.transaction.isAbandoned = true }, "its producer dies, and others keep writing")
	s.action("short-timeout", func() { t.transaction.timeout = time.Minute }, "its timeout is 1 minute instead of 15")
	s.action("commit", func() { t.endTransaction(false) }, "ends the transaction")
	s.duration("retention-check", &t.checkEvery, "the time between two checks of its retention")
	s.action("abort", func() { t.endTransaction(true) }, "ends the transaction")
	s.action("compact", t.compact, "removes most records")
	s.action("delete", func() { delete(t.model.topics, t.name) }, "also deletes its committed offsets")
	return t.configs
}

func (t *topic) setRates(list string) error {
	t.rates = nil
	for word := range strings.SplitSeq(list, ",") {
		rate, err := strconv.ParseFloat(word, 64)
		if err != nil {
			return err
		}
		t.rates = append(t.rates, rate)
	}
	return nil
}

func (t *topic) config(name string) string { return cmp.Or(t.configs[name], topicDefaults[name]) }

func (t *topic) numericConfig(name string) int64 {
	n, err := strconv.ParseInt(t.config(name), 10, 64)
	if err != nil {
		t.model.t.Errorf("%s of %s: %v", name, t.name, err)
	}
	return n
}

// settle applies changed settings of the topic and the brokers.
func (t *topic) settle() {
	for id := int64(len(t.partitions)); id < t.partitionCount; id++ {
		p := &partition{topic: t, id: int32(id), name: fmt.Sprint(t.name, "/", id)}
		for i := range t.replicaCount {
			p.replicas = append(p.replicas, int32((id+i)%int64(len(t.model.brokers))+1))
		}
		p.leader = p.replicas[0]
		t.partitions = append(t.partitions, p)
	}
	t.minISR = t.numericConfig("min.insync.replicas")
	if !t.model.isOld {
		t.minISR = min(t.minISR, t.replicaCount)
	}
	for _, p := range t.partitions {
		p.settle()
	}
}

func (t *topic) pass(step time.Duration) {
	const retentionEvery = 10 * time.Second
	for i, p := range t.partitions {
		p.write(t.surge * t.model.share(t.rates[i%len(t.rates)], step))
		p.storeNeighbour()
		if t.model.now%cmp.Or(t.checkEvery, retentionEvery) == 0 && t.config("cleanup.policy") == "delete" {
			p.applyRetention()
		}
	}
	t.copiedBytes += t.model.share(float64(t.copyRate), step)
}

func (t *topic) writeEverywhere(count int64) {
	const batchRecords = 100
	t.settle()
	for _, p := range t.partitions {
		for left := count; left > 0; left -= batchRecords {
			p.write(min(left, batchRecords))
		}
	}
}

func (t *topic) lose(count int64) {
	for _, p := range t.partitions {
		kept := p.find(p.end - count)
		for _, b := range p.batches[kept:] {
			p.end -= b.count
			p.bytes -= b.bytes
		}
		p.batches = p.batches[:kept]
		p.elect(p.leader)
	}
}

func (t *topic) keep(count int64) {
	for _, p := range t.partitions {
		p.deleteWhile(func(b batch) bool { return b.first+b.count <= p.end-count })
	}
}

func (t *topic) beginMove(to int64) {
	t.movesTo = int32(to)
	for _, p := range t.partitions {
		p.replicas = append(p.replicas, t.movesTo)
	}
}

func (t *topic) begin(id []string) {
	t.settle()
	t.transaction = &transaction{id: strings.Join(id, ""), began: t.model.now, timeout: 15 * time.Minute}
	for _, p := range t.partitions {
		t.transaction.firsts = append(t.transaction.firsts, p.end)
		p.write(1)
	}
}

func (t *topic) endTransaction(aborts bool) {
	if t.transaction == nil {
		return
	}
	for _, p := range t.partitions {
		for i := p.find(p.stable()); i < len(p.batches); i++ {
			p.batches[i].isHidden = aborts
		}
		if aborts {
			p.abortedUntil = append(p.abortedUntil, p.end)
		}
		p.add(batch{count: 1, isHidden: true})
	}
	t.transaction = nil
}

func (p *partition) write(count int64) {
	if count == 0 || !p.isWritable() {
		return
	}
	p.add(batch{count: count, bytes: count * p.topic.recordBytes})
	if open := p.topic.transaction; open != nil && !open.isAbandoned {
		open.wroteAt = p.topic.model.now
	}
}

func (p *partition) add(b batch) {
	b.first = p.end
	b.stamp = p.topic.model.now + p.topic.clock
	if len(p.batches) == 0 || b.stamp >= p.newest.stamp {
		p.newest = b
	}
	p.batches = append(p.batches, b)
	p.end += b.count
	p.bytes += b.bytes
}

func (p *partition) empty() {
	p.batches = nil
	p.start, p.end, p.bytes = 0, 0, 0
	p.elect(p.leader)
}

func (p *partition) startEpoch() int32 {
	later, _ := slices.BinarySearch(p.epochEnds, p.start+1)
	return int32(later)
}

func (p *partition) applyRetention() {
	ms := p.topic.numericConfig("retention.ms")
	bytes := p.topic.numericConfig("retention.bytes")
	p.deleteWhile(func(b batch) bool { return ms >= 0 && (p.topic.model.now-b.stamp).Milliseconds() > ms })
	p.deleteWhile(func(batch) bool { return bytes >= 0 && p.bytes > bytes })
}

func (p *partition) deleteWhile(isDue func(batch) bool) {
	for len(p.batches) > 0 && isDue(p.batches[0]) {
		p.start += p.batches[0].count
		p.bytes -= p.batches[0].bytes
		p.batches = p.batches[1:]
	}
}

// find returns the index of the batch with an offset, or of the next one.
func (p *partition) find(offset int64) int {
	return sort.Search(len(p.batches), func(i int) bool { return p.batches[i].first+p.batches[i].count > offset })
}

// stable returns the last stable offset.
func (p *partition) stable() int64 {
	if open := p.topic.transaction; open != nil {
		return open.firsts[p.id]
	}
	return p.end
}

// endAt returns the end that the log had at a time.
func (p *partition) endAt(at time.Duration) int64 {
	for _, b := range slices.Backward(p.batches) {
		if b.stamp <= at {
			return b.first + b.count
		}
	}
	return p.start
}
