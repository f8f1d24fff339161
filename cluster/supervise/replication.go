package supervise

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/node/kafka/weakness"
)

// pauseReplication keeps a broker from fetching some partitions, or all of them.
func (s *Supervisor) pauseReplication(m *member, partitions []string) error {
	if len(partitions) == 0 {
		partitions = []string{""}
	}

	pauses := slices.Clone(m.PausedFollowers)
	for _, name := range partitions {
		if _, isPartition := admin.ParsePartition(name); name != "" && !isPartition {
			return fmt.Errorf("%q is no partition: write one such as orders/0", name)
		}
		if !slices.ContainsFunc(pauses, func(p cluster.ReplicationPause) bool { return p.Covers(name) }) {
			pauses = append(pauses, cluster.ReplicationPause{Partition: name, Since: time.Now()})
		}
	}
	if len(pauses) == len(m.PausedFollowers) {
		return fmt.Errorf("that replication is paused already: end it with kdrill resume %s", m.Name)
	}
	return s.setPauses(m, pauses)
}

// resumeReplication lets a broker fetch again.
func (s *Supervisor) resumeReplication(m *member) error {
	if len(m.PausedFollowers) == 0 {
		return nil
	}
	return s.setPauses(m, nil)
}

// resumePartitions ends the pauses that name some partitions.
func (s *Supervisor) resumePartitions(m *member, partitions []string) error {
	for _, name := range partitions {
		if !m.hasPause(name) {
			return fmt.Errorf("no pause names %s: kdrill faults lists the pauses, and kdrill resume %s ends all", name, m.Name)
		}
	}
	return s.removePauses(m, func(partition string) bool { return slices.Contains(partitions, partition) })
}

func (m *member) hasPause(partition string) bool {
	return slices.ContainsFunc(m.PausedFollowers, func(p cluster.ReplicationPause) bool { return p.Partition == partition })
}

// endPausesOf ends the pauses of a deleted topic. A later topic with its name is another one.
func (s *Supervisor) endPausesOf(topic string) {
	for _, m := range s.members {
		if len(m.PausedFollowers) == 0 {
			continue
		}
		if err := s.removePauses(m, func(partition string) bool { return strings.HasPrefix(partition, topic+"/") }); err != nil {
			s.log.Error("cannot end the pauses of a deleted topic", "node", m.Name, "topic", topic, "err", err)
		}
		s.changed()
	}
	s.recordUndone()
}

func (s *Supervisor) removePauses(m *member, matches func(partition string) bool) error {
	isRemoved := func(p cluster.ReplicationPause) bool { return matches(p.Partition) }
	return s.setPauses(m, slices.DeleteFunc(slices.Clone(m.PausedFollowers), isRemoved))
}

func (s *Supervisor) setPauses(m *member, pauses []cluster.ReplicationPause) error {
	before := m.PausedFollowers
	m.PausedFollowers = pauses
	err := s.writePauses()
	if err != nil {
		m.PausedFollowers = before
	}
	return err
}

// writePauses writes the file that the brokers read. A new supervisor writes it again from run.json, so the two always agree.
func (s *Supervisor) writePauses() error {
	all := weakness.Pauses{}
	for _, m := range s.members {
		if len(m.PausedFollowers) > 0 {
			all[int32(m.ID)] = m.PausedFollowers
		}
	}
	return weakness.WritePauses(weakness.PausesPath(s.dir), all)
}
