package ensemble

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/background"
)

// Credential identifies a client to ZooKeeper, for znodes whose ACL names users. Its secret is never printed.
type Credential struct {
	scheme string
	secret []byte
}

// ParseCredential parses digest:USER:PASSWORD. Its error does not repeat the text.
func ParseCredential(text string) (Credential, error) {
	scheme, secret, _ := strings.Cut(text, ":")
	user, password, ok := strings.Cut(secret, ":")
	if scheme != "digest" || !ok || user == "" || password == "" {
		return Credential{}, errors.New("it must be digest:USER:PASSWORD")
	}
	return Credential{scheme, []byte(secret)}, nil
}

// String returns the scheme and user without the password.
func (c Credential) String() string {
	user, _, _ := strings.Cut(string(c.secret), ":")
	return c.scheme + ":" + user + ":…"
}

// LogValue implements [slog.LogValuer].
func (c Credential) LogValue() slog.Value { return slog.StringValue(c.String()) }

// GoString implements [fmt.GoStringer].
func (c Credential) GoString() string { return c.String() }

// introduction delays the event that reports a session until the server has received the credentials, so that all
// requests are sent as that user. The client library itself repeats the credentials after each reconnect, before
// anything else.
type introduction struct {
	who     []Credential
	deliver func(zk.Event)
	log     *slog.Logger
	conn    chan *zk.Conn // capacity 1

	mu   sync.Mutex
	done bool
	held []zk.Event

	refusal error     // set when a server has refused the credentials, which are not sent again until retry
	session *zk.Event // the event that has reported the current connection, or nil
}

// introduce returns an introduction that receives the events of a session and passes them to deliver.
func introduce(who []Credential, deliver func(zk.Event), log *slog.Logger) *introduction {
	return &introduction{who: who, deliver: deliver, log: log, conn: make(chan *zk.Conn, 1)}
}

func (i *introduction) event(e zk.Event) {
	i.mu.Lock()
	defer i.mu.Unlock()
	switch {
	case e.Type != zk.EventSession:
	case e.State == zk.StateHasSession:
		i.session = &e
	case e.State == zk.StateDisconnected, e.State == zk.StateExpired:
		i.session = nil
	}
	switch {
	case i.done:
		i.deliver(e)
	case i.refusal != nil && e.State == zk.StateHasSession: // the session is anonymous, and must not be used
	case e.Type == zk.EventSession && e.State == zk.StateHasSession:
		i.held = []zk.Event{e}
		background.Go(i.say)
	case len(i.held) > 0 && e.State != zk.StateDisconnected && e.State != zk.StateExpired:
		i.held = append(i.held, e)
	default:
		i.held = nil
		i.deliver(e)
	}
}

// retry sends refused credentials once more, over the current connection or the next one.
func (i *introduction) retry() {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.refusal != nil && i.session != nil {
		i.held = []zk.Event{*i.session}
		background.Go(i.say)
	}
	i.refusal = nil
}

// refuse reports an event with the state [zk.StateAuthFailed] and the reason.
func (i *introduction) refuse(c Credential) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.held = nil
	i.refusal = fmt.Errorf("ZooKeeper refuses the login %s: check --zookeeper-auth, and that the servers permit this scheme", c)
	i.log.Warn("zookeeper: the login is not repeated", "err", i.refusal)
	i.deliver(zk.Event{Type: zk.EventSession, State: zk.StateAuthFailed, Err: i.refusal})
}

// say sends the credentials. If the connection is lost meanwhile, they are sent again over the next one.
func (i *introduction) say() {
	conn := <-i.conn
	i.conn <- conn
	for _, c := range i.who {
		err := conn.AddAuth(c.scheme, c.secret)
		if errors.Is(err, zk.ErrAuthFailed) {
			i.refuse(c)
			return
		}
		if err != nil {
			i.log.Debug("zookeeper: cannot send the credentials", "who", c, "err", err)
			return
		}
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.done {
		return
	}
	i.done = true
	for _, e := range i.held {
		i.deliver(e)
	}
	i.held = nil
}
