// Package respond builds the responses to administrative requests, for brokers and for the controllers of both modes. The
// caller passes a function that reads or changes one item of the request in its own store.
package respond

import "golang.org/x/sync/errgroup"

// Loop calls f with 0 to n-1, and returns when all calls are done.
type Loop func(n int, f func(i int))

// InOrder is the [Loop] with one call at a time.
func InOrder(n int, f func(i int)) {
	for i := range n {
		f(i)
	}
}

// InParallel is the [Loop] for calls that wait for ZooKeeper, which answers many simultaneous requests nearly as fast as
// one.
func InParallel(n int, f func(i int)) {
	const atOnce = 64
	var group errgroup.Group
	group.SetLimit(atOnce)
	for i := range n {
		group.Go(func() error { f(i); return nil })
	}
	_ = group.Wait()
}
