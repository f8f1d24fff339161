package kclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/route"
)

// Ask sends a read-only request to the broker at addr. It gives up when the broker has been silent for the deadline.
func (c *Client) Ask(ctx context.Context, addr string, req kmsg.Request) (kmsg.Response, error) {
	return c.askInTurn(ctx, connKeyOf(addr, req), c.cfg.Deadline, req)
}

// AskAside is [Client.Ask] for a request that may take a while. It has a connection of its own, so that it delays no other request.
func (c *Client) AskAside(ctx context.Context, addr string, req kmsg.Request) (kmsg.Response, error) {
	key := connKeyOf(addr, req)
	if key.kind != fetches {
		key.kind = largeResponses
	}
	return c.askInTurn(ctx, key, c.silenceLimit(key), req)
}

// Broker is [Client.To] for readers and writers of records, which give a broker more time.
func (c *Client) Broker(id int32) Sender {
	return func(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
		key := connKeyOf(c.Addr(id), req)
		if !c.cfg.KeepsRunning { // a command has nothing else to ask during a search by time
			key.kind = ordinary
		}
		return c.askInTurn(ctx, key, max(c.cfg.Deadline, defaultConnectTimeout), req)
	}
}

// Sender sends a request to one broker.
type Sender func(context.Context, kmsg.Request) (kmsg.Response, error)

// To returns [Client.Ask] for one address.
func (c *Client) To(addr string) Sender {
	return func(ctx context.Context, req kmsg.Request) (kmsg.Response, error) { return c.Ask(ctx, addr, req) }
}

type brokerRequest struct {
	connKey
	limit      time.Duration // how long the broker may be silent
	deadline   time.Duration // see [deadlines]
	req        kmsg.Request
	allowed    kmsg.Request // the part of req that is sent; nil for all of it
	isSentOnce bool
	turn       *turn                    // nil unless it belongs to a step of [InOrder]
	pings      atomic.Int32             // that the broker has answered while the response was overdue
	isLate     atomic.Bool              // the deadline has passed
	activity   atomic.Pointer[activity] // nil until there is a connection
}

// silent returns how long the broker has sent nothing since a time.
func (q *brokerRequest) silent(since time.Time) time.Duration {
	if activity := q.activity.Load(); activity != nil {
		return activity.silent(since)
	}
	return time.Since(since)
}

// ask sends a request. If the connection turns out to be dead, it repeats a read over another one within the limit.
func (c *Client) ask(ctx context.Context, q *brokerRequest) (kmsg.Response, error) {
	begun := time.Now()
	resp, err := c.send(ctx, q, q.limit)
	if q.isSentOnce {
		return resp, err
	}
	if TimedOut(err) && q.isLate.Load() {
		return nil, &unansweredError{addr: q.addr, limit: q.deadline, err: context.DeadlineExceeded, isLate: true}
	}
	dead := func() bool {
		return err != nil && ctx.Err() == nil && kgo.IsRetryableBrokerErr(errors.Unwrap(err)) && !errors.Is(err, syscall.ECONNREFUSED)
	}
	if left := q.limit - time.Since(begun); dead() && left > 0 {
		resp, err = c.send(ctx, q, left)
	}
	// The client closes a connection that has been silent for long. That may happen shortly before our own limit.
	if dead() && q.silent(begun) > q.limit*9/10 {
		err = &unansweredError{addr: q.addr, limit: q.limit, err: context.DeadlineExceeded, isConnected: c.isConnected(q)}
	} else if e, ok := errors.AsType[*unansweredError](err); ok {
		e.limit = q.limit
	}
	return resp, err
}

// askWithin is for requests that a broker answers only when it has completed an operation.
func (c *Client) askWithin(ctx context.Context, limit time.Duration, addr string, req kmsg.Request) (kmsg.Response, error) {
	return c.pass(ctx, &brokerRequest{connKey: connKeyOf(addr, req), limit: limit, req: req, isSentOnce: true})
}

// busyTimeout is the time after which a request is not repeated for a broker that accepts no logins for the moment.
const busyTimeout = 3 * time.Second

// send sends a request. If the broker is too busy for a login, it has not seen the request, and send tries again.
func (c *Client) send(ctx context.Context, q *brokerRequest, limit time.Duration) (kmsg.Response, error) {
	if c.cfg.Shortcut != nil {
		if resp := c.cfg.Shortcut(q.addr, cmp.Or(q.allowed, q.req)); resp != nil {
			c.recordResponse(q.addr, resp, nil)
			return resp, refusal(q.req, resp)
		}
	}
	begun := time.Now()
	for {
		resp, err := c.sendOnce(ctx, q, limit)
		if !isBusy(err) || time.Since(begun) > busyTimeout {
			return resp, err
		}
	}
}

// isBusy reports whether a broker accepts no logins for the moment. The next connection to it waits for a while.
func isBusy(err error) bool {
	failed := security.Failure(err)
	return failed != nil && failed.Busy
}

func (c *Client) sendOnce(ctx context.Context, q *brokerRequest, limit time.Duration) (kmsg.Response, error) {
	w, release, err := c.connFor(q)
	if err != nil {
		return nil, err
	}
	q.activity.Store(w.activity)
	bounded, stop := context.WithTimeout(ctx, max(maxResponseTime, q.deadline))
	defer stop()
	limited, cancel := w.activity.untilSilent(bounded, limit)
	defer cancel()
	if q.deadline > limit {
		background.Go(func() { c.pingWhileLate(limited, q, w.activity, limit) })
	}
	begun := time.Now()
	req := cmp.Or(q.allowed, q.req)
	if q.turn.isOrdered() {
		req = orderedRequest{req, q.turn}
	}
	resp, err := w.roundTrip(limited, req)
	release(err)
	if err != nil && ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if forbidden, ok := errors.AsType[forbiddenError](err); ok { // the request was not sent
		return nil, forbidden
	}
	if old, ok := errors.AsType[*unsupportedError](explainUnsupported(q.req, err)); ok { // the broker has sent its versions
		c.recordResponse(q.addr, nil, nil)
		return nil, old
	}
	c.recordResponse(q.addr, resp, err)
	if err == nil {
		c.throttle.apply(resp, w.activity)
		c.roundTrip.Store(w.activity.roundTrip.Load())
		w.activity.isOpening.Store(false)
	}
	if failed := security.Failure(err); failed != nil {
		return nil, failed
	}
	if mismatch := identity.Mismatch(err); mismatch != nil {
		return nil, mismatch
	}
	if err != nil && w.activity.logins.Load() > 0 && errors.Is(limited.Err(), context.DeadlineExceeded) {
		return nil, security.StillWaiting(q.addr)
	}
	if err != nil {
		if errors.Is(err, context.Canceled) && limited.Err() != nil {
			err = context.DeadlineExceeded
		}
		if failed := route.Failure(c.cfg.Route.Blame(ctx, err, begun)); failed != nil {
			return nil, failed
		}
		return nil, &unansweredError{addr: q.addr, limit: limit, err: err, isConnected: c.isConnected(q), wasAccepted: c.isAccepted(q.addr)}
	}
	return resp, refusal(q.req, resp)
}

// AskAny sends a request that any broker can answer. It starts with the broker that responded last, and asks the next one
// when the hedge delay passes or a broker fails. It returns the first response that good accepts. The addresses in others
// are tried after all brokers.
//
// A large response is not requested twice in parallel. It is requested from a broker that has just sent a small one, and
// from the next broker only if that one falls silent.
func (c *Client) AskAny(ctx context.Context, request func() kmsg.Request, good func(kmsg.Response) error, others ...string) (kmsg.Response, error) {
	if c.mayLoseThreads() && c.costOf(request()) == thread {
		resp, err := c.askAtCostOfThread(ctx, request)
		if err != nil {
			return nil, err
		}
		return resp, good(resp)
	}
	req := request()
	long := c.isLarge(req)
	if long && req.Key() == int16(kmsg.Metadata) && c.awaitsTopics.Swap(false) {
		long = false // a command cannot continue without its first metadata, so that may use the connection of [Dial]
	}
	kind := ordinary
	if !long {
		kind = c.requestToAny("", req, false).kind
	}
	addrs, answered := c.addrsFor(kind)
	if long && time.Since(answered) > c.cfg.Hedge {
		if a := c.askFirst(ctx, addrs, true, func() kmsg.Request { return metadataOf([]string{}) }, checkJoined); a.err != nil {
			return nil, a.err
		}
		addrs, _ = c.addrs()
	}
	a := c.askFirst(ctx, append(addrs, others...), long, request, good)
	return a.resp, a.err
}

func (c *Client) askAtCostOfThread(ctx context.Context, request func() kmsg.Request) (kmsg.Response, error) {
	if configs, ok := request().(*kmsg.DescribeConfigsRequest); ok {
		return c.describeTopics(ctx, configs)
	}
	return c.askOne(ctx, request)
}

// Request implements [kmsg.Requestor] with [Client.AskAny], for code that otherwise has a client of its own.
func (c *Client) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	return c.AskAny(ctx, func() kmsg.Request { return copyOf(req) }, Answered)
}

// answer is the result of a request to one broker.
type answer struct {
	addr string
	resp kmsg.Response
	err  error
}

// askFirst asks the addresses in turn, and returns the first response that good accepts. long selects the connections for
// large responses.
func (c *Client) askFirst(
	ctx context.Context, addrs []string, long bool, request func() kmsg.Request, good func(kmsg.Response) error,
) answer {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan answer, len(addrs))
	timer := time.NewTimer(0)
	defer timer.Stop()
	var failed error
	var last *brokerRequest
	var since time.Time
	for asked, open := 0, 0; asked < len(addrs) || open > 0; {
		next := timer.C
		if asked == len(addrs) {
			next = nil
		}
		select {
		case <-ctx.Done():
			return answer{err: ctx.Err()}
		case <-next:
			if wait := c.hedge(last, since, failed); open > 0 && wait > 0 {
				timer.Reset(wait)
				continue
			}
			q := c.requestToAny(addrs[asked], request(), long)
			q.limit = c.limitAfter(failed, q)
			last, since = q, time.Now()
			asked, open = asked+1, open+1
			background.Go(func() {
				resp, err := c.passOrJoin(ctx, q)
				answers <- answer{q.addr, resp, err}
			})
			timer.Reset(min(c.cfg.Hedge, c.hedge(last, since, failed)))
		case a := <-answers:
			open--
			if a.err == nil {
				a.err = good(a.resp)
			}
			if a.err == nil {
				return a
			}
			failed = moreInformative(failed, a.err)
			timer.Reset(0)
		}
	}
	return answer{err: cmp.Or(failed, errNoBroker)}
}

// requestToAny prepares a request that any broker can answer.
func (c *Client) requestToAny(addr string, req kmsg.Request, long bool) *brokerRequest {
	q := &brokerRequest{connKey: connKeyOf(addr, req), req: req}
	usual := c.silenceLimit(q.connKey)
	if c.costOf(req) != costOf(req) { // the broker answers from its memory
		q.kind = ordinary
	}
	if long {
		q.kind = largeResponses
	}
	if q.limit = c.silenceLimit(q.connKey); !c.isLarge(req) {
		q.limit = min(q.limit, usual)
	}
	return q
}

// isLikelyEverywhere reports an error that brokers only disagree about during an upgrade. The others are then all asked at once.
func isLikelyEverywhere(err error) bool {
	return errors.Is(err, kerr.SecurityDisabled) || errors.Is(err, kerr.UnsupportedVersion)
}

// limitAfter returns how long the next broker may be silent. One that hangs must not hold up an answer that it would hardly change.
func (c *Client) limitAfter(failed error, q *brokerRequest) time.Duration {
	v := c.cluster.Load()
	switch {
	case !isLikelyEverywhere(failed):
		return q.limit
	case c.isSilent(q.addr), v != nil && !slices.Contains(v.members, q.addr):
		return min(q.limit, c.cfg.Hedge+2*c.RoundTrip())
	}
	return min(q.limit, c.cfg.Deadline)
}

func moreInformative(first, second error) error {
	if first == nil || hasReason(second) && !hasReason(first) {
		return second
	}
	return first
}

// hasReason reports whether an error is more informative than the silence of a broker.
func hasReason(err error) bool {
	return Refused(err) || security.Failure(err) != nil || route.Failure(err) != nil
}

// hedge returns how much longer to wait before the next broker is asked. It allows for the round trip, and for all of a
// large response. failed is the error of the brokers before, or nil.
func (c *Client) hedge(q *brokerRequest, since time.Time, failed error) time.Duration {
	if q == nil || isLikelyEverywhere(failed) {
		return 0
	}
	if c.isLarge(q.req) {
		return c.cfg.Deadline - q.silent(since)
	}
	activity := q.activity.Load()
	if activity == nil {
		return c.cfg.Hedge - time.Since(since)
	}
	trip := cmp.Or(activity.roundTrip.Load(), c.roundTrip.Load())
	wait := min(c.cfg.Hedge+2*time.Duration(trip), max(c.cfg.Hedge, c.cfg.Deadline/2))
	if activity.isOpening.Load() { // that takes several round trips
		return wait - activity.unexcused(since)
	}
	return wait - time.Since(since)
}

// errNoBroker is the error if only the address of ZooKeeper is known.
var errNoBroker = errors.New("no broker is known: name one with --bootstrap-server host:port")

// Unanswered returns the error for a node that did not answer in time, or not at all because of err.
func Unanswered(addr string, limit time.Duration, err error) error {
	return &unansweredError{addr: addr, limit: limit, err: err}
}

// Reason explains why a node did not answer, without repeating its name.
func Reason(err error) string {
	if e, ok := errors.AsType[*unansweredError](err); ok {
		return e.reason()
	}
	if failed := security.Failure(err); failed != nil {
		return failed.Problem + ": " + failed.Do
	}
	return err.Error()
}

// unansweredError describes a broker that did not answer, in words for users.
type unansweredError struct {
	addr   string
	limit  time.Duration
	err    error
	isLate bool // see [Late]

	isConnected bool // the broker itself has accepted the connection, and not a tunnel
	wasAccepted bool // it has answered other requests, so neither TLS nor SASL is missing
}

func (e *unansweredError) Unwrap() error { return e.err }
func (e *unansweredError) Error() string { return e.addr + " " + e.reason() }

// isCut reports whether the other end has accepted a connection, and closed it without an answer. A refused login is another error.
func isCut(err error) bool {
	e, isUnanswered := errors.AsType[*unansweredError](err)
	if !isUnanswered {
		return false
	}
	_, isAtOnce := errors.AsType[*kgo.ErrFirstReadEOF](e.err)
	isClosed := errors.Is(e.err, io.EOF) || errors.Is(e.err, io.ErrUnexpectedEOF)
	return isAtOnce || isClosed || errors.Is(e.err, syscall.ECONNRESET) || errors.Is(e.err, syscall.EPIPE)
}

// TimedOut reports whether an error is a timeout. The broker may still carry out the request.
func TimedOut(err error) bool {
	netErr, isNet := errors.AsType[net.Error](err)
	return errors.Is(err, context.DeadlineExceeded) || isNet && netErr.Timeout()
}

// reason returns the end of a sentence that begins with the broker.
func (e *unansweredError) reason() string {
	if named, ok := errors.AsType[*kerr.Error](e.err); ok {
		_, details, _ := strings.Cut(e.err.Error(), named.Error()) // the broker's own message follows
		return "says " + named.Message + details
	}
	_, isNet := errors.AsType[net.Error](e.err)
	dns, isDNS := errors.AsType[*net.DNSError](e.err)
	_, isEOF := errors.AsType[*kgo.ErrFirstReadEOF](e.err)
	switch {
	case isDNS && dns.Server == route.FarEnd:
		return "cannot be found: " + route.FarEnd + " cannot resolve " + dns.Name
	case isDNS && !dns.IsTimeout:
		return "cannot be found: this machine cannot resolve " + dns.Name
	case errors.Is(e.err, syscall.ECONNREFUSED):
		return "refuses connections"
	case route.Unreachable(e.err) != nil:
		return "cannot be reached: " + route.Unreachable(e.err).Error()
	case e.isLate:
		return "answers pings, but did not finish a request within " + human.Seconds(e.limit)
	case TimedOut(e.err):
		return "did not answer within " + human.Seconds(e.limit)
	case errors.Is(e.err, io.EOF) && !isEOF, errors.Is(e.err, syscall.ECONNRESET), errors.Is(e.err, syscall.EPIPE):
		return "closed the connection"
	case isEOF && e.wasAccepted:
		return "closed the connection at this request, but has answered others"
	case isEOF:
		return "closed the connection at once: does it want TLS or SASL (--command-config)?"
	case !isNet && kgo.IsRetryableBrokerErr(e.err): // the client library's error for a broken connection
		return "closed the connection"
	}
	return fmt.Sprintf("did not answer: %v", e.err)
}
