package proxy

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/internal/testkit/freeport"
)

// begin starts a proxy for a cluster. Its ports are saved in folder.
func begin(t *testing.T, folder string, port int, bootstrap ...string) (p *Proxy, stop func()) {
	t.Helper()
	return beginWith(t, folder, settings{port: port, bootstrap: bootstrap})
}

// beginWith starts a proxy with further settings. They cannot change later, because the proxy dials its brokers at once.
func beginWith(t *testing.T, folder string, s settings) (p *Proxy, stop func()) {
	t.Helper()
	s.listen = "127.0.0.1"
	s.ports = filepath.Join(folder, "ports.json")
	s.file = filepath.Join(folder, "proxy.properties")
	p, err := start(t.Context(), s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	stop = func() { _ = p.close() }
	t.Cleanup(stop)
	return p, stop
}

// brokersAt returns the addresses of the brokers that a client gets.
func brokersAt(t *testing.T, bootstrap string) (all []string) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	brokers, err := kadm.NewClient(client).ListBrokers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range brokers {
		all = append(all, fmt.Sprintf("%s:%d", b.Host, b.Port))
	}
	return all
}

func TestBrokersKeepPortsAfterRestart(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	folder, port := t.TempDir(), freeport.One(t)
	p, stop := begin(t, folder, port, cluster.ListenAddrs()...)
	before := brokersAt(t, p.entry.address())
	if len(before) != 3 || strings.Join(before, " ") == strings.Join(cluster.ListenAddrs(), " ") {
		t.Fatalf("brokers at %v", before)
	}
	stop()
	begin(t, folder, port, cluster.ListenAddrs()...)
	for _, address := range before { // before any client has requested metadata
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		conn.Close()
	}
	if after := brokersAt(t, p.entry.address()); strings.Join(after, " ") != strings.Join(before, " ") {
		t.Errorf("brokers at %v, then at %v", before, after)
	}
	// With an unreadable file, the brokers get new ports, and the proxy still starts.
	if err := os.WriteFile(filepath.Join(folder, "ports.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	p, _ = begin(t, folder, freeport.One(t), cluster.ListenAddrs()...)
	if again := brokersAt(t, p.entry.address()); len(again) != 3 {
		t.Errorf("brokers at %v", again)
	}
}

func TestPortsOfNewerReleaseStay(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ports.json")
	const newer = `{"format": 99, "gates": {"1": "unix:/b"}}`
	if err := os.WriteFile(path, []byte(newer), 0o600); err != nil {
		t.Fatal(err)
	}
	p, err := start(t.Context(), settings{listen: "127.0.0.1", port: freeport.One(t), ports: path}, slog.New(slog.DiscardHandler))
	if err == nil {
		_ = p.close()
	}
	if err == nil || !strings.Contains(err.Error(), "ports.json: a newer version of kdrill wrote this file (format 99") {
		t.Errorf("the proxy starts with the error %v", err)
	}
	if now, err := os.ReadFile(path); err != nil || string(now) != newer {
		t.Errorf("the file has %s: %v", now, err)
	}
}

// await waits until a condition holds.
func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); pause(t.Context()) {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting until ", what)
		}
	}
}

func TestPortIsClosedWhileBrokerRefuses(t *testing.T) {
	address := fmt.Sprintf("127.0.0.1:%d", freeport.One(t))
	p, _ := begin(t, t.TempDir(), freeport.One(t), address)
	g := p.gateTo(7, address, 0)
	accepts := func() bool {
		conn, err := net.Dial("tcp", g.address())
		if err == nil {
			conn.Close()
		}
		return err == nil
	}
	await(t, "the port is closed", func() bool { return !accepts() })
	broker, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer broker.Close()
	await(t, "the port is open again", accepts)
}

func TestHTTP(t *testing.T) {
	p, _ := begin(t, t.TempDir(), freeport.One(t), "127.0.0.1:1")
	for _, tt := range []struct {
		method, path, host string
		status             int
		want               string
	}{
		{"GET", "/v1/clients", "", 200, `"clients": []`},
		{"GET", "/v1/clients", "localhost:9040", 200, `"format": 1`},
		{"GET", "/v1/clients", "pages.example", 403, "use localhost"},
		{"POST", "/v1/clients", "", 404, "GET /v1/clients"},
		{"POST", "/v1/faults", "", 415, "application/json"},
		{"GET", "/v1/faults", "", 200, "[]"},
		{"DELETE", "/v1/faults", "", 200, `"healed": 0`},
		{"GET", "/", "", 404, "/v1/clients"},
	} {
		request, err := http.NewRequestWithContext(t.Context(), tt.method, "http://"+p.entry.address()+tt.path, http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		request.Host = tt.host
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		response.Body.Close()
		if response.StatusCode != tt.status || !strings.Contains(string(body), tt.want) {
			t.Errorf("%s %s at %q: %d %s, want %d with %s", tt.method, tt.path, tt.host, response.StatusCode, body, tt.status, tt.want)
		}
	}
}

func TestUserOf(t *testing.T) {
	for message, want := range map[string]string{
		"\x00ann\x00secret":                "ann",
		"admin\x00ann\x00secret":           "ann",
		"n,,n=ann,r=fyko+d2lbbFgONRv9qkx":  "ann",
		"n,a=admin,n=a=2Cn=3Dn,r=fyko+d2l": "a,n=n",
		"c=biws,r=fyko,p=v0X8v3Bz2T0CJG":   "",
		"n,,\x01auth=Bearer token\x01\x01": "",
		"":                                 "",
	} {
		if got := userOf([]byte(message)); got != want {
			t.Errorf("%q: %q, want %q", message, got, want)
		}
	}
}

func TestLimitVersions(t *testing.T) {
	newest := new(kmsg.MetadataRequest).MaxVersion()
	offered := kmsg.NewPtrApiVersionsResponse()
	for _, k := range []struct{ key, most int16 }{{keyMetadata, newest + 3}, {keyFetch, 4}, {9999, 7}} {
		offered.ApiKeys = append(offered.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: k.key, MaxVersion: k.most})
	}
	if !limitVersions(offered) {
		t.Error("nothing has changed")
	}
	for i, want := range []int16{newest, 4, 7} {
		if got := offered.ApiKeys[i]; got.MaxVersion != want {
			t.Errorf("API %d up to version %d, want %d", got.ApiKey, got.MaxVersion, want)
		}
	}
}

// Invalid data ends only its own connection.
func TestInvalidDataEndsOnlyItsConnection(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	p, _ := begin(t, t.TempDir(), freeport.One(t), cluster.ListenAddrs()...)
	for _, rubbish := range []string{"\x00\x00\x00\x02hi", "\x16\x03\x01\x02\x00\x01\x00\x01", "\xff\xff\xff\xff", "GET /\r\n\r\n", "\x00\x00\x00\x0a\x00\x00\x00\x09\x00\x00\x00\x01\xff\xff"} {
		conn, err := new(net.Dialer).DialContext(context.Background(), "tcp", p.entry.address())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(conn, rubbish); err != nil {
			t.Fatal(err)
		}
		_ = conn.(*net.TCPConn).CloseWrite()
		_, _ = io.Copy(io.Discard, conn)
		conn.Close()
	}
	if got := brokersAt(t, p.entry.address()); len(got) != 1 {
		t.Errorf("brokers at %v", got)
	}
}

// An application with ports of its own is known by them, whatever its client id is, and keeps them.
func TestApplicationsHaveTheirOwnPorts(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	folder, port := t.TempDir(), freeport.One(t)
	p, stop := begin(t, folder, port, cluster.ListenAddrs()...)
	api := apps.Proxy{Address: p.entry.address()}
	billing, err := api.Admit(t.Context(), "billing")
	if err != nil {
		t.Fatal(err)
	}
	if again, err := api.Admit(t.Context(), "billing"); err != nil || again != billing || billing.Bootstrap == p.entry.address() {
		t.Errorf("%+v, then %+v, %v", billing, again, err)
	}
	for _, at := range []string{billing.Bootstrap, p.entry.address()} {
		client, err := kgo.NewClient(kgo.SeedBrokers(at), kgo.ClientID("producer-1"), kgo.DefaultProduceTopic("orders"))
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		if err := client.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	report, err := api.Clients(t.Context())
	if err != nil || len(report.Clients) != 2 || report.Clients[0].Name() != "producer-1" || report.Clients[1].Name() != "billing" || report.Clients[1].Written != 1 {
		t.Errorf("%+v, %v", report, err)
	}
	before := brokersAt(t, billing.Bootstrap)
	for _, at := range append(before, billing.Bootstrap) { // outgoing connections could take a higher port while the proxy is down
		if _, port, _ := net.SplitHostPort(at); len(port) != 5 || port >= "32768" {
			t.Errorf("port %s", port)
		}
	}
	stop()
	begin(t, folder, port, cluster.ListenAddrs()...)
	if after := brokersAt(t, billing.Bootstrap); strings.Join(after, " ") != strings.Join(before, " ") {
		t.Errorf("brokers at %v, then at %v", before, after)
	}
}

// Two programs with the same client id have a row each, and a program that was restarted keeps its row.
func TestProcessesDistinguishClients(t *testing.T) {
	var c clients
	now := time.Now()
	first, second := apps.Identity{Client: "producer-1", Process: apps.Process{Program: "java Billing", PID: 1}}, apps.Identity{Client: "producer-1", Process: apps.Process{Program: "java Billing", PID: 2}}
	billing := c.join(first, now)
	if c.join(second, now) == billing {
		t.Error("two processes share a client")
	}
	billing.connections = 0
	again := first
	again.PID = 3
	if c.join(again, now) != billing || len(c.report(now, time.Time{})) != 2 {
		t.Errorf("after a restart: %+v", c.report(now, time.Time{}))
	}
}

// Requests that the proxy does not know pass, and are counted.
func TestUnknownRequestsAreCounted(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	p, _ := begin(t, t.TempDir(), freeport.One(t), l.Addr().String())
	client, err := net.Dial("tcp", p.entry.address())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for _, request := range []string{
		"\x00\x00\x00\x0c\x03\xe7\x00\x00\x00\x00\x00\x01\x00\x02me", // request 999
		"\x00\x00\x00\x0c\x00\x03\x00\x63\x00\x00\x00\x02\x00\x02me", // Metadata, version 99
		"\x00\x00\x00\x0c\x00\x10\x00\x00\x00\x00\x00\x03\x00\x02me", // ListGroups
	} {
		if _, err := io.WriteString(client, request); err != nil {
			t.Fatal(err)
		}
	}
	broker, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer broker.Close()
	if _, err := io.ReadFull(broker, make([]byte, 3*16)); err != nil {
		t.Fatal(err)
	}
	if got := p.clients.report(time.Now(), time.Time{}); len(got) != 1 || got[0].Unread != 2 {
		t.Errorf("%+v, want 2 unread requests", got)
	}
}

// The API asks for the name of a cluster in production, like the commands.
func TestFaultsInProductionNeedTheName(t *testing.T) {
	p, err := start(t.Context(), settings{listen: "127.0.0.1", port: freeport.One(t), bootstrap: []string{"127.0.0.1:1"}, ports: filepath.Join(t.TempDir(), "ports.json"), confirm: "shop eu"}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	for name, want := range map[string]string{"": "in production or read-only", "shop": "POST to /v1/faults?cluster=shop+eu", "shop eu": ""} {
		_, err := apps.Proxy{Address: p.entry.address(), Cluster: name}.Fail(t.Context(), apps.Injection{Client: "billing"})
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestBrokersWithNamesAreResolved(t *testing.T) {
	all := resolve(t.Context(), []string{"localhost:9092", "10.1.2.3:9093", "[::1]:9094", "?"})
	for _, want := range []string{"127.0.0.1:9092", "10.1.2.3:9093", "[::1]:9094"} {
		if !slices.Contains(all, netip.MustParseAddrPort(want)) {
			t.Errorf("%s is missing in %v", want, all)
		}
	}
}

// Other machines have ports of their own, with another host name. They cannot ask for reports or cause faults.
func TestPortsForOtherMachines(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	p, err := start(t.Context(), settings{
		listen: "127.0.0.1", port: freeport.One(t), bootstrap: cluster.ListenAddrs(), ports: filepath.Join(t.TempDir(), "ports.json"),
		remote: remote{listen: "127.0.0.1", advertise: "localhost", port: freeport.One(t)},
	}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	for address, host := range map[string]string{p.entry.address(): "127.0.0.1:", p.outside.entry.address(): "localhost:"} {
		brokers := brokersAt(t, address)
		if len(brokers) != 2 || !strings.HasPrefix(brokers[0], host) || !strings.HasPrefix(brokers[1], host) {
			t.Errorf("brokers for %s: %v", address, brokers)
		}
	}
	response, err := http.Get("http://" + p.outside.entry.address() + "/v1/clients")
	if err == nil {
		response.Body.Close()
		t.Error("the API responds to other machines")
	}
}
