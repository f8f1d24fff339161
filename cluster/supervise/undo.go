package supervise

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// healedStates has the faults that last until they are undone, with what works again then.
var healedStates = map[cluster.Verb]string{
	cluster.PauseReplication: "fetches",
	cluster.Starve:           "runs at full speed",
	cluster.Fill:             "has space",
	cluster.Cut:              "its connections work",
	cluster.Slow:             "its connections work",
	cluster.Throttle:         "its connections work",
}

func (f openFault) verb() cluster.Verb { return cluster.VerbOf(f.Event) }

// pausedPartitions returns the partitions of a fault as in [cluster.ReplicationPause].
func (f openFault) pausedPartitions() []string {
	if f.verb() != cluster.PauseReplication {
		return nil
	}
	return strings.Split(f.Faulted().Extent, " ")
}

// lastingFaults returns the faults under which a node keeps running, and which are not undone.
func (s *Supervisor) lastingFaults() []openFault {
	return slices.DeleteFunc(slices.Clone(s.timeline.faults), func(f openFault) bool {
		isOfNode := slices.ContainsFunc(s.members, func(m *member) bool { return m.Name == f.Subject })
		return f.isUndone || healedStates[f.verb()] == "" || !isOfNode
	})
}

// undo ends one fault. A replica or a link that another fault also names stays faulty.
func (s *Supervisor) undo(m *member, o cluster.Order) (err error) {
	i := slices.IndexFunc(s.timeline.faults, func(f openFault) bool { return f.Fault == o.Fault && f.Subject == m.Name && !f.isUndone })
	if i < 0 {
		return fmt.Errorf("%s has no open fault %s: kdrill faults lists them", m.Name, o.Fault)
	}
	f := s.timeline.faults[i]
	others := slices.DeleteFunc(s.lastingFaults(), func(other openFault) bool { return other.Fault == f.Fault })
	s.log.Info("request", "verb", string(o.Verb), "node", m.Name, "fault", f.Fault, "by", o.By)

	switch f.verb() {
	case cluster.PauseReplication:
		err = s.undoPause(m, f, others)
	case cluster.Cut, cluster.Slow, cluster.Throttle:
		err = s.undoLinks(f, others)
	case cluster.Starve:
		m.endStarving()
		m.Share = 0
	case cluster.Fill:
		err = s.freeDisk(m)
		if hasProcessFault := s.timeline.indexOfTarget(admin.Event{Subject: m.Name}) >= 0; err == nil && !hasProcessFault {
			err = s.restore(m)
		}
	default:
		err = s.restore(m)
	}

	if err == nil && healedStates[f.verb()] != "" {
		s.recordHealed(f)
	}
	s.advance()
	s.changed()
	return err
}

func (s *Supervisor) undoPause(m *member, f openFault, others []openFault) error {
	return s.removePauses(m, func(partition string) bool {
		names := func(other openFault) bool {
			return other.Subject == m.Name && slices.Contains(other.pausedPartitions(), partition)
		}
		return names(f) && !slices.ContainsFunc(others, names)
	})
}

func (s *Supervisor) undoLinks(f openFault, others []openFault) error {
	own, rest := s.linksOf(f), s.linksOf(others...)
	var remaining []cluster.Link
	for _, l := range s.links {
		if indexOfLink(own, l) < 0 {
			remaining = append(remaining, l)
		} else if i := indexOfLink(rest, l); i >= 0 {
			remaining = append(remaining, rest[i])
		}
	}
	return s.keepLinks(remaining)
}

func indexOfLink(all []cluster.Link, link cluster.Link) int {
	return slices.IndexFunc(all, func(l cluster.Link) bool { return l.From == link.From && l.To == link.To })
}

// linksOf returns the links with only some faults.
func (s *Supervisor) linksOf(faults ...openFault) (links []cluster.Link) {
	for _, f := range faults {
		if fault.Of(f.verb()).Links() {
			e := fault.ExtentOf(f.Event)
			links = addFaults(links, f.Subject, s.linkedNodes(s.member(f.Subject), e.Peers), f.verb(), e)
		}
	}
	return links
}

// recordUndone records the end of each fault that has no effect any more, whichever request has ended it.
func (s *Supervisor) recordUndone() {
	for _, f := range s.lastingFaults() {
		if !s.hasEffect(f) {
			s.recordHealed(f)
		}
	}
}

func (s *Supervisor) hasEffect(f openFault) bool {
	m := s.member(f.Subject)
	switch f.verb() {
	case cluster.PauseReplication:
		return slices.ContainsFunc(f.pausedPartitions(), m.hasPause)
	case cluster.Starve:
		return m.Share > 0
	case cluster.Fill:
		return m.Full
	}
	return slices.ContainsFunc(s.linksOf(f), func(l cluster.Link) bool { return indexOfLink(s.links, l) >= 0 })
}

func (s *Supervisor) recordHealed(f openFault) {
	s.record(admin.Event{Subject: f.Subject, Scope: f.Scope, Detail: admin.Noted{Kind: admin.KindHealed, New: healedStates[f.verb()]}})
}

// closeFaults ends the open faults of a node without a recovery.
func (s *Supervisor) closeFaults(node, why string) {
	for _, f := range slices.Clone(s.timeline.faults) {
		if f.Subject == node {
			s.record(admin.Event{Subject: node, Scope: f.Scope, Detail: admin.Recovered{Text: why}})
		}
	}
}
