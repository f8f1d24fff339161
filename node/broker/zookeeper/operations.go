package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/sleep"
)

// retryPause is the pause before an operation is repeated. The client itself waits for a connection.
const retryPause = 20 * time.Millisecond

// do runs an operation on a znode until ZooKeeper answers. It repeats the operation if the connection fails.
func do(ctx context.Context, path string, op func() error) error {
	for {
		err := op()
		if err == nil {
			return nil
		}
		if answered(err) {
			return fmt.Errorf("znode %s: %w", path, err)
		}
		if sleep.For(ctx, retryPause) != nil {
			return errors.Join(err, ctx.Err())
		}
	}
}

// answered reports whether an error is an answer of ZooKeeper, and not a connection failure.
func answered(err error) bool {
	for _, final := range []error{
		zk.ErrNoNode, zk.ErrNodeExists, zk.ErrBadVersion, zk.ErrNotEmpty, zk.ErrNoAuth, zk.ErrNoChildrenForEphemerals,
		zk.ErrInvalidACL, zk.ErrInvalidPath, zk.ErrAPIError, zk.ErrBadArguments, zk.ErrAuthFailed, zk.ErrClosing,
	} {
		if errors.Is(err, final) {
			return true
		}
	}
	return false
}

// Get reads a znode.
func (s *Session) Get(ctx context.Context, path string) (data []byte, stat *zk.Stat, err error) {
	err = do(ctx, path, func() error {
		data, stat, err = s.Conn.Get(path)
		return err
	})
	return data, stat, err
}

// Children returns the names of a znode's children.
func (s *Session) Children(ctx context.Context, path string) (names []string, err error) {
	err = do(ctx, path, func() error {
		names, _, err = s.Conn.Children(path)
		return err
	})
	return names, err
}

// Exists reports whether a znode exists.
func (s *Session) Exists(ctx context.Context, path string) (there bool, err error) {
	err = do(ctx, path, func() error {
		there, _, err = s.Conn.Exists(path)
		return err
	})
	return there, err
}

// Create creates a znode that everybody may read and write, and returns its path. With zk.FlagSequence, ZooKeeper
// completes the path.
func (s *Session) Create(ctx context.Context, path string, data []byte, flags int32) (made string, err error) {
	err = do(ctx, path, func() error {
		made, err = s.Conn.Create(path, data, flags, zk.WorldACL(zk.PermAll))
		return err
	})
	return made, err
}

// WatchChildren is like Children. changed receives the next change, or the end of the session.
func (s *Session) WatchChildren(ctx context.Context, path string) (names []string, changed <-chan zk.Event, err error) {
	err = do(ctx, path, func() error {
		names, _, changed, err = s.Conn.ChildrenW(path)
		return err
	})
	return names, changed, err
}

// WatchGet is like Get. changed receives the next change, or the end of the session.
func (s *Session) WatchGet(ctx context.Context, path string) (data []byte, stat *zk.Stat, changed <-chan zk.Event, err error) {
	err = do(ctx, path, func() error {
		data, stat, changed, err = s.Conn.GetW(path)
		return err
	})
	return data, stat, changed, err
}

// WatchExists is like Exists. changed receives the next change, or the end of the session.
func (s *Session) WatchExists(ctx context.Context, path string) (there bool, changed <-chan zk.Event, err error) {
	err = do(ctx, path, func() error {
		there, _, changed, err = s.Conn.ExistsW(path)
		return err
	})
	return there, changed, err
}

// Set writes an existing znode if it has the given version; -1 matches any version.
func (s *Session) Set(ctx context.Context, path string, data []byte, version int32) error {
	return do(ctx, path, func() error {
		_, err := s.Conn.Set(path, data, version)
		return err
	})
}

// Delete removes a znode if it has the given version; -1 matches any version.
func (s *Session) Delete(ctx context.Context, path string, version int32) error {
	return do(ctx, path, func() error { return s.Conn.Delete(path, version) })
}

// Multi carries out all operations or none. The results show which one has failed.
func (s *Session) Multi(ctx context.Context, ops ...any) (results []zk.MultiResponse, err error) {
	err = do(ctx, "transaction", func() error {
		results, err = s.Conn.Multi(ops...)
		for _, r := range results {
			err = cmp.Or(err, r.Error)
		}
		return err
	})
	return results, err
}

// CreateRequest returns an operation for [Session.Multi].
func CreateRequest(path string, data []byte, flags int32) *zk.CreateRequest {
	return &zk.CreateRequest{Path: path, Data: data, Acl: zk.WorldACL(zk.PermAll), Flags: flags}
}

// Ensure creates a persistent znode without data, and its parents, if they do not exist.
func (s *Session) Ensure(ctx context.Context, path string) error {
	if there, err := s.Exists(ctx, path); err != nil || there {
		return err
	}
	if i := strings.LastIndexByte(path, '/'); i > 0 {
		if err := s.Ensure(ctx, path[:i]); err != nil {
			return err
		}
	}
	if _, err := s.Create(ctx, path, nil, 0); err != nil && !errors.Is(err, zk.ErrNodeExists) {
		return err
	}
	return nil
}
