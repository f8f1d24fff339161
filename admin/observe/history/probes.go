package history

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Probe is a look at the headers of the batches behind an offset. It finds the time of the next record, and lag that
// consists of transaction markers only. One Fetch request for each leader serves all probes that are due.
type Probe struct {
	State  admin.NextState // NextNone: there is no record before offset
	Offset int64           // of the record, or where the search continues
	Dated  time.Time       // the timestamp of the record, zero if it has none
	at     time.Time       // of the last answer
	used   time.Time       // when a group last needed it
	Bytes  int32           // to request next; a broker sends nothing if the first batch is larger

	notBefore time.Time // of the next request

	Size       int64    // see [admin.Next.Bytes]
	IsCut      bool     // the broker has sent only a part of the record's batch
	isRecorded bool     // the result comes from an earlier reading, and compaction may have removed the record since
	age        AgeClass // while the record is unknown
}

// The limits of probes.
const (
	ProbeBytes    = 4 << 10
	MaxProbeBytes = 512 << 10        // in one request; a broker sends the first batch even if it is larger
	probeAfter    = 10 * time.Second // without a commit
	sampleEvery   = 15 * time.Second // for a group that moves through old records
	sampleKept    = time.Minute
	refusalKept   = 10 * time.Minute // each refusal may cause a line in the broker's log
)

// next returns the result for a partition that ends at end. p may be nil.
func (p *Probe) next(end int64) admin.Next {
	if p == nil || p.State == admin.NextNone && p.Offset < end {
		return admin.Next{}
	}
	return admin.Next{State: p.State, Offset: p.Offset, Bytes: p.Size}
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

// Search is a probe in a request.
type Search struct {
	admin.Position
	Group   string
	TopicID string
	From    int64
	Bytes   int32
	waited  time.Time // since its last answer
	Rank    int       // the lowest is sent first

	IsRemote  bool     // see [admin.Storage]
	IsForSize bool     // the record is known, except for its size
	Later     []Search // in the same partition; the response may cover them, too
}

// The ranks of searches.
const (
	RankMayBeStuck = iota
	RankHasMembers
	RankStoppedThisHour
	RankHasNoMembers
	RankKeepsUp
	RankStoppedLongAgo
	RankIsKnown
)

// ProbesDue returns the probes to send, by leader.
func (h *Groups) ProbesDue(now time.Time) map[int32][]Search {
	due := h.OpenSearches(now)
	for leader, all := range due {
		h.searchCounts[leader] = len(all)
		due[leader] = Affordable(all, MaxProbeBytes)
	}
	return due
}

// OpenSearches returns all searches that are due, by leader.
func (h *Groups) OpenSearches(now time.Time) map[int32][]Search {
	due := map[int32][]Search{}
	if h.backlog.Forbidden {
		return due
	}
	for _, g := range h.cluster.Groups {
		for i := range g.Partitions {
			row := &g.Partitions[i]
			p := h.cluster.Partition(row.At())
			if !hasUnread(row, p) {
				continue
			}
			if s, ok := h.backlog.searchFor(g, row, p, now); ok {
				expected := max(h.searchCounts[p.Leader]-len(due[p.Leader]), 0)
				due[p.Leader] = append(slices.Grow(due[p.Leader], expected), s)
			}
		}
	}
	maps.DeleteFunc(h.backlog.Probes, func(_ admin.Position, p *Probe) bool { return p.used.Before(now) })
	maps.DeleteFunc(h.backlog.samples, func(_ sampled, s sample) bool { return now.Sub(s.at) > time.Hour })
	return due
}

// searchFor returns the search for the next record of a group in a partition, and reports whether it is due.
func (h *Backlog) searchFor(g *KnownGroup, row *admin.GroupLag, p *admin.Partition, now time.Time) (Search, bool) {
	at := admin.Position{TopicPartition: row.At(), Offset: max(row.Committed, p.Start)}
	sampledAt := h.samples[sampled{g.ID, at.TopicPartition}].at
	known := h.Probes[at]
	if known == nil {
		if !h.needsProbe(row, now.Sub(sampledAt), now) {
			return Search{}, false
		}
		known = &Probe{Offset: at.Offset, Bytes: ProbeBytes, at: sampledAt}
		h.Probes[at] = known
	}
	known.used = now
	isForSize := known.IsCut && !p.Storage.Remote && h.mayBlock(g, row, known, now)
	isComplete := known.State == admin.NextFound && !known.isRecorded && !isForSize
	switch {
	case isComplete, known.State == admin.NextNone && known.Offset >= p.End, now.Before(known.notBefore):
		return Search{}, false
	case now.Sub(h.refused[at.Topic]) < refusalKept:
		known.State = admin.NextHidden
		return Search{}, false
	case known.State == admin.NextBlocked && h.cluster.Observed.IsZero():
		return Search{}, false
	}
	s := Search{
		Position: at, Group: g.ID, TopicID: h.cluster.Topics[at.Topic].ID,
		From: max(known.Offset, p.Start), Bytes: known.Bytes, waited: known.at, IsRemote: p.Storage.Remote,
		Rank: rankOf(g, row, known), IsForSize: isForSize,
	}
	return s, true
}

// mayBlock reports whether a record is so old that the members of a group may be unable to process it.
func (h *Backlog) mayBlock(g *KnownGroup, row *admin.GroupLag, record *Probe, now time.Time) bool {
	if len(g.Members) == 0 {
		return false
	}
	if h.cluster.Observed.IsZero() {
		return now.Sub(record.Dated) >= admin.TrendOver
	}
	return row.Trend.Held >= max(admin.TrendOver, row.Trend.Longest)
}

func rankOf(g *KnownGroup, row *admin.GroupLag, known *Probe) int {
	isEmpty := len(g.Members) == 0
	switch {
	case known.isRecorded && (isEmpty || known.Size > 0):
		return RankIsKnown
	case known.age == SecondsOld:
		return RankKeepsUp
	case isEmpty && known.age == MinutesOld:
		return RankStoppedThisHour
	case isEmpty && known.age == DaysOld:
		return RankStoppedLongAgo
	case isEmpty:
		return RankHasNoMembers
	case row.Trend.Held < max(QuarterMinute, row.Trend.Longest) || known.State == admin.NextBlocked:
		return RankHasMembers
	}
	return RankMayBeStuck
}

// needsProbe reports whether the readings of a partition's end say too little about a group's next record.
func (h *Backlog) needsProbe(row *admin.GroupLag, sinceSample time.Duration, now time.Time) bool {
	if h.cluster.Observed.IsZero() || now.Sub(row.Since) >= probeAfter {
		return true
	}
	if row.Backlog.Estimated || row.Backlog.Shift != 0 || row.BehindMS < 0 {
		return sinceSample >= sampleEvery
	}
	return row.Delay() >= admin.TrendOver && sinceSample >= sampleKept/2 // retention goes by the timestamp
}

// ByUrgency orders searches by their rank, and then those first that have waited longest.
func ByUrgency(a, b Search) int {
	return cmp.Or(a.Rank-b.Rank, a.waited.Compare(b.waited), cmp.Compare(a.Offset, b.Offset))
}

// Affordable returns the most urgent searches for one request, which can name a partition only once.
func Affordable(all []Search, bytes int32) (some []Search) {
	slices.SortFunc(all, ByUrgency)
	named := map[admin.TopicPartition]int{}
	for i, s := range all {
		if i == 0 { // a broker sends the first batch of a request whole, whatever the limit
			s.Bytes = min(s.Bytes, bytes/2)
		}
		at, isNamed := named[s.TopicPartition]
		switch {
		case isNamed && s.From > some[at].From:
			some[at].Later = append(some[at].Later, s)
		case !isNamed && s.Bytes <= bytes:
			named[s.TopicPartition] = len(some)
			some = append(some, s)
			bytes -= s.Bytes
		}
	}
	return some
}

func (h *Backlog) ApplyProbes(searches []Search, results map[admin.Position]Probe, at time.Time) {
	for _, s := range searches {
		known := h.Probes[s.Position]
		if known == nil {
			continue
		}
		result, isAnswered := results[s.Position]
		switch {
		case !isAnswered:
		case known.State == admin.NextFound && result.State == admin.NextUnknown:
			known.Bytes = max(known.Bytes, result.Bytes)
		default:
			result.used = known.used
			result.age = known.age
			*known = result
		}
		known.at = at
		h.noteProbe(sampled{s.Group, s.TopicPartition}, known)
	}
}

// noteProbe keeps what a probe shows about later positions.
func (h *Backlog) noteProbe(at sampled, p *Probe) {
	if p.State == admin.NextHidden {
		h.refused[at.Topic] = p.at
	}
	if times := h.Find(at.TopicPartition); times != nil && !p.Dated.IsZero() {
		times.NoteTimestamp(p.Offset, p.Dated)
		h.samples[at] = sample{offset: p.Offset, dated: p.Dated, at: p.at}
	}
}
