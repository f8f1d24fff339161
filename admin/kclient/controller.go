package kclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/route"
)

// ErrNoController is the error when there has been no controller for a while.
var ErrNoController = errors.New("the cluster has no controller now: try again in a moment")

// ExplainNotController replaces the text of NOT_CONTROLLER. The other brokers respond with it while a dead controller is still registered.
func ExplainNotController(err error) error {
	if !errors.Is(err, kerr.NotController) {
		return err
	}
	return InWords(err, "no broker answers as the controller. "+deadControllerAdvice)
}

const deadControllerAdvice = "A dead controller is replaced when its session ends: try again then, or find the cause with kdrill status"

func explainLastAttempt(err error) error {
	if _, isUnsent := errors.AsType[notSentError](err); isUnsent {
		return fmt.Errorf("the request was not sent, because the controller cannot be reached: %w. %s", err, deadControllerAdvice)
	}
	return ExplainNotController(err)
}

// AtController runs do, which sends one request to the controller. If the request was not sent, or the broker replied
// NOT_CONTROLLER, it looks up the controller and retries, for up to 10 seconds. It never repeats a request that was sent
// but not answered.
func (c *Client) AtController(ctx context.Context, do func(context.Context, Controller) error) error {
	if err := c.cfg.Allowed(); err != nil {
		return err
	}
	return c.atController(ctx, true, nil, do)
}

// Controller sends a request to the controller. Its other methods are those of [kadm.Client].
type Controller interface {
	kmsg.Requestor
	ElectLeaders(context.Context, kadm.ElectLeadersHow, kadm.TopicsSet) (kadm.ElectLeadersResults, error)
	AlterPartitionAssignments(context.Context, kadm.AlterPartitionAssignmentsReq) (kadm.AlterPartitionAssignmentsResponses, error)
}

type adminClient struct {
	kmsg.Requestor
	*kadm.Client
	seed kmsg.Requestor
}

func newAdminClient(cl *kgo.Client) adminClient {
	k := kadm.NewClient(cl)
	k.SetTimeoutMillis(int32(operationTimeout.Milliseconds()))
	return adminClient{cl, k, cl.SeedBrokers()[0]}
}

// Request sends a request for the controller to the seed. franz-go would first look up the controller again, over another connection.
func (a adminClient) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	if _, isForController := req.(kmsg.AdminRequest); isForController {
		return a.seed.Request(ctx, req)
	}
	return a.Requestor.Request(ctx, req)
}

// controllerLink is the connection for one change, and for the check before it.
type controllerLink struct {
	Controller
	addr      string
	to        *sentTo
	end       func()
	checkedAt time.Time
}

// close accepts a nil link.
func (l *controllerLink) close() {
	if l != nil {
		l.end()
	}
}

func (c *Client) newSentTo() *sentTo {
	to := &sentTo{limit: operationTimeout + c.cfg.Deadline, activity: newActivity()}
	to.silence = time.AfterFunc(maxResponseTime, func() {
		if cancel := to.cancel.Load(); cancel != nil && !to.extendForLogin() {
			(*cancel)(context.DeadlineExceeded)
		}
	})
	to.silence.Stop()
	return to
}

func (c *Client) newControllerLink(addr string) (*controllerLink, error) {
	to := c.newSentTo()
	cl, err := newBrokerClient(c, addr, connectTimeout, to.activity, kgo.WithHooks(to), kgo.RequestTimeoutOverhead(2*to.limit))
	if err != nil {
		return nil, err
	}
	return &controllerLink{Controller: newAdminClient(cl), addr: addr, to: to, end: cl.Close}, nil
}

// swapChecked keeps the link of a check, or none, and returns the one that was kept before.
func (c *Client) swapChecked(next *controllerLink) (before *controllerLink) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conns == nil { // the client is closed
		return next
	}
	before, c.checked = c.checked, next
	return before
}

// linkToController returns the link of a check that has just passed, or else a new one. An older connection may have died unnoticed,
// and a change that is written to it would have an unknown outcome.
func (c *Client) linkToController(ctx context.Context, req kmsg.Request) (*controllerLink, error) {
	checked := c.swapChecked(nil)
	if checked != nil && time.Since(checked.checkedAt) < connectTimeout {
		return checked, nil
	}
	checked.close()
	if link := c.linkOverOpenConn(ctx, req); link != nil {
		return link, nil
	}
	m, err := c.RecentBrokers(ctx)
	if err != nil {
		return nil, err
	}
	addr := c.Addr(m.ControllerID)
	if m.ControllerID < 0 || addr == "" {
		return nil, ErrNoController
	}
	return c.newControllerLink(addr)
}

// Change is [Client.AtController] for a request that kadm does not have. If the broker refused some items of the request,
// Change returns the response with the first refusal.
func (c *Client) Change(ctx context.Context, req kmsg.Request) (resp kmsg.Response, err error) {
	if err := c.cfg.allowedTo(req); err != nil {
		return nil, err
	}
	err = c.atController(ctx, true, req, func(ctx context.Context, cl Controller) (err error) {
		if resp, err = cl.Request(ctx, req); err != nil {
			return explainUnsupported(req, err)
		}
		if err := refusal(req, resp); err != nil {
			return err
		}
		return Outcome(resp)
	})
	if unfinished, ok := errors.AsType[*unfinishedError](err); ok {
		unfinished.partitions = partitionsIn(req)
	}
	if unsure, ok := errors.AsType[unsureError](err); ok && onlyChecks(req) {
		err = unsure.error
	}
	return resp, err
}

// atController takes the request that do sends, or nil if that is unknown.
func (c *Client) atController(ctx context.Context, isRationed bool, req kmsg.Request, do changeFunc) error {
	deadline, stop := security.WithTimeout(context.WithoutCancel(ctx), 2*operationTimeout)
	defer stop()
	again := time.NewTicker(150 * time.Millisecond)
	defer again.Stop()
	for {
		sent, err := c.askController(ctx, isRationed, req, do)
		_, retry := errors.AsType[notSentError](err)
		retry = retry || !sent && !TimedOut(err) && (errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, ErrNoController) ||
			errors.Is(err, errNotJoined) || kgo.IsRetryableBrokerErr(err))
		if security.Failure(err) != nil {
			retry = isBusy(err)
		}
		if !retry && !errors.Is(err, kerr.NotController) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline.Done():
			return explainLastAttempt(err)
		case <-again.C:
		}
	}
}

// connectTimeout limits each step of connecting to the controller, until the change is sent. In KRaft mode, metadata names
// an arbitrary broker as the controller, so the next attempt may get a reachable one.
const connectTimeout = time.Second

// notSentError reports that the controller was unreachable and received nothing.
type notSentError struct{ error }

func (e notSentError) Unwrap() error { return e.error }

// askController asks several brokers for the controller if the first is slow, so one hanging broker causes no long delay.
// sent reports whether the request was sent.
func (c *Client) askController(ctx context.Context, isRationed bool, req kmsg.Request, do changeFunc) (sent bool, err error) {
	link, err := c.linkToController(ctx, req)
	if err != nil {
		return false, err
	}
	addr := link.addr
	defer func() {
		if err == nil && onlyChecks(req) {
			link.checkedAt = time.Now()
			link = c.swapChecked(link)
		}
		link.close()
	}()
	own, hasOwnConn := link.Controller.(adminClient)
	if _, isForController := req.(kmsg.AdminRequest); isForController && hasOwnConn {
		background.Go(func() { Connect(ctx, own.seed, kmsg.Key(req.Key())) })
	}
	defer c.refusals.forget() // the change may grant a permission
	addrs, _ := c.addrs()
	isNeeded, err := c.needsZooKeeper(ctx, append([]string{addr}, addrs...)...)
	if err != nil {
		return false, err
	}
	var pings atomic.Int32
	if !isNeeded || !isRationed {
		return c.sendChange(ctx, link, &pings, do)
	}
	a, err := c.awaitTurn(ctx, addr, true)
	if err != nil {
		return false, err
	}
	sent, err = c.sendChange(ctx, link, &pings, do)
	a.IsStuck = pings.Load() > 0
	c.settle(a, err)
	if a.IsStuck && c.reachesZooKeeper(ctx, addr) {
		const text = "%s works, but has not finished the request within %s"
		return sent, unsureError{fmt.Errorf(text, addr, human.Seconds(operationTimeout+c.cfg.Deadline))}
	}
	return sent, err
}

// changeFunc sends one request to the controller.
type changeFunc = func(context.Context, Controller) error

// sendChange sends a change. pings counts the ping that the broker answers after a timeout.
func (c *Client) sendChange(ctx context.Context, link *controllerLink, pings *atomic.Int32, do changeFunc) (sent bool, err error) {
	to, addr, limit := link.to, link.addr, link.to.limit
	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	to.cancel.Store(&cancel)
	to.broker.Store(nil)
	to.connects()
	defer to.silence.Stop()
	if err = do(limited, link.Controller); err != nil && ctx.Err() == nil && limited.Err() != nil {
		err = context.Cause(limited)
	}
	if _, answered := errors.AsType[*kerr.Error](err); err == nil || answered {
		return true, err
	}
	if failed := route.Failure(err); failed != nil { // such an error comes before the request
		return false, failed
	}
	if ctx.Err() != nil {
		return true, ctx.Err()
	}
	broker := to.broker.Load()
	if failed := security.Failure(err); failed != nil && broker == nil {
		return false, failed
	}
	if broker == nil {
		return false, notSentError{&unansweredError{addr: addr, limit: connectTimeout, err: err}}
	}
	if TimedOut(err) {
		if _, silent := c.Ask(ctx, *broker, APIVersions()); silent == nil {
			pings.Add(1)
			return true, unsureError{&unfinishedError{addr: *broker, limit: limit}}
		}
	}
	if errors.Is(err, io.EOF) {
		err = io.EOF // without kgo.ErrFirstReadEOF, whose message suggests TLS or SASL: this connection had already worked
	}
	return true, unsureError{&unansweredError{addr: *broker, limit: limit, err: err}}
}

// unfinishedError reports that a broker answers other requests, but has not finished a change.
type unfinishedError struct {
	addr       string
	limit      time.Duration
	partitions int // that the change asks for
}

func (e *unfinishedError) Error() string {
	const manyPartitions = 1000 // a healthy cluster may need seconds for these
	advice := "so check the controller and its quorum"
	if e.partitions >= manyPartitions {
		advice = "and " + human.Plural(e.partitions, "partition") + " can take longer"
	}
	return fmt.Sprintf("%s answers, but the request was not complete after %s, %s", e.addr, human.Seconds(e.limit), advice)
}

// partitionsIn returns the number of partitions that the topics of a request are to have.
func partitionsIn(req kmsg.Request) (partitions int) {
	switch r := req.(type) {
	case *kmsg.CreateTopicsRequest:
		for _, t := range r.Topics {
			partitions += max(int(t.NumPartitions), len(t.ReplicaAssignment))
		}
	case *kmsg.CreatePartitionsRequest:
		for _, t := range r.Topics {
			partitions += int(t.Count)
		}
	}
	return partitions
}

// unsureError is the error of a change that the controller may have applied without confirming it.
type unsureError struct{ error }

func (e unsureError) Error() string {
	return e.error.Error() + ". The change may have been applied: check before you try again"
}

func (e unsureError) Unwrap() error { return e.error }

// sentTo records the broker to which the change was sent, and limits how long that broker may be silent. In KRaft mode
// this may not be the broker we connected to, because metadata names an arbitrary broker as the controller. Discovery and
// login requests do not count.
type sentTo struct {
	broker  atomic.Pointer[string]
	limit   time.Duration // for the response to the change
	silence *time.Timer
	cancel  atomic.Pointer[context.CancelCauseFunc] // of the request that is under way

	activity *activity
}

// extendForLogin restarts the timer, and reports true, if the silence before the change is due to a login or a quota.
func (s *sentTo) extendForLogin() bool {
	if s.broker.Load() != nil || s.activity.silent(s.activity.begun) > connectTimeout/2 {
		return false
	}
	s.silence.Reset(connectTimeout)
	return true
}

// OnBrokerConnect implements [kgo.HookBrokerConnect].
func (s *sentTo) OnBrokerConnect(kgo.BrokerMetadata, time.Duration, net.Conn, error) { s.connects() }

// OnBrokerRead implements [kgo.HookBrokerRead]. On a slow link, the next connection needs the whole limit again.
func (s *sentTo) OnBrokerRead(kgo.BrokerMetadata, int16, int, time.Duration, time.Duration, error) {
	s.connects()
}

// OnBrokerWrite implements [kgo.HookBrokerWrite].
func (s *sentTo) OnBrokerWrite(to kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	switch kmsg.Key(key) {
	case kmsg.ApiVersions, kmsg.Metadata, kmsg.SASLHandshake, kmsg.SASLAuthenticate:
		s.connects()
	default:
		s.sends(net.JoinHostPort(to.Host, strconv.Itoa(int(to.Port))))
	}
}

// sends notes that the change is sent to a broker.
func (s *sentTo) sends(addr string) {
	s.broker.Store(&addr)
	s.silence.Reset(s.limit)
}

// connects notes a step of connecting. The client may also connect to other brokers after it has sent the change.
func (s *sentTo) connects() {
	if s.broker.Load() == nil {
		s.silence.Reset(connectTimeout)
	}
}
