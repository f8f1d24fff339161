package wording

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestEqualEventsOfManyGroupsShareALine(t *testing.T) {
	finding := func(before, after admin.FindingKind) admin.Event {
		return admin.EventJSON{Kind: admin.KindFinding, Old: string(before), New: string(after)}.Event()
	}
	moved := admin.Event{Detail: admin.CoordinatorMoved{From: 1, To: 2}}
	for _, test := range []struct {
		event          admin.Event
		events, groups int
		want           string
	}{
		{moved, 1, 1, "g0 coordinator broker-1 → broker-2"},
		{moved, 3, 3, "3 groups coordinators moved to broker-2 from broker-1"},
		{admin.Event{Detail: admin.GroupChanged{To: "Stable"}}, 3, 3, "3 groups Stable such as g0"},
		{admin.Event{Detail: admin.GroupChanged{From: "Empty", To: "gone"}}, 3, 3, "3 groups gone such as g0"},
		{admin.Event{Detail: admin.GroupChanged{From: "Empty", To: "gone"}}, 4, 1, "4 lines"},
		{admin.Event{Detail: admin.GroupChanged{From: "Empty", To: "Stable"}}, 3, 3, "3 lines"},
		{finding("", admin.Stuck), 4, 4, "4 groups stuck such as g0"},
		{finding(admin.Stuck, ""), 4, 4, "4 groups no longer stuck such as g0"},
		{finding("", admin.Fragile), 4, 4, "4 lines"},
	} {
		var events []admin.Event
		for i := range test.events {
			e := test.event
			e.Subject, e.At = fmt.Sprint("g", i%test.groups), time.Unix(1e9+3*int64(i), 0)
			events = append(events, e)
		}

		runs := Fold(events, func(admin.Event) bool { return true })
		got := fmt.Sprint(len(runs), " lines")
		if len(runs) == 1 {
			text := DescribeAll(runs[0].Of(events))
			got = strings.TrimSpace(text.Subject + " " + text.What + " " + text.Note)
		}
		if got != test.want {
			t.Errorf("%+v: got %q, want %q", test.event, got, test.want)
		}
	}
}

func TestOnlyShownRebalancesOfAGroupAreCounted(t *testing.T) {
	rebalance := admin.Event{Subject: "billing", Detail: admin.GroupChanged{From: "Stable", To: "PreparingRebalance"}}
	for last, want := range map[*admin.Event]string{
		&rebalance: "[7]",
		{Subject: "billing", Detail: admin.GroupChanged{From: "Stable", To: "Empty", Why: "hidden"}}: "[6]",
		{Subject: "billing", Detail: admin.GroupChanged{From: "Empty", To: "gone"}}:                  "[6 1]",
		{Subject: "billing", Detail: admin.CoordinatorMoved{From: 1, To: 2}}:                         "[6 1]",
		{Subject: "billing", Detail: admin.Noted{Kind: admin.KindTopicCreated}}:                      "[6 1]",
	} {
		events := append(slices.Repeat([]admin.Event{rebalance}, RebalancesFrom), *last)
		var lengths []int
		for _, run := range Fold(events, func(e admin.Event) bool { return e.Words().Note != "hidden" }) {
			lengths = append(lengths, len(run))
		}
		if got := fmt.Sprint(lengths); got != want {
			t.Errorf("with %+v: got runs of %s, want %s", last, got, want)
		}
	}
}

func TestOnlyALimitedLoginIsToldOfHiddenTopics(t *testing.T) {
	for _, s := range []*admin.Snapshot{nil, {Hidden: []string{admin.HiddenGroups}}, {Hidden: []string{admin.HiddenTopics}}} {
		const kind = admin.HiddenTopics
		isLimited := s != nil && s.Hidden[0] == kind
		lengths := []int{len(Visible(s, kind)), len(NoneVisible(s, kind)), len(MayBeHidden(s, kind, "a")), len(PartialList(s, kind))}
		for _, n := range lengths {
			if (n > 0) != isLimited {
				t.Errorf("%+v: got a text: %v", s, n > 0)
			}
		}
	}
}
