package kclient

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security"
	"kdrill/internal/route"
)

// Timeouts limit silence, not duration. Over a slow link the metadata of a large cluster takes seconds to arrive, and a
// broker that is still sending does not hang.

// defaultConnectTimeout limits how long a broker may take to accept a connection, unless the caller has another limit.
const defaultConnectTimeout = 2 * time.Second

// dialOption returns the option with which a Kafka client connects to brokers, and passes all connections through the gate.
// limit is the time to accept a connection.
func dialOption(c Config, secure security.Settings, limit time.Duration, activity *activity) kgo.Opt {
	return kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) {
		if err := c.Identity.Rejected(address); err != nil {
			return nil, err
		}
		if err := awaitLogin(ctx, secure.Login, address, activity); err != nil {
			return nil, err
		}
		conn, err := route.Negotiate(secure.TLSTo(address, c.Warn), func(config *tls.Config) (net.Conn, error) {
			return dialBroker(ctx, c.Route, address, config, limit, activity)
		})
		if err != nil {
			return nil, err
		}
		conn = secure.Login.Watch(conn, address, activity.excuseLogin)
		conn = c.Identity.Guard(conn, address, readOnly, activity.noteThrottle, activity.noteVersions)
		if c.MayChange == nil {
			return &gate{Conn: conn}, nil
		}
		return &gate{Conn: conn, allowed: c.Allowed}, nil
	})
}

// dialBroker opens a connection, with TLS unless config is nil.
func dialBroker(
	ctx context.Context, over *route.Route, address string, config *tls.Config, limit time.Duration, activity *activity,
) (net.Conn, error) {
	activity.dialing()
	connecting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	conn, err := over.Dial(connecting, address)
	if err != nil {
		return nil, err
	}
	activity.connected()

	timed := &idleTimeoutConn{Conn: conn, activity: activity}
	if config == nil {
		return timed, nil
	}
	return startTLS(ctx, timed, address, config, limit)
}

// awaitLogin waits until a login at a broker may start. That time does not count as the broker's silence.
func awaitLogin(ctx context.Context, login *security.Login, address string, activity *activity) error {
	if login == nil {
		return nil
	}
	defer activity.excuseLogin()()
	return login.Await(ctx, address)
}

// idleTimeoutConn is a connection whose deadlines restart with every byte.
type idleTimeoutConn struct {
	net.Conn
	activity *activity

	mu          sync.Mutex
	read, write time.Duration // 0 for no deadline, or for one that has passed
}

// SetDeadline implements [net.Conn].
func (c *idleTimeoutConn) SetDeadline(t time.Time) error {
	if err := c.SetReadDeadline(t); err != nil {
		return err
	}
	return c.SetWriteDeadline(t)
}

// SetReadDeadline implements [net.Conn].
func (c *idleTimeoutConn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.read = ahead(t)
	return c.Conn.SetReadDeadline(t)
}

// SetWriteDeadline implements [net.Conn].
func (c *idleTimeoutConn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.write = ahead(t)
	return c.Conn.SetWriteDeadline(t)
}

func ahead(t time.Time) time.Duration {
	if t.IsZero() {
		return 0
	}
	return max(0, time.Until(t))
}

// Read implements [net.Conn].
func (c *idleTimeoutConn) Read(b []byte) (int, error) {
	begun := time.Now()
	n, err := c.Conn.Read(b)
	for n == 0 && errors.Is(err, os.ErrDeadlineExceeded) && c.extendRead(begun) {
		n, err = c.Conn.Read(b)
	}
	if n > 0 {
		c.activity.received()
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.read > 0 {
			_ = c.Conn.SetReadDeadline(time.Now().Add(c.read))
		}
	}
	return n, err
}

// extendRead moves the deadline of a read, and reports true, if the broker's silence is excused.
func (c *idleTimeoutConn) extendRead(begun time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.read == 0 || c.activity == nil {
		return false
	}
	left := c.read - c.activity.unexcused(begun)
	return left > time.Millisecond && c.Conn.SetReadDeadline(time.Now().Add(left)) == nil
}

// Write implements [net.Conn]. It writes in pieces, because the deadline applies to each piece.
func (c *idleTimeoutConn) Write(b []byte) (written int, err error) {
	const piece = 64 << 10
	c.activity.sent()
	for {
		n, err := c.Conn.Write(b[:min(piece, len(b))])
		written, b = written+n, b[n:]
		if err != nil || len(b) == 0 {
			return written, err
		}
		c.mu.Lock()
		if c.write > 0 {
			_ = c.Conn.SetWriteDeadline(time.Now().Add(c.write))
		}
		c.mu.Unlock()
	}
}

// activity records when a broker last sent something, and its shortest response time. A nil activity records nothing.
type activity struct {
	begun        time.Time
	last, sentAt atomic.Int64                    // relative to begun; sentAt is 0 unless a response is expected
	roundTrip    atomic.Int64                    // shortest time from the first request of a connection to its response; 0 unknown
	logins       atomic.Int32                    // logins that are under way; they have their own time limits
	isConnected  atomic.Bool                     // the latest attempt to connect has succeeded
	isOpening    atomic.Bool                     // the latest connection has not completed a request yet
	hasAnswered  atomic.Bool                     // the broker has sent data over the latest connection
	ping         atomic.Pointer[brokerRequest]   // the ping over another connection that is under way, or nil
	onVersions   func(*kmsg.ApiVersionsResponse) // receives the first response of each connection; may be nil
	throttle     *throttle                       // of the client; may be nil
}

func newActivity() *activity { return &activity{begun: time.Now()} }

func (p *activity) noteVersions(versions *kmsg.ApiVersionsResponse) {
	if p != nil && p.onVersions != nil {
		p.onVersions(versions)
	}
}

// sent records that a request is sent.
func (p *activity) sent() {
	if p != nil {
		p.sentAt.CompareAndSwap(0, int64(time.Since(p.begun)))
	}
}

// dialing records an attempt to connect.
func (p *activity) dialing() {
	if p != nil {
		p.isConnected.Store(false)
		p.isOpening.Store(true)
	}
}

// connected records a new connection.
func (p *activity) connected() {
	if p != nil {
		p.isConnected.Store(true)
		p.received()
		p.hasAnswered.Store(false)
	}
}

// received records that data has arrived.
func (p *activity) received() {
	if p == nil {
		return
	}
	isFirst := !p.hasAnswered.Swap(true) // later responses may belong to earlier requests
	now := int64(time.Since(p.begun))
	p.last.Store(max(now, p.last.Load()))
	if asked := p.sentAt.Swap(0); asked > 0 && isFirst {
		if trip := p.roundTrip.Load(); trip == 0 || now-asked < trip {
			p.roundTrip.Store(now - asked)
		}
	}
}

// excuse records that the broker will ignore requests for a while.
func (p *activity) excuse(delay time.Duration) {
	p.last.Store(max(p.last.Load(), int64(time.Since(p.begun)+min(delay, maxResponseTime))))
}

// excuseLogin records that a login is under way until end is called.
func (p *activity) excuseLogin() (end func()) {
	endLogin := security.BeginLogin()
	if p == nil {
		return endLogin
	}
	p.logins.Add(1)
	return func() {
		endLogin()
		p.last.Store(max(int64(time.Since(p.begun)), p.last.Load()))
		p.logins.Add(-1)
	}
}

// silent returns how long no data has arrived since a time.
func (p *activity) silent(since time.Time) time.Duration {
	if p.logins.Load() > 0 {
		return 0
	}
	return p.unexcused(since)
}

// unexcused is [activity.silent] without regard to a login on this connection.
func (p *activity) unexcused(since time.Time) time.Duration {
	silence := min(time.Since(since), time.Since(p.begun)-time.Duration(p.last.Load()))
	if ping := p.ping.Load(); ping != nil {
		if beside := ping.activity.Load(); beside != nil && beside.hasAnswered.Load() {
			return min(silence, beside.silent(since))
		}
	}
	return silence
}

// maxResponseTime limits the total time for a response, even if data keeps arriving.
const maxResponseTime = 2 * time.Minute

// untilSilent returns a context that ends when a broker has been silent for the limit.
func (p *activity) untilSilent(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	begun := time.Now()
	var mu sync.Mutex // guards the timer until it is set
	mu.Lock()
	defer mu.Unlock()
	var timer *time.Timer
	timer = time.AfterFunc(limit, func() {
		mu.Lock()
		defer mu.Unlock()
		if left := limit - p.silent(begun); left > 0 && ctx.Err() == nil {
			timer.Reset(left)
			return
		}
		cancel()
	})
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}
