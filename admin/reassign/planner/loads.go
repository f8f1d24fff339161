package planner

import "slices"

// BrokerChange describes a broker before and after a plan.
type BrokerChange struct {
	ID     int32  `json:"id"`
	Rack   string `json:"rack,omitempty"`
	Before Load   `json:"before"`
	After  Load   `json:"after"`
	// PeakDisk is the percentage if all new replicas arrive before an old one is deleted, -1 unknown.
	PeakDisk int `json:"peak_disk_percent"`
}

// Load is a broker's part of a placement. The first replica of a partition counts as its leader.
type Load struct {
	Bytes            int64 `json:"bytes"`        // -1 unknown
	Disk             int   `json:"disk_percent"` // with other files, -1 unknown
	Replicas         int   `json:"replicas"`
	Leaders          int   `json:"leaders"`
	LeadersAfterLoss int   `json:"leaders_after_loss"` // the most after the loss of one other broker
}

// loads returns the load of each broker by index, without Disk. Unknown sizes are left out of the bytes, and marked.
func (l *layout) loads() []partialLoad {
	all := make([]partialLoad, len(l.brokers))
	inherited := map[[2]*broker]int{}
	for _, p := range l.partitions {
		for _, b := range p.replicas {
			load := &all[b.index]
			load.Replicas++
			load.Bytes += max(p.state.Size, 0)
			load.isPartial = load.isPartial || p.state.Size < 0
		}
		leader := p.replicas[0]
		all[leader.index].Leaders++
		if heir := p.heir(leader.alone); heir != nil {
			pair := [2]*broker{leader, heir}
			inherited[pair]++
			all[heir.index].LeadersAfterLoss = max(all[heir.index].LeadersAfterLoss, inherited[pair])
		}
	}
	for i := range all {
		all[i].LeadersAfterLoss += all[i].Leaders
	}
	return all
}

type partialLoad struct {
	Load
	isPartial bool
}

func (p partialLoad) withDisk(percent int) Load {
	p.Disk = percent
	if p.isPartial {
		p.Bytes = -1
	}
	return p.Load
}

func (l *layout) brokerChanges(before []partialLoad) []BrokerChange {
	after := l.loads()
	all := make([]BrokerChange, len(l.brokers))
	for i, b := range l.brokers {
		all[i] = BrokerChange{
			ID: b.id, Rack: b.rackName,
			Before:   before[i].withDisk(b.disk.percent(0)),
			After:    after[i].withDisk(b.disk.percent(after[i].Bytes - before[i].Bytes)),
			PeakDisk: b.disk.percent(b.arriving),
		}
	}
	for _, p := range l.partitions {
		if p.state.Size < 0 {
			p.hideDisks(all)
		}
	}
	return all
}

// hideDisks marks the disks as unknown that gain or lose a replica of the partition.
func (p *partition) hideDisks(all []BrokerChange) {
	for _, b := range slices.Concat(p.from, p.replicas) {
		if p.isNew(b) {
			all[b.index].PeakDisk = -1
		}
		if p.isNew(b) || !p.has(b) {
			all[b.index].After.Disk = -1
		}
	}
}
