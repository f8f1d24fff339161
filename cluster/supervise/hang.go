package supervise

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/background"
	"kdrill/internal/loopback"
)

// A paused node still gets new connections, because the system accepts them for it. A host that is gone answers nobody. For a node that hangs, the
// supervisor therefore fills the queues of its ports. They empty when the node resumes.

// addresses returns the addresses at which a node of this host accepts connections.
func (s *Supervisor) addresses(m *member) (all []string) {
	for _, port := range m.Listens() {
		all = append(all, net.JoinHostPort(host.Loopback, strconv.Itoa(port)))
		if loopback.HasIPv6() {
			all = append(all, loopback.IPv6(port))
		}
	}
	if s.spec.Listen != "" && m.Role == cluster.Broker {
		all = append(all, net.JoinHostPort(s.spec.Listen, strconv.Itoa(m.OutsidePort())))
	}
	return all
}

// silence makes the addresses of a paused node ignore new connections. If that fails, the node resumes.
func (s *Supervisor) silence(ctx context.Context, node string, addresses []string) error {
	var filling background.Group
	failed := make([]error, len(addresses))
	for i, address := range addresses {
		filling.Go(func() {
			if err := host.FillQueue(ctx, address); !host.Refused(err) { // a node may use only some of its ports
				failed[i] = err
			}
		})
	}
	filling.Wait()
	err := errors.Join(failed...)
	if err == nil {
		return nil
	}
	resumed := s.ask(context.WithoutCancel(ctx), func() error {
		return s.do(s.member(node), cluster.Order{Verb: cluster.Resume, Nodes: []string{node}, By: "supervisor"})
	})
	return errors.Join(fmt.Errorf("hang %s: %w", node, err), resumed)
}
