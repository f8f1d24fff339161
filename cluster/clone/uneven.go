package clone

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/properties"
	"kdrill/node/kafka/settings"
)

// A failover moves work to another broker. That is safe for a setting which the copy lacks only if all brokers have the same value.

const (
	listeners           = "listeners"
	advertisedListeners = "advertised.listeners"
	listenerProtocols   = "listener.security.protocol.map"
	controllerListeners = "controller.listener.names"
)

// ofController has the copied settings that only count on the broker that is the controller. The copy elects its own.
var ofController = []string{uncleanElection, autoRebalance}

// apacheDefaults has the values of the settings that a recording leaves out.
var apacheDefaults = sync.OnceValue(func() map[string]string {
	defaults := map[string]string{}
	for _, d := range slices.Concat(settings.KRaft(), settings.Broker()) {
		defaults[d.Name] = d.DefaultText()
	}
	return defaults
})

// brokerValues has the settings of each broker that was read.
type brokerValues map[int32]map[string]string

// valuesOf merges the layers of each broker.
func (s *Shape) valuesOf(sets configSets) brokerValues {
	shared := sets[configset.ConfigOwner{Name: configset.AllBrokers}]
	all := brokerValues{}
	for _, b := range s.Brokers {
		set, isRead := sets[configset.ConfigOwner{Name: admin.NodeName(b.ID)}]
		if !isRead {
			continue
		}
		file, dynamic := splitLayers(set)
		all[b.ID] = map[string]string{}
		for _, layer := range []map[string]string{file, shared.Values, dynamic} {
			maps.Copy(all[b.ID], layer)
		}
	}
	return all
}

// noteUnevenConfigs adds the settings on which the brokers disagree.
func (s *Shape) noteUnevenConfigs(all brokerValues) {
	s.noteAddresses(all)
	areListenersKnown := all.reduceListeners()
	hasOwnControllers := s.Mode == cluster.KRaft && !slices.ContainsFunc(s.Quorum, func(v Voter) bool { return v.IsBroker })
	var deciding, names, unknown []string
	for _, name := range all.names() {
		isDecisive := classOf(name) == decisive || slices.Contains(ofController, name) && !hasOwnControllers
		switch others := all.dissenters(name, apacheDefaults()[name]); {
		case len(others) == 0:
		case isDecisive:
			deciding = append(deciding, name+" ("+human.Some(others, 3)+")")
			names = append(names, plain.Line(name))
		case classOf(name) == vendors:
			unknown = append(unknown, plain.Line(name))
		}
	}
	if len(deciding) > 0 {
		s.add(fidelity.Difference{
			Kind: fidelity.UnevenConfigs, Names: names, Remedy: "Give all brokers of the original the same values.",
			Text: listAfter("The brokers disagree on these configs, so a failover changes their effect", deciding),
		})
	}
	s.assumeFor(fidelity.UnknownConfigs, unknown, "The brokers disagree on configs that kdrill does not know",
		"the brokers may disagree on "+human.Some(unknown, 3))
	if !areListenersKnown {
		s.add(fidelity.Difference{
			Kind: fidelity.UnknownConfigs, Text: "A recording does not show the listeners of the brokers.",
			Assumption: "all brokers have the same listeners",
		})
	}
}

func (all brokerValues) names() (names []string) {
	for _, values := range all {
		names = slices.AppendSeq(names, maps.Keys(values))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// dissenters returns the brokers that lack the most common value of a setting. The order in a list does not count.
func (all brokerValues) dissenters(name, byDefault string) (others []string) {
	ids := slices.Sorted(maps.Keys(all))
	values, counts, usual := map[int32]string{}, map[string]int{}, ""
	for _, id := range ids {
		items := properties.List(strings.Trim(cmp.Or(all[id][name], byDefault), `"`))
		value := strings.Join(slices.Sorted(slices.Values(items)), ",")
		values[id] = value
		if counts[value]++; counts[value] > counts[usual] {
			usual = value
		}
	}
	for _, id := range ids {
		if values[id] != usual {
			others = append(others, admin.NodeName(id))
		}
	}
	return others
}

// reduceListeners removes what differs by design: the addresses, and the listeners of brokers that are also controllers. The names and
// protocols remain. It reports false if a broker has only a digest of its listeners.
func (all brokerValues) reduceListeners() (areKnown bool) {
	areKnown = true
	for _, values := range all {
		areKnown = areKnown && !slices.ContainsFunc([]string{listeners, advertisedListeners, listenerProtocols}, func(name string) bool {
			return strings.HasPrefix(values[name], configset.DigestPrefix)
		})
	}
	for _, values := range all {
		ofQuorum := properties.List(strings.ToUpper(values[controllerListeners]))
		own := describeListeners(values[listeners], values[listenerProtocols], ofQuorum)
		advertised := describeListeners(values[advertisedListeners], values[listenerProtocols], ofQuorum)
		maps.DeleteFunc(values, func(name, _ string) bool {
			listener, _ := cutListener(name)
			return slices.Contains(ofQuorum, listener) || slices.Contains([]string{listeners, advertisedListeners, listenerProtocols}, name)
		})
		if areKnown {
			values[listeners] = cmp.Or(advertised, own, defaultListener)
		}
	}
	return areKnown || len(all) < 2
}

const defaultListener = "PLAINTEXT:PLAINTEXT"

// describeListeners returns a list such as APPS:SSL,INTERNAL:PLAINTEXT. Apache refuses to advertise a listener that it lacks, and clients
// find none that is not advertised.
func describeListeners(addresses, protocols string, without []string) string {
	protocolOf := map[string]string{}
	for _, pair := range properties.List(strings.ToUpper(protocols)) {
		name, protocol, _ := strings.Cut(pair, ":")
		protocolOf[name] = protocol
	}
	var all []string
	for _, address := range properties.List(strings.ToUpper(addresses)) {
		if name, _, isAddress := strings.Cut(address, "://"); isAddress && !slices.Contains(without, name) {
			all = append(all, name+":"+cmp.Or(protocolOf[name], name))
		}
	}
	return strings.Join(all, ",")
}
