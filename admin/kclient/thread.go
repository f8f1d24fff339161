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
	"kdrill/internal/background"
)

// Apache's brokers keep serving while ZooKeeper is away. But each request that needs ZooKeeper then keeps one of their few request
// threads, even after the client has left, and a broker without threads serves no client. So such requests are sent one at a time,
// and a [ledger] decides whether another may follow one without an answer.

const (
	// stuckAfter is the time after which a request is taken to wait for ZooKeeper.
	stuckAfter = 4 * time.Second
	// slowFor is the further time for such a request if its broker then shows that ZooKeeper works.
	slowFor = 30 * time.Second
	// awaitedFor is how long other processes believe that this one waits for an answer.
	awaitedFor = 15 * time.Second
	// longestOutage limits the wait for that answer.
	longestOutage = 24 * time.Hour
)

// mayLoseThreads reports whether the cluster may have Apache's brokers with ZooKeeper.
func (c *Client) mayLoseThreads() bool { return !c.cfg.Embedded && c.cfg.Mode != admin.ModeKRaft }

// askOne sends a request that can keep a thread to one broker. It asks the next broker only if the first one has failed, or may be cut
// off from ZooKeeper.
func (c *Client) askOne(ctx context.Context, request func() kmsg.Request) (kmsg.Response, error) {
	addrs, err := c.leastBurdenedFirst(ctx)
	if err != nil {
		return nil, err
	}
	var withheld error
	for len(addrs) > 0 {
		var addr string
		var versions *kmsg.ApiVersionsResponse
		if addr, versions, err = c.firstAlive(ctx, addrs); err != nil {
			break
		}
		q := &brokerRequest{connKey: connKey{addr, largeResponses}, req: request()}
		q.limit = c.silenceLimit(q.connKey)
		if !UsesZooKeeper(versions) && !c.isLarge(q.req) && !c.cfg.KeepsRunning { // the broker answers from its memory
			q.kind = ordinary
		}
		var resp kmsg.Response
		resp, err = c.pass(ctx, q)
		if !c.mayAskAnother(err) {
			return resp, err
		}
		if withheld == nil && Withheld(err) {
			withheld = err
		}
		addrs = slices.DeleteFunc(addrs, func(a string) bool { return a == addr })
	}
	return nil, cmp.Or(withheld, err)
}

func (c *Client) mayAskAnother(err error) bool {
	if withheld, ok := errors.AsType[withheldError](err); ok {
		return withheld.isOfBroker && !c.ZooKeeperSuspected()
	}
	_, hasFailed := errors.AsType[*unansweredError](err)
	return hasFailed && !Late(err)
}

// leastBurdenedFirst returns the addresses of the brokers.
func (c *Client) leastBurdenedFirst(ctx context.Context) ([]string, error) {
	v, err := c.view(ctx)
	if err != nil {
		return nil, err
	}
	return c.orderForConfigs(v), nil
}

// orderForConfigs is [Client.orderByBurden] with a shortcut. With KRaft, no request keeps a thread, so a command does not wait for its
// first choice if another broker has just responded. It prefers the one to which it has connected ahead.
func (c *Client) orderForConfigs(v *clusterView) []string {
	addrs := c.orderByBurden(v)
	candidates := slices.Clone(addrs)
	if ahead := c.aheadForConfigs.Load(); ahead != nil && slices.Contains(v.addresses(), *ahead) {
		candidates = slices.Insert(candidates, 0, *ahead)
	}
	if outdated := c.outdated.Load(); outdated != nil {
		candidates = slices.DeleteFunc(candidates, func(addr string) bool { return slices.Contains(*outdated, addr) })
	}
	for _, addr := range candidates {
		switch versions := c.recentVersions(addr); {
		case versions == nil:
		case c.cfg.KeepsRunning || UsesZooKeeper(versions):
			return addrs
		default:
			return slices.Insert(slices.DeleteFunc(addrs, func(other string) bool { return other == addr }), 0, addr)
		}
	}
	return addrs
}

// orderByBurden gives each client its own order, so that users do not all burden one broker.
func (c *Client) orderByBurden(v *clusterView) []string {
	l := v.ledger.Load()
	burden := func(addr string) int { return l.burden(addr, v.idOf(addr)) }
	addrs := slices.SortedFunc(slices.Values(v.members), func(a, b string) int {
		return cmp.Or(cmp.Compare(burden(a), burden(b)), cmp.Compare(maphash.String(c.seed, a), maphash.String(c.seed, b)))
	})
	if slices.ContainsFunc(addrs, c.hasResponded) { // an alias leads to one of them, but has a count of its own
		return addrs
	}
	return append(addrs, v.aliases...)
}

// firstAlive returns the first broker that answers a ping, or has just answered another request, with its versions.
func (c *Client) firstAlive(ctx context.Context, addrs []string) (string, *kmsg.ApiVersionsResponse, error) {
	if len(addrs) > 0 {
		if versions := c.recentVersions(addrs[0]); versions != nil {
			return addrs[0], versions, nil
		}
	}
	a := c.askFirst(ctx, addrs, false, APIVersions, Answered)
	versions, _ := a.resp.(*kmsg.ApiVersionsResponse)
	return a.addr, versions, a.err
}

// needsZooKeeper reports whether the first broker that answers uses ZooKeeper. During a migration to KRaft, only some do.
func (c *Client) needsZooKeeper(ctx context.Context, addrs ...string) (bool, error) {
	if !c.mayLoseThreads() {
		return false, nil
	}
	_, versions, err := c.firstAlive(ctx, addrs)
	return err == nil && UsesZooKeeper(versions), err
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
	a, err := c.awaitTurn(ctx, asked.addr, !needsOneZnode(asked.req))
	if err != nil {
		return nil, err
	}
	q := &brokerRequest{
		connKey: connKey{a.Broker, largeResponses}, limit: stuckAfter, deadline: longestOutage,
		req: asked.req, allowed: asked.allowed, isSentOnce: asked.isSentOnce,
	}
	results := make(chan answer, 2)
	c.inBackground(func(ctx context.Context) { c.follow(ctx, a, q, results) })
	result := nextResult(ctx, results, nil)
	if Withheld(result.err) && a.IsLarge && c.reachesZooKeeper(ctx, a.Broker) {
		result = nextResult(ctx, results, time.After(slowFor))
	}
	isUnanswered := Withheld(result.err) || Late(result.err)
	if isUnanswered && requests[kmsg.Key(q.req.Key())].effect == changes {
		return nil, unsureError{result.err}
	}
	return result.resp, result.err
}

func nextResult(ctx context.Context, results <-chan answer, timeout <-chan time.Time) answer {
	select {
	case result := <-results:
		return result
	case <-timeout:
		return answer{err: &unansweredError{addr: "the broker", limit: stuckAfter + slowFor, err: context.DeadlineExceeded, isLate: true}}
	case <-ctx.Done():
		return answer{err: ctx.Err()}
	}
}

func needsOneZnode(req kmsg.Request) bool {
	configs, ok := req.(*kmsg.DescribeConfigsRequest)
	return ok && len(configs.Resources) == 1
}

// reachesZooKeeper tells a slow broker from one that waits for ZooKeeper. It asks for one config of one topic.
func (c *Client) reachesZooKeeper(ctx context.Context, addr string) bool {
	topic := c.someTopic.Load()
	if topic == nil {
		return false
	}
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: *topic, ConfigNames: []string{"min.insync.replicas"}},
	}
	resp, err := c.AskAside(ctx, addr, req)
	return err == nil && cameFromZooKeeper(resp)
}

// follow sends a request, and keeps the ledger up to date until it ends. It reports the result, and before that if it is stuck.
func (c *Client) follow(ctx context.Context, a attempt, q *brokerRequest, results chan<- answer) {
	ended := make(chan answer)
	background.Go(func() {
		resp, err := c.ask(ctx, q)
		ended <- answer{a.Broker, resp, err}
	})
	tick := time.NewTicker(stuckAfter / 8)
	defer tick.Stop()
	for {
		select {
		case result := <-ended:
			a.IsStuck = q.pings.Load() >= pingsPerLimit
			if result.err == nil && cameFromZooKeeper(result.resp) {
				c.noteWorking(ctx, a.Broker)
			} else {
				c.settle(a, result.err)
			}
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

// noteWorking records that a broker has read from ZooKeeper. Its metadata is then current, and has the other registered brokers.
func (c *Client) noteWorking(ctx context.Context, addr string) {
	v := c.cluster.Load()
	hasOthers := false
	v.update(func(l *ledger) {
		l.release(addr)
		l.noteWorking(v.addresses(), nil, time.Now())
		hasOthers = len(l.at(v.addresses()...)) > 0
	})
	if !hasOthers {
		return
	}
	resp, err := c.Ask(ctx, addr, metadataOf([]string{}))
	if err != nil {
		return
	}
	var registered []int32
	for _, b := range resp.(*kmsg.MetadataResponse).Brokers {
		registered = append(registered, b.NodeID)
	}
	v.update(func(l *ledger) { l.noteWorking(v.addresses(), registered, time.Now()) })
}

// settle records the end of a request that shows nothing about ZooKeeper.
func (c *Client) settle(a attempt, err error) {
	v := c.cluster.Load()
	_, wasNotSent := errors.AsType[notSentError](err)
	wasGivenUp := TimedOut(err) || errors.Is(err, context.Canceled)
	wasRejected := !wasGivenUp && time.Since(a.At) < stuckAfter/pingsPerLimit
	wasAnswered := err == nil || Refused(err)
	v.update(func(l *ledger) {
		switch {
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
