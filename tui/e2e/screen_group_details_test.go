package e2e

import (
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/screens/group"
	"kdrill/tui/screens/groups"
	"kdrill/tui/screens/topic"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// withBilling returns the healthy cluster after a change of its group billing, which reads orders.
func withBilling(change func(*admin.Snapshot, *admin.Group)) contract.Data {
	d := uitest.Healthy()
	s := uitest.Snapshot()
	change(s, &s.Groups[0])
	d.SetSnapshot(s)
	return d
}

// afterKey returns the words on a screen after a key, which may be empty.
func afterKey(s contract.Screen, d contract.Data, key string) string {
	s.Update(d)
	if keys := s.Keys(); key != "" {
		keys[slices.IndexFunc(keys, func(k ui.Key) bool { return slices.Contains(strings.Fields(k.Keys), key) })].Act()
	}
	return wordsOn(s, d)
}

func TestScreensShowWhatIsSpecialAboutAGroup(t *testing.T) {
	same := func(*admin.Snapshot, *admin.Group) {}
	static := func(_ *admin.Snapshot, g *admin.Group) { g.Members[0].InstanceID = "pod-7" }
	idle := func(_ *admin.Snapshot, g *admin.Group) { g.Members = append(g.Members, admin.Member{ID: "spare"}) }
	empty := func(_ *admin.Snapshot, g *admin.Group) { g.State, g.Members = "Empty", nil }
	rebalancing := func(_ *admin.Snapshot, g *admin.Group) {
		g.State = "PreparingRebalance"
		for i := range g.Members { // Kafka reports no assignment meanwhile
			g.Members[i].Assigned = nil
		}
	}
	withEpochs := func(_ *admin.Snapshot, g *admin.Group) { g.Type, g.Epoch, g.AssignmentEpoch = admin.Consumer, 7, 7 }
	restarted := func(s *admin.Snapshot, g *admin.Group) {
		g.History.Rebalances = []admin.Rebalance{{At: s.At, IsRestart: true}}
	}
	rebalanced := func(s *admin.Snapshot, g *admin.Group) { g.History.Rebalances = []admin.Rebalance{{At: s.At}} }
	blocked := func(s *admin.Snapshot, g *admin.Group) {
		s.Judgement.Findings = []admin.Finding{{Kind: admin.Hanging, Subject: "orders/1", Summary: "is open", Groups: []string{g.ID}}}
	}
	page := func() contract.Screen { return group.New("billing") }
	list := func() contract.Screen { return groups.New() }
	orders := func() contract.Screen { return topic.New("orders") }

	for _, test := range []struct {
		open         func() contract.Screen
		change       func(*admin.Snapshot, *admin.Group)
		key          string
		want, absent string
	}{
		{page, static, "v", "instance", "instance instance"},
		{page, same, "v", "assignor:", "instance"},
		{page, idle, "v", "idle", ""},
		{page, empty, "v", "no members", "assignor:"},
		{page, withEpochs, "", "epoch 7", ""},
		{page, restarted, "v", "a static member restarted without a rebalance", "Rebalances of"},
		{page, rebalanced, "v", "Rebalances of", ""},
		{page, blocked, "", "orders/1: is open", ""},
		{list, idle, "", "1 idle", ""},
		{list, same, "F", "billing", "reports"},
		{orders, empty, "", "none", ""},
		{orders, rebalancing, "", "rebalancing", ""},
	} {
		got := afterKey(test.open(), withBilling(test.change), test.key)
		if !strings.Contains(got, test.want) || test.absent != "" && strings.Contains(got, test.absent) {
			t.Errorf("want %q without %q in %s", test.want, test.absent, got)
		}
	}
}

func TestGroupsWithoutALagMayHaveProblems(t *testing.T) {
	for name, change := range map[string]func(*admin.Snapshot, *admin.Group){
		"unread":      func(_ *admin.Snapshot, g *admin.Group) { g.Error = "busy" },
		"rebalancing": func(_ *admin.Snapshot, g *admin.Group) { g.State = "PreparingRebalance" },
		"stopped":     func(_ *admin.Snapshot, g *admin.Group) { g.Members, g.Partitions = nil, nil },
		"a finding": func(s *admin.Snapshot, g *admin.Group) {
			s.Judgement.Findings = []admin.Finding{{Kind: admin.Rewound, Subject: g.ID}}
		},
	} {
		d := withBilling(change)
		d.Snapshot.Groups[0].Lag = 0
		if got := afterKey(groups.New(), d, "F"); !strings.Contains(got, "billing") {
			t.Errorf("%s: got %s", name, got)
		}
	}
}
