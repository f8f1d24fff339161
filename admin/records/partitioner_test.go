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

func TestAPartitionerLearnsOnlyFromWholeKeysInSeveralPartitions(t *testing.T) {
	key := []byte("k")
	for name, c := range map[string]struct {
		record     Record
		partitions int
		want       bool
	}{
		"a key":         {Record{Key: key}, 2, true},
		"one partition": {Record{Key: key}, 1, false},
		"no key":        {Record{}, 2, false},
		"a cut key":     {Record{Key: key, Cut: Cut{Key: 1}}, 2, false},
		"no partition":  {Record{Key: key, Partition: -1}, 2, false},
	} {
		if got := LearnPartitioner([]Record{c.record}, Progress{Partitions: c.partitions}).IsLearned(); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestAnUnknownHashMattersOnlyIfTheSampleLacksRecords(t *testing.T) {
	last := kgo.StickyKeyPartitioner(func(_ []byte, n int) int { return n - 1 })
	for end, want := range map[int64]bool{40: false, 41: true} {
		p := LearnPartitioner(placed(40, 12, last), Progress{Partitions: 12, Ends: Place{11: end}})
		if got := p.Guesses([]byte("other")); got != want {
			t.Errorf("40 of %d records: it guesses: %t, want %t", end, got, want)
		}
		if got := p.Partition([]byte("user-0"), 3); got >= 3 {
			t.Errorf("got partition %d of 3", got)
		}
	}
}

func TestAnEarlierNumberOfPartitionsNeedsEnoughEvidence(t *testing.T) {
	byCRC := kgo.StickyKeyPartitioner(func(key []byte, n int) int { return int(crc32.ChecksumIEEE(key) % uint32(n)) })
	for name, c := range map[string]struct {
		sample []Record
		want   Hash
	}{
		"keys from before and after": {append(placed(20, 5, byCRC), placed(40, 12, byCRC)[20:]...), CRC32},
		"few keys":                   {placed(10, 5, byCRC), Murmur2},
		"one partition":              {placed(40, 1, byCRC), Murmur2},
		"two partitions":             {placed(40, 2, byCRC), Murmur2},
	} {
		if got := LearnPartitioner(c.sample, Progress{Partitions: 12}).Hash; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
