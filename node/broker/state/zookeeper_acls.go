package state

import (
	"context"
	"errors"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"kdrill/internal/layout"
	"kdrill/node/kafka/authorizer"
)

// ACLs returns the resources that have an access control list.
func (z ZooKeeper) ACLs(ctx context.Context) (on []authorizer.Resource, err error) {
	for _, path := range authorizer.Paths() {
		if err := z.Session.Ensure(ctx, path); err != nil {
			return nil, err
		}
	}
	for parent, resource := range authorizer.TypesBelow() {
		names, err := z.Session.Children(ctx, parent)
		if err != nil {
			return nil, err
		}
		for _, resource.Name = range names {
			on = append(on, resource)
		}
	}
	return on, nil
}

// ACL returns the list of a resource, which is empty if there is none.
func (z ZooKeeper) ACL(ctx context.Context, on authorizer.Resource) ([]authorizer.Entry, error) {
	entries, _, err := z.readACL(ctx, on)
	return entries, err
}

// ChangeACL changes a list and notifies all brokers. change may run again after a conflict, so it must either only add
// or only remove entries.
func (z ZooKeeper) ChangeACL(ctx context.Context, on authorizer.Resource, change func([]authorizer.Entry) []authorizer.Entry) error {
	for {
		before, version, err := z.readACL(ctx, on)
		if err != nil {
			return err
		}
		after := change(before)
		if len(after) == len(before) {
			return nil
		}
		err = z.writeACL(ctx, on, after, version)
		if errors.Is(err, zk.ErrBadVersion) || errors.Is(err, zk.ErrNodeExists) || errors.Is(err, zk.ErrNoNode) { // it was changed meanwhile
			continue
		}
		if err != nil {
			return err
		}
		path, notice := on.Notice()
		_, err = z.Session.Create(ctx, path, notice, zk.FlagSequence)
		return err
	}
}

// FollowACLs calls take for each changed list until ctx ends. It may also report some earlier changes.
func (z ZooKeeper) FollowACLs(ctx context.Context, take func(authorizer.Resource)) error {
	both, ctx := errgroup.WithContext(ctx)
	for _, path := range []string{authorizer.LiteralChanges, authorizer.PrefixedChanges} {
		n := notices{session: z.Session, path: path}
		both.Go(func() error {
			return n.follow(ctx, func(data []byte) {
				on, err := authorizer.ParseNotice(data)
				if err != nil {
					z.Log.Warn("change of an access control list not understood", "err", err)
					return
				}
				take(on)
			})
		})
	}
	return both.Wait()
}

// readACL returns a list and the version of its znode, or -1 if there is none.
func (z ZooKeeper) readACL(ctx context.Context, on authorizer.Resource) ([]authorizer.Entry, int32, error) {
	data, stat, err := z.Session.Get(ctx, on.Path())
	if errors.Is(err, zk.ErrNoNode) {
		return nil, -1, nil
	}
	if err != nil {
		return nil, -1, err
	}
	entries, err := authorizer.Decode(data)
	if err != nil {
		return nil, -1, &layout.MalformedError{Path: on.Path(), Err: err}
	}
	return entries, stat.Version, nil
}

// writeACL writes a list, or removes it if it has no entries.
func (z ZooKeeper) writeACL(ctx context.Context, on authorizer.Resource, entries []authorizer.Entry, version int32) error {
	switch {
	case len(entries) == 0:
		return z.Session.Delete(ctx, on.Path(), version)
	case version < 0:
		_, err := z.Session.Create(ctx, on.Path(), authorizer.Encode(entries), 0)
		return err
	}
	return z.Session.Set(ctx, on.Path(), authorizer.Encode(entries), version)
}
