package proxy

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/semaphore"

	"kdrill/admin/apps"
	"kdrill/admin/apps/library"
	"kdrill/admin/apps/waits"
	"kdrill/node/kafka/wire"
	"kdrill/node/proxy/owner"
)

// The requests and responses that are read. All others pass without being decoded.
const (
	keyProduce         = 0
	keyFetch           = 1
	keyMetadata        = 3
	keyOffsetCommit    = 8
	keyFindCoordinator = 10
	keySASLHandshake   = 17
	keyAPIVersions     = 18
	keySASLLogin       = 36
	keyDescribeCluster = 60
	keyShareFetch      = 78
	keyShareAck        = 79
)

// readResponses are the responses that contain addresses of brokers, or what this proxy reports. Of others only errors are read.
var readResponses = map[int16]bool{
	keyProduce: true, keyFetch: true, keyMetadata: true, keyFindCoordinator: true, keyAPIVersions: true, keySASLLogin: true, keyDescribeCluster: true,
	keyShareFetch: true, keyShareAck: true,
	8: true, 11: true, 12: true, 14: true, 22: true, 24: true, 26: true, 28: true, 68: true, 76: true, // commits, groups and transactions
}

// readRequests are the requests that are decoded.
var readRequests = map[int16]bool{keyProduce: true, keyFetch: true, keyAPIVersions: true, keySASLLogin: true, keyShareFetch: true}

// aboutGroups are the requests of the members of a group: OffsetCommit, JoinGroup, Heartbeat, SyncGroup and the heartbeats of newer groups.
var aboutGroups = map[int16]bool{8: true, 11: true, 12: true, 14: true, 68: true, 76: true, 88: true}

// allReplicas is the value of acks=all.
const allReplicas = -1

// asked is a request without its response.
type asked struct {
	wire.Header
	at         time.Time
	wait       time.Duration     // for which the broker may keep a fetch request
	writes     []waits.Partition // of a produce request
	noResponse bool              // there is no response: acks=0
	isWeak     bool              // the leader alone confirms the records: acks=1
	visible    bool              // consumers get the records of a produce request as soon as it has a response
	user       string            // of a login
	records    int64             // of a produce request
	repeatable map[batch]int64   // of a produce request whose response is lost or replaced
	own        bool              // a request of this proxy, whose response is not for the client
	tapped     *Request          // what the tap has seen, nil without one

	response []byte        // response of this proxy, which waits for those before it
	delay    *fault        // that delays the request
	fault    *fault        // that hits the response
	refusal  kmsg.Response // instead of the broker's response
	split    *split        // if only one topic of a produce request is refused
}

// lost reports whether a fault withholds the response.
func (a *asked) lost() bool { return a.fault != nil && a.fault.Error == "" }

// exchange is the connection of a client to a broker.
type exchange struct {
	*entrance
	id             int32 // of the broker
	gate           int32 // the same, or that of its stand-in
	client, broker net.Conn
	sends, gets    *stream // of the client
	port           *gate

	// Only the goroutine for requests uses these.
	delivered chan struct{}       // closed when the last delayed request has reached the broker
	room      *semaphore.Weighted // for delayed requests

	out  sync.Mutex    // held to write to the client; taken before mu
	left chan struct{} // closed when no further request comes

	process chan owner.Process // of the client

	mu       sync.Mutex
	who      apps.Identity
	greeting *wire.Header // of its ApiVersions request, nil if it has sent none
	pending  []*asked
	app      *client // set with the first request that is no handshake
	login    *login  // while tokens pass; only the goroutine for requests changes it
	tokens   int     // without a reply
	watched  bool    // a timer looks for overdue responses
}

func newExchange(g *gate, requests *stream) *exchange {
	client, broker := requests.from, requests.to
	requests.from, requests.to = quick(client), quick(broker)
	host, _, _ := net.SplitHostPort(client.RemoteAddr().String())
	e := &exchange{
		entrance: g.entrance, id: g.broker % standIn, gate: g.broker, client: client, broker: broker, left: make(chan struct{}),
		port: g, room: semaphore.NewWeighted(mostDelayed),
		sends: requests, gets: &stream{from: requests.to, to: requests.from},
		who: apps.Identity{Application: g.application, Host: host}, process: make(chan owner.Process, 1),
	}
	go func() { e.process <- e.proxy.owners.Peer(client) }() // while the client and the broker greet each other
	return e
}

// run forwards requests and responses until a side ends the connection. It reports whether the broker did.
func (e *exchange) run() (brokerEnded bool) {
	var clientEnded atomic.Bool
	faulted := false
	done := make(chan struct{})
	go func() {
		defer close(done)
		err := e.responses()
		brokerEnded = errors.Is(err, errBroker) && !clientEnded.Load()
		faulted = errors.Is(err, errHit)
		e.client.Close()
	}()
	hit := e.requests()
	if !hit {
		clientEnded.Store(true)
	}
	close(e.left)
	if e.delaying() { // a network also delivers what was sent before the end
		select {
		case <-e.delivered:
		case <-done:
		}
	}
	e.broker.Close()
	<-done
	e.mu.Lock()
	defer e.mu.Unlock()
	defer func() { e.pending = nil }() // ends the watch
	cut := brokerEnded || hit || faulted
	switch {
	case e.app != nil:
		e.app.left(e, e.pending, brokerEnded)
		if cut {
			e.app.losesConnection()
		}
	case cut:
		e.from(<-e.process)
		e.proxy.clients.tried(e.who, time.Now())
	}
	return brokerEnded
}

// errBroker is the end of a connection by its broker.
var errBroker = errors.New("the broker ended the connection")

// requests forwards what the client sends. It reports whether a fault ended the connection.
func (e *exchange) requests() (hit bool) {
	for {
		size, err := e.sends.size()
		if err != nil {
			return false
		}
		if done, err := e.passProduce(size); err != nil {
			return false
		} else if done {
			continue
		}
		if size > maxRequest {
			e.rejectSize(size)
			return false
		}
		if done, err := e.passToken(size); err != nil {
			return false
		} else if done {
			continue
		}
		tapped, decision := e.askTap(size)
		frame, err := e.sends.frame(size)
		if err != nil || decision.Drop {
			return false
		}
		h, rest, err := wire.ParseHeader(frame)
		if err != nil {
			e.proxy.log.Warn("a client does not speak Kafka's protocol", "client", e.client.RemoteAddr(), "err", err)
			return false
		}
		a := e.sent(h, rest)
		a.tapped = tapped
		switch e.applyFault(a, rest, decision) {
		case answered:
			e.sends.dropFrame(size)
			continue
		case ended:
			return true
		}
		if h.Key == keySASLHandshake && h.Version == 0 {
			e.mu.Lock()
			e.login = &login{}
			e.mu.Unlock()
		}
		if h.Key == keyProduce {
			e.limitRate(a, size)
		}
		if e.forward(a, size) != nil {
			return false
		}
		if a.noResponse && a.fault != nil && !a.fault.Silent { // see respond
			return true
		}
	}
}

// forward sends the frame that was read last to the broker.
func (e *exchange) forward(a *asked, size int) error {
	if a.delay == nil && a.split == nil && !e.delaying() {
		return e.sends.sendFrame(size)
	}
	frame, _ := e.sends.peek(sizeBytes + size)
	defer e.sends.dropFrame(size)
	if a.split != nil {
		return e.enqueue(a, a.split.shorten(frame))
	}
	return e.enqueue(a, bytes.Clone(frame))
}

// rejectSize logs why a connection ends whose next request is too large.
func (e *exchange) rejectSize(size int) {
	if size>>16 == tlsStart {
		e.proxy.log.Warn("a client uses TLS, which this proxy does not accept: stop the proxy, and start it with kdrill proxy --tls", "client", e.client.RemoteAddr())
		return
	}
	e.proxy.log.Warn("a request is too large", "client", e.client.RemoteAddr(), "bytes", size, "limit", maxRequest)
}

// watch lets the gate check its broker while a response is overdue. The client will connect again, and the gate must know by then whether the broker hangs.
func (e *exchange) watch() {
	e.mu.Lock()
	e.watched = len(e.pending) > 0
	overdue := e.watched && time.Since(e.pending[0].at) > e.pending[0].wait+unanswered
	if e.watched {
		time.AfterFunc(unanswered, e.watch)
	}
	e.mu.Unlock()
	if overdue {
		e.port.doubt()
	}
}

// sent notes a request.
func (e *exchange) sent(h wire.Header, rest []byte) *asked {
	a := &asked{Header: h, at: time.Now()}
	var request kmsg.Request
	unread := !e.proxy.knows(h)
	if readRequests[h.Key] {
		var err error
		request, err = wire.ParseRequest(h, rest) // what is invalid passes to the broker, which rejects it
		unread = err != nil
	}
	e.recognize(a, request)
	if unread && e.app != nil {
		e.app.passes()
	}
	switch r := request.(type) {
	case *kmsg.ProduceRequest:
		a.writes, a.noResponse, a.isWeak = e.proxy.partitionsOf(r), r.Acks == 0, r.Acks == 1
		carried, records := carries(r)
		a.records = records
		a.visible = r.Acks == allReplicas && r.TransactionID == nil
		e.app.writes(e, a, a.writes...)
		for i, b := range carried {
			e.app.holds(a, a.writes[i], b.created)
		}
		e.app.sends(a)
		e.app.repeats(e.proxy, r)
	case *kmsg.FetchRequest:
		a.wait = time.Duration(r.MaxWaitMillis) * time.Millisecond
		e.app.fetches(e, r, a.at)
	case *kmsg.ShareFetchRequest:
		a.wait = time.Duration(r.MaxWaitMillis) * time.Millisecond
		e.app.shareFetches(e, r, a.at)
	case *kmsg.ApiVersionsRequest:
		forBroker(r, rest)
	case *kmsg.SASLAuthenticateRequest:
		a.user = userOf(r.SASLAuthBytes)
	}
	if e.app != nil && h.Key == keyMetadata {
		e.app.looks(a.at)
	}
	if e.app != nil && aboutGroups[h.Key] {
		e.app.joins(wire.FirstString(h, rest), h)
	}
	return a
}

// recognize finds the client of a connection by its requests.
func (e *exchange) recognize(a *asked, request kmsg.Request) {
	joins := e.app == nil && !handshake(a.Key)
	var from owner.Process
	if joins {
		from = <-e.process
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	identify(&e.who, a.Header, request)
	if a.Key == keyAPIVersions {
		e.greeting = &a.Header
	}
	if joins {
		e.who.Software = cmp.Or(e.who.Software, library.Recognize(e.who.Client, openingOf(e.greeting, a.Header)))
		e.from(from)
		e.app = e.proxy.clients.join(e.who, a.at)
	}
}

// from completes the client's identity. The caller holds the mutex.
func (e *exchange) from(p owner.Process) {
	e.who.Process = apps.Process{Program: cut(p.Name), PID: p.PID}
}

// fetches reports whether a request asks for records.
func fetches(key int16) bool { return key == keyFetch || key == keyShareFetch }

func handshake(key int16) bool {
	return key == keyAPIVersions || key == keySASLHandshake || key == keySASLLogin
}

// responses forwards what the broker sends.
func (e *exchange) responses() error {
	for {
		size, err := e.gets.size()
		if err != nil {
			return errBroker
		}
		if e.port.doubts.Load() != 0 {
			e.port.doubts.Store(0)
		}
		if err := e.answer(size); err != nil {
			if e.gets.ended {
				return errBroker
			}
			return err
		}
	}
}

// answer forwards a response.
func (e *exchange) answer(size int) error {
	if done, err := e.passReply(size); done || err != nil {
		return err
	}
	e.mu.Lock()
	if len(e.pending) == 0 || size < 4 {
		e.mu.Unlock()
		return errBroker
	}
	a := e.pending[0]
	e.mu.Unlock()
	if done, err := e.passFetch(a, size); done || err != nil {
		return err
	}
	frame, err := e.gets.frame(size)
	if err != nil {
		return err
	}
	e.out.Lock()
	defer e.out.Unlock()
	e.answered()
	if a.own {
		e.gets.dropFrame(size)
		return e.flush()
	}
	if fetches(a.Key) {
		e.limitRate(a, size)
	}
	response, err := e.received(a, frame)
	if err != nil {
		e.proxy.log.Error("connection closed", "err", err)
		return err
	}
	if a.lost() {
		e.mu.Lock()
		e.pending = append([]*asked{a}, e.pending...) // as the client sees it
		e.mu.Unlock()
	}
	if a.fault != nil && !e.withhold(a.fault) {
		return errHit
	}
	if response == nil {
		err = e.gets.sendFrame(size)
	} else {
		changed := wire.AppendFrame(nil, a.CorrelationID, response)
		e.gets.dropFrame(size) // the response refers to it
		_, err = e.client.Write(changed)
	}
	if err != nil {
		return err
	}
	return e.flush()
}

// answered removes the oldest request.
func (e *exchange) answered() {
	e.mu.Lock()
	e.pending = e.pending[1:]
	e.mu.Unlock()
}

// received reads a response. It returns a changed one, or nil if the response passes as it is. An error ends the connection.
func (e *exchange) received(a *asked, frame []byte) (kmsg.Response, error) {
	if !readResponses[a.Key] && a.refusal == nil {
		return nil, nil
	}
	response, err := wire.ParseResponse(a.Key, responseVersion(a, frame), frame)
	if a.repeatable != nil && err == nil && errorOf(response) == 0 {
		e.app.unconfirmed(a.repeatable)
	}
	if a.refusal != nil {
		response, err = inSession(a.refusal, response, a.fault != nil), nil
	}
	if err != nil {
		e.proxy.log.Warn("a response cannot be read", "request", a.Header, "err", err)
		return nil, nil
	}
	if err := e.checkCluster(response); err != nil {
		return nil, err
	}
	if a.split != nil {
		a.split.complete(response)
	}
	e.mu.Lock()
	if login, ok := response.(*kmsg.SASLAuthenticateResponse); ok && login.ErrorCode == 0 && a.user != "" {
		e.who.User = a.user
	}
	if e.app != nil && !a.lost() {
		e.app.gets(e, a, response)
	}
	software := e.who.Software // this request may have revealed it
	e.mu.Unlock()
	if a.tapped != nil {
		a.tapped.Software = software
		e.proxy.tap.Response(a.tapped, response)
	}
	failedOver := e.failOver(response)
	changed := e.rewrite(response) || failedOver || a.refusal != nil || a.split != nil
	if fetches(a.Key) {
		changed = e.damage(a, response) || changed
	}
	if !changed {
		return nil, nil
	}
	return response, nil
}

// checkCluster returns an error for the metadata of another cluster, so that no application learns of its brokers.
func (e *exchange) checkCluster(response kmsg.Response) error {
	m, ok := response.(*kmsg.MetadataResponse)
	if !ok || m.ClusterID == nil || *m.ClusterID == "" { // an old version of the response, or a broker that is starting
		return nil
	}
	return e.proxy.security.Identity.Check(e.broker.RemoteAddr().String(), *m.ClusterID)
}

// responseVersion is the version of a response. A broker answers ApiVersions in version 0 if it does not know the version of the request.
func responseVersion(a *asked, frame []byte) int16 {
	if a.Key == keyAPIVersions && len(frame) >= 6 && int16(binary.BigEndian.Uint16(frame[4:])) == kerr.UnsupportedVersion.Code {
		return 0
	}
	return a.Version
}
