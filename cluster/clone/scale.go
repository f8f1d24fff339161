package clone

import (
	"math"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/human"
)

const (
	recordBytes    = 1000 // at most, in a log
	recordOverhead = 16   // the key and the framing
	batchOverhead  = 61

	// These parts of a disk do not shrink with the records.
	diskPerReplica  = 200       // checkpoints and the topic's id
	diskPerMetadata = 300       // for each partition of the cluster, in KRaft's log
	leastFree       = 2_000_000 // a broker with a full disk exits
)

// records returns the number of generated records.
func (p *Partition) records() int64 { return (p.Bytes + recordBytes - 1) / recordBytes }

// scale shrinks all partitions and disks by one factor, so that all replicas together have at most limit bytes.
func (s *Shape) scale(from *admin.Snapshot, limit int64) {
	var unknown []string
	total := 0.0
	for at, p := range s.partitions {
		if partitionCounts[at.Topic] != "" { // only coordinators write there
			p.Bytes = 0
		}
		if p.Bytes < 0 {
			unknown = append(unknown, at.String())
			p.Bytes = 0
		}
		total += float64(p.Bytes) * float64(len(p.Replicas))
	}
	factor := min(1, float64(limit)/max(1, total))
	for _, p := range s.partitions {
		p.Bytes = int64(float64(p.Bytes) * factor)
		if p.Bytes < batchOverhead {
			p.Bytes = 0
		}
	}
	if factor == 0 {
		s.add(fidelity.Difference{Kind: fidelity.Disks, Text: "The copy has no records, and its disks no size.", Assumption: disksHaveRoom})
		return
	}
	if factor < 1 {
		s.note(fidelity.Contents, "Sizes are scaled: 1 MB in the copy is %s in the original.", human.Bytes(int64(1e6/factor)))
	}
	s.noteFor(fidelity.Contents, unknown, "Empty, because their sizes are unknown")
	s.scaleDisks(from, factor)
	hasSmallDisk := func(b Broker) bool { return b.Disk > 0 && b.Disk < 1e9 }
	if s.Mode == cluster.KRaft && slices.ContainsFunc(s.Brokers, hasSmallDisk) {
		s.Configs["metadata.max.idle.interval.ms"] = "60000" // by default, an idle controller would fill such a disk within days
	}
}

// scaleDisks gives each broker room for its replicas, and the scaled free space of the original.
func (s *Shape) scaleDisks(from *admin.Snapshot, factor float64) {
	used := map[int32]int64{}
	var metadata, all int64
	for _, p := range s.partitions {
		for _, id := range p.Replicas {
			used[id] += p.Bytes + diskPerReplica
		}
		all += p.Bytes
		if s.Mode == cluster.KRaft {
			metadata += diskPerMetadata
		}
	}
	var unknown, merged, enlarged, shared []string
	for i, b := range s.Brokers {
		original := admin.MustBroker(from, b.ID)
		usable, isKnown := freeSpace(original)
		if !isKnown {
			unknown = append(unknown, admin.NodeName(b.ID))
			continue
		}
		if len(original.Dirs) > 1 {
			merged = append(merged, admin.NodeName(b.ID))
		}
		if v := original.Volume; v.Total-v.Usable-v.Logs > v.Total/10 {
			shared = append(shared, admin.NodeName(b.ID))
		}
		free := int64(min(usable*factor, 1e15)) // elastic file systems report exabytes
		if hasRoomForAll := free >= 2*(all+1); free < leastFree && !hasRoomForAll {
			enlarged = append(enlarged, admin.NodeName(b.ID))
		}
		s.Brokers[i].free = max(free, leastFree)
		s.Brokers[i].Disk = used[b.ID] + metadata + s.Brokers[i].free
	}
	s.assumeFor(fidelity.Disks, unknown, "These brokers have no disk size, because none is reported", disksHaveRoom)
	s.assumeFor(fidelity.Disks, shared, "These brokers' disks are less full in the copy, because other files on them are not copied",
		disksHaveRoom)
	s.assumeFor(fidelity.Disks, merged, "These brokers have one log directory instead of several", disksHaveRoom)
	s.doubtFor(fidelity.FreeSpace, enlarged, "These brokers have more free disk space than the scale gives, to keep running",
		"Raise --data.")
}

const disksHaveRoom = "each disk has room for the moves"

// freeSpace adds up the log directories of a broker. Those with the same numbers count as one file system.
func freeSpace(b admin.Broker) (bytes float64, isKnown bool) {
	for i, dir := range b.Dirs {
		if dir.Total > 0 && !slices.Contains(b.Dirs[:i], dir) {
			bytes += float64(dir.Usable)
			isKnown = true
		}
	}
	return bytes, isKnown
}

// addGroups gives each group the same share of unread records as in the original.
func (s *Shape) addGroups(from *admin.Snapshot) {
	records := map[admin.TopicPartition]int64{}
	for at, p := range s.partitions {
		records[at] = p.records()
	}
	var left []string
	for _, g := range from.Groups {
		group := Group{ID: g.ID, Offsets: map[admin.TopicPartition]int64{}}
		for _, lag := range g.Partitions {
			at := admin.TopicPartition{Topic: lag.Topic, Partition: lag.Partition}
			if n, isCopied := records[at]; isCopied && lag.Committed >= 0 {
				t, _ := from.Topic(at.Topic)
				p := t.Partitions[at.Partition]
				unread := float64(max(0, lag.Lag)) / float64(max(1, p.End-max(0, p.Start)))
				group.Offsets[at] = n - int64(math.Ceil(min(1, unread)*float64(n)))
			}
		}
		if len(group.Offsets) == 0 || g.Type == "share" {
			left = append(left, g.ID)
			continue
		}
		s.Groups = append(s.Groups, group)
	}
	s.noteFor(fidelity.Contents, left, "Left out, as share groups or groups without known offsets in the copied topics")
	if why := from.WhyGroupsMayBeMissing(); why != "" {
		s.note(fidelity.Contents, "Groups may be missing, because %s.", why)
	}
	if from.GroupsAt.IsZero() {
		s.note(fidelity.Contents, "The groups of the original were not read.")
	}
}
