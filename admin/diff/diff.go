package diff

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

// Between returns the events between two snapshots of one cluster, earliest first. A value that was unknown before causes
// no event, so the first snapshot has none. The time of an event is the one that the cluster recorded, if visible, and
// otherwise that of the snapshot.
func Between(prev, next *admin.Snapshot) []admin.Event {
	if prev == nil || next == nil {
		return nil
	}
	var events []admin.Event
	add := func(e admin.Event) {
		if e.At.IsZero() {
			e.At = next.At
		}
		if isFirstSight(&e, prev, next) {
			e.AtKind = admin.Before
		}
		events = append(events, e)
	}
	diffObserver(prev, next, add)
	diffBrokers(prev, next, add)
	diffController(prev, next, add)
	diffQuorum(prev, next, add)
	diffTopics(prev, next, add)
	markLosses(events, next.Truncations)
	diffTruncations(prev, next, add)
	diffConfigs(prev, next, add)
	diffGroups(prev, next, add)
	diffFindings(&prev.Judgement, &next.Judgement, add)
	slices.SortStableFunc(events, func(a, b admin.Event) int { return cmp.Or(a.At.Compare(b.At), rank(a.Kind())-rank(b.Kind())) })
	return events
}

// isFirstSight reports whether an event has the time of a first reading, and may have happened at any time before it.
func isFirstSight(e *admin.Event, prev, next *admin.Snapshot) bool {
	const listedWithin = 5 * time.Second // the coordinators answer one by one
	look := next.Looks.Last()
	switch {
	case e.Kind() == admin.KindFinding:
		f := next.Judgement.Find(e.Found().Kind, e.Subject)
		return f != nil && !e.Found().HasEnded && f.Beginning().Kind != admin.Observed && next.Looks.KindOf(f.Since) != admin.Observed
	case e.GroupChanged().IsNew() && next.At.Sub(look) < listedWithin:
		return true
	}
	spansGap := !prev.TopicsAt.IsZero() && prev.TopicsAt.Before(look) && len(next.Looks) > 1
	return spansGap && !e.At.Before(look) && e.Kind() != admin.KindObserver
}

// causes lists the kinds of events that may cause the ones after them in this list.
var causes = []admin.Kind{
	admin.KindObserver, admin.KindSession, admin.KindJoined, admin.KindZooKeeperLeader, admin.KindQuorum, admin.KindController,
	admin.KindTopicDeleted, admin.KindTopicCreated, admin.KindPartitions,
	admin.KindOffline, admin.KindLeader, admin.KindISR, admin.KindBelowMinISR,
}

// rank orders events of the same instant: causes first, then all other kinds.
func rank(k admin.Kind) int {
	if i := slices.Index(causes, k); i >= 0 {
		return i
	}
	return len(causes)
}

// diffObserver adds events for sources that have become visible or invisible.
func diffObserver(prev, next *admin.Snapshot, add func(admin.Event)) {
	switch { // before the first answer of a broker the cluster is still starting, which is not an event
	case prev.ClusterID == "":
	case prev.Problem == "" && next.Problem != "":
		add(admin.Event{Subject: "cluster", Detail: admin.ReachChanged{Text: next.Problem}})
	case prev.Problem != "" && next.Problem == "":
		add(admin.Event{Subject: "cluster", Detail: admin.ReachChanged{AnswersAgain: true}})
	}
	switch {
	case prev.Watching && !next.Watching:
		add(admin.Event{
			Subject: "coordinators",
			Detail:  admin.ReachChanged{Text: "do not serve requests: kdrill polls the brokers for changes instead"},
		})
	case !prev.Watching && next.Watching && prev.Watched:
		add(admin.Event{Subject: "coordinators", Detail: admin.ReachChanged{Text: "serve requests again"}})
	}
}

func diffBrokers(prev, next *admin.Snapshot, add func(admin.Event)) {
	for _, b := range next.Brokers {
		name := admin.NodeName(b.ID)
		was, known := prev.Broker(b.ID)
		if !known {
			was = &admin.Broker{ID: b.ID, Epoch: -1}
		}
		bounced := was.Registered && b.Registered && was.Epoch >= 0 && b.Epoch >= 0 && was.Epoch != b.Epoch
		if was.Registered && !b.Registered || bounced {
			at, ended := b.GoneAt, admin.Noted{Kind: admin.KindSession, Note: "its registration is gone"}
			switch {
			case bounced:
				at, ended.Note = b.RegisteredAt, "a new session took over"
			case next.Mode == admin.ModeKRaft:
				ended.New, ended.Note = "fenced", "by the controller"
			}
			add(admin.Event{At: at, Subject: name, Detail: ended})
		}
		if !was.Registered && b.Registered || bounced {
			joined := admin.Noted{Kind: admin.KindJoined}
			if at := cmp.Or(b.RegisteredAt, next.At); !was.GoneAt.IsZero() && at.After(was.GoneAt) {
				joined.Note = "after " + human.Seconds(at.Sub(was.GoneAt)) + " outside the cluster"
			}
			add(admin.Event{At: b.RegisteredAt, Subject: name, Detail: joined})
		}
		diffResponses(was, &b, add)
	}
}

func diffResponses(was, b *admin.Broker, add func(admin.Event)) {
	switch name := admin.NodeName(b.ID); {
	case was.Answers() && b.Error != "":
		add(admin.Event{Subject: name, Detail: admin.ReachChanged{Text: b.Error}})
	case was.Error != "" && !was.Answered.IsZero() && b.Answers():
		add(admin.Event{Subject: name, Detail: admin.ReachChanged{AnswersAgain: true}})
	}
}

func diffController(prev, next *admin.Snapshot, add func(admin.Event)) {
	was := lastController(prev)
	again := prev.ControllerEpoch > 0 && next.ControllerEpoch > prev.ControllerEpoch // it may be the same broker
	if next.Controller >= 0 && was >= 0 && (was != next.Controller || again) {
		add(admin.Event{
			At: next.ControllerAt, Subject: "controller",
			Detail: admin.ControllerChanged{
				From: prev.NameOf(was), To: phrases.ControllerName(next), OldEpoch: max(0, prev.ControllerEpoch),
				NewEpoch: max(0, next.ControllerEpoch),
			},
		})
	}
	if next.Mode == admin.ModeKRaft { // the leader of the quorum is the controller
		return
	}
	if was, is := prev.LastLeadingCoordinator(), next.LeadingCoordinator(); was != "" && is != "" && was != is {
		add(admin.Event{Subject: "coordinators", Detail: admin.ControllerChanged{From: was, To: is, IsOfZooKeeper: true}})
	}
}

// lastController returns the controller, or the last known one while there is none. It returns -1 if there never was
// one.
func lastController(s *admin.Snapshot) int32 {
	if s.Controller < 0 && s.FormerController != nil {
		return *s.FormerController
	}
	return s.Controller
}

// diffQuorum adds events for KRaft controllers that fell silent, returned, or gained or lost their vote.
func diffQuorum(prev, next *admin.Snapshot, add func(admin.Event)) {
	if prev.Mode != admin.ModeKRaft || next.Mode != admin.ModeKRaft || len(prev.Coordinators) == 0 {
		return
	}
	find := func(s *admin.Snapshot, id int32) *admin.Coordinator {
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
			add(admin.Event{Subject: name, Detail: admin.VoterChanged{To: c.Role, Why: "became a voter"}})
		case was.Role != "" && c.Role == "" && next.Controller >= 0 && c.Zxid >= 0: // a new leader does not know the others' state yet
			add(admin.Event{Subject: name, Detail: admin.VoterChanged{From: was.Role, To: admin.SilentVoter, Why: c.Error}})
		case was.Role == "" && c.Role != "" && was.Error != admin.NoLeader:
			add(admin.Event{
				Subject: name, Detail: admin.VoterChanged{From: admin.SilentVoter, To: c.Role, Why: "follows the quorum again"},
			})
		}
	}
	for _, was := range prev.Coordinators {
		if find(next, was.ID) == nil {
			add(admin.Event{
				Subject: prev.NameOf(was.ID), Detail: admin.VoterChanged{From: was.Role, To: "no voter", Why: "is no longer a voter"},
			})
		}
	}
}
