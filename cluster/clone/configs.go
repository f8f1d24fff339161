package clone

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/lazy"
	"kdrill/node/broker/internaltopic"
)

const (
	minISR           = "min.insync.replicas"
	uncleanElection  = "unclean.leader.election.enable"
	autoRebalance    = "auto.leader.rebalance.enable"
	zookeeperConnect = "zookeeper.connect" // its addresses are only counted
	elrFeature       = "eligible.leader.replicas.version"
	quorumFeature    = "kraft.version" // 0 is a static quorum (KIP-853)
)

// Only the configs in these lists are copied, and only with a [simpleValue].
var (
	topicConfigs = []string{minISR, uncleanElection, "cleanup.policy"}
	// brokerConfigs has Apache's defaults, because a recording only has the configs that are set.
	brokerConfigs = map[string]string{
		minISR: "1", uncleanElection: "false", autoRebalance: "true", "leader.imbalance.check.interval.seconds": "300",
		"controlled.shutdown.enable": "true", "auto.create.topics.enable": "true", "default.replication.factor": "1", "num.partitions": "1",
		"offsets.topic.replication.factor": "3", "offsets.topic.num.partitions": "50",
		"transaction.state.log.replication.factor": "3", "transaction.state.log.num.partitions": "50", "transaction.state.log.min.isr": "2",
	}
	// dynamicConfigs are those of brokerConfigs that can change while a broker runs. They decide whether a partition works.
	dynamicConfigs = []string{minISR, uncleanElection}
	timeoutConfigs = []string{
		cluster.ZooKeeperSession.Key, cluster.KRaftSession.Key, "broker.heartbeat.interval.ms", replicaLag,
		cluster.FirstRebalance.Key, "group.min.session.timeout.ms", cluster.QuorumFetch.Key,
	}
	simpleValue = lazy.Regexp(`^(\d{1,18}|true|false|(compact|delete)(, ?(compact|delete))?)$`)
)

// partitionCounts names the configs from which brokers compute the coordinator of a group or a transaction.
var partitionCounts = map[string]string{
	internaltopic.Offsets:      "offsets.topic.num.partitions",
	internaltopic.Transactions: "transaction.state.log.num.partitions",
	internaltopic.ShareGroups:  "share.coordinator.state.topic.num.partitions",
}

type configSets map[configset.ConfigOwner]configset.ConfigSet

// allowed returns the named configs. Later layers override earlier ones.
func allowed(names []string, layers ...map[string]string) map[string]string {
	configs := map[string]string{}
	for _, layer := range layers {
		for _, name := range names {
			if value := strings.ToLower(layer[name]); simpleValue().MatchString(value) {
				configs[name] = value
			}
		}
	}
	return configs
}

// addConfigs keeps each config in its layer: the topic, one broker, the dynamic default, or the file.
func (s *Shape) addConfigs(from *admin.Snapshot, o Options) {
	sets := configSets{}
	for _, set := range from.ConfigSets {
		sets[set.ConfigOwner] = set
	}
	names := slices.Collect(maps.Keys(brokerConfigs))
	values := s.valuesOf(sets)
	s.addTimeouts(values, o)
	if s.TakesTimeouts {
		names = append(names, timeoutConfigs...)
	}
	s.addFeatures(from)
	s.addBrokerConfigs(sets, names, o)
	s.addTopicConfigs(from, sets, o)
	s.noteControllerConfigs(o.Settings)
	s.addShared(values, sets[brokerDefaults].Values)
	s.noteOtherListeners(from, values)
	s.noteUnevenConfigs(values)
	s.preferSettings(o.Settings)
	s.keepLeaders()
	if s.Mode == cluster.ZooKeeper {
		s.Configs["broker.id.generation.enable"] = "false" // it reserves the ids above 1000
	}
}

func (s *Shape) addFeatures(from *admin.Snapshot) {
	if s.Mode == cluster.ZooKeeper {
		return
	}
	s.ELR = levelOf(from, elrFeature)
	if len(from.Features) == 0 {
		s.note(fidelity.Configs, "The features of the original are unknown, so the copy has no eligible leader replicas.")
	}
	if !slices.ContainsFunc(from.Features, func(f admin.Feature) bool { return f.Name != elrFeature }) {
		s.doubt(fidelity.QuorumVersion, "It is unknown whether the original's quorum is static.", "Copy the running cluster to find out.")
		return
	}
	if s.Origin.HasStaticQuorum = levelOf(from, quorumFeature) == 0; s.Origin.HasStaticQuorum {
		s.note(fidelity.CopiedWeakness, "The quorum is static (%s 0), so the copy refuses new controllers.", quorumFeature)
	}
}

// HasTimeouts reports whether timeouts of the original are copied.
func (s *Shape) HasTimeouts() bool { return len(allowed(timeoutConfigs, s.Configs)) > 0 }

func levelOf(s *admin.Snapshot, feature string) int16 {
	for _, f := range s.Features {
		if f.Name == feature {
			return f.Level
		}
	}
	return 0
}

// splitLayers returns the configs in a broker's file, and those that were set for it while it runs.
func splitLayers(set configset.ConfigSet) (file, dynamic map[string]string) {
	file, dynamic = maps.Clone(set.Values), map[string]string{}
	for name, value := range set.Replaced {
		if _, isSet := file[name]; isSet {
			dynamic[name], file[name] = file[name], value
		}
	}
	return file, dynamic
}

func (s *Shape) addBrokerConfigs(sets configSets, names []string, o Options) {
	s.Configs = map[string]string{}
	shared, hasShared := sets[configset.ConfigOwner{Name: configset.AllBrokers}]
	s.Defaults = allowed(dynamicConfigs, shared.Values)
	var unread, down, merged []string
	for i, b := range s.Brokers {
		set, isRead := sets[configset.ConfigOwner{Name: admin.NodeName(b.ID)}]
		switch {
		case !isRead && slices.Contains(s.Down, b.ID):
			down = append(down, admin.NodeName(b.ID))
			continue
		case !isRead:
			unread = append(unread, admin.NodeName(b.ID))
			continue
		case !set.HasLayers || !hasShared:
			merged = append(merged, admin.NodeName(b.ID))
		}
		file, dynamic := splitLayers(set)
		own := allowed(names, brokerConfigs, file)
		if len(s.Configs) == 0 {
			maps.Copy(s.Configs, own)
		}
		maps.DeleteFunc(own, func(name, value string) bool { return s.Configs[name] == value })
		s.Brokers[i].Configs = own
		s.Brokers[i].Dynamic = allowed(dynamicConfigs, dynamic)
	}
	if len(s.Configs) == 0 {
		s.Configs = allowed([]string{"leader.imbalance.check.interval.seconds"}, brokerConfigs)
	}
	if o.IsFromText {
		return
	}
	s.doubtFor(fidelity.UnreadConfigs, unread, "The configs of these brokers were not read", remedyForConfigs("the cluster", o))
	s.noteFor(fidelity.Configs, down, "With the configs of another broker, because they are down")
	s.doubtFor(fidelity.ConfigLayers, merged, "The recording does not show which configs of these brokers are dynamic", copyRunning)
}

const copyRunning = "Copy the running cluster."

func remedyForConfigs(resource string, o Options) string {
	if o.IsRecorded {
		return "Record for longer, as a user with DescribeConfigs on " + resource + ", or copy the running cluster."
	}
	return "kdrill needs an answer from each, and the permission DescribeConfigs on " + resource + "."
}

// inherited returns the value that a topic without its own has on each running broker.
func (s *Shape) inherited(name string) map[int32]string {
	values := map[int32]string{}
	for _, b := range s.Brokers {
		if value := cmp.Or(b.Dynamic[name], s.Defaults[name], b.Configs[name], s.Configs[name]); !slices.Contains(s.Down, b.ID) {
			values[b.ID] = value
		}
	}
	return values
}

func distinct(values map[int32]string) []string {
	return slices.Compact(slices.Sorted(maps.Values(values)))
}

func (s *Shape) addTopicConfigs(from *admin.Snapshot, sets configSets, o Options) {
	var unread, unlayered, strict []string
	inherited := distinct(s.inherited(minISR))
	mayBeUnclean := slices.Contains(distinct(s.inherited(uncleanElection)), "true")
	for i := range s.Topics {
		t := &s.Topics[i]
		original, _ := from.Topic(t.Name)
		set, isRead := sets[configset.ConfigOwner{Name: t.Name, IsTopic: true}]
		t.Configs = allowed(topicConfigs, set.Values)
		reported := strconv.Itoa(original.MinISR)
		mayInherit := t.Configs[minISR] == "" && slices.Contains(inherited, reported)
		if original.MinISR > 0 && !mayInherit {
			t.Configs[minISR] = reported
		}
		switch {
		case isRead:
		case original.MinISR == 0, mayInherit && len(inherited) > 1, mayBeUnclean:
			unread = append(unread, t.Name)
		default:
			unlayered = append(unlayered, t.Name)
		}
		if original.MinISR > len(t.Partitions[0].Replicas) && (from.Strict || o.IsFromText && from.Mode == admin.ModeUnknown) {
			strict = append(strict, t.Name)
		}
		if name := partitionCounts[t.Name]; name != "" {
			s.setForAll(name, strconv.Itoa(len(t.Partitions)))
		}
	}
	s.noteUnreadTopics(from, unread, o)
	s.doubtFor(fidelity.ConfigLayers, unlayered, "Only the min ISR of these topics is known, and not where it is set", copyRunning)
	const refuses = "Min ISR exceeds the replicas, so Kafka before 3.7 refuses acks=all"
	if from.Strict {
		s.noteFor(fidelity.CopiedWeakness, strict, refuses+". The copy accepts it, but a drill counts the refusal")
	} else {
		s.doubtFor(fidelity.UncopiedWeakness, strict, refuses+", and the version is unknown", copyRunning)
	}
}

func (s *Shape) noteUnreadTopics(from *admin.Snapshot, unread []string, o Options) {
	if !o.IsFromText {
		s.doubtFor(fidelity.UnreadConfigs, unread, "The configs of these topics were not read", remedyForConfigs("the topics", o))
		return
	}
	s.doubt(fidelity.ConfigLayers, "The text does not show whether a config belongs to a topic or to the brokers.", copyRunning)
	if o.Settings[string(cluster.Broker)][minISR] != "" {
		return
	}
	unread = nil
	for _, t := range s.Topics {
		if original, _ := from.Topic(t.Name); original.MinISR == 0 {
			unread = append(unread, t.Name)
		}
	}
	s.doubtFor(fidelity.UnreadConfigs, unread, "The text lacks "+minISR+" for these topics",
		"Give the brokers' value with --set broker."+minISR+"=N.")
}

// noteControllerConfigs reports that dedicated controllers may forbid the unclean elections which the brokers' files allow.
func (s *Shape) noteControllerConfigs(settings cluster.Settings) {
	isDedicated := s.Mode == cluster.KRaft && slices.ContainsFunc(s.Quorum, func(v Voter) bool { return !v.IsBroker })
	isSettled := s.Defaults[uncleanElection] != "" || settings[string(cluster.Controller)][uncleanElection] != ""
	if isDedicated && !isSettled && s.Configs[uncleanElection] == "true" {
		s.add(fidelity.Difference{
			Kind: fidelity.ControllerConfigs, Names: []string{uncleanElection},
			Text:   "The brokers' files allow unclean elections, but those of the controllers decide, and are unknown.",
			Remedy: fmt.Sprintf("Give their value with --set %s.%s=false or true.", cluster.Controller, uncleanElection),
		})
	}
}

// preferSettings keeps the dynamic layers from overriding the user's --set.
func (s *Shape) preferSettings(settings cluster.Settings) {
	for _, name := range dynamicConfigs {
		for target, values := range settings {
			s.isAltered = s.isAltered || values[name] != ""
			for _, b := range s.Brokers {
				if values[name] != "" && (target == string(cluster.Broker) || target == admin.NodeName(b.ID)) {
					delete(b.Dynamic, name)
				}
			}
		}
		value := settings[string(cluster.Broker)][name]
		if needsDefault := s.Defaults[name] != "" || name == minISR && s.ELR > 0; value != "" && needsDefault {
			s.Defaults[name] = value
		}
	}
}

func (s *Shape) setForAll(name, value string) {
	s.Configs[name] = value
	for _, b := range s.Brokers {
		delete(b.Configs, name)
	}
}

// keepLeaders turns the election of preferred leaders off if it could change the copied leaders: with ZooKeeper, a new controller holds
// one within seconds.
func (s *Shape) keepLeaders() {
	for _, p := range s.partitions {
		wouldChange := p.FirstLeader != p.Replicas[0] && !slices.Contains(slices.Concat(s.Down, p.Lagging, p.Failed), p.Replicas[0])
		if wouldChange && s.Configs[autoRebalance] != "false" {
			s.setForAll(autoRebalance, "false")
			s.note(fidelity.Configs, "%s is off in the copy, to keep the leaders that are not the preferred ones.", autoRebalance)
		}
	}
}
