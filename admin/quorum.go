package admin

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/internal/human"
)

// UnreadController is the name for the controller in [Snapshot.Unread].
const UnreadController = "controller"

// ControllerUnknown reports whether there may be a controller although the snapshot has none.
func (s *Snapshot) ControllerUnknown() bool {
	return s.Controller < 0 && (s.Mode == ModeUnknown || s.Unasked || s.Unread[UnreadController] != "")
}

// ControllerName returns the name of the controller: broker-2, or controller-101 if controllers are separate nodes.
func (s *Snapshot) ControllerName() string {
	if s.ControllerUnknown() {
		return "unknown"
	}
	return s.NameOf(s.Controller)
}

// NameOf returns the name of a node. One that follows the quorum without a vote is either a broker that has not
// registered yet, or a controller.
func (s *Snapshot) NameOf(node int32) string {
	_, broker := s.Broker(node)
	broker = broker || slices.ContainsFunc(s.Coordinators, func(c Coordinator) bool { return c.ID == node && c.broker })
	switch {
	case broker || s.Mode != ModeKRaft || node < 0:
		return NodeName(node)
	case slices.ContainsFunc(s.Observers, func(c Coordinator) bool { return c.ID == node }):
		return "node-" + strconv.Itoa(int(node))
	}
	return "controller-" + strconv.Itoa(int(node))
}

// KeeperName returns the name of the node at an index of [Snapshot.Coordinators], if no supervisor knows its name.
func (s *Snapshot) KeeperName(at int) string {
	if s.Mode == ModeKRaft {
		return s.NameOf(s.Coordinators[at].ID)
	}
	return "coordinator-" + strconv.Itoa(at+1)
}

// Ensemble returns the word for the nodes that keep the metadata.
func (s *Snapshot) Ensemble() string {
	if s.Mode == ModeKRaft {
		return "controllers"
	}
	return "ZooKeeper nodes"
}

// Standing describes a node's role in the KRaft quorum in one line. It returns "" if the node has none or it is
// unknown.
func (s *Snapshot) Standing(id int32) string {
	is := func(c Coordinator) bool { return c.ID == id }
	voters, observers := human.Plural(len(s.Coordinators), "voter"), human.Plural(len(s.Observers), "observer")
	quorum := fmt.Sprintf("(epoch %d, %s, %s)", s.ControllerEpoch, voters, observers)
	for _, list := range [][]Coordinator{s.Coordinators, s.Observers} {
		i := slices.IndexFunc(list, is)
		if s.Mode != ModeKRaft || i < 0 {
			continue
		}
		switch c := list[i]; {
		case c.Error != "":
			return c.Error + " " + quorum
		case c.Role == "leader":
			return fmt.Sprintf("leader, log end %d %s", c.Zxid, quorum)
		default:
			return fmt.Sprintf("%s, lag %d %s", c.Role, c.Lag, quorum)
		}
	}
	return ""
}

// diffQuorum adds events for KRaft controllers that fell silent, returned, or gained or lost their vote.
func diffQuorum(prev, next *Snapshot, add func(Event)) {
	if prev.Mode != ModeKRaft || next.Mode != ModeKRaft || len(prev.Coordinators) == 0 {
		return
	}
	find := func(s *Snapshot, id int32) *Coordinator {
		for i := range s.Coordinators {
			if s.Coordinators[i].ID == id {
				return &s.Coordinators[i]
			}
		}
		return nil
	}
	for _, c := range next.Coordinators {
		name := next.NameOf(c.ID)
		was := find(prev, c.ID)
		switch {
		case was == nil:
			add(Event{Kind: KindQuorum, Subject: name, New: c.Role, Note: "became a voter"})
		case was.Role != "" && c.Role == "" && next.Controller >= 0 && c.Zxid >= 0: // a new leader does not know the state of the others yet
			add(Event{Kind: KindQuorum, Subject: name, Old: was.Role, New: "silent", Note: c.Error})
		case was.Role == "" && c.Role != "" && was.Error != NoLeader:
			add(Event{Kind: KindQuorum, Subject: name, Old: "silent", New: c.Role, Note: "follows the quorum again"})
		}
	}
	for _, was := range prev.Coordinators {
		if find(next, was.ID) == nil {
			add(Event{Kind: KindQuorum, Subject: prev.NameOf(was.ID), Old: was.Role, New: "no voter", Note: "is no longer a voter"})
		}
	}
}

// NoLeader is the Error of every member while there is no leader, because only the leader reports their state.
const NoLeader = "no controller answers"

// Untold reports whether a member of a KRaft quorum may be serving, though there is no leader to report it.
func (c *Coordinator) Untold() bool { return c.Error == NoLeader }

// Agreed lists the enabled features, and those that could be enabled.
func (s *Snapshot) Agreed() string {
	var on []string
	for _, f := range s.Features {
		on = append(on, f.String())
	}
	return strings.Join(on, ", ")
}
