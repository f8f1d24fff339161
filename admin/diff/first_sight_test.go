package diff

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestWhichEventsMayBeOlderThanTheirTime(t *testing.T) {
	begin := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)
	at := func(seconds int) time.Time { return begin.Add(time.Duration(seconds) * time.Second) }
	first, afterGap := admin.Looks{at(100)}, admin.Looks{at(0), at(100)}
	created := admin.Event{At: at(101), Detail: admin.Noted{Kind: admin.KindTopicCreated}}
	appeared := admin.Event{At: at(101), Detail: admin.GroupChanged{To: "Stable"}}
	for name, test := range map[string]struct {
		event      admin.Event
		looks      admin.Looks
		readBefore time.Time
		want       bool
	}{
		"a group of the first readings": {appeared, first, at(100), true},
		"a group of a later reading":    {appeared, admin.Looks{at(0)}, at(100), false},
		"a known group changes":         {admin.Event{At: at(101), Detail: admin.GroupChanged{From: "Stable"}}, first, at(100), false},
		"a topic after a gap":           {created, afterGap, at(50), true},
		"one reading later":             {created, afterGap, at(100), false},
		"topics were never read":        {created, afterGap, time.Time{}, false},
		"there was no gap":              {created, first, at(50), false},
		"the cluster has dated it":      {admin.Event{At: at(70), Detail: admin.LeaderChanged{From: -1, To: 1}}, afterGap, at(50), false},
		"the observer's own event":      {admin.Event{At: at(101), Detail: admin.ReachChanged{}}, afterGap, at(50), false},
	} {
		prev, next := &admin.Snapshot{TopicsAt: test.readBefore}, &admin.Snapshot{At: at(101), Looks: test.looks}
		if got := isFirstSight(&test.event, prev, next); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}

	prev := &admin.Snapshot{At: at(100), GroupsAt: at(100)}
	next := &admin.Snapshot{At: at(101), GroupsAt: at(101), Looks: first, Groups: []admin.Group{{ID: "billing", State: "Stable"}}}
	if events := Between(prev, next); len(events) != 1 || events[0].AtKind != admin.Before {
		t.Errorf("got %+v", events)
	}
}
