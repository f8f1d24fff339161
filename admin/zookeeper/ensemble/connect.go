package ensemble

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/internal/route"

	"github.com/go-zookeeper/zk"
)

// Servers splits a connect string host:port,…/chroot.
func Servers(connect string) (servers []string, chroot string) {
	list, path, _ := strings.Cut(connect, "/")
	for host := range strings.SplitSeq(list, ",") {
		if host = strings.TrimSpace(host); host == "" {
			continue
		}
		if _, _, err := net.SplitHostPort(host); err != nil {
			host = net.JoinHostPort(host, "2181")
		}
		servers = append(servers, host)
	}
	if path = strings.Trim(path, "/"); path != "" {
		chroot = "/" + path
	}
	return servers, chroot
}

// Config has the settings for a session.
type Config struct {
	Servers []string
	Timeout time.Duration // session timeout; it determines how soon a hung server is abandoned
	// Event receives the events of the session and of watches. It must not block, and may be nil.
	Event func(zk.Event)
	Access
	Log *slog.Logger // nil discards the log
}

// Access has the credentials of a client, the TLS settings, and the permission for changes.
type Access struct {
	Auth  []Credential // sent before Event reports the session
	TLS   *tls.Config  // for the servers' secure port; nil for plain connections
	Route *route.Route // nil for direct connections
	// MayChange is called before each change of a znode, and returns an error to forbid it. Nil allows all changes.
	MayChange func() error
	// Identity has the id of the cluster in the znodes, for [Session.CheckCluster]. Nil accepts every cluster.
	Identity *identity.Pin
}

// Session is a client's session with an ensemble. It reconnects until it is closed.
type Session struct {
	*zk.Conn
	hosts    *hosts
	identity *identity.Pin
	checked  atomic.Int64 // the last session whose cluster was the right one

	stopRetries func() // nil without credentials
}

// Connect starts to open a session. The events report when it is open.
func Connect(cfg Config) (*Session, error) {
	if len(cfg.Servers) == 0 {
		return nil, fmt.Errorf("no ZooKeeper server is named: write host:port,…/chroot")
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	if cfg.Event == nil {
		cfg.Event = func(zk.Event) {}
	}
	var who *introduction
	if len(cfg.Auth) > 0 {
		who = introduce(cfg.Auth, cfg.Event, cfg.Log)
		cfg.Event = who.event
	}
	h := &hosts{}
	conn, _, err := zk.Connect(cfg.Servers, cfg.Timeout, zk.WithDialer(dialer(cfg.Timeout, cfg.Access)), zk.WithLogInfo(false),
		zk.WithLogger(logger{cfg.Log}), zk.WithEventCallback(cfg.Event), zk.WithHostProvider(h))
	if err != nil {
		return nil, err
	}
	s := &Session{Conn: conn, hosts: h, identity: cfg.Identity}
	if who != nil {
		who.conn <- conn
		s.stopRetries = security.OnRetry(who.retry)
	}
	return s, nil
}

// Close ends the session.
func (s *Session) Close() {
	if s.stopRetries != nil {
		s.stopRetries()
	}
	s.hosts.closing.Store(true)
	s.Conn.Close()
}

// dialer limits every wait for an answer. The client library alone would wait ten times longer for the handshake of a
// server that hangs.
func dialer(session time.Duration, to Access) zk.Dialer {
	return func(_, address string, _ time.Duration) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(context.Background(), min(time.Second, session))
		defer cancel()
		conn, err := to.Route.DialTLS(ctx, address, to.TLS)
		if err != nil {
			return nil, err
		}
		return &hasty{Conn: conn, limit: max(session, time.Second)}, nil
	}
}

type hasty struct {
	net.Conn
	limit time.Duration
	shook atomic.Bool
}

// SetReadDeadline shortens the first deadline, which is for the handshake. Later ones depend on the session timeout.
func (h *hasty) SetReadDeadline(t time.Time) error {
	if limit := time.Now().Add(h.limit); !t.IsZero() && t.After(limit) && h.shook.CompareAndSwap(false, true) {
		t = limit
	}
	return h.Conn.SetReadDeadline(t)
}

type logger struct{ log *slog.Logger }

func (l logger) Printf(format string, args ...any) {
	l.log.Debug("zookeeper: " + fmt.Sprintf(format, args...))
}
