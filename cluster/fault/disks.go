package fault

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/logs"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/cluster/recording"
	"kdrill/internal/properties"
	"kdrill/node/kafka/log"
)

// Kafka's metadata says which replicas should be complete. Only the disks show which are: a disk may have been replaced, or restored from a
// backup, and a broker that is away may have the last copy of records that an unclean election has dropped.

// disks are the log directories of the brokers of a local cluster.
type disks struct {
	status   *cluster.Status
	byBroker map[int32]disk
	recorded map[time.Time]*admin.Snapshot
}

type disk struct {
	log.Listing
	node    cluster.NodeStatus
	isWhole bool // all its directories could be read, so a partition that it does not list is missing
}

// listDisks returns no brokers for a cluster that kdrill did not start.
func listDisks(status *cluster.Status) disks {
	d := disks{status: status, byBroker: map[int32]disk{}, recorded: map[time.Time]*admin.Snapshot{}}
	if status.Attached != nil || status.Directory == "" {
		return d
	}
	spec, err := cluster.ReadSpec(status.Directory)
	if err != nil {
		return d
	}

	for _, n := range spec.Nodes {
		now, exists := status.Node(n.Name)
		if !exists || now.Role != cluster.Broker || now.IsRemote() {
			continue
		}
		dirs := properties.List(cmp.Or(spec.SettingsOf(n)["log.dirs"], "data"))
		for i, dir := range dirs {
			if !filepath.IsAbs(dir) {
				dirs[i] = filepath.Join(host.NodeFolder(status.Directory, n.Name), dir)
			}
		}
		listing, err := log.List(dirs)
		d.byBroker[int32(now.ID)] = disk{listing, now, err == nil}
	}
	return d
}

// read returns the log of a replica, and whether it is known. The folder of an earlier topic with the same name does not count.
func (d disks) read(t *admin.Topic, partition, broker int32) (logs.Stored, bool) {
	own := d.byBroker[broker]
	listed, exists := own.Listing[log.TopicPartition{Topic: t.Name, Partition: partition}]
	if exists && t.ID != "" {
		exists = cmp.Or(listed.TopicID(), t.ID) == t.ID
	}
	if !exists {
		return logs.Stored{IsDamaged: true}, own.isWhole
	}
	stored, err := listed.Read()
	return stored, err == nil
}

// readAll returns the known logs of a partition. It reads the leader last, so that no follower seems to be ahead of it.
func (d disks) readAll(t *admin.Topic, p *admin.Partition) map[int32]logs.Stored {
	all := map[int32]logs.Stored{}
	for _, id := range append(admin.Without(p.Replicas, []int32{p.Leader}), p.Leader) {
		if stored, isKnown := d.read(t, p.ID, id); isKnown {
			all[id] = stored
		}
	}
	return all
}

// addLedEpochs adds the epochs in which replicas have led without writing. An embedded broker saves these only when it stops cleanly.
func (d disks) addLedEpochs(t *admin.Topic, p *admin.Partition, all map[int32]logs.Stored) {
	for id, own := range all {
		lacksRecordsOf := func(other int32) bool { return own.Has(all[other].Last()) == logs.No }
		if own.IsDamaged || !slices.ContainsFunc(p.Replicas, lacksRecordsOf) {
			continue
		}

		n, led := d.byBroker[id].node, p
		if hasLeft(n) { // Kafka may have elected it after its death
			led = recordedPartition(d.recordedAt(n.Since), t, p)
		}
		if led == nil || led.LastLeader() != id || own.LatestEpoch() >= led.LeaderEpoch {
			continue
		}

		// The disk of a broker without a process may have been replaced. The epoch would then make an old backup the latest log. So it
		// counts only if the broker has led with this end, and is known to have been behind the replicas whose records it lacks.
		mayHaveHad := func(other int32) bool { return lacksRecordsOf(other) && !d.wasBehind(t, p, id, other) }
		if hasLeft(n) && n.State != cluster.Paused && (led.End > own.End || slices.ContainsFunc(p.Replicas, mayHaveHad)) {
			continue
		}
		own.Epochs = append(own.Epochs, logs.EpochStart{Epoch: led.LeaderEpoch, Offset: own.End})
		all[id] = own
	}
}

// wasBehind reports whether the recording shows that a replica was not complete when another one left.
func (d disks) wasBehind(t *admin.Topic, p *admin.Partition, replica, other int32) bool {
	n := d.byBroker[other].node
	if !hasLeft(n) {
		return false
	}
	was := recordedPartition(d.recordedAt(n.Since), t, p)
	return was != nil && !slices.Contains(t.Election(was).Complete(), replica)
}

func hasLeft(n cluster.NodeStatus) bool { return hasEnded(n) || n.State == cluster.Waiting }

// recordedAt returns the last recorded state before a time, or an empty one. The zero time is the present.
func (d disks) recordedAt(at time.Time) *admin.Snapshot {
	if d.recorded[at] == nil {
		d.recorded[at] = cmp.Or(recording.LastKnown(d.status.Directory, cmp.Or(at, time.Now())), &admin.Snapshot{})
	}
	return d.recorded[at]
}

// logsFor returns the logs that matter for the return of brokers. restarting has running brokers that are about to start again.
func (d disks) logsFor(s *admin.Snapshot, restarting []string) admin.Disks {
	isAwayBroker := func(id int32) bool { return d.byBroker[id].node.Name != "" && isAway(d.byBroker[id].node) }
	found := admin.Disks{}
	for _, t := range s.Topics {
		for i := 0; len(d.byBroker) > 0 && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			if len(p.Replicas) < 2 || (!p.Offline() && !slices.ContainsFunc(p.Replicas, isAwayBroker)) {
				continue
			}

			all := d.readAll(t, p)
			maps.DeleteFunc(all, func(id int32, _ logs.Stored) bool { // a failed directory stays offline until a restart
				return s.Serves(id) && slices.Contains(p.OfflineReplicas, id) && !slices.Contains(restarting, admin.NodeName(id))
			})
			d.addLedEpochs(t, p, all)
			if d.addCommitted(s, t, p, all) || p.Offline() {
				found[admin.TopicPartition{Topic: t.Name, Partition: p.ID}] = all
			}
		}
	}
	return found
}

// addCommitted corrects the committed ends of a partition's logs by the recording. It reports whether any log has diverged.
func (d disks) addCommitted(s *admin.Snapshot, t *admin.Topic, p *admin.Partition, all map[int32]logs.Stored) (hasDiverged bool) {
	latest := admin.LatestOf(all)
	isLive := slices.ContainsFunc(s.Brokers, func(b admin.Broker) bool { return b.Serves() })
	for id, own := range all {
		switch isSuperseded := latest.LatestEpoch() > own.LatestEpoch(); {
		case isSuperseded && latest.Has(own.Last()) == logs.No:
			hasDiverged = true
			own.Committed = max(own.Committed, d.committedBeforeLeaving(t, p, id, own.End))
		case !p.Offline():
		case isLive:
			if was := recordedPartition(d.recordedAt(time.Time{}), t, p); was != nil {
				own.Committed = max(own.Committed, was.End)
			}
		case !s.TopicsAt.IsZero() && d.outlivesFailureIn(p.ISR, id):
			own.Committed = own.End // the recording is a moment behind, and may lack the election or the smaller ISR
		case !s.TopicsAt.IsZero():
			// A recorded ISR may list brokers that left it later, as in the stop of a whole cluster. They only owe the end of that time.
			own.Committed = p.End
		}
		all[id] = own
	}
	return hasDiverged
}

// outlivesFailureIn reports whether a broker ran on after the crash or pause of another one, for long enough to commit records without it.
func (d disks) outlivesFailureIn(isr []int32, broker int32) bool {
	own := d.byBroker[broker].node
	return slices.ContainsFunc(isr, func(id int32) bool {
		other := d.byBroker[id].node
		hasFailed := hasLeft(other) && endingOf(other) != admin.StoppedCleanly
		return hasFailed && hasLeft(own) && own.Since.Sub(other.Since) > cluster.SessionOf(d.status.Nodes)/2
	})
}

// recordedPartition returns a partition in another snapshot, or nil.
func recordedPartition(recorded *admin.Snapshot, t *admin.Topic, p *admin.Partition) *admin.Partition {
	was, existed := recorded.Topic(t.Name)
	if !existed || was.ID != t.ID || int(p.ID) >= len(was.Partitions) {
		return nil
	}
	return &was.Partitions[p.ID]
}

// committedBeforeLeaving returns the offset up to which the log of a broker that is away has committed records, or -1. The checkpoint of
// a broker that was killed lacks its last seconds.
func (d disks) committedBeforeLeaving(t *admin.Topic, p *admin.Partition, broker int32, end int64) int64 {
	n := d.byBroker[broker].node
	if !hasLeft(n) {
		return -1
	}
	then := d.recordedAt(n.Since)
	was := recordedPartition(then, t, p)
	if was == nil || !slices.Contains(t.Election(was).Complete(), broker) {
		return -1
	}

	// A leader that is alone in its ISR commits each record at once.
	if topic, _ := then.Topic(t.Name); slices.Equal(was.ISR, []int32{broker}) && topic.Needs(was) <= 1 {
		return end
	}
	return was.End
}

// snapshot returns the partitions as far as the disks show them, for a cluster without a recording in which no broker answers. It returns
// nil if a disk is unknown. The configs are unknown, so each topic may allow unclean elections.
func (d disks) snapshot() *admin.Snapshot {
	s := &admin.Snapshot{}
	sizes := map[string]int32{}
	for _, n := range d.status.Nodes {
		own := d.byBroker[int32(n.ID)]
		if n.Role != cluster.Broker {
			continue
		}
		if !own.isWhole {
			return nil
		}
		s.Brokers = append(s.Brokers, admin.Broker{ID: int32(n.ID)})
		for at := range own.Listing {
			sizes[at.Topic] = max(sizes[at.Topic], at.Partition+1)
		}
	}
	slices.SortFunc(s.Brokers, func(a, b admin.Broker) int { return cmp.Compare(a.ID, b.ID) })
	delete(sizes, metadataLog)

	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		t := &admin.Topic{Name: name}
		for id := range sizes[name] {
			t.Partitions = append(t.Partitions, d.guessPartition(t, id))
		}
		s.Topics = append(s.Topics, t)
	}
	s.Count()
	return s.Without(Missing(d.status)...)
}

const metadataLog = "__cluster_metadata"

// guessPartition takes the brokers with a folder for the replicas, and those with all committed records for the ISR. A broker without any
// partition may have had each one, and Kafka may wait for it.
func (d disks) guessPartition(t *admin.Topic, id int32) admin.Partition {
	p := admin.Partition{ID: id, Leader: -1, LeaderEpoch: -1, End: -1}
	for _, broker := range slices.Sorted(maps.Keys(d.byBroker)) {
		own := d.byBroker[broker]
		if _, exists := own.Listing[log.TopicPartition{Topic: t.Name, Partition: id}]; exists || own.isBlank() {
			p.Replicas = append(p.Replicas, broker)
		}
	}

	all := d.readAll(t, &p)
	together := cluster.SessionOf(d.status.Nodes) / 2
	p.ISR = slices.DeleteFunc(slices.Clone(p.Replicas), func(broker int32) bool {
		return !all[broker].IsDamaged && slices.ContainsFunc(p.Replicas, func(rival int32) bool {
			better := all[rival]
			if d.byBroker[rival].node.Since.Sub(d.byBroker[broker].node.Since) > together { // it had time to commit without this one
				better.Committed = better.End
			}
			return all[broker].HasLost(better)
		})
	})
	return p
}

func (d disk) isBlank() bool {
	for at := range d.Listing {
		if at.Topic != metadataLog {
			return false
		}
	}
	return true
}

// FindGreaterLosses returns the truncations of which the disks of a local cluster show more than the brokers do. No reading has the
// records that a leader committed just before its death, and a new leader does not report where its log has diverged.
func FindGreaterLosses(status *cluster.Status, s *admin.Snapshot, known []admin.Truncation) (greater []admin.Truncation) {
	d := listDisks(status)
	for _, loss := range known {
		p, exists := s.Partition(loss.TopicPartition)
		if !exists || p.Leader != loss.Leader {
			continue
		}
		t, _ := s.Topic(loss.Topic)
		if from, to := d.lackedByLeader(s, t, p); to-from > loss.Lost() {
			loss.From, loss.To = from, to
			greater = append(greater, loss)
		}
	}
	return greater
}

// lackedByLeader compares the leader with the replica that left last. The others may have records whose loss an earlier election caused.
func (d disks) lackedByLeader(s *admin.Snapshot, t *admin.Topic, p *admin.Partition) (from, to int64) {
	left := slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return !hasLeft(d.byBroker[id].node) })
	if len(left) == 0 {
		return 0, 0
	}
	last := slices.MaxFunc(left, func(a, b int32) int { return d.byBroker[a].node.Since.Compare(d.byBroker[b].node.Since) })

	all := d.readAll(t, p)
	d.addLedEpochs(t, p, all)
	d.addCommitted(s, t, p, all)
	if !all[p.Leader].Erases(all[last]) {
		return 0, 0
	}
	return all[p.Leader].Lacked(all[last])
}
