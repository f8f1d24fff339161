// Package route opens connections to addresses that this computer reaches under another name or port.
//
// Callers keep using the advertised address, so TLS checks the advertised name.
package route

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// Map has the reachable address for each advertised address, whose host is in lower case. A nil Map connects directly.
type Map map[string]string

// ParseMap reads pairs such as kafka:9092=localhost:29092.
func ParseMap(pairs []string) (Map, error) {
	m := Map{}
	for _, pair := range pairs {
		from, to, _ := strings.Cut(pair, "=")
		from, to = normal(from), normal(to)
		if from == "" || to == "" {
			return nil, fmt.Errorf("%s: write the advertised and the reachable address, such as kafka:9092=localhost:29092", pair)
		}
		if other, ok := m[from]; ok && other != to {
			return nil, fmt.Errorf("%s: %s is already mapped to %s: leave one of them out", pair, from, other)
		}
		m[from] = to
	}
	return m, nil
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

// Lookup returns the address at which an advertised address is reached, if it is mapped.
func (m Map) Lookup(address string) (string, bool) {
	to, ok := m[normal(address)]
	return to, ok
}

// Dial opens a TCP connection to an advertised address.
func (m Map) Dial(ctx context.Context, dialer *net.Dialer, address string) (net.Conn, error) {
	if to, ok := m.Lookup(address); ok {
		address = to
	}
	return dialer.DialContext(ctx, "tcp", address)
}
