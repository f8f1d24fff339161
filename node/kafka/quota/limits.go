package quota

import (
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"kdrill/internal/layout"
	"kdrill/node/kafka/record"
)

// Kind is a kind of limit.
type Kind int

// The kinds, each with the name of its configuration.
const (
	Produce     Kind = iota // producer_byte_rate, bytes a second
	Fetch                   // consumer_byte_rate, bytes a second
	Request                 // request_percentage, percent of one thread
	Mutation                // controller_mutation_rate, partitions created or deleted a second
	Connections             // connection_creation_rate, connections a second from one address
	kinds
)

// Names of the kinds in configurations.
var names = [kinds]string{"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate", "connection_creation_rate"}

// Name returns the configuration for the kind.
func (k Kind) Name() string { return names[k] }

// Whole reports whether limits of the kind are whole numbers.
func (k Kind) Whole() bool { return k == Produce || k == Fetch || k == Connections }

// Named returns the kind for the name of a configuration.
func Named(name string) (Kind, bool) {
	for k, n := range names {
		if n == name {
			return Kind(k), true
		}
	}
	return 0, false
}

// Limits contains all limits. They can change while others read them.
type Limits struct {
	byPath sync.Map            // of limits
	count  [kinds]atomic.Int32 // of the limits of each kind
}

type limits [kinds]float64 // negative: no limit

// Put replaces the limits in one configuration. Its path below /config is users/NAME, users/NAME/clients/ID, clients/ID
// or ips/ADDRESS. Names are sanitized, or <default>. Calls for the same path must not overlap.
func (l *Limits) Put(path string, config map[string]string) {
	entry, found := limits{}, false
	for k := range kinds {
		entry[k] = -1
		if text, ok := config[k.Name()]; ok {
			if value, err := strconv.ParseFloat(text, 64); err == nil {
				entry[k], found = value, true
			}
		}
	}
	l.add(entry, 1)
	var old any
	if found {
		old, _ = l.byPath.Swap(path, entry)
	} else {
		old, _ = l.byPath.LoadAndDelete(path)
	}
	if old != nil {
		l.add(old.(limits), -1)
	}
}

func (l *Limits) add(entry limits, sign int32) {
	for k, limit := range entry {
		if limit >= 0 {
			l.count[k].Add(sign)
		}
	}
}

// Limit is a limit and the clients that share it.
type Limit struct {
	Rate   float64
	Shared string // equal for all clients that share the rate
}

func (l *Limits) at(path string, kind Kind) float64 {
	if entry, ok := l.byPath.Load(path); ok {
		return entry.(limits)[kind]
	}
	return -1
}

// OfClient returns the limit of a kind for a user with a client id. The most specific limit applies: first user and
// client, then the user, then the client; a named entity takes precedence over the default.
func (l *Limits) OfClient(kind Kind, user, client string) (Limit, bool) {
	if l.count[kind].Load() == 0 {
		return Limit{}, false
	}
	u, c := layout.Sanitize(user), layout.Sanitize(client)
	const none = layout.DefaultEntity
	for _, path := range []struct{ path, shared string }{
		{"users/" + u + "/clients/" + c, u + "/" + c},
		{"users/" + u + "/clients/" + none, u + "/" + c},
		{"users/" + u, u + "/"},
		{"users/" + none + "/clients/" + c, u + "/" + c},
		{"users/" + none + "/clients/" + none, u + "/" + c},
		{"users/" + none, u + "/"},
		{"clients/" + c, "/" + c},
		{"clients/" + none, "/" + c},
	} {
		if limit := l.at(path.path, kind); limit >= 0 {
			return Limit{limit, path.shared}, true
		}
	}
	return Limit{}, false
}

// OfAddress returns the limit for connections from an address.
func (l *Limits) OfAddress(address string) (Limit, bool) {
	if l.count[Connections].Load() == 0 {
		return Limit{}, false
	}
	for _, path := range []string{"ips/" + address, "ips/" + layout.DefaultEntity} {
		if limit := l.at(path, Connections); limit >= 0 {
			return Limit{limit, strings.TrimSpace(address)}, true
		}
	}
	return Limit{}, false
}

// Path returns the path that [Limits.Put] uses for the entity of a quota in the metadata log.
func Path(q *record.ClientQuota) string {
	var parts []string
	for _, kind := range []struct{ name, folder string }{{"user", "users"}, {"client-id", "clients"}, {"ip", "ips"}} {
		for _, e := range q.Entity {
			if e.EntityType != kind.name {
				continue
			}
			name := layout.DefaultEntity
			if e.EntityName != nil {
				name = layout.Sanitize(*e.EntityName)
			}
			parts = append(parts, kind.folder, name)
		}
	}
	return strings.Join(parts, "/")
}
