package survey

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

const (
	// briefRecords is the most that a brief producer writes to a partition.
	briefRecords = 10
	// briefWindow is the time in which brief producers are counted.
	briefWindow = 10 * time.Minute
	// sampledPartitions limits the partitions of a topic whose producers are read.
	sampledPartitions = 8
	// mostSampledTopics limits the topics whose producers one survey reads.
	mostSampledTopics = 100
)

// isWritten reports whether a topic got records lately, by arrival or by timestamp.
func (r *reader) isWritten(w *admin.Writes) bool {
	return r.now.Sub(w.QuietSince()) < admin.SilentAfter
}

// isCountDue reports whether the producers of a topic are read again. A refusal appears in the broker's log, and a response has
// 34 bytes for each producer, so both make that rarer.
func (r *reader) isCountDue(w *admin.Writes) bool {
	const producersPerMinute = 10_000
	pause := time.Duration(w.Producers.All/producersPerMinute) * time.Minute
	if w.Producers.Error != "" {
		pause = time.Hour
	}
	return r.isWritten(w) && r.now.Sub(w.Producers.At) >= pause
}

// countProducers counts the brief producers of the topics that are being written.
func (r *reader) countProducers(ctx context.Context, all []admin.Writes) {
	for i := range all {
		if !r.isWritten(&all[i]) {
			all[i].Producers = admin.BriefProducers{}
		}
	}
	due := selectWrites(all, r.isCountDue)
	slices.SortStableFunc(due, func(a, b *admin.Writes) int { return a.Producers.At.Compare(b.Producers.At) })
	if left := len(due) - mostSampledTopics; left > 0 {
		reason := fmt.Errorf("one reading counts the producers of %d topics", mostSampledTopics)
		r.noteLimit(admin.Multiplying, human.Plural(left, "topic"), reason)
		due = due[:mostSampledTopics]
	}
	sample := r.samplePartitions(due)
	answers := askBrokers(r, admin.Multiplying, func(broker int32) ([]kclient.PartitionProducers, error) {
		return kclient.ReadProducers(ctx, r.senderTo(broker), slices.Values(sample[broker]))
	})
	described := map[string][]kclient.PartitionProducers{}
	for _, partitions := range answers {
		for _, p := range partitions {
			described[p.Topic] = append(described[p.Topic], p)
		}
	}
	for _, w := range due {
		was := w.Producers.Restarted
		w.Producers = briefProducers(described[w.Topic])
		w.Producers.Restarted = restartedProducer(described[w.Topic], was)
		w.Producers.At = r.now
	}
}

// restartedProducer returns the latest writer with an epoch above 0. was is the result of the survey before.
func restartedProducer(partitions []kclient.PartitionProducers, was admin.RestartedProducer) (latest admin.RestartedProducer) {
	const firstAndMarker = 2
	var wroteAt int64
	for _, p := range partitions {
		for _, active := range p.Active {
			if active.ProducerEpoch > 0 && active.LastTimestamp > wroteAt {
				wroteAt = active.LastTimestamp
				offsets := int64(active.LastSequence) + firstAndMarker
				latest = admin.RestartedProducer{Epoch: active.ProducerEpoch, Partition: p.Partition, Offsets: offsets}
			}
		}
	}
	latest.IsSuspect = latest.Epoch > 1 && (latest.Epoch != was.Epoch || was.IsSuspect || was.Aborts > 0)
	return latest
}

// samplePartitions returns some partitions by leader. The sample of a topic begins at the partition of its newest record.
func (r *reader) samplePartitions(topics []*admin.Writes) map[int32][]admin.TopicPartition {
	led := map[int32][]admin.TopicPartition{}
	for _, w := range topics {
		t, _ := r.cluster.Topic(w.Topic)
		for i := range min(len(t.Partitions), sampledPartitions) {
			p := &t.Partitions[(int(w.Newest.Partition)+i)%len(t.Partitions)]
			led[p.Leader] = append(led[p.Leader], admin.TopicPartition{Topic: t.Name, Partition: p.ID})
		}
	}
	return led
}

// producer is the state of a producer in all examined partitions of a topic.
type producer struct {
	lastTimestamp int64
	lasting       bool
}

// briefProducers counts the producers that wrote a few records within [briefWindow] before the newest one.
func briefProducers(partitions []kclient.PartitionProducers) admin.BriefProducers {
	producers := map[int64]producer{}
	var newest int64
	for _, p := range partitions {
		if code, ok := errors.AsType[*kerr.Error](p.Err); ok && !code.Retriable { // without the topic's name, so that topics share a reason
			return admin.BriefProducers{Error: kclient.Plain(code)}
		}
		for _, active := range p.Active {
			known := producers[active.ProducerID]
			known.lastTimestamp = max(known.lastTimestamp, active.LastTimestamp)
			// With Kafka 4, every transaction raises the epoch and begins its sequence again.
			known.lasting = known.lasting || active.LastSequence >= briefRecords || active.ProducerEpoch >= briefRecords
			producers[active.ProducerID] = known
			newest = max(newest, active.LastTimestamp)
		}
	}
	brief := admin.BriefProducers{All: len(producers)}
	for _, p := range producers {
		if age := newest - p.lastTimestamp; !p.lasting && age <= briefWindow.Milliseconds() {
			brief.Count++
			brief.Over = max(brief.Over, time.Duration(age)*time.Millisecond)
		}
	}
	return brief
}
