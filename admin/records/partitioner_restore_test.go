package records

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestARestoreKeepsPartitionsIfItsSourceHadAsMany(t *testing.T) {
	placed := func(keys int, by func(key []byte) int32) (all []Record) {
		for i := range keys {
			key := fmt.Appendf(nil, "customer-%d", i)
			all = append(all, Record{Key: key, Partition: by(key)})
		}
		return all
	}
	hashed := func(keys int, hash Hash, partitions int) []Record {
		return placed(keys, func(key []byte) int32 { return Partitioner{Hash: hash}.Partition(key, partitions) })
	}
	printed := func(partitions int32, all []Record) []Record {
		all[0].Partitions = partitions
		return all
	}
	written := LearnPartitioner(hashed(50, Murmur2, 6), Progress{Partitions: 6})

	for name, c := range map[string]struct {
		first  []Record
		target Partitioner
		keeps  bool
		hash   Hash
	}{
		"the same number":              {first: hashed(50, CRC32, 6), keeps: true, hash: CRC32},
		"fewer partitions":             {first: hashed(50, CRC32, 3), hash: CRC32},
		"one partition":                {first: hashed(50, Murmur2, 1)},
		"more partitions":              {first: hashed(50, FNV1a, 12), hash: FNV1a},
		"the target has other keys":    {first: hashed(50, CRC32, 3), target: written},
		"an application's own choice":  {first: placed(50, func(key []byte) int32 { return int32(len(key) % 3) }), keeps: true},
		"no keys":                      {first: []Record{{Partition: 2}}, target: written, keeps: true},
		"few keys into an empty topic": {first: hashed(2, CRC32, 6), keeps: true},
		"few keys among existing ones": {first: hashed(2, CRC32, 6), target: written},
		"no records":                   {keeps: true},
		"a printed number":             {first: printed(3, hashed(50, CRC32, 3)), hash: CRC32},
		"one key in a missing one":     {first: append(hashed(50, CRC32, 6), Record{Partition: 6}), hash: CRC32},
		"a missing partition":          {first: []Record{{Partition: 6}}},
	} {
		if p, keeps := c.target.ForRestore(c.first, 6); keeps != c.keeps || p.Hash != c.hash {
			t.Errorf("%s: keeps: %v, with the hash %q; want %v and %q", name, keeps, p.Hash, c.keeps, c.hash)
		}
	}
}

func TestARestoreIntoUnknownPartitionsKeepsNone(t *testing.T) {
	if _, keeps := (Partitioner{}).ForRestore(placed(20, 3, kgo.StickyKeyPartitioner(nil)), 0); keeps {
		t.Error("the records keep their partitions")
	}
}
