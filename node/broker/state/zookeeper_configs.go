package state

import (
	"context"
	"errors"
	"strings"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
)

// An entity is named by its path below /config, such as topics/orders, brokers/1 or users/alice/clients/app.

// AllBrokers is the entity with the defaults for all brokers.
const AllBrokers = "<default>"

// ErrKeep is returned by a change that must not be written.
var ErrKeep = errors.New("nothing to change")

// Overrides returns the overrides of an entity. Without an error the map is never nil.
func (z ZooKeeper) Overrides(ctx context.Context, entity string) (map[string]string, error) {
	overrides, _, err := z.read(ctx, layout.Config+"/"+entity)
	return overrides, err
}

// Override changes the overrides of an entity and notifies all brokers. After a conflict with another writer, it calls
// change again. It returns the error of change, except [ErrKeep].
func (z ZooKeeper) Override(ctx context.Context, entity string, change func(now map[string]string) (next map[string]string, err error)) error {
	path := layout.Config + "/" + entity
	for {
		now, version, err := z.read(ctx, path)
		if err != nil {
			return err
		}
		next, err := change(now)
		if errors.Is(err, ErrKeep) {
			return nil
		}
		if err != nil {
			return err
		}
		err = z.write(ctx, path, layout.Encode(layout.EntityConfiguration{Version: 1, Config: next}), version)
		if errors.Is(err, zk.ErrBadVersion) || errors.Is(err, zk.ErrNodeExists) { // it was changed meanwhile
			continue
		}
		if err != nil {
			return err
		}
		notice := layout.Encode(layout.ConfigChange{Version: 2, EntityPath: entity})
		_, err = z.Session.Create(ctx, layout.ConfigChangePrefix, notice, zk.FlagSequence)
		return err
	}
}

// read returns an entity's overrides and the version of their znode, or -1 if there is none.
func (z ZooKeeper) read(ctx context.Context, path string) (map[string]string, int32, error) {
	data, stat, err := z.Session.Get(ctx, path)
	if errors.Is(err, zk.ErrNoNode) {
		return map[string]string{}, -1, nil
	}
	if err != nil {
		return nil, -1, err
	}
	if len(data) == 0 {
		return map[string]string{}, stat.Version, nil
	}
	entity, err := layout.Decode[layout.EntityConfiguration](path, data)
	if err != nil {
		return nil, -1, err
	}
	if entity.Config == nil {
		entity.Config = map[string]string{}
	}
	return entity.Config, stat.Version, nil
}

func (z ZooKeeper) write(ctx context.Context, path string, data []byte, version int32) error {
	if version >= 0 {
		return z.Session.Set(ctx, path, data, version)
	}
	if err := z.Session.Ensure(ctx, path[:strings.LastIndexByte(path, '/')]); err != nil {
		return err
	}
	_, err := z.Session.Create(ctx, path, data, 0)
	return err
}

// Entities returns the names directly below a path, such as users or users/alice/clients, that have overrides.
func (z ZooKeeper) Entities(ctx context.Context, below string) ([]string, error) {
	names, err := z.Session.Children(ctx, layout.Config+"/"+below)
	if errors.Is(err, zk.ErrNoNode) {
		return nil, nil
	}
	return names, err
}

// OverridesChange returns a function that reports the entities whose overrides change from now on, until ctx ends.
func (z ZooKeeper) OverridesChange(ctx context.Context) (follow func(ctx context.Context, take func(entity string)) error, err error) {
	n := notices{session: z.Session, path: layout.ConfigChanges}
	if err := n.skip(ctx); err != nil {
		return nil, err
	}
	return func(ctx context.Context, take func(entity string)) error {
		return n.follow(ctx, func(data []byte) {
			change, err := layout.Decode[layout.ConfigChange](n.path, data)
			if err != nil {
				z.Log.Warn("configuration change not understood", "err", err)
				return
			}
			take(change.EntityPath)
		})
	}, nil
}
