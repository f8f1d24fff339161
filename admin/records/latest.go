package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/internal/human"
)

// latestLimit is the memory for the latest records of all keys, in bytes.
const latestLimit = 128_000_000

type topicKey struct{ topic, key string }

// latestRecords keeps the last record of each key, if that one matches the filters and is no tombstone.
type latestRecords struct {
	spec Spec
	// byKey has a record for each partition of a key, oldest first, because a tombstone deletes the key only in its own partition.
	// A record without a value represents one that does not match. It hides the older ones.
	byKey    map[topicKey][]*match
	room     int // bytes
	keyless  int
	selector *selector
}

func (l *latestRecords) add(r Record) error {
	if r.Key == nil {
		l.keyless++
		return nil
	}
	key := topicKey{r.Topic, string(r.Key)}
	kept := l.byKey[key]
	if i := slices.IndexFunc(kept, func(m *match) bool { return m.Partition == r.Partition }); i >= 0 {
		l.room += kept[i].weight() + len(key.key)
		kept = slices.Delete(kept, i, i+1)
	}
	var latest *match
	switch {
	case r.Value == nil:
		l.selector.skipped.add(&r)
	case l.selector.selects(&r):
		r.cut(l.spec.Most)
		latest = &match{at: r.Time, Record: r}
	case len(kept) > 0:
		latest = &match{Record: Record{Partition: r.Partition}}
	}
	if latest != nil {
		kept = append(kept, latest)
		l.room -= latest.weight() + len(key.key)
	}
	if l.byKey[key] = kept; len(kept) == 0 {
		delete(l.byKey, key)
	}
	if l.room < 0 {
		const text = "stopped after %s, whose latest values need more than %s: add a filter, or read one partition"
		return fmt.Errorf(text, human.Plural(len(l.byKey), "key"), human.Bytes(latestLimit))
	}
	return l.selector.check()
}

// matches returns the latest record of each key, oldest first.
func (l *latestRecords) matches() (all []*match) {
	for _, kept := range l.byKey {
		if latest := kept[len(kept)-1]; latest.Value != nil {
			all = append(all, latest)
		}
	}
	slices.SortFunc(all, (*match).compare)
	return all
}

// eachLatest is [Tail.Each] for [Spec.Latest].
func (t *Tail) eachLatest(ctx context.Context, f func(Record) error) error {
	kept := latestRecords{spec: t.spec, byKey: map[topicKey][]*match{}, room: latestLimit}
	var doubts []string
	kept.selector = newSelector(t.spec.Filters, func(problem string) { doubts = append(doubts, problem) })
	all := *t
	all.spec = Spec{
		Topic: t.spec.Topic, Topics: t.spec.Topics, AllTopics: t.spec.AllTopics, Partitions: t.spec.Partitions,
		Start: t.spec.Start, Since: t.spec.Since, Until: t.spec.Until, Decoder: t.spec.Decoder, Most: max(t.spec.Most, filterBytes),
		Committed: true, AwaitsTransactions: t.spec.AwaitsTransactions,
		MaxNewer: t.spec.MaxNewer, DescribeThrottle: t.spec.DescribeThrottle,
	}
	var last Progress
	all.Seen = func(p Progress) {
		if last = p; t.Seen != nil {
			t.Seen(p)
		}
	}
	ended := all.Each(ctx, kept.add)
	if _, isOpen := errors.AsType[OpenTransaction](ended); ended != nil && !isOpen {
		return ended
	}
	if t.Seen != nil {
		t.Seen(Progress{Live: true, Skipped: kept.selector.skipped, damagedBatches: last.damagedBatches, GuessedEnd: last.GuessedEnd})
	}
	if kept.keyless > 0 && t.Lost != nil {
		t.Lost("left out " + human.Plural(kept.keyless, "record") + " without a key")
	}
	if len(doubts) > 0 && t.Lost != nil {
		t.Lost(strings.Join(doubts, "; "))
	}
	for i, m := range kept.matches() {
		if err := f(m.Record); err != nil || i+1 == t.spec.Max {
			return cmp.Or(err, ended)
		}
	}
	return ended
}

// runLatest is [Tail.Run] for [Spec.Latest]. Its only batch has the newest records.
func (t *Tail) runLatest(ctx context.Context) error {
	var b Batch
	var problem string
	t.Seen = func(p Progress) { b.Progress = p }
	t.Lost = func(text string) { problem = text }
	err := t.eachLatest(ctx, func(r Record) error {
		b.Records = append(b.Records, r)
		return nil
	})
	if open, isOpen := errors.AsType[OpenTransaction](err); isOpen {
		problem = open.Error()
	} else if err != nil {
		return err
	}
	b.Missed = int64(max(len(b.Records)-t.spec.Buffer, 0))
	b.Records = slices.Clone(b.Records[b.Missed:])
	b.Problem = problem
	b.At = time.Now()
	t.batches <- b
	return nil
}
