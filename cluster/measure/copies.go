package measure

import (
	"slices"
)

// copies compares the copies with the originals. Each record before the committed offset must have one copy. With transactions, there must be no
// other copies.
type copies struct {
	transactional bool
	compacted     bool // the copies are in a compacted topic, so missing ones may have been deleted
	group         string
	from, to      string           // topics
	committed     map[string]int64 // offsets by partition of the originals
	originals     map[string][]int64
	seen          map[string][]uint8 // the number of copies of each original
}

// original adds a record from a writer. Records must come in the order of their offsets.
func (c *copies) original(partition string, offset int64) {
	if topicOf(partition) == c.from {
		c.originals[partition] = append(c.originals[partition], offset)
	}
}

// copied adds a copy. All originals must be known. It ignores records without an original.
func (c *copies) copied(partition string, offset int64) {
	i, found := slices.BinarySearch(c.originals[partition], offset)
	if !found {
		return
	}
	if c.seen[partition] == nil {
		c.seen[partition] = make([]uint8, len(c.originals[partition]))
	}
	c.seen[partition][i] = min(c.seen[partition][i], 254) + 1
}

// judge adds missing and duplicate copies to the verdict, and copies of aborted transactions.
func (c *copies) judge(v *Verdict) {
	missing, gone, twice, aborted := int64(0), int64(0), int64(0), int64(0)
	for partition, offsets := range c.originals {
		for i, offset := range offsets {
			seen := int64(0)
			if c.seen[partition] != nil {
				seen = int64(c.seen[partition][i])
			}
			switch {
			case offset >= c.committed[partition]:
				v.Unread++
				aborted += seen
			case seen == 0 && c.compacted:
				gone++
			case seen == 0:
				missing++
				v.partition(partition).Lost++
			default:
				twice += seen - 1
			}
		}
	}
	v.Lost += missing
	v.Duplicated += twice
	if missing > 0 {
		v.broken("records of %s were committed, but have no copy in %s: %d", c.from, c.to, missing)
	}
	if gone > 0 {
		v.Require("the groups read all records", false, "copies are missing in %s, but the topic is compacted, so they may have been deleted: %d", c.to, gone)
	}
	if c.transactional && twice > 0 {
		v.broken("records of %s have several copies in %s: %d", c.from, c.to, twice)
	}
	if c.transactional && aborted > 0 {
		v.broken("copies of aborted transactions are visible in %s: %d", c.to, aborted)
	}
}
