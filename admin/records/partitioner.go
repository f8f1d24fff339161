package records

import (
	"hash/crc32"
	"hash/fnv"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Hash is the function with which producers choose the partition of a key.
type Hash string

// The hashes that clients use by default.
const (
	Murmur2 Hash = ""      // Java, franz-go, kafka-python
	CRC32   Hash = "crc32" // librdkafka, with kcat and Confluent's clients
	FNV1a   Hash = "fnv1a" // Sarama, kafka-go
)

var hashes = []Hash{Murmur2, CRC32, FNV1a} // the first one wins a tie

// Partitioner chooses the partition of a key as the producers of a topic do. The zero value uses murmur2. It is immutable.
type Partitioner struct {
	Hash Hash

	homes     map[string]int32 // the partitions of the sampled keys
	isUnknown bool             // the hash does not explain them, and there may be others
}

// LearnPartitioner returns the partitioner that has placed a sample of records, which are sorted by age, the oldest first. of is the
// progress of the tail that has read them.
//
// It takes the hash that explains most keys. Any hash explains some by chance, and a few keys may be misplaced, so it must explain three
// in four. Otherwise the topic may have got more partitions since, which is tried next. A key that the sample has only in other
// partitions stays where it was last written, because order and compaction only hold there.
func LearnPartitioner(sample []Record, of Progress) Partitioner {
	seen, partitions := keysOf(sample), of.Partitions
	if len(seen) == 0 || partitions < 2 {
		return Partitioner{}
	}

	hash, isExplained := seen.bestHash(partitions, partitions)
	if !isExplained {
		hash = seen.earlierHash(partitions)
	}
	p := Partitioner{Hash: hash, homes: make(map[string]int32, len(seen)), isUnknown: !isExplained && !of.isCoveredBy(sample)}
	murmur2 := newKeyPartitioner()
	for key, places := range seen {
		if p.homes[key] = hash.partition(murmur2, []byte(key), partitions); !slices.Contains(places, p.homes[key]) {
			p.homes[key] = places[len(places)-1]
		}
	}
	return p
}

// isCoveredBy reports whether a sample has all records of its topic.
func (p *Progress) isCoveredBy(sample []Record) bool {
	var offsets int64
	for partition, end := range p.Ends {
		offsets += end - p.Starts[partition]
	}
	return p.Ends != nil && int64(len(sample)) >= offsets
}

// sampledKeys has the partitions of each key's records.
type sampledKeys map[string][]int32

func keysOf(sample []Record) sampledKeys {
	seen := sampledKeys{}
	for i := range sample {
		if r := &sample[i]; len(r.Key) > 0 && r.Cut.Key == 0 && r.Partition >= 0 { // librdkafka spreads empty keys
			seen[string(r.Key)] = append(seen[string(r.Key)], r.Partition)
		}
	}
	return seen
}

// ForRestore reports whether printed records keep their partitions in the topic of p, and returns the partitioner for those that do not.
//
// They keep them if their source had the same number of partitions. They do not show that number, so the first ones must reveal it: it is
// another one if a partition is missing here, or if only another number explains the keys. A few keys fit some number by chance, so they
// follow the keys that the topic already has.
func (p Partitioner) ForRestore(first []Record, partitions int) (_ Partitioner, keeps bool) {
	const minKeys, maxKeys, maxPartitions = 8, 200, 256
	highest := -1
	for i := range first {
		highest = max(highest, int(first[i].Partition))
	}
	seen := keysOf(first)
	for key := range seen {
		if len(seen) <= maxKeys {
			break
		}
		delete(seen, key)
	}
	if len(seen) < minKeys || partitions == 0 {
		return p, highest < partitions && (len(seen) == 0 || !p.IsLearned())
	}

	for _, n := range append([]int{partitions}, numbersAbove(highest, maxPartitions)...) {
		if hash, isExplained := seen.bestHash(n, n); isExplained {
			if !p.IsLearned() {
				p.Hash = hash
			}
			return p, n == partitions && highest < partitions
		}
	}
	return p, highest < partitions
}

func numbersAbove(low, high int) (all []int) {
	for n := low + 1; n <= high; n++ {
		all = append(all, n)
	}
	return all
}

// bestHash returns the hash that explains most keys with one of two numbers of partitions.
func (seen sampledKeys) bestHash(now, earlier int) (best Hash, isExplained bool) {
	murmur2 := newKeyPartitioner()
	maxExplained := 0
	for _, hash := range hashes {
		explained := 0
		for key, places := range seen {
			isPlacedBy := func(partitions int) bool {
				return slices.Contains(places, hash.partition(murmur2, []byte(key), partitions))
			}
			if isPlacedBy(now) || isPlacedBy(earlier) {
				explained++
			}
		}
		if explained > maxExplained {
			best, maxExplained = hash, explained
		}
	}
	return best, 4*maxExplained >= 3*len(seen)
}

// earlierHash returns the hash that explains the keys if the topic had fewer partitions before, or else murmur2.
func (seen sampledKeys) earlierHash(partitions int) Hash {
	const minKeys, maxEarlier = 20, 128 // with fewer keys, one of so many attempts would succeed by chance
	for earlier := min(partitions-1, maxEarlier); earlier > 2 && len(seen) >= minKeys; earlier-- {
		if hash, isExplained := seen.bestHash(partitions, earlier); isExplained {
			return hash
		}
	}
	return Murmur2
}

// IsLearned reports whether the topic has shown any keys.
func (p Partitioner) IsLearned() bool { return p.homes != nil }

// Guesses reports whether existing records with a key may be in any partition, because no known hash has placed the topic's keys.
func (p Partitioner) Guesses(key []byte) bool {
	_, isSampled := p.homes[string(key)]
	return p.isUnknown && !isSampled
}

// Partition returns the partition of a key in a topic with a number of partitions.
func (p Partitioner) Partition(key []byte, partitions int) int32 {
	return p.partition(newKeyPartitioner(), key, partitions)
}

func (p *Partitioner) partition(murmur2 keyPartitioner, key []byte, partitions int) int32 {
	if home, isSampled := p.homes[string(key)]; isSampled && int(home) < partitions {
		return home
	}
	return p.Hash.partition(murmur2, key, partitions)
}

func (h Hash) partition(murmur2 keyPartitioner, key []byte, partitions int) int32 {
	switch h {
	case CRC32:
		return int32(crc32.ChecksumIEEE(key) % uint32(partitions))
	case FNV1a:
		sum := fnv.New32a()
		_, _ = sum.Write(key) // it never fails
		signed := int32(sum.Sum32()) % int32(partitions)
		return max(signed, -signed)
	}
	return murmur2.partition(key, partitions)
}

// keyPartitioner chooses partitions as Java's clients do, without an allocation for each key. It is not safe for concurrent use.
type keyPartitioner struct {
	murmur2 kgo.TopicPartitioner
	hashed  *kgo.Record
}

func newKeyPartitioner() keyPartitioner {
	return keyPartitioner{kgo.StickyKeyPartitioner(nil).ForTopic(""), new(kgo.Record)}
}

func (k keyPartitioner) partition(key []byte, partitions int) int32 {
	k.hashed.Key = key
	return int32(k.murmur2.Partition(k.hashed, partitions))
}
