package lookback

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/records"
)

// LastEntry is the newest commit or change of the members that the offsets topic has for a group.
type LastEntry struct {
	At time.Time
	// IsExact is false if parts of the log were not read. They may have later entries, but these have changed no offset.
	IsExact bool
}

// ReadLastEntries dates groups that ended at any time. Groups without evidence are missing, and err is one of the reasons.
//
// Compaction keeps the last commit of each partition, so a small log is read whole. In a large one, an old commit is in the compacted
// beginning, or near the time of the group's oldest unread record. These places are read within the budget of a [Read].
func ReadLastEntries(ctx context.Context, c *kclient.Client, s *admin.Snapshot, groups []*admin.Group) (map[string]LastEntry, error) {
	r := newReader(c, s)
	ctx, cancel := context.WithTimeout(ctx, 2*stepTimeout)
	defer cancel()
	t, err := r.offsetsTopic(ctx)
	if err != nil {
		return nil, err
	}

	searches := map[int32]*entrySearch{}
	for _, g := range groups {
		id := admin.OffsetsPartition(g.ID, len(t.Partitions))
		if searches[id] == nil {
			at := admin.TopicPartition{Topic: OffsetsTopic, Partition: id}
			searches[id] = &entrySearch{walk: walk{TopicPartition: at, topicID: t.ID}, traces: map[string]*trace{}}
		}
		searches[id].traces[g.ID] = &trace{group: g, commits: map[admin.TopicPartition]Entry{}}
	}
	led := map[int32][]*entrySearch{}
	for id, search := range searches {
		search.budget = min(mostLogBytes, mostBytes/len(searches))
		led[t.Partitions[id].Leader] = append(led[t.Partitions[id].Leader], search)
	}
	eachBroker(led, func(broker int32, all []*entrySearch) {
		kclient.Together(ctx, all, func(ctx context.Context, search *entrySearch) { search.err = search.run(ctx, r, broker) })
	})

	found := map[string]LastEntry{}
	for _, search := range searches {
		err = cmp.Or(err, search.err)
		for id, trace := range search.traces {
			if trace.isConfirmed() {
				found[id] = LastEntry{At: trace.last, IsExact: search.isWhole}
			}
		}
	}
	return found, err
}

// trace has the newest entries of a group in the parts that were read.
type trace struct {
	group   *admin.Group
	last    time.Time
	commits map[admin.TopicPartition]Entry
}

func (t *trace) add(e Entry) {
	if e.At.After(t.last) && !e.isDeletion() { // the broker deletes expired offsets on its own
		t.last = e.At
	}
	if e.Kind == Commit && !e.At.Before(t.commits[e.TopicPartition].At) {
		t.commits[e.TopicPartition] = e
	}
}

// isConfirmed reports whether the entries have all present offsets of the group.
func (t *trace) isConfirmed() bool {
	return !t.last.IsZero() && !slices.ContainsFunc(t.group.Partitions, func(p admin.GroupLag) bool {
		e, isFound := t.commits[p.At()]
		return p.Committed >= 0 && (!isFound || e.Offset != p.Committed)
	})
}

// entrySearch reads parts of one partition of the offsets topic.
type entrySearch struct {
	walk
	traces  map[string]*trace
	end     int64
	isWhole bool
	err     error
}

func (s *entrySearch) run(ctx context.Context, r *reader, broker int32) error {
	const nearBytes, commitsWithin = 64 << 10, 10 * time.Second
	if !r.cluster.Serves(broker) {
		return errNoLeader
	}
	var err error
	if s.end, err = s.offsetAt(ctx, r, broker, listoffsets.Latest); err != nil {
		return err
	}
	if s.isWhole, err = s.scan(ctx, r, broker, listoffsets.Earliest, s.budget/2); err != nil || s.isWhole {
		return err
	}

	for _, id := range slices.Sorted(maps.Keys(s.traces)) {
		t := s.traces[id]
		if waited := t.group.LongestWait(); waited > 0 && s.budget >= nearBytes && !t.isConfirmed() {
			if _, err := s.scan(ctx, r, broker, t.group.At.Add(-waited-commitsWithin).UnixMilli(), nearBytes); err != nil {
				return err
			}
		}
	}
	return nil
}

// offsetAt returns the end of the log for a time after its last record.
func (s *entrySearch) offsetAt(ctx context.Context, r *reader, broker int32, at int64) (int64, error) {
	query := listoffsets.Query{Partitions: slices.Values([]admin.TopicPartition{s.TopicPartition}), Time: at, Committed: true}
	answers, err := r.list(ctx, broker, query)
	found, isAnswered := answers[s.TopicPartition]
	switch {
	case !isAnswered:
		return 0, cmp.Or(err, errNoLeader)
	case found.Offset < 0:
		return s.end, nil
	}
	return found.Offset, nil
}

// scan reads some bytes from a time on, and reports whether they reach the end of the log.
func (s *entrySearch) scan(ctx context.Context, r *reader, broker int32, at int64, bytes int) (bool, error) {
	next, err := s.offsetAt(ctx, r, broker, at)
	for reserve := s.budget - bytes; err == nil && next < s.end && s.budget > reserve; {
		var sent *kmsg.FetchResponseTopicPartition
		if sent, err = r.fetch(ctx, broker, &s.walk, next, s.budget-reserve); err == nil {
			next, err = s.take(sent, next)
		}
	}
	return err == nil && next >= s.end, err
}

// take processes a response, and returns the next offset. It advances, or fails.
func (s *entrySearch) take(sent *kmsg.FetchResponseTopicPartition, from int64) (int64, error) {
	unpacked := 0
	next, err := records.EachCommitted(OffsetsTopic, sent, from, mostLogBytes, func(record records.Record) error {
		if unpacked += 1 + len(record.Key) + len(record.Value); unpacked > mostUnpacked {
			return errBudget
		}
		t := s.traces[groupOf(record.Key)]
		if t == nil {
			return nil
		}
		e, err := decode(record.Key, record.Value)
		if e.At = record.Time; e.Kind != 0 {
			t.add(e)
		}
		return err
	})
	if err == nil && next <= from {
		err = errNothingSent
	}
	return next, err
}
