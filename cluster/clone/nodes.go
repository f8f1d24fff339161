package clone

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/node/kafka/settings"
)

// addBrokers adds the known brokers, and those that only the lists of replicas name.
func (s *Shape) addBrokers(from *admin.Snapshot) {
	ids := map[int32]bool{}
	hasRacks := false
	for _, b := range from.Brokers {
		ids[b.ID] = true
		hasRacks = hasRacks || b.Rack != ""
	}
	for _, p := range s.partitions {
		for _, id := range p.Replicas {
			ids[id] = true
		}
	}
	var down, silent, rackless []string
	for _, id := range slices.Sorted(maps.Keys(ids)) {
		b := brokerOf(from, id)
		s.Brokers = append(s.Brokers, Broker{ID: id, Rack: b.Rack})
		switch {
		case !b.Registered:
			s.Down = append(s.Down, id)
			down = append(down, admin.NodeName(id))
		case b.Error != "":
			silent = append(silent, admin.NodeName(id))
		}
		if hasRacks && b.Rack == "" {
			rackless = append(rackless, admin.NodeName(id))
		}
	}
	s.orderDeaths()
	s.noteFor(down, "Down, as in the original")
	s.noteFor(silent, "Running in the copy, but registered and silent in the original")
	s.noteFor(rackless, "Without a rack, because none is reported (--set NODE.broker.rack=NAME gives one)")
}

// orderDeaths sorts the brokers that are down, so that the last leader of an offline partition outlives its other replicas. Only the
// replica that dies last can restore the partition.
func (s *Shape) orderDeaths() {
	for left := s.Down; len(left) > 1; left = left[1:] {
		tooEarly := map[int32]int{} // the partitions that would get another last leader if the broker died next
		for _, p := range s.partitions {
			diesLater := func(id int32) bool { return id != p.FirstLeader && slices.Contains(left, id) }
			if p.Leader < 0 && slices.ContainsFunc(p.Replicas, diesLater) {
				tooEarly[p.FirstLeader]++
			}
		}
		slices.SortStableFunc(left, func(a, b int32) int { return tooEarly[a] - tooEarly[b] })
	}
}

// addStopped takes from the user what Kafka does not report. An eligible leader replica may only lead after a clean shutdown.
func (s *Shape) addStopped(ids []int32) error {
	for _, id := range ids {
		if !slices.Contains(s.Down, id) {
			return fmt.Errorf("%s is not among the brokers that are down: leave it out of --stopped", admin.NodeName(id))
		}
	}
	s.Stopped = ids
	var killed []string
	for _, id := range s.Down {
		if s.ELR > 0 && !slices.Contains(ids, id) {
			killed = append(killed, admin.NodeName(id))
		}
	}
	s.noteFor(killed, "Assumed to have crashed, which can keep partitions offline on their return (--stopped names clean shutdowns)")
	return nil
}

// brokerOf returns a broker, also one that the snapshot lacks.
func brokerOf(s *admin.Snapshot, id int32) admin.Broker {
	if b, found := s.Broker(id); found {
		return *b
	}
	return admin.Broker{ID: id}
}

// usualQuorum is the size of a quorum that cannot be read.
const usualQuorum = 3

func (s *Shape) addQuorum(from *admin.Snapshot, wanted int) {
	s.Mode = cluster.Metadata(cmp.Or(from.Mode, admin.ModeKRaft))
	if from.Mode == admin.ModeUnknown {
		s.note("The mode of the original is unknown: the copy uses KRaft.")
	}
	voters := votersOf(from)
	if slices.ContainsFunc(voters, func(c admin.Coordinator) bool { return c.Role == "" }) {
		s.note("Some ZooKeeper nodes or controllers of the original did not answer. That is not copied.")
	}
	size := cmp.Or(wanted, max(len(voters), namedZooKeeperNodes(from)))
	if size == 0 {
		size = usualQuorum
		s.note("The size of the quorum is unknown: the copy has %d nodes, and --coordinators changes that.", size)
	}
	for i := range size {
		id := int32(i + 1)
		switch {
		case s.Mode != cluster.KRaft:
		case wanted == 0 && len(voters) > 0:
			id = voters[i].ID
		default:
			id += s.Brokers[len(s.Brokers)-1].ID + 100 // leaves the next ids for new brokers
		}
		s.Quorum = append(s.Quorum, id)
	}
}

func votersOf(s *admin.Snapshot) []admin.Coordinator {
	return slices.DeleteFunc(slices.Clone(s.Coordinators), func(c admin.Coordinator) bool { return c.Role == "observer" })
}

// addQuorumRacks puts the voters into their racks. Without them, a copy survives the loss of a rack that stops the original.
func (s *Shape) addQuorumRacks(from *admin.Snapshot, o Options) {
	s.QuorumRacks = map[int32]string{}
	voters := votersOf(from)
	if len(voters) != len(s.Quorum) {
		voters = nil
	}
	racks := slices.DeleteFunc(fault.Domains(o.Status, from), func(d admin.Domain) bool { return d.Rack == "" })
	for i, voter := range voters {
		if at := slices.IndexFunc(racks, func(d admin.Domain) bool { return d.Has(voter, from.Mode) }); at >= 0 {
			s.QuorumRacks[s.Quorum[i]] = racks[at].Rack
		}
	}
	if isIncomplete := len(racks) > 0 && len(s.QuorumRacks) < len(s.Quorum); isIncomplete && !o.QuorumInRacks {
		s.note("The racks of the quorum are not known, so the loss of a rack spares it in the copy. " +
			"--quorum-in-racks spreads it over them.")
	}
}

// namedZooKeeperNodes counts the addresses in the brokers' zookeeper.connect. It returns 0 if they are unknown.
func namedZooKeeperNodes(from *admin.Snapshot) int {
	connect := from.FoundZooKeeper.Address
	for _, set := range from.ConfigSets {
		if value := set.Values[zookeeperConnect]; strings.Contains(value, ":") { // not a digest
			connect = value
		}
	}
	if connect == "" || from.Mode != admin.ModeZooKeeper {
		return 0
	}
	return strings.Count(connect, ",") + 1
}

// Apply replaces the nodes of a new spec, which must have the mode of the shape. The settings that it already has take precedence.
func (s *Shape) Apply(spec *cluster.Spec) {
	spec.CopyOf = &s.Origin
	spec.Nodes = nil
	common := s.pace(spec)
	maps.Copy(common, s.Configs)
	defaults := cluster.Settings{string(cluster.Broker): common}
	dedicated := slices.Clone(s.Quorum)
	lastVoter := 0 // voting brokers and controllers share a row of ports
	for i, b := range s.Brokers {
		n := spec.AddAt(cluster.Broker, int(b.ID), i+1)
		if at := slices.Index(dedicated, b.ID); at >= 0 && s.Mode == cluster.KRaft {
			n.Voter = true
			lastVoter = n.Position
			dedicated = slices.Delete(dedicated, at, at+1)
		}
		defaults[n.Name] = b.settingsIn(spec)
	}
	for i, id := range dedicated {
		spec.AddAt(spec.QuorumRole(), int(id), lastVoter+i+1).Rack = s.QuorumRacks[id]
	}
	if len(spec.Role(cluster.Controller)) > 0 {
		defaults[string(cluster.Controller)] = common
	}
	for target, values := range defaults {
		if len(values) > 0 {
			merged := maps.Clone(values)
			maps.Copy(merged, spec.Settings[target])
			spec.Settings[target] = merged
		}
	}
}

// settingsIn returns the broker's own settings, except those that the spec has for all brokers.
func (b Broker) settingsIn(spec *cluster.Spec) map[string]string {
	own := map[string]string{}
	maps.Copy(own, b.Configs)
	if b.Rack != "" {
		own["broker.rack"] = b.Rack
	}
	if b.Disk > 0 && !cluster.IsApache(spec.EngineOf(cluster.Broker)) {
		own[settings.DiskSize] = strconv.FormatInt(b.Disk, 10)
	}
	for name := range spec.Settings[string(cluster.Broker)] {
		delete(own, name)
	}
	return own
}
