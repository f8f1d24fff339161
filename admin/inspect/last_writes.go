package inspect

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// LastWrites lists the topics with the newest timestamp of their records. It needs Kafka 3.0.
type LastWrites struct{}

// LastWrite is the newest record of a topic. Topics with a partition that cannot be read have none.
type LastWrite struct {
	Topic string    `json:"topic"`
	At    time.Time `json:"at,omitzero"` // zero if the topic has no record with a time
}

// The timestamp for the newest record of a partition (KIP-734), and the version of ListOffsets that introduced it.
const (
	newestRecord        = -3
	newestRecordVersion = 7
)

// Read implements Page.
func (LastWrites) Read(ctx context.Context, c *kclient.Client) (*List, error) {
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
	var mu sync.Mutex
	var asking sync.WaitGroup
	var failed error
	newest := map[string]int64{}
	for leader, partitions := range led {
		if leader < 0 {
			continue
		}
		asking.Go(func() {
			for some := range slices.Chunk(partitions, admin.OffsetsAtOnce) {
				topics, err := askNewest(ctx, c, leader, some)
				mu.Lock()
				failed = cmp.Or(failed, err)
				for _, t := range topics {
					for _, p := range t.Partitions {
						if kerr.ErrorForCode(p.ErrorCode) == nil {
							unread[t.Topic]--
							newest[t.Topic] = max(newest[t.Topic], p.Timestamp)
						}
					}
				}
				mu.Unlock()
				if err != nil {
					return
				}
			}
		})
	}
	asking.Wait()
	list := &List{Columns: []Column{{Title: "topic", Fill: true}, {Title: "last write"}}}
	if failed != nil {
		list.Notes = []string{"The last write of some topics is unknown: " + kclient.Reason(failed) + "."}
	}
	for topic, left := range unread {
		if left != 0 {
			continue
		}
		w, text := LastWrite{Topic: topic}, "-"
		if ms := newest[topic]; ms > 0 {
			w.At = time.UnixMilli(ms)
			text = w.At.Format(time.DateTime)
		}
		list.Rows = append(list.Rows, Row{ID: topic, Value: w, Cells: []Cell{{Text: topic}, {Text: text, Order: float64(newest[topic])}}})
	}
	slices.SortFunc(list.Rows, func(a, b Row) int { return cmp.Compare(a.ID, b.ID) })
	return list, nil
}

// askNewest requests the newest record of partitions from their leader. Those of a topic are adjacent.
func askNewest(ctx context.Context, c *kclient.Client, leader int32, partitions []admin.TopicPartition) ([]kmsg.ListOffsetsResponseTopic, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = -1
	for _, at := range partitions {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != at.Topic {
			req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: at.Topic})
		}
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.CurrentLeaderEpoch, p.Timestamp = at.Partition, -1, newestRecord
		topic := &req.Topics[len(req.Topics)-1]
		topic.Partitions = append(topic.Partitions, p)
	}
	resp, err := c.Ask(ctx, c.Addr(leader), req)
	if err != nil {
		return nil, err
	}
	if resp.GetVersion() < newestRecordVersion { // an older broker takes the request for the oldest record
		return nil, admin.ErrNoNewestRecord
	}
	return resp.(*kmsg.ListOffsetsResponse).Topics, nil
}
