package observer

import (
	"context"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
)

// Active is the active controller as far as it is known, and the connections for requests to it.
type Active struct {
	node   int32 // that sends the requests
	dialer wire.Dialer

	mu      sync.Mutex
	at      string // address, empty while unknown
	term    int32
	changed chan struct{} // closed when the leader changes
	conns   map[lane]*wire.Client
}

// A lane is a kind of requests with a connection of its own. A controller answers the requests of a connection in order, and most of
// them wait for its disk. Heartbeats must not wait behind those.
type lane int

const (
	changes lane = iota
	heartbeats
)

func laneOf(r kmsg.Request) lane {
	if kmsg.Key(r.Key()) == kmsg.BrokerHeartbeat {
		return heartbeats
	}
	return changes
}

// NewActive returns an unknown active controller, for the requests of a node.
func NewActive(node int32, d wire.Dialer) *Active {
	return &Active{node: node, dialer: d, changed: make(chan struct{}), conns: map[lane]*wire.Client{}}
}

func (a *Active) address() (at string, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.at, a.at != ""
}

func (a *Active) epoch() int32 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.term
}

// Set stores the address of the leader of an epoch, unless a newer one is known. It is empty while it is unknown.
func (a *Active) Set(epoch int32, at string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if epoch < a.term || epoch == a.term && at == a.at {
		return
	}
	a.term = epoch
	a.move(at)
}

// sawEpoch forgets the leader of an older epoch.
func (a *Active) sawEpoch(epoch int32) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if epoch > a.term {
		a.term = epoch
		a.move("")
	}
}

// lost forgets the leader if it is still the one at this address.
func (a *Active) lost(at string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.at == at {
		a.move("")
	}
}

// move changes the address. The caller holds mu.
func (a *Active) move(at string) {
	for _, conn := range a.conns {
		go conn.Close() // it waits for its reader
	}
	clear(a.conns)
	a.at = at
	close(a.changed)
	a.changed = make(chan struct{})
}

// Ask sends a request to the active controller. It waits while none is known. The caller sets the version, and repeats
// requests that fail or get NOT_CONTROLLER.
func (a *Active) Ask(ctx context.Context, r kmsg.Request) (kmsg.Response, error) {
	conn, err := a.connect(ctx, laneOf(r))
	if err != nil {
		return nil, err
	}
	return conn.Request(ctx, r)
}

func (a *Active) connect(ctx context.Context, l lane) (*wire.Client, error) {
	for {
		a.mu.Lock()
		at := a.at
		conn := a.conns[l]
		changed := a.changed
		a.mu.Unlock()
		switch {
		case conn != nil && conn.Broken() == nil:
			return conn, nil
		case at == "":
			select {
			case <-changed:
				continue
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
		fresh, err := a.dialer.Dial(ctx, at, "kdrill-broker-"+strconv.Itoa(int(a.node)))
		if err != nil {
			return nil, err
		}
		a.mu.Lock()
		if a.at == at && a.conns[l] == conn {
			a.conns[l] = fresh
			a.mu.Unlock()
			return fresh, nil
		}
		a.mu.Unlock()
		fresh.Close() // another one was faster, or the leader has changed
	}
}
