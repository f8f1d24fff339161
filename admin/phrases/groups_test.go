package phrases

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestTheWordsForLagsAndMembers(t *testing.T) {
	orders := map[string][]int32{"orders": {2, 0}, "pay": nil}
	reads, idle, away := admin.Member{Assigned: orders}, admin.Member{}, admin.Member{Assigned: orders, Epoch: -2}
	with := func(members ...admin.Member) *admin.Group { return &admin.Group{State: "Stable", Members: members} }
	total := func(groups ...admin.Group) string { return TotalBehind(&admin.Snapshot{Groups: groups}) }
	for _, test := range []struct{ got, want string }{
		{PartitionBehind(admin.GroupLag{Committed: 12, End: 5, Lag: -7}), "-7"},
		{PartitionBehind(admin.GroupLag{Committed: -1, Lag: -1, Uncommitted: 9, MaybeUnread: 370}), "9 to 379"},
		{Behind(&admin.Group{Lag: 9}), "9"},
		{Behind(&admin.Group{Lag: -1, MaybeUnread: 370}), "?"},
		{total(admin.Group{Lag: 9, MaybeUnread: 1}), "9 to 10"},
		{total(admin.Group{Lag: 9, MaybeUnread: 1}, admin.Group{Error: "denied"}), "9+"},
		{MemberReads(&reads), "orders 0,2"},
		{MemberReads(&admin.Member{Assigned: orders, Target: orders}), "orders 0,2"},
		{MemberReads(&admin.Member{Assigned: orders, Target: map[string][]int32{}}), "orders 0,2 -> nothing"},
		{MemberReads(&admin.Member{Standby: []string{"0_1"}}), "nothing  standby 0_1"},
		{ExplainIdleMembers(with(reads, reads)), ""},
		{ExplainIdleMembers(with(reads, idle)), "1 of 2 members idle, while another has 2 partitions"},
		{DescribeMembers(with(reads, idle, away)), "3 members, 1 idle, 1 away"},
		{DescribeMembers(&admin.Group{Error: "denied"}), "members unknown"},
	} {
		if test.got != test.want {
			t.Errorf("got %q, want %q", test.got, test.want)
		}
	}
}

func TestAFigureThatWouldMisleadGetsANote(t *testing.T) {
	now := time.Unix(1e9, 0)
	open := func(topic string, owner admin.TransactionOwner) admin.OpenTransaction {
		at := admin.Position{TopicPartition: admin.TopicPartition{Topic: topic}, Offset: 10}
		return admin.OpenTransaction{Position: at, Since: now.Add(-time.Minute), Seen: now, Owner: owner}
	}
	s := &admin.Snapshot{
		At: now, Topics: []*admin.Topic{{Name: "prices", Retention: admin.Retention{Compacts: true}}},
		Open: []admin.OpenTransaction{
			open("audit", admin.TransactionOwner{}),
			open("pay", admin.TransactionOwner{ID: "loader", AskedAt: now, Started: now.Add(-2 * time.Minute), Timeout: time.Hour}),
		},
	}
	type change = func(*admin.Group, *admin.GroupLag)
	inTopic := func(name string) change { return func(_ *admin.Group, p *admin.GroupLag) { p.Topic = name } }
	for want, change := range map[string]change{
		"":                                 inTopic("orders"),
		"left far fewer in prices":         inTopic("prices"),
		"a transaction, open for at least": inTopic("audit"),
		"of loader, open for 2 min":        inTopic("pay"),
		"up to 7 more in 1 partition":      func(g *admin.Group, p *admin.GroupLag) { g.MaybeUnread, p.Committed = 7, -1 },
		"beyond the end of orders/0":       func(_ *admin.Group, p *admin.GroupLag) { p.End, p.Lag = 5, -5 },
		"commits without members":          func(g *admin.Group, _ *admin.GroupLag) { g.History.StandaloneAt = now },
		"as in a reset":                    func(g *admin.Group, _ *admin.GroupLag) { g.History.JumpedAt = now },
		"the offset of its last record": func(g *admin.Group, p *admin.GroupLag) {
			g.Members, p.Lag, p.Next.State = []admin.Member{{ID: "a"}}, 1, admin.NextFound
		},
	} {
		g := &admin.Group{At: now, Lag: 50, Partitions: []admin.GroupLag{{Topic: "orders", Committed: 10, End: 60, Lag: 50}}}
		change(g, &g.Partitions[0])
		notes := ExplainFigures(s, g, time.Time.UTC)
		if len(notes) != min(len(want), 1) || !strings.Contains(fmt.Sprint(notes), want) {
			t.Errorf("got %v, want %q", notes, want)
		}
	}
}
