package supervise

import (
	"errors"
	"fmt"
	"slices"

	"kdrill/cluster"
	"kdrill/cluster/host/relay"
)

// disturbLinks injects a fault into the links of a node.
func (s *Supervisor) disturbLinks(m *member, verb cluster.Verb, e cluster.Extent) error {
	if !s.spec.Linked() {
		return errors.New("the cluster has no relay between its nodes: start another cluster, with --links and a new name for --cluster")
	}
	if relay := s.relayNode(); relay.State != cluster.Serving {
		return fmt.Errorf("%s forwards the traffic between the nodes, but is %s: run kdrill heal %[1]s", relay.Name, relay.State)
	}
	peers, err := s.peers(m, e.Peers)
	if err != nil {
		return err
	}
	if verb != cluster.Reset {
		return s.setLinks(addFaults(slices.Clone(s.links), m.Name, peers, verb, e), nil)
	}

	var reset [][2]string
	for _, peer := range peers {
		reset = append(reset, [2]string{m.Name, peer})
	}
	return s.setLinks(s.links, reset)
}

// addFaults adds a fault to the links between a node and its peers.
func addFaults(links []cluster.Link, node string, peers []string, verb cluster.Verb, e cluster.Extent) []cluster.Link {
	for _, peer := range peers {
		links = addFault(links, node, peer, verb, e)
		if !e.OneWay {
			links = addFault(links, peer, node, verb, e)
		}
	}
	return links
}

// linkedNodes returns the nodes at the other end of a node's links: the named ones, or all if none is named.
func (s *Supervisor) linkedNodes(m *member, named []string) (peers []string) {
	for _, n := range s.spec.Nodes {
		if n.Name != m.Name && cluster.LinkedTo(m.Node, n) && (len(named) == 0 || slices.ContainsFunc(named, n.IsCalled)) {
			peers = append(peers, n.Name)
		}
	}
	return peers
}

// peers is [Supervisor.linkedNodes] with an error for a name without such a link.
func (s *Supervisor) peers(m *member, named []string) (peers []string, err error) {
	peers = s.linkedNodes(m, named)
	if !m.Role.Member() {
		return nil, fmt.Errorf("%s has no links that can be disturbed: only brokers, ZooKeeper nodes and controllers have", m.Name)
	}
	for _, word := range named {
		if !slices.ContainsFunc(s.spec.Nodes, func(n cluster.Node) bool { return n.IsCalled(word) }) {
			_, err := s.spec.Node(word)
			return nil, err
		}
		if !slices.ContainsFunc(s.spec.Nodes, func(n cluster.Node) bool { return n.IsCalled(word) && slices.Contains(peers, n.Name) }) {
			return nil, fmt.Errorf("the link between %s and %s cannot be disturbed: one end must be a broker or a controller", m.Name, word)
		}
	}
	return peers, nil
}

// addFault adds a fault to a link. The link keeps its other faults.
func addFault(links []cluster.Link, from, to string, verb cluster.Verb, e cluster.Extent) []cluster.Link {
	i := slices.IndexFunc(links, func(l cluster.Link) bool { return l.From == from && l.To == to })
	if i < 0 {
		links = append(links, cluster.Link{From: from, To: to})
		i = len(links) - 1
	}
	switch verb {
	case cluster.Cut:
		links[i].Cut = true
	case cluster.Slow:
		links[i].Delay = e.Delay
	case cluster.Throttle:
		links[i].Rate = e.Rate
	}
	return links
}

// relayNode returns the cluster's relay, nil if there is none.
func (s *Supervisor) relayNode() *member {
	i := slices.IndexFunc(s.members, func(m *member) bool { return m.Role == cluster.Relaying })
	if i < 0 {
		return nil
	}
	return s.members[i]
}

// setLinks replaces the faults of all links. If the relay rejects them, the old faults stay. A relay that does not serve yet gets them once it does.
func (s *Supervisor) setLinks(links []cluster.Link, reset [][2]string) error {
	if relay := s.relayNode(); relay == nil || relay.State != cluster.Serving {
		s.links = links
		return nil
	}
	if err := s.host.Relay(relay.Order{Plan: relay.Plan{Gates: s.spec.Gates(), Links: links}, Reset: reset}); err != nil {
		return fmt.Errorf("the relay between the nodes has failed: %w", err)
	}
	s.links = links
	return nil
}

// injectFault injects a fault that does not stop the node.
func (s *Supervisor) injectFault(m *member, verb cluster.Verb, e cluster.Extent) error {
	switch verb {
	case cluster.Starve:
		m.endStarving()
		m.Share = e.Share
		return s.applyFaults(m)
	case cluster.PauseReplication:
		return s.pauseReplication(m, e.Partitions)
	case cluster.Fill:
		m.Full = true
		return s.applyFaults(m)
	}
	err := s.disturbLinks(m, verb, e)
	m.Hurt = m.Hurt || err == nil && verb != cluster.Reset
	return err
}
