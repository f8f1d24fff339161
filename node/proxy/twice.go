package proxy

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
)

// batch identifies records in a produce request. If a client sends them again, it has the same checksum.
type batch struct {
	waits.Partition
	checksum uint32
}

// repeatable returns the batches of a request that brokers would store twice, with their number of records. Idempotent producers number their
// batches, so that brokers recognize a repetition.
func (p *Proxy) repeatable(r *kmsg.ProduceRequest) map[batch]int64 {
	const checksumAt, producerAt = 17, 43
	all := map[batch]int64{}
	for _, t := range r.Topics {
		for _, q := range t.Partitions {
			if n := countRecords(q.Records).records; n > 0 && int64(binary.BigEndian.Uint64(q.Records[producerAt:])) < 0 {
				all[batch{waits.Partition{Topic: p.topic(t.Topic, t.TopicID), Number: q.Partition}, binary.BigEndian.Uint32(q.Records[checksumAt:])}] = n
			}
		}
	}
	return all
}

// mostUnconfirmed limits the number of batches that are kept for a client.
const mostUnconfirmed = 1000

// unconfirmed records batches that a broker has stored, while a fault withholds the response.
func (c *client) unconfirmed(stored map[batch]int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for b, n := range stored {
		if len(c.stored) < mostUnconfirmed {
			if c.stored == nil {
				c.stored = map[batch]int64{}
			}
			c.stored[b] = n
		}
	}
}

// mayRepeat reports whether a broker has stored records without the client's knowledge.
func (c *client) mayRepeat() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.stored) > 0
}

// repeats counts the records in a request that a broker has stored before.
func (c *client) repeats(p *Proxy, r *kmsg.ProduceRequest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.stored) == 0 {
		return
	}
	for b := range p.repeatable(r) {
		c.twice += c.stored[b]
		delete(c.stored, b)
	}
}
