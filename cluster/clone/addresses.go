package clone

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/properties"
)

// Followers and clients only connect to a leader. So a wrong address in advertised.listeners harms nothing until its broker takes over,
// and a KRaft controller does not check it. kdrill has only tried the addresses of its own listener.

const interBrokerListener = "inter.broker.listener.name"

// noteAddresses adds the addresses that several brokers advertise, and those that no follower has tried.
func (s *Shape) noteAddresses(all brokerValues) {
	s.doubtFor(fidelity.UnevenConfigs, all.sharedAddresses(), "Several brokers advertise the same address, so a new leader is not reached",
		"Give each broker of the original its own address in "+advertisedListeners+".")
	isFollowed := map[int32]bool{}
	for _, p := range s.partitions {
		isFollowed[p.Leader] = isFollowed[p.Leader] || len(p.ISR) > 1
	}
	var untried []string
	for _, id := range slices.Sorted(maps.Keys(all)) {
		if all[id][interBrokerListener] != "" && len(addressesIn(all[id])) > 1 && !isFollowed[id] {
			untried = append(untried, admin.NodeName(id))
		}
	}
	s.assumeFor(fidelity.UnknownConfigs, untried, "No follower shows that the address for replication works on these brokers",
		"followers can reach "+human.Some(untried, 3))
}

// noteOtherListeners adds the listeners for clients through which kdrill did not read the original.
func (s *Shape) noteOtherListeners(from *admin.Snapshot, all brokerValues) {
	var names []string
	areKnown := len(all) > 0
	for id, values := range all {
		advertised := cmp.Or(values[advertisedListeners], values[listeners])
		areKnown = areKnown && !strings.HasPrefix(advertised, configset.DigestPrefix)
		ofQuorum := properties.List(strings.ToUpper(values[controllerListeners]))
		b := admin.MustBroker(from, id)
		for name, address := range addressesIn(map[string]string{advertisedListeners: advertised}) {
			if !isAddressOf(b, address) && !slices.Contains(ofQuorum, name) {
				names = append(names, plain.Line(name))
			}
		}
	}

	slices.Sort(names)
	names = slices.Compact(names)
	switch {
	case !areKnown:
		s.note(fidelity.OtherListeners, "The source does not show the listeners of the original.")
	case len(names) > 0:
		text := listAfter("kdrill did not try the addresses of these listeners", names)
		s.add(fidelity.Difference{Kind: fidelity.OtherListeners, Names: names, Text: text})
	}
}

// isAddressOf reports whether kdrill has reached a broker at an advertised address. One without a host stands for the broker's own.
func isAddressOf(b admin.Broker, address string) bool {
	host, port, _ := net.SplitHostPort(address) // a malformed one matches no port
	return port == strconv.Itoa(int(b.Port)) && (host == "" || strings.EqualFold(host, b.Host))
}

// addressesIn returns the advertised addresses of a broker by their listeners.
func addressesIn(values map[string]string) map[string]string {
	addresses := map[string]string{}
	for _, item := range properties.List(strings.ToUpper(values[advertisedListeners])) {
		if name, address, isAddress := strings.Cut(item, "://"); isAddress {
			addresses[name] = address
		}
	}
	return addresses
}

// sharedAddresses returns the listeners with their brokers, and no address. All brokers may share one that is not for replication, such
// as localhost for their own tools. An address without a host stands for the broker's own.
func (all brokerValues) sharedAddresses() (found []string) {
	type endpoint struct {
		listener, address string
		isForReplication  bool
	}
	brokers := map[endpoint][]string{}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		for name, address := range addressesIn(all[id]) {
			e := endpoint{name, address, strings.EqualFold(name, all[id][interBrokerListener])}
			brokers[e] = append(brokers[e], admin.NodeName(id))
		}
	}
	for e, names := range brokers {
		isIntended := strings.HasPrefix(e.address, ":") || len(names) == len(all) && !e.isForReplication
		if len(names) > 1 && !isIntended {
			found = append(found, e.listener+" ("+human.Some(names, 3)+")")
		}
	}
	return found
}
