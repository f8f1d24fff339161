package clone

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/fault"
	"kdrill/cluster/host"
	"kdrill/node/kafka/settings"
)

// addBrokers adds the known brokers, and those that only the lists of replicas name.
func (s *Shape) addBrokers(from *admin.Snapshot, o Options) {
	ids := map[int32]bool{}
	for _, b := range from.Brokers {
		ids[b.ID] = true
	}
	for _, p := range s.partitions {
		for _, id := range p.Replicas {
			ids[id] = true
		}
	}
	var down, silent []string
	for _, id := range slices.Sorted(maps.Keys(ids)) {
		b := admin.MustBroker(from, id)
		rack := cmp.Or(o.Settings[admin.NodeName(id)][rackConfig], o.Settings[string(cluster.Broker)][rackConfig], b.Rack)
		isCordoned := len(b.Dirs) > 0 && !slices.ContainsFunc(b.Dirs, func(d admin.LogDir) bool { return !d.Cordoned })
		s.Brokers = append(s.Brokers, Broker{ID: id, Rack: rack, IsCordoned: isCordoned && b.Registered})
		switch {
		case !b.Registered:
			s.Down = append(s.Down, id)
			down = append(down, admin.NodeName(id))
		case b.Error != "":
			silent = append(silent, admin.NodeName(id))
		}
	}
	s.orderDeaths()
	s.noteFor(fidelity.CopiedWeakness, down, "Down, as in the original")
	s.doubtFor(fidelity.UncopiedWeakness, silent, "Running in the copy, but registered and silent in the original",
		"Copy again when they answer, or are down.")
	s.noteRackless(o)
}

const rackConfig = "broker.rack"

func (s *Shape) noteRackless(o Options) {
	const remedy = "Give each one with --set NODE." + rackConfig + "=NAME."
	if len(s.racks()) == 0 {
		if o.IsFromText {
			s.doubt(fidelity.BrokerRacks, "The racks of the brokers are unknown.", remedy)
		}
		return
	}
	var running, down []string
	for _, b := range s.Brokers {
		switch {
		case b.Rack != "":
		case slices.Contains(s.Down, b.ID):
			down = append(down, admin.NodeName(b.ID))
		default:
			running = append(running, admin.NodeName(b.ID))
		}
	}
	s.doubtFor(fidelity.BrokerRacks, running, "Spared by the loss of each rack, because they report none", remedy)
	s.doubtFor(fidelity.Nodes, down, "Without a rack, because they are down", remedy)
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
	s.noteFor(fidelity.Nodes, killed,
		"Assumed to have crashed, which can keep partitions offline on their return (--stopped names clean shutdowns)")
	return nil
}

// Apply replaces the nodes of a new spec, which must have the mode of the shape. The settings that it already has take precedence. dir
// will be the folder of the cluster.
func (s *Shape) Apply(spec *cluster.Spec, dir string) {
	spec.CopyOf = &s.Origin
	spec.Nodes = nil
	s.noteEngine(spec)
	common := s.pace(spec)
	maps.Copy(common, s.Configs)
	defaults := cluster.Settings{string(cluster.Broker): common}
	lastVoter := 0 // voting brokers and controllers share a row of ports
	for i, b := range s.Brokers {
		n := spec.AddAt(cluster.Broker, int(b.ID), i+1)
		n.Host = b.Host
		if n.Voter = slices.ContainsFunc(s.Quorum, func(v Voter) bool { return v.IsBroker && v.ID == b.ID }); n.Voter {
			lastVoter = n.Position
		}
		defaults[n.Name] = b.settingsIn(spec)
		if slices.Contains(s.FailedDirs, b.ID) {
			defaults[n.Name]["log.dirs"] = workingDir(dir, b.ID) + "," + fault.FailingDir(dir, b.ID)
		}
	}
	for i, v := range slices.DeleteFunc(slices.Clone(s.Quorum), func(v Voter) bool { return v.IsBroker }) {
		n := spec.AddAt(spec.QuorumRole(), int(v.ID), lastVoter+i+1)
		n.Rack, n.Host = v.Rack, cmp.Or(v.Host, n.Name)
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
	s.noteShortTimeouts(spec)
	s.noteShortDelays(spec)
}

func workingDir(clusterDir string, broker int32) string {
	return filepath.Join(host.NodeFolder(clusterDir, admin.NodeName(broker)), "data")
}

// settingsIn returns the broker's own settings, except those that the spec has for all brokers.
func (b Broker) settingsIn(spec *cluster.Spec) map[string]string {
	own := map[string]string{}
	maps.Copy(own, b.Configs)
	if b.Rack != "" {
		own[rackConfig] = b.Rack
	}
	if b.Disk > 0 && !cluster.IsApache(spec.EngineOf(cluster.Broker)) {
		own[settings.DiskSize] = strconv.FormatInt(b.Disk, 10)
	}
	for name := range spec.Settings[string(cluster.Broker)] {
		delete(own, name)
	}
	return own
}
