package recovery

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

func watched(group string) admin.Event {
	return admin.Event{At: start, Kind: admin.KindCommit, Subject: group, Old: "broker-1"}
}

func committedAt(at float64, group string) admin.Event {
	return admin.Event{At: after(at), Kind: admin.KindCommit, Subject: group, Old: "broker-1", New: fmt.Sprint(at, "s")}
}

func groupEvent(at float64, group, from, to string) admin.Event {
	return admin.Event{At: after(at), Kind: admin.KindGroup, Subject: group, Old: from, New: to}
}

func TestAResultNamesTheGroupsThatLostTheirCoordinator(t *testing.T) {
	const lost, calm = "Group billing lost its coordinator: ", "no rebalance seen."
	const usual = lost + "new one within 2.0 s, next commit within 5.0 s, "
	type events = []admin.Event
	kill := stopping(cluster.Kill, 0)
	begin, moved, commit := watched("billing"), groupEvent(2, "billing", "broker-1", "broker-2"), committedAt(5, "billing")
	watchedFrom := func(at float64) admin.Event { return changed(begin, func(e *admin.Event) { e.At = after(at) }) }
	rebalance := func(at float64) admin.Event { return groupEvent(at, "billing", "Stable", "PreparingRebalance") }
	newMember := changed(groupEvent(5, "billing", "1 member", "1 member"), func(e *admin.Event) { e.Rebalance = "a left, b joined" })
	two := events{begin, watched("mail"), moved, commit, groupEvent(6, "mail", "Stable", "PreparingRebalance"), committedAt(9, "mail")}
	for name, test := range map[string]struct {
		fault  Record
		events events
		want   string
	}{
		"a failover":          {kill, events{begin, moved, commit}, usual + calm},
		"a rebalance":         {kill, events{begin, moved, rebalance(3), commit}, usual + "it rebalanced."},
		"a new member":        {kill, events{begin, moved, commit, newMember}, usual + "it rebalanced."},
		"a later rebalance":   {kill, events{begin, moved, commit, rebalance(9)}, usual + calm},
		"another's rebalance": {kill, events{begin, moved, groupEvent(3, "mail", "Stable", "PreparingRebalance"), commit}, usual + calm},
		"an idle group":       {kill, events{moved, rebalance(17)}, lost + "new one within 2.0 s, " + calm},
		"a deleted idle one":  {kill, events{moved, groupEvent(9, "billing", "Empty", "gone")}, lost + "new one within 2.0 s, " + calm},
		"no new coordinator":  {kill, events{begin}, lost + "no commit seen for 1m16s, " + calm},
		"an open fault":       {faultAt(0, cluster.Kill, "broker-1", nil), events{begin}, lost + "no commit seen for 1m40s, " + calm},
		"a deleted group":     {kill, events{begin, groupEvent(9, "billing", "Empty", "gone")}, lost + "no commit seen for 9.0 s, " + calm},
		"two groups": {
			kill, two, "Groups mail and billing lost their coordinator: next commit within 9.0 s, mail rebalanced.",
		},
		"a commit during the fault": {faultAt(0, cluster.Kill, "broker-1", nil), events{begin, moved, commit}, usual + calm},
		"a later node's group": {
			kill, events{watchedFrom(1), moved, commit}, lost + "new one within 1.0 s, next commit within 4.0 s, " + calm,
		},
		"a second node's watch": {kill, events{begin, watchedFrom(1), moved, commit}, usual + calm},
		"an idle group that is created again": {
			kill, events{moved, groupEvent(9, "billing", "Empty", "gone"), rebalance(10)}, lost + "new one within 2.0 s, it rebalanced.",
		},
		"a named group": {
			changed(kill, func(a *Record) { a.Fault.Role = "group-coordinator:billing" }), two,
			"Groups billing and mail lost their coordinator: next commit within 9.0 s, mail rebalanced.",
		},
		"a named leader": {
			changed(kill, func(a *Record) { a.Fault.Role = "leader:billing" }), two,
			"Groups mail and billing lost their coordinator: next commit within 9.0 s, mail rebalanced.",
		},
		"another broker":     {kill, events{groupEvent(2, "billing", "broker-3", "broker-2")}, ""},
		"before the fault":   {kill, events{groupEvent(-2, "billing", "broker-1", "broker-2")}, ""},
		"after the recovery": {kill, events{groupEvent(17, "billing", "broker-1", "broker-2")}, ""},
		"an earlier fault's": {kill, events{commit}, ""},
		"a leader":           {kill, events{changed(moved, func(e *admin.Event) { e.Kind, e.New = admin.KindOffline, "" })}, ""},
		"a paused follower":  {stopping(cluster.PauseReplication, 0), events{moved}, ""},
		"a slow broker's end": {
			changed(stopping(cluster.Slow, 0), func(a *Record) { a.Gone = time.Second }),
			events{moved},
			lost + "new one within 2.0 s, " + calm,
		},
	} {
		e := evidenceOf(100, faultAt(-9, cluster.Kill, "coordinator-1", nil), test.fault)
		e.Faults[1].Groups = e.Faults[1].groupsIn(test.events)
		f := Conclude(e).Faults[1]
		f.Caveats = Caveats{}
		if got := strings.Join(f.Remarks(), " "); got != test.want {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}

// read lets the tracker read a busy group billing. change may be nil.
func (s *stage) read(at float64, coordinator int32, committed int64, change func(*admin.Group)) {
	g := admin.Group{
		ID: "billing", State: "Stable", At: after(at), Coordinator: coordinator, Lag: 10, Members: []admin.Member{{ID: "a"}},
		Partitions: []admin.GroupLag{{Topic: "orders", Committed: committed}},
	}
	if change != nil {
		change(&g)
	}
	s.look(at, func() { s.now.Groups, s.now.GroupsAt = []admin.Group{g}, after(at) })
}

func (s *stage) commits() (all []string) {
	for _, e := range s.recorded {
		if e.Kind == admin.KindCommit {
			all = append(all, e.Subject+" "+e.Old+" "+e.New)
		}
	}
	return all
}

func TestOnlyTheBusyGroupsOfAFailedBrokerAreWatched(t *testing.T) {
	for name, test := range map[string]struct {
		verb   cluster.Verb
		change func(*admin.Group)
		want   int
	}{
		"a lag":               {cluster.Kill, nil, 1},
		"a job without a lag": {cluster.Kill, func(g *admin.Group) { g.Lag, g.Members, g.PerSecond = 0, nil, 5 }, 1},
		"nothing to read":     {cluster.Kill, func(g *admin.Group) { g.Lag = 0 }, 0},
		"no members":          {cluster.Kill, func(g *admin.Group) { g.State, g.Members = "Empty", nil }, 0},
		"another coordinator": {cluster.Kill, func(g *admin.Group) { g.Coordinator = 2 }, 0},
		"a paused follower":   {cluster.PauseReplication, nil, 0},
	} {
		s := newStage()
		s.read(-0.2, 1, 100, test.change)
		s.event(0, admin.KindFault, "broker-1", "", string(test.verb))
		if got := s.commits(); len(got) != test.want {
			t.Errorf("%s: got %q, want %d events", name, got, test.want)
		}
	}
}

func TestTheCommitsAfterAnOldFaultAreNotWatched(t *testing.T) {
	for readAt, want := range map[float64]int{0.1: 1, 60: 0} {
		s := newStage()
		s.read(readAt, 1, 100, nil)
		s.event(0, admin.KindFault, "broker-1", "", string(cluster.Kill))
		if got := s.commits(); len(got) != want {
			t.Errorf("read after %v s: got %q, want %d events", readAt, got, want)
		}
	}
}

func TestTheFirstCommitAfterAFailoverIsRecorded(t *testing.T) {
	s := newStage()
	s.read(-0.2, 1, 100, nil)
	s.fault(0, "broker-1", cluster.Pause)
	s.read(0.5, 1, 101, nil) // the broker's last answer
	s.read(1, 2, 102, func(g *admin.Group) { g.At = after(-0.1) })
	s.read(1.5, 2, 103, func(g *admin.Group) { g.Error = "the coordinator is loading" })
	s.read(1.8, 2, 0, func(g *admin.Group) { g.Partitions = nil })
	s.read(2, 2, 110, nil) // perhaps from before the fault
	s.read(3, 2, -1, nil)
	s.read(4, 2, 110, func(g *admin.Group) { g.Partitions = append(g.Partitions, admin.GroupLag{Topic: "pay", Committed: 7}) })
	s.look(4.5, func() { s.now.Groups = nil })
	s.read(70, 2, 120, nil)
	s.read(71, 2, 130, nil)
	if got, want := fmt.Sprint(s.commits()), "[billing broker-1  billing broker-1 1m10s]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestACommitIsAwaitedForAMinuteAfterTheRecovery(t *testing.T) {
	for at, want := range map[float64]int{50: 2, 80: 1} {
		s := newStage()
		s.read(-0.2, 1, 100, nil)
		s.fault(0, "broker-1", cluster.Pause)
		s.event(1, admin.KindResumed, "broker-1", "", "")
		s.event(1, admin.KindRecovered, "broker-1", "", "1.0 s")
		s.read(at, 1, 100, nil)
		s.read(at+1, 1, 110, nil)
		if got := s.commits(); len(got) != want {
			t.Errorf("after %v s: got %q, want %d events", at, got, want)
		}
	}
}

func TestALedgerAndAnOlderStatusFollowTheSameGroups(t *testing.T) {
	kill := killedAt(1, 0, 0)
	events := []admin.Event{watched("billing"), groupEvent(2, "billing", "broker-1", "broker-2"), committedAt(5, "billing")}
	for name, story := range map[string]Story{
		"a ledger": FromEvents(append([]admin.Event{kill.Fault}, events...))[0],
		"a status": Tell([]Clock{*kill}, outage.History{}, events, after(9)),
	} {
		if got := story.Records[0].Groups; len(got) != 1 || got[0].Moved != 2*time.Second || !got[0].CommittedAt.Equal(after(5)) {
			t.Errorf("%s: got %+v, want a new coordinator after 2 s and a commit after 5 s", name, got)
		}
	}
}
