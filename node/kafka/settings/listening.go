package settings

import (
	"net"
	"slices"
	"strconv"
	"strings"

	"kdrill/internal/properties"
	"kdrill/node/kafka/auth"
)

// Listener is one address of a broker.
type Listener struct {
	Name     string // such as PLAINTEXT
	Protocol string // security protocol
	Host     string // empty binds every address
	Port     int
}

// Address returns the address for net.Listen and net.Dial.
func (l Listener) Address() string { return net.JoinHostPort(l.Host, strconv.Itoa(l.Port)) }

// Listening describes the broker's listeners at one time, and their advertised addresses. Once in use it is immutable,
// except for the key and trust stores in Security.
type Listening struct {
	Listeners  []Listener                // addresses to bind
	Advertised []Listener                // addresses for clients and other brokers
	Security   map[string]*auth.Listener // by listener name

	chosen map[string]bool // listeners with port 0, for which the system chose a port
}

// Find returns the listener with a name.
func (l *Listening) Find(name string) (Listener, bool) {
	i := slices.IndexFunc(l.Listeners, func(of Listener) bool { return of.Name == name })
	if i < 0 {
		return Listener{}, false
	}
	return l.Listeners[i], true
}

func (l *Listening) advertises(name string) bool {
	return slices.ContainsFunc(l.Advertised, func(of Listener) bool { return of.Name == name })
}

// Bound sets the port that the system chose for a listener with port 0. Call it before l is shared.
func (l *Listening) Bound(name string, port int) {
	for _, list := range [][]Listener{l.Listeners, l.Advertised} {
		for i, of := range list {
			if of.Name == name && of.Port == 0 {
				list[i].Port = port
			}
		}
	}
	l.chosen[name] = true
}

// reject is called for each wrong property.
type reject = func(key, format string, args ...any)

// readListening reads the addresses of the listeners, but not their security settings.
func readListening(v Values, reject reject) Listening {
	const key, advertised = "listeners", "advertised.listeners"
	protocols := v.protocols()
	l := Listening{Security: map[string]*auth.Listener{}, chosen: map[string]bool{}}
	l.Listeners = readAddresses(reject, key, v.Text(key), protocols)
	for i, of := range l.Listeners {
		for _, other := range l.Listeners[:i] {
			if of.Port == other.Port && of.Port != 0 && !oneOfEach(of.Host, other.Host) {
				reject(key, "%s and %s have the same port: each listener needs its own, unless one has an IPv4 address and the other an IPv6 address", other.Name, of.Name)
			}
		}
	}
	l.Advertised = slices.Clone(l.Listeners)
	if len(v.given(advertised, advertised)) > 0 {
		l.Advertised = readAddresses(reject, advertised, v.Text(advertised), protocols)
	}
	for i, of := range l.Advertised {
		if of.Host == "" { // all addresses: other processes on this machine reach the broker through loopback
			l.Advertised[i].Host = "localhost"
		}
		if of.Host == "0.0.0.0" {
			reject(advertised, "others cannot reach listener %s at 0.0.0.0: set advertised.listeners to a reachable address", of.Name)
		}
		if _, ok := l.Find(of.Name); !ok {
			reject(advertised, "%s is not among the listeners", of.Name)
		}
	}
	return l
}

// readListeningOf is readListening for one role of this process.
func readListeningOf(role string, v Values, reject reject) Listening {
	l, names := readListening(v, reject), properties.List(strings.ToUpper(v.Text(controllerListeners)))
	if roles := v.List(rolesKey); slices.Contains(roles, brokerRole) && slices.Contains(roles, controllerRole) {
		other := func(of Listener) bool { return slices.Contains(names, of.Name) != (role == controllerRole) }
		l.Listeners, l.Advertised = slices.DeleteFunc(l.Listeners, other), slices.DeleteFunc(l.Advertised, other)
		return l
	}
	for _, name := range names {
		if _, ok := l.Find(name); ok && role == brokerRole {
			reject("listeners", "%s is a listener of the controllers (%s): a broker must not have it", name, controllerListeners)
		}
	}
	return l
}

// protocols returns the security protocols by listener. Without a map, the listeners of controllers are not encrypted,
// unless another one is.
func (v Values) protocols() map[string]string {
	const key = "listener.security.protocol.map"
	protocols := map[string]string{}
	for _, pair := range properties.List(v.Text(key)) {
		name, protocol, _ := strings.Cut(pair, ":")
		protocols[strings.ToUpper(strings.TrimSpace(name))] = strings.TrimSpace(protocol)
	}
	names := properties.List(v.Text(controllerListeners))
	secured := func(item string) bool {
		name, _, _ := strings.Cut(item, "://")
		return slices.Contains([]string{"SSL", "SASL_PLAINTEXT", "SASL_SSL"}, strings.ToUpper(name))
	}
	if v.Has(key) || slices.ContainsFunc(slices.Concat(names, properties.List(v.Text("listeners"))), secured) {
		return protocols
	}
	for _, name := range names {
		protocols[strings.ToUpper(name)] = "PLAINTEXT"
	}
	return protocols
}

// oneOfEach reports whether one host is an IPv4 address and the other an IPv6 address.
func oneOfEach(a, b string) bool {
	x, y := net.ParseIP(a), net.ParseIP(b)
	return x != nil && y != nil && (x.To4() == nil) != (y.To4() == nil)
}

// readAddresses parses NAME://host:port,…
func readAddresses(reject reject, key, value string, protocols map[string]string) (listeners []Listener) {
	items := properties.List(value)
	if len(items) == 0 {
		reject(key, "names no listener")
	}
	for _, item := range items {
		name, address, ok := strings.Cut(item, "://")
		if !ok {
			reject(key, "%q is not NAME://host:port", item)
			continue
		}
		host, portText, err := net.SplitHostPort(address)
		if err != nil {
			reject(key, "%q is not NAME://host:port", item)
			continue
		}
		port, err := strconv.ParseUint(portText, 10, 16)
		if err != nil {
			reject(key, "%q is not a port", portText)
			continue
		}
		name = strings.ToUpper(name)
		protocol, ok := protocols[name]
		switch {
		case !ok:
			reject(key, "listener %s is not in listener.security.protocol.map", name)
		case !slices.Contains(auth.Protocols(), protocol):
			reject("listener.security.protocol.map", "%q of listener %s is none of %s", protocol, name, strings.Join(auth.Protocols(), ", "))
		case slices.ContainsFunc(listeners, func(l Listener) bool { return l.Name == name }):
			reject(key, "listener %s is listed twice", name)
		default:
			listeners = append(listeners, Listener{name, protocol, host, int(port)})
		}
	}
	return listeners
}
