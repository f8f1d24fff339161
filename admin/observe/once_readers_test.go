package observe

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/groupoffsets"
)

func TestWhichGroupsNeedTheirCommitsRead(t *testing.T) {
	group := func(id string, lag int64, member string) admin.Group {
		row := admin.GroupLag{Topic: "orders", Committed: 100 - lag, End: 100, Lag: lag, Member: member, BehindMS: -1}
		g := admin.Group{ID: id, State: "Empty", Lag: lag, IsStandalone: member == "", Partitions: []admin.GroupLag{row}}
		if member != "" {
			g.State, g.Members = "Stable", []admin.Member{{ID: member}}
		}
		return g
	}
	unread, finished := group("unread", 0, ""), group("finished", 0, "")
	unread.Partitions[0].End, finished.IsStandalone = -1, false
	s := &admin.Snapshot{Groups: []admin.Group{group("at-end", 0, ""), group("behind", 50, ""), finished, group("live", 50, "m"), unread}}

	for named, want := range map[string]string{"": "behind at-end", "finished": "behind at-end finished", "live": "behind at-end"} {
		var got []string
		for _, g := range undecidedGroups(s, interests.Interest{Group: named}) {
			got = append(got, g.ID)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("for %q: got %q, want %s", named, got, want)
		}
	}
}

func TestAGroupIsStandaloneIfNoMemberHasEverJoined(t *testing.T) {
	for name, test := range map[string]struct {
		group kmsg.DescribeGroupsResponseGroup
		want  bool
	}{
		"only commits":   {kmsg.DescribeGroupsResponseGroup{}, true},
		"it had members": {kmsg.DescribeGroupsResponseGroup{ProtocolType: "consumer"}, false},
		"it has one":     {kmsg.DescribeGroupsResponseGroup{Members: make([]kmsg.DescribeGroupsResponseGroupMember, 1)}, false},
		"it is denied":   {kmsg.DescribeGroupsResponseGroup{ErrorCode: kerr.GroupAuthorizationFailed.Code}, false},
	} {
		_, read := describeClassic([]string{"billing"})
		got := read(&kmsg.DescribeGroupsResponse{Groups: []kmsg.DescribeGroupsResponseGroup{test.group}})[0]
		if got.IsStandalone != test.want {
			t.Errorf("%s: got %v", name, got.IsStandalone)
		}
	}
}

func TestThePartitionsOfAClosedStaticMemberAreMarked(t *testing.T) {
	rows := groupoffsets.LagOf(groupoffsets.Commits{}, []admin.Member{
		{ID: "away", Epoch: -2, Assigned: map[string][]int32{"orders": {0}}},
		{ID: "present", Epoch: 4, Assigned: map[string][]int32{"orders": {1}}},
	})
	if !rows[0].IsMemberAway || rows[1].IsMemberAway {
		t.Errorf("got %+v", rows)
	}
}

func TestWhichEndsEachRefreshReads(t *testing.T) {
	all := interests.Interest{AllOffsets: true}
	for name, test := range map[string]struct {
		interest   interests.Interest
		partitions int
		isJudged   bool
		want       admin.EndsRead
	}{
		"all of a small cluster":  {all, 10, false, admin.EndsRead{All: true}},
		"all of a large one":      {all, admin.OffsetsAtOnce + 1, false, admin.EndsRead{}},
		"some":                    {interests.Interest{}, 10, false, admin.EndsRead{Only: true}},
		"some, with findings":     {interests.Interest{}, 10, true, admin.EndsRead{}},
		"findings in a large one": {interests.Interest{}, admin.EndsInFewTurns + 1, true, admin.EndsRead{Only: true}},
	} {
		o := &observation{Observer: New(kclient.Config{}), world: worldWith()}
		o.world.Sum.Partitions = test.partitions
		if test.isJudged {
			o.Judge(func() *admin.Snapshot { return nil })
		}
		if got := o.endsRead(test.interest); got.All != test.want.All || got.Only != test.want.Only {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestANamedGroupNeedsTheWholeClusterOnlyIfItLooksWrong(t *testing.T) {
	subscribing := func(topic string) func(*admin.Group) {
		return func(g *admin.Group) { g.Members[0].Subscribed = []string{topic} }
	}
	waiting := func(g *admin.Group) { g.Partitions[0].Committed, g.Partitions[0].Next.State = 5, admin.NextBlocked }
	for name, test := range map[string]struct {
		change func(*admin.Group)
		end    int64
		want   bool
	}{
		"it keeps up":          {subscribing("orders"), 10, false},
		"its topic is empty":   {subscribing("orders"), 0, true},
		"its topic is missing": {subscribing("ordres"), 10, true},
		"it cannot be read":    {func(g *admin.Group) { subscribing("ordres")(g); g.Error = "denied" }, 10, false},
		"it does not exist":    {func(g *admin.Group) { waiting(g); g.ID = "other" }, 10, false},
	} {
		w, _ := withoutBrokerTwo(t, kclient.Config{})
		w.Topics["orders"].Partitions[0].End = test.end
		g := admin.Group{ID: "billing", State: "Stable", At: time.Now(), Members: []admin.Member{{ID: "m"}}}
		g.Partitions = []admin.GroupLag{{Topic: "orders", Member: "m", Committed: test.end}}
		test.change(&g)
		w.groupHistory.Apply(1, []admin.Group{g}, true, time.Now())
		if got := (&look{world: w}).needsWholeCluster("billing"); got != test.want {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
