package clone

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/values/configset"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/plain"
	"kdrill/node/kafka/settings"
)

// A broker checks its settings against each other, and against its version. So a new setting or engine is only rehearsed if the broker
// also has the other settings of the original. A copy starts without them, because they may reject its generated records or slow its
// failovers. A restart with a change takes over the portable ones: plain values that need nothing outside the broker's process.

// brokerDefaults owns the values that the running brokers report without a setting. They differ between versions and vendors.
var brokerDefaults = configset.ConfigOwner{Name: "defaults of brokers"}

var (
	// unportablePrefixes has the settings that need the original's security, storage or network, and those that would stop a drill
	// from writing to its own topics or deleting them.
	unportablePrefixes = []string{
		"sasl.", "ssl.", "listener.", "security.", "delegation.", "password.", "allow.everyone.", "zookeeper.", "controller.", "remote.",
		"log.remote.", "log.local.", "metadata.", "internal.", "unstable.", "max.connection", "kdrill.",
		"delete.topic.enable", "log.cleanup.policy",
	}
	// machineSettings has parts of the names of the settings that fit the original's memory and disks, or number its brokers.
	machineSettings = []string{"buffer.size", "queued.max.", "preallocate", "broker.id", "broker.max.id", "throttled.rate"}
	// wiringSettings connect the nodes. Each cluster has its own, and the result of a drill names the listeners.
	wiringSettings = []string{
		listeners, advertisedListeners, listenerProtocols, controllerListeners, interBrokerListener, zookeeperConnect,
		"controller.quorum.voters", "controller.quorum.bootstrap.servers",
	}
)

// addShared finds the settings that a change takes over, and notes those that it cannot.
func (s *Shape) addShared(all brokerValues, defaults map[string]string) {
	if len(all) == 0 {
		s.add(fidelity.Difference{
			Kind: fidelity.UnrehearsedConfigs, Text: "A restart with a change runs without the original's configs, which are unknown.",
			Assumption: "the change works with the original's configs, which are unknown",
		})
		return
	}

	s.shared = map[string]string{}
	var others []string
	for _, name := range all.names() {
		byDefault := cmp.Or(defaults[name], apacheDefaults()[name])
		values := all.distinct(name, byDefault)
		isSet := len(values) > 1 || values[0] != byDefault
		switch c := classOf(name); {
		case !isSet, c == copied, slices.Contains(wiringSettings, name):
		case len(values) == 1 && isPortable(name, values[0]):
			s.shared[name] = values[0]
		case c != harmless:
			others = append(others, name)
		}
	}

	// A follower's wait must be shorter than this timeout, which the copy may have shortened.
	if lags := all.distinct(replicaLag, apacheDefaults()[replicaLag]); s.shared[fetchWait] != "" && millis(lags[0]) > 0 {
		s.shared[replicaLag] = lags[0]
	}
	if names := strings.Join(foldNames(others), ", "); names != "" {
		s.add(fidelity.Difference{
			Kind: fidelity.UnrehearsedConfigs, Text: "A restart with a change does not rehearse these configs: " + names + ".",
			Assumption: "the change works with the configs that were not rehearsed (" + plain.Line(names) + ")",
		})
	}
}

// distinct returns the sorted values that the brokers have for a setting.
func (all brokerValues) distinct(name, byDefault string) []string {
	values := map[int32]string{}
	for id := range all {
		values[id] = cmp.Or(strings.Trim(all[id][name], `"`), byDefault)
	}
	return distinct(values)
}

func isPortable(name, value string) bool {
	d, isKnown := settings.KRaft().Find(name)
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	hasPart := func(part string) bool { return strings.Contains(name, part) }
	if !isKnown || slices.ContainsFunc(unportablePrefixes, hasPrefix) || slices.ContainsFunc(machineSettings, hasPart) {
		return false
	}
	plainTypes := []kmsg.ConfigType{
		kmsg.ConfigTypeBoolean, kmsg.ConfigTypeShort, kmsg.ConfigTypeInt, kmsg.ConfigTypeLong, kmsg.ConfigTypeDouble,
	}
	isPlain := slices.Contains(plainTypes, d.Type) || len(d.Choices) > 0
	return isPlain && d.Check(value) == nil
}

// foldNames replaces the names that begin with the same two words by their common beginning, such as sasl.oauthbearer.*.
func foldNames(names []string) []string {
	common := map[string][]string{}
	for _, name := range names {
		words := strings.Split(name, ".")
		family := strings.Join(words[:min(2, len(words))], ".")
		if before, isKnown := common[family]; isKnown {
			same := 0
			for same < min(len(before), len(words)) && before[same] == words[same] {
				same++
			}
			words = append(words[:same], "*")
		}
		common[family] = words
	}

	var folded []string
	for _, family := range slices.Sorted(maps.Keys(common)) {
		folded = append(folded, strings.Join(common[family], "."))
	}
	return folded
}
