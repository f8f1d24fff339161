package proxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sameuser"
	"kdrill/node/kafka/wire"
	"kdrill/node/proxy/owner"
)

// Proxy has one port for the whole cluster, and one for each broker.
type Proxy struct {
	settings
	log   *slog.Logger
	ctx   context.Context
	stop  context.CancelFunc
	ended sync.WaitGroup
	since time.Time

	*entrance // for all applications without ports of their own

	clients clients
	faults  faults
	owners  owner.Finder
	bypass  bypass
	api     *http.ServeMux
	newest  []int16 // version that the proxy can read of each request, by its number

	mu      sync.Mutex
	outside *entrance           // for containers and other machines; nil if there is none
	others  []*entrance         // for applications with ports of their own
	topics  map[[16]byte]string // names by id, from metadata
	ids     map[string][16]byte
}

func start(ctx context.Context, s settings, log *slog.Logger) (*Proxy, error) {
	p := &Proxy{settings: s, log: log, topics: map[[16]byte]string{}, ids: map[string][16]byte{}, since: time.Now()}
	for key := range int16(kmsg.MaxKey) + 1 {
		most := int16(-1)
		if r := kmsg.RequestForKey(key); r != nil {
			most = r.MaxVersion()
		}
		p.newest = append(p.newest, most)
	}
	p.faults.failover, p.api = s.failover, p.routes()
	p.ctx, p.stop = context.WithCancel(ctx)
	saved, err := p.saved()
	if err != nil {
		return nil, err
	}
	if p.entrance, err = p.openEntrance("", s.port); err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.restore(saved.Gates)
	if err := p.openOutside(saved.Outside); err != nil {
		return nil, errors.Join(err, p.close())
	}
	for _, a := range saved.Applications {
		in, err := p.openEntrance(a.Name, a.Port)
		if err != nil {
			log.Error("an application has lost its port", "application", a.Name, "port", a.Port, "err", err)
			continue
		}
		in.restore(a.Gates)
		p.others = append(p.others, in)
	}
	p.save()
	return p, nil
}

// close ends all connections.
func (p *Proxy) close() error {
	p.stop()
	p.ended.Wait()
	return nil
}

// knows reports whether the proxy can read a request.
func (p *Proxy) knows(h wire.Header) bool {
	return h.Key >= 0 && int(h.Key) < len(p.newest) && h.Version <= p.newest[h.Key]
}

// learn stores the ids of the topics in a metadata response.
func (p *Proxy) learn(m *kmsg.MetadataResponse) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, t := range m.Topics {
		if t.Topic != nil && t.TopicID != [16]byte{} {
			if before, known := p.ids[*t.Topic]; known && before != t.TopicID {
				p.clients.groups.forget(*t.Topic)
			}
			p.topics[t.TopicID], p.ids[*t.Topic] = *t.Topic, t.TopicID
		}
	}
}

// topic returns the name of a topic from a request with its name or its id.
func (p *Proxy) topic(name string, id [16]byte) string {
	if name != "" {
		return name
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.topics[id], "unknown topic")
}

// idOf returns the id of a topic, or zero if the brokers do not use ids.
func (p *Proxy) idOf(topic string) [16]byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.ids[topic]
}

// permit returns an error for a connection of another user, unless the proxy serves all users.
func (p *Proxy) permit(conn net.Conn) error {
	if p.checkUser == nil {
		return nil
	}
	err := p.checkUser(conn.LocalAddr(), conn.RemoteAddr())
	if other, ok := errors.AsType[sameuser.OtherUser](err); ok {
		return fmt.Errorf("this proxy serves only user %d, who started it, not user %d: kdrill proxy --all-users allows others", other.Self, other.Peer)
	}
	return err
}
