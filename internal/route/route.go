// Package route opens connections to addresses that this computer cannot reach directly: through ssh, a SOCKS proxy or kubectl, or at another address.
//
// Callers keep using the advertised address, so TLS checks the advertised name, and the far end of a tunnel resolves it. A nil Route connects directly.
//
// A process has one Route for each [Spec], so that all its clients share one tunnel. A tunnel ends with the process, also after SIGKILL.
package route

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Spec describes a route. Its keys are the names of the flags.
type Spec struct {
	SSH         string   `yaml:"ssh,omitempty" json:"ssh,omitempty"`                   // a destination of ssh
	SOCKS       string   `yaml:"socks,omitempty" json:"socks,omitempty"`               // host:port
	PortForward string   `yaml:"port-forward,omitempty" json:"port_forward,omitempty"` // namespace/cluster
	Map         []string `yaml:"map,omitempty,flow" json:"map,omitempty"`              // pairs such as kafka:9092=localhost:29092
	// Kube is the cluster of Kubernetes for PortForward. Each file that stores a Spec has its own place for it.
	Kube Kube `yaml:"-" json:"kubectl,omitzero"`
}

// Fields returns the flags that are set, as names and values.
func (s Spec) Fields() (all [][2]string) {
	for _, f := range [][2]string{
		{"ssh", s.SSH},
		{"socks", s.SOCKS},
		{"port-forward", s.PortForward},
		{"kube-context", s.Kube.Context},
		{"map", strings.Join(s.Map, ",")},
	} {
		if f[1] != "" {
			all = append(all, f)
		}
	}
	return all
}

// Tunnels reports whether connections pass through another computer.
func (s Spec) Tunnels() bool { return s.SSH+s.SOCKS+s.PortForward != "" }

// Over returns the route with the missing parts of another one. A tunnel replaces a tunnel of any kind.
func (s Spec) Over(base Spec) Spec {
	if !s.Tunnels() {
		s.SSH, s.SOCKS, s.PortForward = base.SSH, base.SOCKS, base.PortForward
	}
	if len(s.Map) == 0 {
		s.Map = base.Map
	}
	return s
}

// Check returns an error that names the flag if the route is invalid.
func (s Spec) Check() error {
	switch {
	case s.SSH != "" && s.SOCKS+s.PortForward != "", s.SOCKS != "" && s.PortForward != "":
		return errors.New("--ssh, --socks and --port-forward exclude each other: choose one")
	case strings.HasPrefix(s.SSH, "-") || strings.ContainsAny(s.SSH, " \t\r\n"):
		return fmt.Errorf("--ssh %s: write a host, user@host or ssh://user@host:port, and put options into ~/.ssh/config", s.SSH)
	case s.SOCKS != "" && (normal(s.SOCKS) == "" || strings.Contains(s.SOCKS, "@")):
		return errors.New("--socks: write host:port of a proxy that needs no login, such as localhost:1080")
	case s.PortForward != "" && !forwardSpec().MatchString(s.PortForward):
		return fmt.Errorf("--port-forward %s: write the namespace and the name of the cluster, such as kafka/my-cluster", s.PortForward)
	}
	mapped := map[string]string{}
	for _, pair := range s.Map {
		from, to := split(pair)
		if from == "" || to == "" {
			return fmt.Errorf("--map %s: write the advertised and the reachable address, such as kafka:9092=localhost:29092", pair)
		}
		if other := cmp.Or(mapped[from], to); other != to {
			return fmt.Errorf("--map %s: %s is already mapped to %s: leave one of them out", pair, from, other)
		}
		mapped[from] = to
	}
	return nil
}

func split(pair string) (from, to string) {
	from, to, _ = strings.Cut(pair, "=")
	return normal(from), normal(to)
}

// normal returns the spelling under which addresses are compared, or "" if the address is not host:port.
func normal(address string) string {
	host, port, err := net.SplitHostPort(strings.TrimSpace(address))
	number, wrong := strconv.ParseUint(port, 10, 16)
	if err != nil || wrong != nil || host == "" || number == 0 {
		return ""
	}
	return net.JoinHostPort(strings.ToLower(host), strconv.FormatUint(number, 10))
}

// Route opens connections. It is safe for concurrent use.
type Route struct {
	spec   Spec
	tunnel *tunnel  // nil for direct connections
	dial   DialFunc // nil for the network of this computer

	mu     sync.Mutex
	mapped map[string]string
}

var (
	mu     sync.Mutex
	routes = map[string]*Route{}
)

// For returns the route of a valid spec, or nil for an empty one. Its tunnel opens with the first connection.
func For(s Spec) *Route {
	if !s.Tunnels() && len(s.Map) == 0 {
		return nil
	}
	if s.PortForward != "" {
		s.Kube = s.Kube.Pinned()
	}
	mu.Lock()
	defer mu.Unlock()
	key := fmt.Sprint(s.Fields(), s.Kube)
	if routes[key] == nil {
		routes[key] = &Route{spec: s, tunnel: newTunnel(s)}
		routes[key].add(s.Map...)
	}
	return routes[key]
}

// DialFunc opens a connection to an address.
type DialFunc func(ctx context.Context, address string) (net.Conn, error)

// Over returns a route through another network, such as one in memory.
func Over(dial DialFunc) *Route { return &Route{dial: dial} }

// With returns a route with the same tunnel and further pairs. Unlike a nil Route, it can learn more of them with [Route.Add].
func (r *Route) With(pairs ...string) *Route {
	other := &Route{spec: r.Spec()}
	if r != nil {
		other.tunnel = r.tunnel
		other.dial = r.dial
	}
	other.add(append(other.spec.Map, pairs...)...)
	return other
}

// CloseAll ends all tunnels, and waits until their programs have ended.
func CloseAll() {
	mu.Lock()
	defer mu.Unlock()
	for key, r := range routes {
		if r.tunnel != nil {
			r.tunnel.program.close()
		}
		delete(routes, key)
	}
}

// Add maps an advertised address to a reachable one.
func (r *Route) Add(advertised, reachable string) { r.add(advertised + "=" + reachable) }

func (r *Route) add(pairs ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.mapped == nil {
		r.mapped = map[string]string{}
	}
	for _, pair := range pairs {
		from, to := split(pair)
		r.mapped[from] = to
	}
}

// Spec returns the description of the route, with the addresses that were added.
func (r *Route) Spec() Spec {
	if r == nil {
		return Spec{}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.spec
	s.Map = nil
	for _, from := range slices.Sorted(maps.Keys(r.mapped)) {
		s.Map = append(s.Map, from+"="+r.mapped[from])
	}
	return s
}

// Lookup returns the address at which an advertised address is reached, if it is mapped.
func (r *Route) Lookup(address string) (string, bool) {
	if r == nil {
		return "", false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	to, ok := r.mapped[normal(address)]
	return to, ok
}

// Tunnel returns the name of the tunnel for a sentence, or "" for direct connections.
func (r *Route) Tunnel() string {
	if r == nil || r.tunnel == nil {
		return ""
	}
	return r.tunnel.name
}

// Dial opens a TCP connection to an advertised address. If the tunnel has failed, the error is an [*Error].
func (r *Route) Dial(ctx context.Context, address string) (net.Conn, error) {
	if to, ok := r.Lookup(address); ok {
		address = to
	}
	if r.Tunnel() != "" {
		return r.tunnel.connect(ctx, address)
	}
	if r != nil && r.dial != nil {
		return r.dial(ctx, address)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

// DialTLS is [Route.Dial] with a TLS handshake, unless config is nil.
func (r *Route) DialTLS(ctx context.Context, address string, config *tls.Config) (net.Conn, error) {
	return Negotiate(config, func(config *tls.Config) (net.Conn, error) {
		conn, err := r.Dial(ctx, address)
		if err != nil {
			return nil, err
		}
		return Secure(ctx, conn, address, config)
	})
}

// Secure starts TLS on a connection to an address, unless config is nil. It closes the connection if that fails.
func Secure(ctx context.Context, conn net.Conn, address string, config *tls.Config) (net.Conn, error) {
	if config == nil {
		return conn, nil
	}
	if config.ServerName == "" {
		config = config.Clone()
		config.ServerName, _, _ = net.SplitHostPort(address)
	}
	secured := tls.Client(conn, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return secured, nil
}

// Transport returns a transport for HTTP over the route. A tunnel has precedence over the proxy of the environment.
func (r *Route) Transport() *http.Transport {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.DialContext = func(ctx context.Context, _, address string) (net.Conn, error) { return r.Dial(ctx, address) }
	if r.Tunnel() != "" {
		t.Proxy = nil
	}
	return t
}
