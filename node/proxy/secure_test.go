package proxy

import (
	"crypto/tls"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps"
	"kdrill/internal/certs"
	"kdrill/internal/testkit/freeport"
	"kdrill/internal/testkit/parallel"
)

// Every port accepts clients with and without TLS, and faults affect both. The certificate stays after a restart.
func TestTLS(t *testing.T) {
	parallel.InShortRun(t)
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	folder := t.TempDir()
	certificate, err := identity(folder, "", "", []string{"localhost", "127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	if again, err := identity(folder, "", "", nil); err != nil || !again.Leaf.Equal(certificate.Leaf) {
		t.Errorf("another certificate after a restart: %v", err)
	}
	p, err := start(t.Context(), settings{
		listen: "127.0.0.1", port: freeport.One(t), bootstrap: cluster.ListenAddrs(), ports: filepath.Join(folder, "ports.json"), certificate: certificate,
	}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	authority, err := os.ReadFile(filepath.Join(folder, AuthorityFile))
	if err != nil {
		t.Fatal(err)
	}
	trusted, err := certs.Trusted(authority, "")
	if err != nil {
		t.Fatal(err)
	}
	for name, opts := range map[string][]kgo.Opt{"plain": nil, "TLS": {kgo.DialTLSConfig(&tls.Config{RootCAs: trusted})}} {
		client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(p.entry.address()), kgo.DefaultProduceTopic("orders"), kgo.MetadataMinAge(10*time.Millisecond))...)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		if _, err := p.faults.add(t.Context(), apps.Injection{Request: "produce", Times: 1}); err != nil { // it resets the connection
			t.Fatal(err)
		}
		if err := client.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if hits := p.faults.active()[0].Hits; hits != 1 {
			t.Errorf("%s: the fault hit %d requests", name, hits)
		}
		p.faults.heal()
	}
}
