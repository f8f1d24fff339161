package records

import (
	"cmp"
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// EachCommitted calls f for the committed records of a fetched partition from an offset on, and returns the next offset to read.
// It keeps at most so many bytes of each key and value. A damaged batch is an error.
func EachCommitted(topic string, sent *kmsg.FetchResponseTopicPartition, from int64, most int, f func(Record) error) (int64, error) {
	var damage error
	batches := batchReader{
		topic: topic, most: most, committed: true, aborted: newAborted(sent.AbortedTransactions),
		lost: func(problem string) { damage = errors.New(problem) },
	}
	defer batches.close()
	next, err := batches.each(sent.RecordBatches, sent.Partition, from, f)
	return next, cmp.Or(err, damage)
}
