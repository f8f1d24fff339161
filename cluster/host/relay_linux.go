//go:build !portable

package host

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"kdrill/cluster/host/relay"
)

const CanRelay = true

// relayName returns the address on which the relay of the cluster in dir accepts orders: an abstract socket, which leaves no file.
func relayName(dir string) string { return fmt.Sprintf("@kdrill-relay-%x", sha256.Sum256([]byte(dir))) }

// RunRelay runs the relay of a cluster until ctx ends. It reads its first plan from a file, and gets later ones from the supervisor. Like all nodes,
// it survives the supervisor.
func RunRelay(ctx context.Context, plan string, out io.Writer) error {
	log := slog.New(slog.NewTextHandler(out, nil))
	data, err := os.ReadFile(plan)
	if err != nil {
		return err
	}
	var p relay.Plan
	if err := json.Unmarshal(data, &p); err != nil {
		return fmt.Errorf("%s: %w", plan, err)
	}
	dir := filepath.Dir(filepath.Dir(filepath.Dir(plan)))
	orders, err := net.Listen("unix", relayName(dir))
	if err != nil {
		return fmt.Errorf("another relay runs for this cluster: %w", err)
	}
	from := &callers{findNodes: func() []Marked {
		found, _ := FindMarked(dir) // callers then stay unknown
		return found
	}}
	r := relay.New(from.node, log)
	if err := r.Follow(p); err != nil {
		r.Close()
		return err
	}
	log.Info("relay ready", "gates", len(p.Gates), "links", len(p.Links))
	return r.Serve(ctx, OwnOnly{orders})
}

// Relay sends an order to the relay of the cluster.
func (h *Machine) Relay(o relay.Order) error {
	conn, err := net.DialTimeout("unix", relayName(h.dir), time.Second)
	if err != nil {
		return err
	}
	if !ownProcess(conn) {
		conn.Close()
		return fmt.Errorf("another user has the socket %s", relayName(h.dir))
	}
	return o.Send(conn)
}

// RelayServes returns nil if the relay of the cluster in dir accepts orders.
func RelayServes(dir string) error {
	conn, err := net.DialTimeout("unix", relayName(dir), time.Second)
	if err == nil {
		conn.Close()
	}
	return err
}
