package check

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/waits"
	"kdrill/cluster/drill/script"
	"kdrill/node/proxy"
)

// overtake waits until the tap has refused a write while a later one passed.
func (s *Session) overtake(ctx context.Context) error {
	const mostTries = 8
	c := s.now
	if err := s.act(ctx, script.Action{Verb: script.AwaitWrite}); err != nil {
		return err
	}
	s.update(func() { c.overtakeUntil, c.disturbed = time.Now().Add(s.moment()), true })
	err := s.await(ctx, mostTries*s.moment(), func() bool { return c.overtaken || time.Since(c.overtakeUntil) > 5*poll })
	if err == nil && !s.locked(func() bool { return c.overtaken }) {
		err = errNever
	}
	return orUntested(err, "%s never had two writes of a key in flight", s.name)
}

// reorders reports whether a write would change the order of a key if it overtook another one. If not, later writes get more time.
func (s *Session) reorders(c *course, first, second *proxy.Request) bool {
	if s.locked(func() bool { return s.profile.NoOrder != "" }) { // the fault can still cause a loss
		return true
	}
	keys := keysOf(first)
	for key := range keysOf(second) {
		if keys[key] {
			return true
		}
	}
	s.update(func() {
		if !c.overtakeUntil.IsZero() {
			c.overtakeUntil = time.Now().Add(2 * s.moment())
		}
	})
	return false
}

// keysOf returns the keys in a produce request. It leaves out batches that cannot be read.
func keysOf(r *proxy.Request) map[route]bool {
	keys := map[route]bool{}
	if write, ok := r.Body.(*kmsg.ProduceRequest); ok {
		for _, t := range write.Topics {
			for _, q := range t.Partitions {
				at := waits.Partition{Topic: r.Topic(t.Topic, t.TopicID), Number: q.Partition}
				part, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, &kmsg.FetchResponseTopicPartition{RecordBatches: q.Records}, decompressor, nil)
				for _, record := range part.Records {
					keys[route{at, string(record.Key), record.Key != nil}] = true
				}
			}
		}
	}
	return keys
}
