package state

import (
	"context"
	"errors"
	"slices"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
)

// Brokers returns the ids of the registered brokers in order.
func (z ZooKeeper) Brokers(ctx context.Context) ([]int32, error) {
	names, err := z.Session.Children(ctx, layout.BrokerIDs)
	if err != nil {
		return nil, err
	}
	var ids []int32
	for _, name := range names {
		if id, ok := layout.ParseID(name); ok {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids, nil
}

// BrokerEpoch returns the epoch of a broker's registration.
func (z ZooKeeper) BrokerEpoch(ctx context.Context, id int32) (int64, error) {
	_, stat, err := z.Session.Get(ctx, layout.Broker(id))
	if errors.Is(err, zk.ErrNoNode) {
		return 0, ErrMissing
	}
	if err != nil {
		return 0, err
	}
	return stat.Czxid, nil
}

// LogDirFailed notifies the controller of offline replicas on a broker.
func (z ZooKeeper) LogDirFailed(ctx context.Context, broker int32) error {
	const failure = 1
	notice := layout.Encode(layout.LogDirEvent{Version: 1, Broker: broker, Event: failure})
	_, err := z.Session.Create(ctx, layout.LogDirEventPrefix, notice, zk.FlagSequence)
	return err
}
