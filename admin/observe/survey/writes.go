package survey

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/human"
)

// mostDated limits the partitions whose newest record one survey looks up. For each, its broker reads a batch from the disk.
const mostDated = 5000

// datedEvery is the time between two lookups of an observer in a topic that is being written.
const datedEvery = 5 * time.Minute

// writes returns what is known about the latest records of each topic that has any.
func (r *reader) writes(ctx context.Context) []admin.Writes {
	var all []admin.Writes
	for _, t := range r.cluster.Topics {
		if w, ok := r.continueWrites(t); ok {
			all = append(all, w)
		}
	}
	r.examineQuietPartitions(ctx, all, r.dateNewest(ctx, all))
	r.readRetention(ctx, all)
	r.readActivity(ctx, all)
	r.countProducers(ctx, all)
	r.countDeadLetters(ctx, all)
	return all
}

// continueWrites compares a topic with the last survey. It returns false for an internal or empty topic.
func (r *reader) continueWrites(t *admin.Topic) (admin.Writes, bool) {
	i, known := slices.BinarySearchFunc(r.before.Writes, t.Name, func(w admin.Writes, name string) int {
		return strings.Compare(w.Topic, name)
	})
	end := t.End()
	if !known || r.before.Writes[i].ID != t.ID {
		return admin.Writes{Topic: t.Name, ID: t.ID, End: end}, end > 0 && !t.Internal
	}
	w := r.before.Writes[i]
	if end >= 0 && end != w.End {
		w.End = end
		w.GrewAfter = r.before.At
		w.Before = admin.Activity{}
	}
	return w, true
}

// isDateDue reports whether the newest record of a topic has changed, and may matter: the topic may have become quiet.
func (r *reader) isDateDue(w *admin.Writes) bool {
	const manyRecords = 60
	t, _ := r.cluster.Topic(w.Topic)
	hasJustStopped := !r.cluster.Observed.IsZero() && t.PerSecond == 0 && w.End-w.DatedEnd >= manyRecords
	every := datedEvery
	if r.cluster.EndsAt != nil { // a single reading has no rates, and must not know less than one without a history
		every = admin.SuspectAfter
	}
	return w.DatedEnd != w.End && (hasJustStopped || r.now.Sub(w.GrewAfter) >= admin.SilentAfter || r.now.Sub(w.DatedAt) >= every)
}

// dateNewest looks up the records with the greatest timestamps, first in the topics that have waited longest. It returns the
// partitions that may have fallen silent, by topic.
func (r *reader) dateNewest(ctx context.Context, all []admin.Writes) map[string]admin.SilentPartitions {
	quiet := map[string]admin.SilentPartitions{}
	due := selectWrites(all, r.isDateDue)
	slices.SortStableFunc(due, func(a, b *admin.Writes) int { return a.DatedAt.Compare(b.DatedAt) })
	asked := r.within(due, mostDated)
	if left := len(due) - len(asked); left > 0 {
		reason := fmt.Errorf("one reading looks up the last write of %s partitions", human.Count(mostDated))
		r.noteLimit(admin.Silent, human.Plural(left, "topic"), reason)
	}
	results := r.search(ctx, timestampsOf(asked, func(*admin.Writes) int64 { return listoffsets.Newest }))
	for _, w := range asked {
		partitions, ok := results[w.Topic]
		if !ok {
			continue
		}
		newest := 0
		for i := range partitions {
			if partitions[i].timestamp.After(partitions[newest].timestamp) {
				newest = i
			}
		}
		w.Newest.TopicPartition = admin.TopicPartition{Topic: w.Topic, Partition: int32(newest)}
		w.Newest.Offset = partitions[newest].offset
		w.Timestamp = partitions[newest].timestamp
		w.DatedEnd = w.End
		w.DatedAt = r.now
		if t, _ := r.cluster.Topic(w.Topic); w.Silent.Lasts(t) {
			continue
		}
		w.Silent = admin.SilentPartitions{}
		if some := r.quietPartitions(w, partitions); len(some.Partitions) > 0 {
			quiet[w.Topic] = some
		}
	}
	return quiet
}

// readRetention reads the retention of the topics that have a record from the future, or only records from 1970.
func (r *reader) readRetention(ctx context.Context, all []admin.Writes) {
	const retentionMS = "retention.ms"
	var names []string
	for i := range all {
		if all[i].Timestamp.Sub(r.now) > admin.FarAhead || all[i].IsFrom1970() {
			names = append(names, all[i].Topic)
		}
	}
	configs := r.topicConfigs(ctx, admin.Undeleted, names, cleanupPolicy, retentionMS)
	const century = 100 * 365 * 24 * time.Hour
	for i := range all {
		w := &all[i]
		w.Retention = 0
		limit, err := strconv.ParseInt(configs[w.Topic][retentionMS], 10, 64)
		limited := err == nil && limit >= 0 && limit < century.Milliseconds()
		if limited && strings.Contains(configs[w.Topic][cleanupPolicy], "delete") {
			w.Retention = time.Duration(max(limit, 1)) * time.Millisecond
		}
	}
}

func selectWrites(all []admin.Writes, wanted func(*admin.Writes) bool) []*admin.Writes {
	var selected []*admin.Writes
	for i := range all {
		if wanted(&all[i]) {
			selected = append(selected, &all[i])
		}
	}
	return selected
}

// within returns the first topics, until they have a number of partitions.
func (r *reader) within(topics []*admin.Writes, partitions int) []*admin.Writes {
	for i, w := range topics {
		if partitions <= 0 {
			return topics[:i]
		}
		t, _ := r.cluster.Topic(w.Topic)
		partitions -= len(t.Partitions)
	}
	return topics
}

func timestampsOf(topics []*admin.Writes, timestamp func(*admin.Writes) int64) map[string]int64 {
	timestamps := map[string]int64{}
	for _, w := range topics {
		timestamps[w.Topic] = timestamp(w)
	}
	return timestamps
}
