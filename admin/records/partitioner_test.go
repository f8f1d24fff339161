package records

import (
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func placed(keys, partitions int, by kgo.Partitioner) (sample []Record) {
	for i := range keys {
		key := fmt.Append(nil, "user-", i)
		sample = append(sample, Record{Key: key, Partition: int32(by.ForTopic("").Partition(&kgo.Record{Key: key}, partitions))})
	}
	return sample
}

func TestThePartitionerIsLearnedFromTheRecords(t *testing.T) {
	fnv1a := func(key []byte) uint32 {
		sum := fnv.New32a()
		_, _ = sum.Write(key) // it never fails
		return sum.Sum32()
	}
	for name, by := range map[string]kgo.Partitioner{
		"Java":       kgo.StickyKeyPartitioner(nil),
		"librdkafka": kgo.StickyKeyPartitioner(func(key []byte, n int) int { return int(crc32.ChecksumIEEE(key) % uint32(n)) }),
		"Sarama":     kgo.StickyKeyPartitioner(kgo.SaramaCompatHasher(fnv1a)),
	} {
		for _, partitionsThen := range []int{12, 5} {
			sample := placed(40, partitionsThen, by)
			sample[0].Partition = (sample[0].Partition + 1) % 5 // by hand
			p := LearnPartitioner(sample, Progress{Partitions: 12})

			for _, r := range append(sample, placed(80, 12, by)[40:]...) {
				if got := p.Partition(r.Key, 12); got != r.Partition {
					t.Errorf("%s, once %d partitions: %s goes to %d, want %d", name, partitionsThen, r.Key, got, r.Partition)
				}
			}
			if p.Guesses(sample[1].Key) || p.Guesses([]byte("other")) != (partitionsThen != 12) {
				t.Errorf("%s, once %d partitions: it guesses for a sampled key, or misjudges another", name, partitionsThen)
			}
		}
	}
}
