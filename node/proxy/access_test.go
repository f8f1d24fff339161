package proxy

import (
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/security"
	"kdrill/internal/sameuser"
	"kdrill/internal/testkit/freeport"
)

func TestOtherUsersGetNeitherTheAPINorTheCertificate(t *testing.T) {
	other := func(_, _ net.Addr) error { return sameuser.OtherUser{Peer: 1001, Self: 1000} }
	certificate := security.Settings{TLS: &tls.Config{Certificates: make([]tls.Certificate, 1)}}
	for name, tt := range map[string]struct {
		settings
		api, cluster bool
	}{
		"with a certificate":    {settings{security: certificate, checkUser: other}, false, false},
		"without a certificate": {settings{checkUser: other}, false, true},
		"for all users":         {settings{security: certificate}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			broker, s := paused(t), tt.settings
			s.listen, s.port, s.bootstrap, s.ports = "127.0.0.1", freeport.One(t), []string{broker.Addr().String()}, filepath.Join(t.TempDir(), "ports.json")
			p, err := start(t.Context(), s, slog.New(slog.DiscardHandler))
			if err != nil {
				t.Fatal(err)
			}
			defer p.close()
			_, err = apps.Proxy{Address: p.entry.address()}.Fail(t.Context(), apps.Injection{Request: "produce"})
			if tt.api != (err == nil) || err != nil && !strings.Contains(err.Error(), "--all-users") {
				t.Errorf("a fault begins with the error %v", err)
			}
			for _, g := range []*gate{p.entry, p.gateTo(1, broker.Addr().String(), 0)} {
				client, err := net.Dial("tcp", g.address())
				if err != nil {
					t.Fatal(err)
				}
				defer client.Close()
				_, _ = client.Write([]byte{0, 0, 0, 20})
				wait := time.Minute
				if !tt.cluster {
					closes(t, client)
					wait = 50 * time.Millisecond // the connection would exist by now
				}
				_ = broker.(*net.TCPListener).SetDeadline(time.Now().Add(wait))
				conn, err := broker.Accept()
				if err == nil {
					defer conn.Close()
				}
				if tt.cluster != (err == nil) {
					t.Errorf("the broker accepts with the error %v", err)
				}
			}
		})
	}
}

func TestPostedFaults(t *testing.T) {
	p, _ := begin(t, t.TempDir(), freeport.One(t), "127.0.0.1:1")
	for _, tt := range []struct {
		body   string
		status int
		want   string // the command for the fault, or a part of the error
	}{
		{`{"request": "fetch", "broker": 2, "delay_ms": 200, "share": 20, "times": 1, "for_ms": 30000}`, 201, "kdrill fail fetch --broker broker-2 --delay 200ms --share 20% --once --for 30s"},
		{`{"request": "fetch", "broker": "broker-2", "delay": "200ms", "share": "20%", "once": true, "for": "30s"}`, 201, "kdrill fail fetch --broker broker-2 --delay 200ms --share 20% --once --for 30s"},
		{`{"request": "broker-2", "failover": "5s"}`, 201, "kdrill fail broker-2 --failover 5s"},
		{`{"request": "fetch", "unknown-schema": true, "broker": null, "for": null}`, 201, "kdrill fail fetch --unknown-schema"},
		{`{"request": "brokers"}`, 201, "kdrill fail brokers"},
		{`{"id": 0, "hits": 0}`, 201, "kdrill fail brokers"}, // as the command sends it
		{`null`, 400, "it is empty"},
		{`{}`, 400, "it is empty"},
		{`{"request": ""}`, 400, "it is empty"},
		{`{"request": "fetch", "delay": 200}`, 400, `delay: \"200\" is not a duration`},
		{`{"request": "fetch", "slow": true}`, 400, "unknown field"},
		{`{"request": "heartbeat", "error": "COORDINATOR_LOAD_IN_PROGRESS"}`, 422, "brokers do not return"},
		{`{"request": "join-group", "error": "ILLEGAL_GENERATION"}`, 422, "brokers do not return"},
	} {
		response, err := http.Post("http://"+p.entry.address()+"/v1/faults", "application/json; charset=utf-8", strings.NewReader(tt.body))
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		response.Body.Close()
		got := string(body)
		if active := p.faults.active(); len(active) > 0 {
			got = fmt.Sprint(active[0].Line())
		}
		if response.StatusCode != tt.status || !strings.Contains(got, tt.want) {
			t.Errorf("%s: %d %s, want %d %s", tt.body, response.StatusCode, got, tt.status, tt.want)
		}
		p.faults.heal()
	}
}

// endless is a header without an end. It counts the bytes that were read.
type endless int

func (e *endless) Read(b []byte) (int, error) {
	*e += endless(len(b))
	return copy(b, strings.Repeat("a", len(b))), nil
}

func TestHeadersAreLimited(t *testing.T) {
	var header endless
	status, _ := new(Proxy).serve(nil, io.MultiReader(strings.NewReader("GET /v1/faults HTTP/1.1\r\nX: "), io.LimitReader(&header, 10*mostHTTP)))
	if status != http.StatusBadRequest || header > mostHTTP {
		t.Errorf("status %d after %d bytes", status, header)
	}
}

func TestForgottenClientsAreCounted(t *testing.T) {
	p, _ := begin(t, t.TempDir(), freeport.One(t), "127.0.0.1:1")
	for i := range mostClients + 5 {
		p.clients.join(apps.Identity{Client: fmt.Sprint("job-", i)}, time.Now()).connections = 0
	}
	report, err := apps.Proxy{Address: p.entry.address()}.Clients(t.Context())
	if err != nil || !strings.Contains(report.Omitted(), "not shown: 5 clients") {
		t.Errorf("%q, %v", report.Omitted(), err)
	}
}

func TestRoutes(t *testing.T) {
	p, _ := begin(t, t.TempDir(), freeport.One(t), "127.0.0.1:1")
	for _, tt := range []struct {
		request string
		status  int
		want    string // a part of the body
	}{
		{"GET /v1/clients", 200, `"clients"`},
		{"GET /v1/clients?after=noon", 400, "is not a time"},
		{"DELETE /v1/faults", 200, `"healed": 0`},
		{"POST /v1/applications", 415, "Content-Type"},
		{"DELETE /v1/applications/a%2F%2Fb", 200, `"name": "a//b"`},
		{"DELETE /v1/applications/a//b", 200, `"name": "a//b"`},
		{"DELETE /v1/applications/..", 200, `"name": ".."`},
		{"DELETE /v1/applications", 404, `{"error":"there is no DELETE /v1/applications: use`},
		{"PUT /v1/faults", 404, "there is no PUT /v1/faults"},
		{"HEAD /v1/faults", 404, "there is no HEAD"},
		{"GET //v1/faults", 404, "there is no GET //v1/faults"},
		{"OPTIONS *", 404, "there is no OPTIONS"},
	} {
		status, body := p.serve(nil, strings.NewReader(tt.request+" HTTP/1.1\r\nHost: localhost\r\n\r\n"))
		if status != tt.status || !strings.Contains(body, tt.want) {
			t.Errorf("%s: %d %s, want %d %s", tt.request, status, body, tt.status, tt.want)
		}
	}
}
