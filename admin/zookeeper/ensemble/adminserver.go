package ensemble

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"
)

// recheckAfter is how long a server is assumed to have no admin server after an unsuccessful check.
const recheckAfter = 30 * time.Second

// adminServer caches whether a ZooKeeper server has an AdminServer.
type adminServer struct {
	missing   bool
	checkedAt time.Time
}

var errNoAdminServer = errors.New("has no admin server")

// command runs a command of the server's admin server: GET http://host:8080/commands/name. Numbers keep their original
// text.
func (p *Prober) command(ctx context.Context, address, name string) (map[string]any, error) {
	if !p.hasAdmin(ctx, address) {
		return nil, errNoAdminServer
	}
	return p.get(ctx, address, name)
}

// hasAdmin reports whether the server has an admin server on its host. It checks that the admin server belongs to this
// server, because several servers may share a host, and another program may use the port.
func (p *Prober) hasAdmin(ctx context.Context, address string) bool {
	p.mu.Lock()
	known, ok := p.admins[address]
	p.mu.Unlock()
	if ok && (!known.missing || time.Since(known.checkedAt) < recheckAfter) {
		return !known.missing
	}
	_, port, _ := net.SplitHostPort(address)
	conf, err := p.get(ctx, address, "configuration")
	is := err == nil && (plain(conf["client_port"]) == port || plain(conf["secure_client_port"]) == port)
	p.mu.Lock()
	p.admins[address] = adminServer{missing: !is, checkedAt: time.Now()}
	p.mu.Unlock()
	return is
}

func (p *Prober) get(ctx context.Context, address, name string) (map[string]any, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+net.JoinHostPort(host, p.AdminPort)+"/commands/"+name, nil)
	if err != nil {
		return nil, err
	}
	transport := p.Route.Transport()
	transport.Proxy, transport.DisableKeepAlives = nil, true
	response, err := transport.RoundTrip(request) // without redirects: an admin server sends none, so they come from another program on that port
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("admin server: %s", response.Status)
	}
	var values map[string]any
	decoder := json.NewDecoder(io.LimitReader(response.Body, maxResponse))
	decoder.UseNumber()
	if err := decoder.Decode(&values); err != nil {
		return nil, fmt.Errorf("admin server: %w", err)
	}
	if problem := plain(values["error"]); problem != "" {
		return nil, fmt.Errorf("admin server: %s", problem)
	}
	return values, nil
}

func parseConnections(values map[string]any) []Connection {
	var all []Connection
	for _, list := range []string{"connections", "secure_connections"} {
		entries, _ := values[list].([]any)
		for _, entry := range entries {
			o, ok := entry.(map[string]any)
			if !ok {
				continue
			}
			c := Connection{Client: strings.TrimPrefix(plain(o["remote_socket_address"]), "/"), Session: parseSessionID(plain(o["session_id"]))}
			c.Timeout = milliseconds(plain(o["session_timeout"]))
			parseInt(plain(o["packets_received"]), &c.Received)
			parseInt(plain(o["outstanding_requests"]), &c.Queued)
			all = append(all, c)
		}
	}
	return all
}

// parseSessionID parses the id of a session. Apache writes a decimal number, kdrill's nodes write 0x….
func parseSessionID(text string) int64 {
	if id := sessionID(text); id != 0 {
		return id
	}
	var id int64
	parseInt(text, &id)
	return id
}

func parseDump(values map[string]any) Dump {
	d := Dump{Sessions: map[int64]time.Duration{}, Ephemerals: map[int64][]string{}}
	expiries, _ := values["expiry_time_to_session_ids"].(map[string]any)
	for _, ids := range expiries {
		list, _ := ids.([]any)
		for _, id := range list {
			if id := parseSessionID(plain(id)); id != 0 {
				d.Sessions[id] = 0
			}
		}
	}
	owners, _ := values["session_id_to_ephemeral_paths"].(map[string]any)
	for owner, paths := range owners {
		id := parseSessionID(owner)
		if id == 0 {
			continue
		}
		d.Sessions[id] = 0
		list, _ := paths.([]any)
		for _, path := range list {
			d.Ephemerals[id] = append(d.Ephemerals[id], plain(path))
		}
	}
	return d
}
