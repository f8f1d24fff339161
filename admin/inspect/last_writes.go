package inspect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// LastWrites lists the topics with the newest timestamp of their records. It needs Kafka 3.0.
type LastWrites struct {
	Growth diff.Growth // corrects the timestamps that are older than their writes; it may be nil
}

// LastWrite is the newest record of a topic. Topics with a partition that cannot be read have none, and neither have
// topics that are being filled with old records.
type LastWrite struct {
	Topic string    `json:"topic"`
	At    time.Time `json:"at,omitzero"` // zero if the topic has no record with a time
}

// Read implements Page.
func (page LastWrites) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	m, err := c.Metadata(ctx)
	if err != nil {
		return nil, err
	}
	led, unread := map[int32][]admin.TopicPartition{}, map[string]int{}
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			if t.Topic != nil {
				led[p.Leader] = append(led[p.Leader], admin.TopicPartition{Topic: *t.Topic, Partition: p.Partition})
				unread[*t.Topic]++
			}
		}
	}
	newest, failed := readNewest(ctx, c, led, unread)
	list := &List{Columns: []Column{{Title: "topic", Kind: tabular.Name, Fill: true}, {Title: "last write"}}}
	if failed != nil {
		list.Notes = []string{"The last write of some topics is unknown: " + kclient.Reason(failed) + "."}
	}
	refilled := findRefilled(ctx, c, led, newest)
	maps.DeleteFunc(refilled, func(topic string, _ bool) bool { return page.Growth.Has(topic) })
	if len(refilled) > 0 {
		const text = "The last write of %s is unknown: the records have old timestamps, but their producer is still active."
		list.Notes = append(list.Notes, fmt.Sprintf(text, human.Some(slices.Sorted(maps.Keys(refilled)), 3)))
	}
	for topic, left := range unread {
		if left != 0 || refilled[topic] {
			continue
		}
		w, text := LastWrite{Topic: topic}, "-"
		if ms := newest[topic]; ms > 0 {
			w.At = page.Growth.LastWrite(topic, time.UnixMilli(ms))
			text = w.At.Format(time.DateTime)
		}
		list.Rows = append(list.Rows,
			Row{ID: topic, Value: w, Cells: []tabular.Cell{{Text: topic}, {Text: text, Order: float64(newest[topic])}}})
	}
	slices.SortFunc(list.Rows, func(a, b Row) int { return cmp.Compare(a.ID, b.ID) })
	return list, nil
}

// readNewest returns the highest timestamp of each topic, in milliseconds. It subtracts the partitions that it has read from unread.
func readNewest(
	ctx context.Context, c *kclient.Client, led map[int32][]admin.TopicPartition, unread map[string]int,
) (newest map[string]int64, failed error) {
	var mu sync.Mutex
	newest = map[string]int64{}
	read := func(leader int32, some []admin.TopicPartition) error {
		results, err := listoffsets.Query{Partitions: slices.Values(some), Time: listoffsets.Newest}.Read(ctx, c.To(c.Addr(leader)))
		mu.Lock()
		defer mu.Unlock()
		failed = cmp.Or(failed, err)
		for r := range results.All {
			if r.ErrorCode == 0 {
				unread[r.Topic]--
				newest[r.Topic] = max(newest[r.Topic], r.Time().UnixMilli())
			}
		}
		return err
	}

	var asking background.Group
	for leader, partitions := range led {
		asking.Go(func() {
			for some := range slices.Chunk(partitions, admin.OffsetsAtOnce) {
				if leader < 0 || read(leader, some) != nil {
					return
				}
			}
		})
	}
	asking.Wait()
	return newest, failed
}

// maxProducerAge is longer than brokers remember a producer by default: a day since Kafka 3.4 (KIP-854), and 7 days before.
const maxProducerAge = 8 * 24 * time.Hour

// findRefilled returns the topics whose records have arrived long after their timestamps, as in a copy or a restore.
//
// Kafka does not report when a record arrived. But every 10 minutes, a broker forgets the idempotent producers whose last timestamp has
// expired (producer.id.expiration.check.interval.ms). So if it still lists one in a topic with only old records, that producer has
// written since the last check. The reverse is not true, so a topic keeps its timestamp if its producers cannot be read.
func findRefilled(ctx context.Context, c *kclient.Client, led map[int32][]admin.TopicPartition, newest map[string]int64) map[string]bool {
	limit := time.Now().Add(-maxProducerAge).UnixMilli()
	old := map[int32][]admin.TopicPartition{}
	for leader, partitions := range led {
		for _, p := range partitions {
			if ms := newest[p.Topic]; ms > 0 && ms < limit {
				old[leader] = append(old[leader], p)
			}
		}
	}
	active, _ := describeProducers(ctx, c, old)
	refilled := map[string]bool{}
	for _, p := range active {
		refilled[p.Topic] = true
	}
	return refilled
}
