package inspect

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// answer is the response of one broker, or why there is none.
type answer[T any] struct {
	broker int32
	resp   T
	err    error
}

// askBrokers sends a request to all brokers at the same time. The answers are sorted by broker.
// It returns an error if none answers.
func askBrokers(ctx context.Context, c *kclient.Client, request func() kmsg.Request) ([]answer[kmsg.Response], error) {
	return readBrokers(ctx, c, nil, func(send kclient.Sender) (kmsg.Response, error) { return send(ctx, request()) })
}

// readBrokers is [askBrokers] for a function that sends the request. If only names brokers, it asks no others.
func readBrokers[T any](ctx context.Context, c *kclient.Client, only []int32, read func(kclient.Sender) (T, error)) ([]answer[T], error) {
	m, err := c.Brokers(ctx)
	if err != nil {
		return nil, err
	}
	var all []answer[T]
	for _, b := range m.Brokers {
		if len(only) == 0 || slices.Contains(only, b.NodeID) {
			all = append(all, answer[T]{broker: b.NodeID})
		}
	}
	for _, id := range only {
		if !slices.ContainsFunc(all, func(a answer[T]) bool { return a.broker == id }) {
			return nil, fmt.Errorf("there is no broker %d now", id)
		}
	}
	slices.SortFunc(all, func(a, b answer[T]) int { return int(a.broker) - int(b.broker) })
	var asking background.Group
	for i := range all {
		asking.Go(func() {
			a := &all[i]
			a.resp, a.err = read(c.To(c.Addr(a.broker)))
		})
	}
	asking.Wait()
	if !slices.ContainsFunc(all, func(a answer[T]) bool { return a.err == nil }) && len(all) > 0 {
		return nil, all[0].err
	}
	return all, ctx.Err()
}

// silence returns the omission for a broker that did not answer.
func (a answer[T]) silence(what string) listing.Omission {
	name := admin.NodeName(a.broker)
	return omission(name, human.Sentence(fmt.Sprintf("%s of %s are unknown: %s", what, name, kclient.Reason(a.err))))
}

// absentBrokers returns the brokers that have replicas, but are no members of the cluster. A request to all members misses them.
func absentBrokers(m *kmsg.MetadataResponse) []int32 {
	absent := map[int32]bool{}
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				absent[id] = true
			}
		}
	}
	for _, b := range m.Brokers {
		delete(absent, b.NodeID)
	}
	return slices.Sorted(maps.Keys(absent))
}
