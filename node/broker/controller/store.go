package controller

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
	"kdrill/node/broker/zookeeper"
)

// errMoved reports that another controller was elected, so nothing may be written any more.
var errMoved = errors.New("another controller was elected")

const (
	parallelRequests = 128 // concurrent requests to ZooKeeper for one event
	opsPerMulti      = 50  // states written in one transaction
	retryPause       = 50 * time.Millisecond
)

// store reads and writes znodes for one term. It is safe for concurrent use.
type store struct {
	*zookeeper.Session
	ctx     context.Context
	version int32 // version of /controller_epoch, which every write checks
}

// write carries out all operations or none. It returns errMoved if this controller's epoch has passed, or else the
// first operation's error.
func (s *store) write(ops ...any) ([]zk.MultiResponse, error) {
	if err := s.ctx.Err(); err != nil {
		return nil, err
	}
	fenced := append([]any{&zk.CheckVersionRequest{Path: layout.ControllerEpoch, Version: s.version}}, ops...)
	results, err := s.Multi(s.ctx, fenced...)
	if err != nil && len(results) > 0 && (results[0].Error == zk.ErrBadVersion || results[0].Error == zk.ErrNoNode) {
		return nil, errMoved
	}
	if err != nil {
		return nil, err
	}
	return results[1:], nil
}

// parallel calls work for 0 to n-1, waits for all calls and returns the first error.
func parallel(n int, work func(i int) error) error {
	var (
		next   atomic.Int64
		group  sync.WaitGroup
		once   sync.Once
		failed error
	)
	for range min(n, parallelRequests) {
		group.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				if err := work(i); err != nil {
					once.Do(func() { failed = err })
					return
				}
			}
		})
	}
	group.Wait()
	return failed
}
