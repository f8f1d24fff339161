package kclient

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

// Apache's brokers keep serving while ZooKeeper is away. But each request that needs ZooKeeper then keeps one of their few request
// threads, even after the client has left, and a broker without threads serves no client. So such requests are sent one at a time,
// and a [ledger] decides whether another may follow one without an answer.

const (
	// stuckAfter is the time after which a request is taken to wait for ZooKeeper.
	stuckAfter = 4 * time.Second
	// awaitedFor is how long other processes believe that this one waits for an answer.
	awaitedFor = 15 * time.Second
	// longestOutage limits the wait for that answer.
	longestOutage = 24 * time.Hour
)

// mayLoseThreads reports whether the cluster may have Apache's brokers with ZooKeeper.
func (c *Client) mayLoseThreads() bool { return !c.cfg.Embedded && c.cfg.Mode != admin.ModeKRaft }

// askOne sends a request that can keep a thread to one broker. It asks the next broker only if the first one has failed.
func (c *Client) askOne(ctx context.Context, request func() kmsg.Request) (kmsg.Response, error) {
	addrs, err := c.leastBurdenedFirst(ctx)
	if err != nil {
		return nil, err
	}
	for {
		addr, err := c.firstAlive(ctx, addrs)
		if err != nil {
			return nil, err
		}
		key := connKey{addr, largeResponses}
		resp, err := c.pass(ctx, &brokerRequest{connKey: key, limit: c.silenceLimit(key), req: request()})
		addrs = slices.DeleteFunc(addrs, func(a string) bool { return a == addr })
		_, hasFailed := errors.AsType[*unansweredError](err)
		if !hasFailed || Late(err) || len(addrs) == 0 {
			return resp, err
		}
	}
}

// leastBurdenedFirst returns the addresses of the brokers. Each client has its own order, so that users do not all burden one broker.
func (c *Client) leastBurdenedFirst(ctx context.Context) ([]string, error) {
	v, err := c.view(ctx)
	if err != nil {
		return nil, err
	}
	l := v.ledger.Load()
	burden := func(addr string) int { return max(len(l.at(addr)), l.stuckAt(v.ids[addr])) }
	addrs := slices.SortedFunc(slices.Values(v.members), func(a, b string) int {
		return cmp.Or(cmp.Compare(burden(a), burden(b)), cmp.Compare(maphash.String(c.seed, a), maphash.String(c.seed, b)))
	})
	return append(addrs, v.aliases...), nil
}

// firstAlive returns the first broker that answers a ping, or has just answered another request.
func (c *Client) firstAlive(ctx context.Context, addrs []string) (string, error) {
	const lately = 2 * time.Second
	c.mu.Lock()
	_, isKnown := c.usesZooKeeper[addrs[0]]
	isAlive := time.Since(c.responded[addrs[0]]) < lately
	c.mu.Unlock()
	if isKnown && isAlive {
		return addrs[0], nil
	}
	a := c.askFirst(ctx, addrs, false, APIVersions, Answered)
	return a.addr, a.err
}

// needsZooKeeper reports whether the first broker that answers uses ZooKeeper. During a migration to KRaft, only some do.
func (c *Client) needsZooKeeper(ctx context.Context, addrs ...string) (bool, error) {
	if !c.mayLoseThreads() {
		return false, nil
	}
	addr, err := c.firstAlive(ctx, addrs)
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.usesZooKeeper[addr], err
}

// cameFromZooKeeper reports whether a response shows that ZooKeeper works. A broker refuses a request without it.
func cameFromZooKeeper(resp kmsg.Response) bool {
	switch r := resp.(type) {
	case *kmsg.DescribeConfigsResponse:
		return slices.ContainsFunc(r.Resources, func(topic kmsg.DescribeConfigsResponseResource) bool { return topic.ErrorCode == 0 })
	case *kmsg.DescribeClientQuotasResponse:
		return true
	}
	return false
}

// withThread sends a request if the ledger admits it. A stuck request stays open after withThread has returned, because its answer
// shows the return of ZooKeeper.
func (c *Client) withThread(ctx context.Context, asked *brokerRequest) (kmsg.Response, error) {
	a, err := c.awaitTurn(ctx, asked.addr)
	if err != nil {
		return nil, err
	}
	q := &brokerRequest{
		connKey: connKey{a.Broker, largeResponses}, limit: stuckAfter, deadline: longestOutage,
		req: asked.req, allowed: asked.allowed, isSentOnce: asked.isSentOnce,
	}
	results := make(chan answer, 2)
	c.inBackground(func(ctx context.Context) { c.follow(ctx, a, q, results) })
	select {
	case first := <-results:
		if Withheld(first.err) && requests[kmsg.Key(q.req.Key())].effect == changes {
			return nil, unsureError{first.err}
		}
		return first.resp, first.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// follow sends a request, and keeps the ledger up to date until it ends. It reports the result, and before that if it is stuck.
func (c *Client) follow(ctx context.Context, a attempt, q *brokerRequest, results chan<- answer) {
	ended := make(chan answer)
	go func() {
		resp, err := c.ask(ctx, q)
		ended <- answer{a.Broker, resp, err}
	}()
	tick := time.NewTicker(stuckAfter / 8)
	defer tick.Stop()
	for {
		select {
		case result := <-ended:
			a.IsStuck = q.pings.Load() >= pingsPerLimit
			c.settle(a, result.err == nil && cameFromZooKeeper(result.resp), result.err)
			results <- result
			return
		case <-tick.C:
		}
		v := c.cluster.Load()
		becameStuck := !a.IsStuck && q.pings.Load() >= pingsPerLimit
		if becameStuck || time.Until(a.AwaitedUntil) < awaitedFor/2 {
			a.IsStuck = a.IsStuck || becameStuck
			a.AwaitedUntil = time.Now().Add(awaitedFor)
			v.update(func(l *ledger) { l.renew(a) })
		}
		if becameStuck {
			results <- answer{err: errStuck(a)}
		}
	}
}

// settle records the end of a request.
func (c *Client) settle(a attempt, works bool, err error) {
	v := c.cluster.Load()
	_, wasNotSent := errors.AsType[notSentError](err)
	wasGivenUp := timedOut(err) || errors.Is(err, context.Canceled)
	wasRejected := !wasGivenUp && time.Since(a.At) < stuckAfter/pingsPerLimit
	wasAnswered := err == nil || Refused(err)
	v.update(func(l *ledger) {
		switch {
		case works:
			l.release(append(v.addresses(), a.Broker)...)
		case errors.Is(err, syscall.ECONNREFUSED): // the threads have ended with their process
			l.release(a.Broker)
		case wasAnswered, wasRejected, wasNotSent:
			l.remove(a)
		default:
			a.AwaitedUntil = time.Time{}
			l.renew(a)
		}
	})
}
