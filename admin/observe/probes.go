package observe

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// probe is a look at the headers of the batches behind an offset. It finds the time of the next record, and lag that
// consists of transaction markers only. One Fetch request for each leader serves all probes that are due.
type probe struct {
	state  admin.NextState // NextNone: there is no record before offset
	offset int64           // of the record, or where the search continues
	dated  time.Time       // the timestamp of the record, zero if it has none
	at     time.Time       // of the last answer
	used   time.Time       // when a group last needed it
	bytes  int32           // to request next; a broker sends nothing if the first batch is larger

	notBefore time.Time // of the next request
}

// The limits of probes.
const (
	probeBytes     = 4 << 10
	mostProbeBytes = 512 << 10 // in one request; a broker sends the first batch even if it is larger
	probesEvery    = 3 * time.Second
	probeAfter     = 10 * time.Second // without a commit
	sampleEvery    = 15 * time.Second // for a group that moves through old records
	sampleKept     = time.Minute
	refusalKept    = 10 * time.Minute // each refusal may cause a line in the broker's log
)

// next returns the result for a partition that ends at end. p may be nil.
func (p *probe) next(end int64) admin.Next {
	if p == nil || p.state == admin.NextNone && p.offset < end {
		return admin.Next{}
	}
	return admin.Next{State: p.state, Offset: p.offset}
}

// sample is the record at a group's last probe in a partition.
type sample struct {
	offset int64
	dated  time.Time
	at     time.Time
}

// sampled identifies a sample.
type sampled struct {
	group string
	admin.TopicPartition
}

// search is a probe in a request.
type search struct {
	admin.Position
	group   string
	topicID string
	from    int64
	bytes   int32
	waited  time.Time // since its last answer
	rank    int       // the lowest is sent first

	isRemote bool // see [admin.Storage]
}

// The ranks of searches.
const (
	mayBeStuck = iota
	hasMembers
	hasNoMembers
)

// probesDue returns the probes to send, by leader.
func (h *groupHistory) probesDue(now time.Time) map[int32][]search {
	due := map[int32][]search{}
	if h.backlog.forbidden {
		return due
	}
	for _, g := range h.cluster.groups {
		for i := range g.Partitions {
			row := &g.Partitions[i]
			p := h.cluster.partition(row.At())
			if !hasUnread(row, p) {
				continue
			}
			if s, ok := h.backlog.searchFor(g, row, p, now); ok {
				due[p.Leader] = append(due[p.Leader], s)
			}
		}
	}
	maps.DeleteFunc(h.backlog.probes, func(_ admin.Position, p *probe) bool { return p.used.Before(now) })
	maps.DeleteFunc(h.backlog.samples, func(_ sampled, s sample) bool { return now.Sub(s.at) > time.Hour })
	for leader, all := range due {
		due[leader] = affordable(all, mostProbeBytes)
	}
	return due
}

// searchFor returns the search for the next record of a group in a partition, and reports whether it is due.
func (h *backlogHistory) searchFor(g *knownGroup, row *admin.GroupLag, p *admin.Partition, now time.Time) (search, bool) {
	at := admin.Position{TopicPartition: row.At(), Offset: max(row.Committed, p.Start)}
	sampledAt := h.samples[sampled{g.ID, at.TopicPartition}].at
	known := h.probes[at]
	if known == nil {
		if !h.needsProbe(row, now.Sub(sampledAt), now) {
			return search{}, false
		}
		known = &probe{offset: at.Offset, bytes: probeBytes, at: sampledAt}
		h.probes[at] = known
	}
	known.used = now
	switch {
	case known.state == admin.NextFound, known.state == admin.NextNone && known.offset >= p.End, now.Before(known.notBefore):
		return search{}, false
	case now.Sub(h.refused[at.Topic]) < refusalKept:
		known.state = admin.NextHidden
		return search{}, false
	case known.state == admin.NextBlocked && h.cluster.observed.IsZero():
		return search{}, false
	}
	s := search{
		Position: at, group: g.ID, topicID: h.cluster.topics[at.Topic].ID,
		from: max(known.offset, p.Start), bytes: known.bytes, waited: known.at, isRemote: p.Storage.Remote,
	}
	switch {
	case len(g.Members) == 0:
		s.rank = hasNoMembers
	case row.Trend.Held < max(quarter, row.Trend.Longest) || known.state == admin.NextBlocked:
		s.rank = hasMembers
	}
	return s, true
}

// needsProbe reports whether the readings of a partition's end say too little about a group's next record.
func (h *backlogHistory) needsProbe(row *admin.GroupLag, sinceSample time.Duration, now time.Time) bool {
	if h.cluster.observed.IsZero() || now.Sub(row.Since) >= probeAfter {
		return true
	}
	if row.Backlog.Estimated || row.Backlog.Shift != 0 || row.BehindMS < 0 {
		return sinceSample >= sampleEvery
	}
	return row.Delay() >= admin.TrendOver && sinceSample >= sampleKept/2 // retention goes by the timestamp
}

// byUrgency orders searches by their rank, and then those first that have waited longest.
func byUrgency(a, b search) int {
	return cmp.Or(a.rank-b.rank, a.waited.Compare(b.waited), cmp.Compare(a.Offset, b.Offset))
}

// affordable returns the most urgent searches for one request, which can name a partition only once.
func affordable(all []search, bytes int32) (some []search) {
	slices.SortFunc(all, byUrgency)
	named := map[admin.TopicPartition]bool{}
	for i, s := range all {
		if i == 0 { // a broker sends the first batch of a request whole, whatever the limit
			s.bytes = min(s.bytes, bytes/2)
		}
		if s.bytes <= bytes && !named[s.TopicPartition] {
			some = append(some, s)
			bytes -= s.bytes
			named[s.TopicPartition] = true
		}
	}
	return some
}

// fetchHeads requests the first batches of each search from a leader, and calls found for each answer.
func fetchHeads(ctx context.Context, c *kclient.Client, leader int32, searches []search, committed bool, found func(search, *kmsg.FetchResponseTopicPartition)) {
	req := kmsg.NewPtrFetchRequest()
	req.ReplicaID, req.MaxBytes, req.SessionEpoch = -1, mostProbeBytes, -1
	if committed {
		req.IsolationLevel = 1
	}
	if slices.ContainsFunc(searches, func(s search) bool { return s.isRemote }) {
		req.MaxWaitMillis = remoteWaitMillis
	}
	asked, names := map[admin.TopicPartition]search{}, map[[16]byte]string{}
	for _, s := range searches {
		i := slices.IndexFunc(req.Topics, func(t kmsg.FetchRequestTopic) bool { return t.Topic == s.Topic })
		if i < 0 {
			t := kmsg.NewFetchRequestTopic()
			id, _ := base64.RawURLEncoding.DecodeString(s.topicID) // brokers without ids use the name
			t.Topic = s.Topic
			copy(t.TopicID[:], id)
			i, req.Topics, names[t.TopicID] = len(req.Topics), append(req.Topics, t), s.Topic
		}
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = s.Partition, s.from, s.bytes
		req.Topics[i].Partitions, asked[s.TopicPartition] = append(req.Topics[i].Partitions, p), s
	}
	resp, err := c.Ask(ctx, c.Addr(leader), req)
	if err != nil { // the rounds report a broker that does not answer
		return
	}
	for _, t := range resp.(*kmsg.FetchResponse).Topics {
		for i := range t.Partitions {
			if s, ok := asked[admin.TopicPartition{Topic: cmp.Or(t.Topic, names[t.TopicID]), Partition: t.Partitions[i].Partition}]; ok {
				found(s, &t.Partitions[i])
			}
		}
	}
}

// readProbes sends the probes of one leader, and returns the size of the records that it got.
func readProbes(ctx context.Context, c *kclient.Client, leader int32, searches []search, post func(func(*world))) (fetched int) {
	results := map[admin.Position]probe{}
	fetchHeads(ctx, c, leader, searches, true, func(s search, sent *kmsg.FetchResponseTopicPartition) {
		results[s.Position] = probeOf(s, sent)
		fetched += len(sent.RecordBatches)
	})
	at := time.Now()
	post(func(w *world) {
		for _, s := range searches {
			known := w.backlog.probes[s.Position]
			if known == nil {
				continue
			}
			if result, ok := results[s.Position]; ok {
				result.used = known.used
				*known = result
			}
			known.at = at
			w.backlog.noteProbe(sampled{s.group, s.TopicPartition}, known)
		}
		w.backlog.postponeFruitless(searches, results, at)
	})
	return fetched
}

// noteProbe keeps what a probe shows about later positions.
func (h *backlogHistory) noteProbe(at sampled, p *probe) {
	if p.state == admin.NextHidden {
		h.refused[at.Topic] = p.at
	}
	if times := h.find(at.TopicPartition); times != nil && !p.dated.IsZero() {
		times.noteTimestamp(p.offset, p.dated)
		h.samples[at] = sample{offset: p.offset, dated: p.dated, at: p.at}
	}
}

// probeOf evaluates the answer to a search.
func probeOf(s search, sent *kmsg.FetchResponseTopicPartition) probe {
	p := probe{offset: s.from, bytes: s.bytes}
	if err := kerr.ErrorForCode(sent.ErrorCode); err != nil {
		if !kerr.IsRetriable(err) && sent.ErrorCode != kerr.OffsetOutOfRange.Code {
			p.state = admin.NextHidden
		}
		return p
	}
	var found bool
	switch p.offset, p.dated, found = firstRecord(sent, s.from); {
	case found:
		p.state = admin.NextFound
	case p.offset >= sent.HighWatermark:
		p.state = admin.NextNone
	case sent.LastStableOffset >= 0 && p.offset >= sent.LastStableOffset:
		p.state = admin.NextBlocked
	default:
		p.bytes = min(8*s.bytes, mostProbeBytes)
	}
	return p
}

// The header of a record batch. Messages of older formats share the fields up to the format.
const (
	lengthAt      = 8
	lengthEnd     = 12
	formatAt      = 16
	messageTimeAt = 18 // format 1
	attributesAt  = 21
	lastDeltaAt   = 23
	maxTimeAt     = 35
	producerAt    = 43
	countAt       = 57
	headerEnd     = 61

	transactionalBatch = 1 << 4
	controlBatch       = 1 << 5
)

// firstRecord returns the first offset from a given one that a consumer would receive, and the time of its batch. If
// the batches have none, it returns the offset after them.
func firstRecord(sent *kmsg.FetchResponseTopicPartition, from int64) (offset int64, dated time.Time, found bool) {
	data, aborted := sent.RecordBatches, slices.Clone(sent.AbortedTransactions)
	number := func(at int) int64 { return int64(binary.BigEndian.Uint64(data[at:])) }
	date := func(at int) (t time.Time) {
		if ms := number(at); ms > 0 && ms < 1<<42 {
			t = time.UnixMilli(ms)
		}
		return t
	}
	for len(data) >= messageTimeAt+8 {
		switch data[formatAt] {
		case 0:
			return from, dated, true
		case 1:
			return from, date(messageTimeAt), true
		}
		size := lengthEnd + int64(int32(binary.BigEndian.Uint32(data[lengthAt:])))
		if len(data) < headerEnd || size < headerEnd {
			break
		}
		first, attributes, producer := number(0), binary.BigEndian.Uint16(data[attributesAt:]), number(producerAt)
		end := first + int64(int32(binary.BigEndian.Uint32(data[lastDeltaAt:]))) + 1
		ofAborted := func(a kmsg.FetchResponseTopicPartitionAbortedTransaction) bool {
			return a.ProducerID == producer && a.FirstOffset <= first
		}
		switch {
		case attributes&controlBatch != 0:
			aborted = slices.DeleteFunc(aborted, ofAborted)
		case end <= from, binary.BigEndian.Uint32(data[countAt:]) == 0:
		case attributes&transactionalBatch == 0 || !slices.ContainsFunc(aborted, ofAborted):
			return max(from, first), date(maxTimeAt), true
		}
		from, data = max(from, end), data[min(size, int64(len(data))):]
	}
	return from, dated, false
}
