package proxy

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
)

// The members of a share group request no offsets. The broker chooses their records, and several members read the same partition (KIP-932).

// shareFetches updates the partitions that a member of a share group fetches.
func (c *client) shareFetches(e *exchange, r *kmsg.ShareFetchRequest, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.request(e, r.MaxWaitMillis, r.ShareSessionEpoch <= 0, now)
	s.shared, c.shares = true, true
	for _, t := range r.Topics {
		for _, q := range t.Partitions {
			p := waits.Partition{Topic: e.proxy.topic("", t.TopicID), Number: q.Partition}
			s.partitions[p] = 0
			waitFor(c.fetched, p)
		}
	}
	for _, t := range r.ForgottenTopicsData {
		for _, q := range t.Partitions {
			delete(s.partitions, waits.Partition{Topic: e.proxy.topic("", t.TopicID), Number: q})
		}
	}
}

// acquiredBy returns the parts of a response. Its batches may also contain records for other members.
func (p *Proxy) acquiredBy(r *kmsg.ShareFetchResponse) (all []delivered) {
	for _, t := range r.Topics {
		for _, q := range t.Partitions {
			d := delivered{Partition: waits.Partition{Topic: p.topic("", t.TopicID), Number: q.Partition}, code: q.ErrorCode, batches: countRecords(q.Records)}
			d.records = 0
			for _, acquired := range q.AcquiredRecords {
				n := acquired.LastOffset - acquired.FirstOffset + 1
				if d.records += n; acquired.DeliveryCount > 1 {
					d.again += n
				}
			}
			all = append(all, d)
		}
	}
	return all
}
