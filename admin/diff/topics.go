package diff

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

func diffTopics(prev, next *admin.Snapshot, add func(admin.Event)) {
	if prev.TopicsAt.IsZero() {
		return
	}
	before, now := prev.Topics, next.Topics
	for len(before) > 0 || len(now) > 0 {
		switch {
		case len(now) > 0 && len(before) > 0 && before[0] == now[0]: // both snapshots share this *Topic, so it has not changed
			before = before[1:]
		case len(now) == 0 || len(before) > 0 && before[0].Name < now[0].Name:
			addDeleted(before[0], add)
			before = before[1:]
			continue
		case len(before) == 0 || now[0].Name < before[0].Name:
			addCreated(now[0], add)
		default:
			if was, is := before[0], now[0]; recreated(was, is) {
				addDeleted(was, add)
				addCreated(is, add)
			} else {
				diffTopic(was, is, add)
			}
			before = before[1:]
		}
		now = now[1:]
	}
}

func addDeleted(t *admin.Topic, add func(admin.Event)) {
	add(admin.Event{Subject: t.Name, Detail: admin.Noted{Kind: admin.KindTopicDeleted}})
}

func addCreated(t *admin.Topic, add func(admin.Event)) {
	add(admin.Event{
		At: t.CreatedAt, Subject: t.Name,
		Detail: admin.Noted{Kind: admin.KindTopicCreated, New: human.Plural(len(t.Partitions), "partition")},
	})
}

// recreated reports whether a topic was deleted and created again with the same name.
func recreated(was, is *admin.Topic) bool { return was.ID != "" && is.ID != "" && was.ID != is.ID }

func diffTopic(was, is *admin.Topic, add func(admin.Event)) {
	if a, b := len(was.Partitions), len(is.Partitions); a != b {
		add(admin.Event{Subject: is.Name, Detail: admin.Noted{Kind: admin.KindPartitions, Old: fmt.Sprint(a), New: fmt.Sprint(b)}})
	}
	for i := range min(len(was.Partitions), len(is.Partitions)) {
		a, b := &was.Partitions[i], &is.Partitions[i]
		if a.IsUnread() || b.IsUnread() {
			continue
		}
		if a.Same(b) && was.MinISR == is.MinISR {
			continue
		}
		subject := admin.TopicPartition{Topic: is.Name, Partition: b.ID}.String()
		at := b.ChangedAt
		if at.Equal(a.ChangedAt) {
			at = time.Time{}
		}
		diffLeader(a, b, subject, at, add)
		diffISR(a, b, subject, at, add)
		if is.ISRShortfall(b) != "" && was.ISRShortfall(a) == "" && was.MinISR > 0 {
			add(admin.Event{At: at, Subject: subject, Detail: admin.BelowMinISR{InSync: len(b.ISR), Needed: is.Needs(b)}})
		}
	}
}

func diffLeader(a, b *admin.Partition, subject string, at time.Time, add func(admin.Event)) {
	if a.Leader == b.Leader {
		return
	}
	d := admin.LeaderChanged{From: a.Leader, To: b.Leader, OldEpoch: max(0, a.LeaderEpoch), NewEpoch: max(0, b.LeaderEpoch)}
	switch {
	case !b.Offline():
	case slices.ContainsFunc(b.ISR, func(id int32) bool { return id != a.Leader }): // the controller is about to elect that replica
		d.Why = "no leader is elected yet"
	case len(b.Replicas) == 1:
		d.IsOnlyReplica = true
	default:
		d.Why = "no in-sync replica is available"
	}
	add(admin.Event{At: at, Subject: subject, Detail: d})
}

func diffISR(a, b *admin.Partition, subject string, at time.Time, add func(admin.Event)) {
	left, back := admin.Without(a.ISR, b.ISR), admin.Without(b.ISR, a.ISR)
	if len(left)+len(back) == 0 {
		return
	}
	d := admin.ISRChanged{Before: slices.Clone(a.ISR), After: slices.Clone(b.ISR)} // an event outlives its snapshots
	var notes []string
	if len(b.Replicas) > 0 {
		moved := admin.Without(left, b.Replicas)
		if left = admin.Without(left, moved); len(moved) > 0 {
			d.Removed = moved
			notes = append(notes, admin.NodeNames(moved)+admin.IsAre(moved)+"no longer a replica")
		}
	}
	if len(left) > 0 {
		notes = append(notes, admin.NodeNames(left)+admin.IsAre(left)+"out of sync")
	}
	if admin.ElectedOutsider(a, b) && len(admin.Without(a.ISR, b.ISR)) == len(a.ISR) {
		back = admin.Without(back, []int32{b.Leader})
		notes = append(notes, admin.NodeName(b.Leader)+" leads, but was not in the last known ISR")
	}
	if len(back) > 0 {
		notes = append(notes, admin.NodeNames(back)+admin.IsAre(back)+"back in sync")
	}
	d.Why = strings.Join(notes, ", ")
	add(admin.Event{At: at, Subject: subject, Detail: d})
}

func diffGroups(prev, next *admin.Snapshot, add func(admin.Event)) {
	if prev.GroupsAt.IsZero() || next.GroupsAt.IsZero() || admin.SameGroups(prev, next) {
		return
	}
	for i := range next.Groups {
		g := &next.Groups[i]
		was, ok := prev.Group(g.ID)
		if !ok {
			add(admin.Event{At: g.At, Subject: g.ID, Detail: admin.GroupChanged{To: g.State, Why: membersOf(g)}})
			continue
		}
		diffGroup(was, g, add)
	}
	for _, g := range prev.Groups {
		if _, ok := next.Group(g.ID); !ok {
			add(admin.Event{Subject: g.ID, Detail: admin.GroupChanged{From: g.State, To: admin.GroupGone}})
		}
	}
}

func membersOf(g *admin.Group) string {
	if g.MemberCount() < 0 {
		return ""
	}
	return human.Plural(len(g.Members), "member")
}

func diffGroup(was, is *admin.Group, add func(admin.Event)) {
	if was.Coordinator != is.Coordinator && was.Coordinator >= 0 && is.Coordinator >= 0 {
		add(admin.Event{
			At: is.At, Subject: is.ID, Detail: admin.CoordinatorMoved{From: was.Coordinator, To: is.Coordinator},
		})
	}
	if was.Error != "" || is.Error != "" { // one of the answers is incomplete
		return
	}
	left, joined := admin.MemberChanges(was.Members, is.Members)
	if was.State == is.State && len(left)+len(joined) == 0 {
		return
	}
	a, b := human.Plural(len(was.Members), "member"), human.Plural(len(is.Members), "member")
	who := ""
	if len(left)+len(joined) > 0 {
		who = admin.Rebalance{Left: admin.Labels(left), Joined: admin.Labels(joined)}.String()
	}
	isRestart := admin.AreRestarts(left, joined) && !was.Rebalancing() && !is.Rebalancing() && was.Epoch == is.Epoch
	switch {
	case isRestart:
		restart := admin.Rebalance{Joined: admin.Labels(joined), IsRestart: true}
		add(admin.Event{At: is.At, Subject: is.ID, Detail: admin.GroupChanged{From: was.State, To: is.State, Why: restart.String()}})
	case was.State != is.State:
		d := admin.GroupChanged{From: was.State, To: is.State, Rebalance: who, Why: b}
		if a != b {
			d.Why = a + " -> " + b
		}
		if who != "" {
			d.Why += ": " + who
		}
		add(admin.Event{At: is.At, Subject: is.ID, Detail: d})
	case who != "":
		add(admin.Event{At: is.At, Subject: is.ID, Detail: admin.GroupChanged{From: a, To: b, Rebalance: who, Why: "rebalanced: " + who}})
	}
}
