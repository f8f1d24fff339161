package lookback

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
)

// Head has the first responses for a [ReadLogs] whose groups are not all known yet. The zero value has none.
type Head struct {
	at      time.Time
	lists   map[listKey]result[offsets]
	batches map[admin.Position]result[*kmsg.FetchResponseTopicPartition]
}

type listKey struct {
	broker int32
	at     int64
}

type result[T any] struct {
	value T
	err   error
}

// ReadHead sends the first requests for groups whose logs will certainly be read. The responses also serve other groups in the same
// partitions, and the offsets serve all groups of the same coordinators.
func ReadHead(ctx context.Context, c *kclient.Client, s *admin.Snapshot, groups []*admin.Group) Head {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	r := newReader(c, s)
	h := Head{at: r.At, lists: map[listKey]result[offsets]{}, batches: map[admin.Position]result[*kmsg.FetchResponseTopicPartition]{}}
	eachBroker(r.planWalks(ctx, groups), func(broker int32, all []*walk) {
		if s.Serves(broker) {
			h.readAt(ctx, r, broker, all)
		}
	})
	return h
}

func (h Head) readAt(ctx context.Context, r *reader, broker int32, all []*walk) {
	var led []admin.TopicPartition
	t, _ := r.cluster.Topic(OffsetsTopic) // it has walks
	for _, p := range t.Partitions {
		if p.Leader == broker {
			led = append(led, admin.TopicPartition{Topic: OffsetsTopic, Partition: p.ID})
		}
	}
	var ends, firsts offsets
	list := func(at int64, answers *offsets) func(context.Context) error {
		return func(ctx context.Context) (err error) {
			*answers, err = r.list(ctx, broker, listoffsets.Query{Partitions: slices.Values(led), Time: at, Committed: true})
			r.mu.Lock()
			defer r.mu.Unlock()
			h.lists[listKey{broker, at}] = result[offsets]{*answers, err}
			return err
		}
	}
	if kclient.InOrder(ctx, list(listoffsets.Latest, &ends), list(h.at.Add(-admin.PastWindow).UnixMilli(), &firsts)) != nil {
		return // the walks report the error
	}

	kclient.Together(ctx, all, func(ctx context.Context, w *walk) {
		first, isFound := firsts[w.TopicPartition]
		end := ends[w.TopicPartition].Offset
		from := max(0, first.Offset-1, end-w.affordable())
		if !isFound || first.Offset < 0 || from >= end {
			return
		}
		sent, err := r.requestBatches(ctx, broker, w, from, w.expectedBytes(end-from))
		r.mu.Lock()
		defer r.mu.Unlock()
		h.batches[admin.Position{TopicPartition: w.TopicPartition, Offset: from}] = result[*kmsg.FetchResponseTopicPartition]{sent, err}
	})
}
