package znodes

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"
)

// AnyVersion matches any version of a znode.
const AnyVersion int32 = -1

// change is call for operations that change znodes. It returns an error if changes are not allowed.
func change[T any](ctx context.Context, c *Client, do func() (T, error)) (none T, err error) {
	if err := c.Allowed(); err != nil {
		return none, err
	}
	return call(ctx, c, do)
}

// Allowed returns an error if znodes must not be changed. It may ask the user.
func (c *Client) Allowed() error {
	if may := c.cfg.Access.MayChange; may != nil {
		return may()
	}
	return nil
}

// Create creates a persistent znode with the ACL of its parent, and returns its path. ZooKeeper appends a number to the path of a
// sequential one.
func (c *Client) Create(ctx context.Context, at string, data []byte, sequential bool) (string, error) {
	acl, err := c.InheritedACL(ctx, at)
	if err != nil {
		return "", err
	}
	return change(ctx, c, func() (string, error) {
		var flags int32
		if sequential {
			flags = zk.FlagSequence
		}
		created, err := c.session.Create(at, data, flags, acl)
		if errors.Is(err, zk.ErrInvalidACL) { // without a login, no znode can be reserved for its creator
			err = zk.ErrNoAuth
		}
		return created, problem(at, err)
	})
}

// InheritedACL returns the ACL for a new znode. ZooKeeper itself inherits none.
//
// Without the permission ADMIN, a client reads the parent's digests as USER:x, and without READ, no ACL at all. The new znode is then
// reserved for the client's own login.
func (c *Client) InheritedACL(ctx context.Context, at string) ([]zk.ACL, error) {
	return call(ctx, c, func() ([]zk.ACL, error) {
		acl, _, err := c.session.GetACL(path.Dir(at))
		isMasked := func(entry zk.ACL) bool { return entry.Scheme == "digest" && strings.HasSuffix(entry.ID, ":x") }
		switch {
		case errors.Is(err, zk.ErrNoNode):
			return nil, fmt.Errorf("there is no znode %s to put %s into: create it first%w", path.Dir(at), path.Base(at), silently{err})
		case errors.Is(err, zk.ErrNoAuth), slices.ContainsFunc(acl, isMasked):
			return zk.AuthACL(zk.PermAll), nil
		}
		return acl, problem(at, err)
	})
}

// Set replaces the data of a znode, if it has this version.
func (c *Client) Set(ctx context.Context, at string, data []byte, version int32) (Stat, error) {
	return change(ctx, c, func() (Stat, error) {
		stat, err := c.session.Set(at, data, version)
		return statOf(stat), problem(at, err)
	})
}

// Delete deletes a znode without children, if it has this version.
func (c *Client) Delete(ctx context.Context, at string, version int32) error {
	_, err := change(ctx, c, func() (struct{}, error) {
		return struct{}{}, problem(at, c.session.Delete(at, version))
	})
	return err
}

// Subtree lists at most limit paths of a znode and everything below it, parents first. whole reports whether the list
// is complete.
func (c *Client) Subtree(ctx context.Context, at string, limit int) (paths []string, whole bool, err error) {
	paths = []string{at}
	for i := 0; i < len(paths); i++ {
		names, err := call(ctx, c, func() ([]string, error) {
			names, _, err := c.session.Children(paths[i])
			return Sorted(names), err
		})
		if IsMissing(err) && i > 0 {
			continue
		}
		if err != nil {
			return nil, false, problem(paths[i], err)
		}
		for _, name := range names {
			if len(paths) == limit {
				return paths, false, nil
			}
			paths = append(paths, path.Join(paths[i], name))
		}
	}
	return paths, true, nil
}

// MostDeleted limits the number of znodes in a recursive deletion.
const MostDeleted = 10_000

// DeleteAll deletes a znode and everything below it, and returns the number of deleted znodes. It refuses a subtree of
// more than [MostDeleted] znodes.
func (c *Client) DeleteAll(ctx context.Context, at string) (int, error) {
	paths, whole, err := c.Subtree(ctx, at, MostDeleted)
	if err != nil {
		return 0, err
	}
	if !whole {
		return 0, fmt.Errorf("%s holds more than %d znodes: delete it in parts", at, MostDeleted)
	}
	return c.DeletePaths(ctx, paths)
}

// DeletePaths deletes the znodes that [Client.Subtree] listed, and returns their number.
func (c *Client) DeletePaths(ctx context.Context, paths []string) (int, error) {
	for i, p := range slices.Backward(paths) {
		if err := c.Delete(ctx, p, AnyVersion); err != nil && !IsMissing(err) {
			if done := len(paths) - 1 - i; done > 0 {
				err = fmt.Errorf("%w (before that, %d of %d were deleted)", err, done, len(paths))
			}
			return 0, err
		}
	}
	return len(paths), nil
}

// Protected returns why a znode must never be changed by hand, or "" if it may be.
func Protected(at string) string {
	switch {
	case at == "/":
		return "the root has no owner"
	case at == "/zookeeper" || path.Dir(at) == "/zookeeper":
		return at + " belongs to ZooKeeper itself"
	}
	return ""
}
