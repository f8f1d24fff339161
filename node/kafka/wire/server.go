package wire

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/closing"
	"kdrill/internal/lazy"
	"kdrill/internal/sameuser"
	"kdrill/internal/sleep"
	"kdrill/internal/socket"
)

// Request is one request for a handler.
type Request struct {
	Key, Version  int16
	CorrelationID int32
	ClientID      string // "" if the client sent none
	Body          kmsg.Request
	Conn          *ConnInfo

	// The handler sets Waited to the time for which it only waited for other requests or nodes.
	Waited time.Duration
	Times  Times
	// The handler sets Throttle: the connection pauses for this time after the response (KIP-219).
	Throttle time.Duration

	later       func() kmsg.Response
	written     []func(kmsg.Response)
	hangUp      error
	reservation reservation
}

// Times contains the time at which a request reached each phase.
type Times struct {
	Arrived time.Time // last byte received
	Began   time.Time // handler started
	Handled time.Time // handler returned
	Known   time.Time // response known; later than Handled if [Request.Later] was used
	Turn    time.Time // all earlier requests of the connection answered
	Sent    time.Time // last byte of the response sent
}

// HangUp closes the connection, after the response if there is one. A client that wants no responses can only learn of
// an error in this way.
func (r *Request) HangUp(why error) { r.hangUp = why }

// ConnInfo describes the client of a connection.
type ConnInfo struct {
	Remote, Local net.Addr
	Listener      string // name of the listener
	Principal     string // the authenticated user, such as User:ANONYMOUS
	ByToken       bool   // authenticated with a delegation token

	sameUser atomic.Bool // see SameUser
}

// SameUser returns nil if the client may be another node of this cluster, as far as the system can determine (see
// package sameuser). A positive result is cached.
func (c *ConnInfo) SameUser() error {
	if c.sameUser.Load() {
		return nil
	}
	err := sameuser.Check(c.Local, c.Remote)
	c.sameUser.Store(err == nil)
	return err
}

// Host returns the client's address without its port.
func (c *ConnInfo) Host() string {
	host, _, err := net.SplitHostPort(c.Remote.String())
	if err != nil {
		return c.Remote.String()
	}
	return host
}

// Handler answers requests. The record batches of a Produce request are only valid until Serve returns. All other data
// may be kept.
type Handler interface {
	// Serve blocks until the response is known, unless it calls [Request.Later]. If it returns nil, no response is
	// sent.
	Serve(ctx context.Context, r *Request) kmsg.Response
}

// Server serves the connections of one listener.
type Server struct {
	Handler  Handler
	Table    Table // for ApiVersions
	Listener string
	Security Security
	// Enter admits a connection; optional. It may wait until the limits allow the connection. Other connections of the
	// listener wait behind it. After an error, the connection is closed after the time rest.
	Enter func(ctx context.Context, conn net.Conn) (stay Stay, rest time.Duration, err error)
	// Features adds the levels of features to the response to ApiVersions; optional.
	Features func(*kmsg.ApiVersionsResponse)
	// Answered is called after ApiVersions requests, which the server answers itself; optional.
	Answered func(r *Request, answer kmsg.Response)
	// Authenticated is called with the outcome of each login by TLS or SASL; optional.
	Authenticated   func(could bool)
	MaxRequestBytes int           // socket.request.max.bytes
	Memory          *Memory       // shared by all listeners; optional
	MaxIdle         time.Duration // connections.max.idle.ms; 0 for no limit
	Log             *slog.Logger

	checkAfter time.Duration // interval between checks whether the client of a slow request is still connected; 0 means 10 s
}

// Stay is notified about an admitted connection.
type Stay interface {
	Used()  // it has sent its first request
	Leave() // it has ended
}

// uncounted is the Stay of connections without limits.
type uncounted struct{}

func (uncounted) Used()  {}
func (uncounted) Leave() {}

// Serve accepts connections until ctx ends, then closes them all and waits until their handlers have returned.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	ctx, cancel := context.WithCancel(ctx)
	var conns sync.WaitGroup
	defer conns.Wait()
	defer cancel()
	defer closing.AtEnd(ctx, listener)()
	for {
		conn, err := listener.Accept()
		switch {
		case ctx.Err() != nil:
			if err == nil {
				conn.Close()
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("listener %s: %w", s.Listener, err)
		case err != nil: // out of file descriptors, or the client has already disconnected
			s.Log.Warn("cannot accept a connection", "listener", s.Listener, "err", err)
			_ = sleep.For(ctx, 100*time.Millisecond)
		default:
			serve := s.enter(ctx, conn)
			conns.Go(serve)
		}
	}
}

// enter waits until a connection is admitted, and returns a function that serves it, or closes it if it is refused.
func (s *Server) enter(ctx context.Context, conn net.Conn) (serve func()) {
	if s.Enter == nil {
		return func() { s.serveConn(ctx, conn, uncounted{}) }
	}
	stay, wait, err := s.Enter(ctx, conn)
	if err == nil {
		return func() {
			defer stay.Leave()
			s.serveConn(ctx, conn, stay)
		}
	}
	return func() {
		defer conn.Close()
		sleep.For(ctx, wait)
		if ctx.Err() == nil {
			s.Log.Info("connection refused", "client", conn.RemoteAddr(), "listener", s.Listener, "err", err)
		}
	}
}

// ServeConn serves one connection until it ends, the client breaks the protocol, or ctx ends.
func (s *Server) ServeConn(ctx context.Context, conn net.Conn) { s.enter(ctx, conn)() }

func (s *Server) serveConn(ctx context.Context, conn net.Conn, stay Stay) {
	ctx, end := context.WithCancel(ctx)
	defer end()
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	disablePacing(conn)
	info := &ConnInfo{Remote: conn.RemoteAddr(), Local: conn.LocalAddr(), Listener: s.Listener, Principal: Anonymous}
	secured, err := s.secure(ctx, conn, info)
	if err != nil {
		s.ended(ctx, conn, err)
		return
	}
	defer secured.Close()
	secured = socket.Direct(secured)
	c := &served{Server: s, conn: secured, stay: stay, in: bufio.NewReaderSize(secured, 32<<10), info: info}
	if s.Security.SASL != nil {
		c.auth = s.Security.SASL(info)
	}
	defer func() {
		if p := recover(); p != nil {
			s.Log.Error("handler failed, connection closed", "client", conn.RemoteAddr(), "request", c.current.String(), "panic", p, "stack", string(debug.Stack()))
		}
	}()
	c.clientCheck = time.AfterFunc(time.Hour, func() { // a request may wait for days, and would keep its resources after the client has disconnected
		if isClosed(conn) {
			end()
			return
		}
		c.clientCheck.Reset(s.checkInterval())
	})
	c.clientCheck.Stop()
	c.pending.c = c
	defer func() {
		c.clientCheck.Reset(s.checkInterval())
		c.pending.close()
		c.clientCheck.Stop()
		c.read.keep(s.Memory, nil)
		c.write.keep(s.Memory, nil)
	}()
	for {
		if err := c.serveRequest(ctx); err != nil {
			s.ended(ctx, conn, err)
			return
		}
	}
}

func (s *Server) checkInterval() time.Duration { return cmp.Or(s.checkAfter, 10*time.Second) }

// ended logs the reason why a connection ended, unless that is normal.
func (s *Server) ended(ctx context.Context, conn net.Conn, err error) {
	_, wrong := errors.AsType[malformedError](err)
	_, refused := errors.AsType[refusedError](err)
	switch {
	case ctx.Err() != nil:
	case refused:
		s.Log.Info("authentication failed, connection closed", "client", conn.RemoteAddr(), "listener", s.Listener, "err", err)
	case wrong:
		s.Log.Warn("malformed request, connection closed", "client", conn.RemoteAddr(), "err", err)
	case !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed):
		s.Log.Debug("connection ended", "client", conn.RemoteAddr(), "err", err)
	}
}

// served is the state of one connection.
type served struct {
	*Server
	conn          net.Conn
	clientCheck   *time.Timer // runs while a request is handled, and closes the connection if the client has disconnected
	stay          Stay
	in            *bufio.Reader
	info          *ConnInfo
	auth          Authenticator // nil: no authentication required
	loginReported bool          // the outcome of the first login was reported
	current       header        // of the current request
	read          buffer
	write         buffer
	reservation   reservation // of the current request
	pending       laterReplies
}

// serveRequest reads, handles and answers one request.
func (c *served) serveRequest(ctx context.Context) error {
	if err := c.conn.SetReadDeadline(c.idleDeadline()); err != nil {
		return err
	}
	frame, err := c.readRequest(ctx)
	defer c.reservation.release()
	if err != nil {
		return err
	}
	c.stay.Used()
	arrived := time.Now()
	if c.auth != nil && c.auth.Raw() {
		return c.token(ctx, frame)
	}
	h, body, err := readHeader(frame)
	if err != nil {
		return err
	}
	if h.Key == keyAPIVersions && !c.Table.Has(h.Key, h.Version) {
		c.pending.drain()
		return c.reply(h.CorrelationID, c.Table.response(h.Version))
	}
	if !c.Table.Has(h.Key, h.Version) {
		return malformed("%s (API key %d) version %d is not supported", kmsg.NameForKey(h.Key), h.Key, h.Version)
	}
	request, err := readBody(h, body)
	if err != nil {
		return err
	}
	if h.Key != keyProduce {
		c.pending.drain()
	}
	if h.Key == keyAPIVersions {
		return c.answerVersions(arrived, h, request)
	}
	if c.auth != nil {
		if h.Key == keySASLHandshake || h.Key == keySASLAuthenticate {
			return c.authenticate(ctx, h, request)
		}
		if err := c.auth.Admit(); err != nil {
			c.reportLogin(err)
			return refusedError{fmt.Errorf("%s: %w", kmsg.NameForKey(h.Key), err)}
		}
	}
	return c.handle(ctx, arrived, h, request, frame)
}

// software matches valid names and versions of client software (KIP-511).
var software = lazy.Regexp(`^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$`)

// answerVersions answers ApiVersions. It returns an error code to clients without a valid software name or version.
func (c *served) answerVersions(arrived time.Time, h header, body kmsg.Request) error {
	r := &Request{Key: h.Key, Version: h.Version, CorrelationID: h.CorrelationID, ClientID: h.ClientID, Body: body, Conn: c.info}
	r.Times.Arrived, r.Times.Began = arrived, time.Now()
	answer := c.Table.response(h.Version)
	asks := body.(*kmsg.ApiVersionsRequest)
	if asks.Version >= 3 && (!software().MatchString(asks.ClientSoftwareName) || !software().MatchString(asks.ClientSoftwareVersion)) {
		answer.ErrorCode, answer.ApiKeys = kerr.InvalidRequest.Code, nil
	} else if c.Features != nil {
		c.Features(answer)
	}
	r.Times.Handled = time.Now()
	r.Times.Known, r.Times.Turn = r.Times.Handled, r.Times.Handled
	err := c.reply(h.CorrelationID, answer)
	r.Times.Sent = time.Now()
	if c.Answered != nil {
		c.Answered(r, answer)
	}
	return err
}

// handle passes a request to the handler and sends the response.
func (c *served) handle(ctx context.Context, arrived time.Time, h header, body kmsg.Request, frame []byte) error {
	c.current = h
	request := &Request{
		Key: h.Key, Version: h.Version, CorrelationID: h.CorrelationID, ClientID: h.ClientID, Body: body, Conn: c.info,
	}
	request.Times = Times{Arrived: arrived, Began: time.Now()}
	c.clientCheck.Reset(c.checkInterval())
	response := c.Handler.Serve(ctx, request)
	c.clientCheck.Stop()
	request.Times.Handled = time.Now()
	if reusable(h.Key) {
		c.read.keep(c.Memory, frame)
	}
	if request.later != nil {
		request.reservation, c.reservation = c.reservation, reservation{}
		c.pending.add(request)
		sleep.For(ctx, request.Throttle)
		return nil
	}
	request.Times.Known = request.Times.Handled
	c.pending.drain()
	request.Times.Turn = time.Now()
	var err error
	if response != nil {
		response.SetVersion(h.Version)
		err = c.reply(h.CorrelationID, response)
	}
	request.done(response)
	sleep.For(ctx, request.Throttle)
	return cmp.Or(err, request.hangUp)
}

// idleDeadline returns the deadline for the next request to arrive, or for the client to read a response.
func (c *served) idleDeadline() (until time.Time) {
	if c.MaxIdle > 0 {
		until = time.Now().Add(c.MaxIdle)
	}
	return until
}

func (c *served) reply(correlationID int32, response kmsg.Response) error {
	if fetched, ok := response.(*kmsg.FetchResponse); ok {
		return c.replyFetch(correlationID, fetched)
	}
	frame := appendResponse(beginFrame(c.write.use()), correlationID, response)
	if frame == nil { // a name in the response is too long for its length field
		return malformed("%s: a text is too long for a response", kmsg.NameForKey(response.Key()))
	}
	frame = endFrame(frame)
	err := c.conn.SetWriteDeadline(c.idleDeadline())
	if err == nil {
		_, err = c.conn.Write(frame)
	}
	c.write.keep(c.Memory, frame)
	return err
}

// replyFetch sends the records without copying them.
func (c *served) replyFetch(correlationID int32, response *kmsg.FetchResponse) error {
	frame := pieces{text: appendHeader(beginFrame(c.write.use()), correlationID, response)}
	frame.appendFetch(response)
	buffers := frame.buffers()
	err := c.conn.SetWriteDeadline(c.idleDeadline())
	switch {
	case err != nil:
	case len(buffers) == 1: // see [socket.Direct]
		_, err = c.conn.Write(buffers[0])
	default:
		_, err = buffers.WriteTo(c.conn)
	}
	c.write.keep(c.Memory, frame.text)
	return err
}

// reusable reports whether the frame of a request may be reused after its handler has returned. For other requests,
// decoded byte slices refer to the frame, and handlers may keep them. Group members do so, for example.
func reusable(key int16) bool {
	return key == keyProduce || key == keyFetch
}
