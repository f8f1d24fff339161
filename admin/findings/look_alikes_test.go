package findings

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/admin/values/configset"
)

// giveEachPartitionAMember replaces the member of a group from shopWith by a, b and c.
func giveEachPartitionAMember(g *admin.Group) {
	g.Members = nil
	for i, id := range []string{"a", "b", "c"} {
		g.Members = append(g.Members, admin.Member{ID: id, ClientID: id})
		g.Partitions[i].Member = id
	}
}

// end lets a service have ended three minutes ago.
func end(g *admin.Group) {
	g.Members = nil
	g.Lag = 1200
	g.History = admin.GroupHistory{HadMembers: true, ActiveAt: noon.Add(-3 * time.Minute), KeptUpFor: time.Hour}
	for i := range g.Partitions {
		p := &g.Partitions[i]
		stop(p)
		p.Member = ""
		p.LeaderEpoch = -1
		p.Backlog.WrittenAt = noon
	}
}

// addNewcomer adds a group that has kept up for three minutes.
func addNewcomer(s *admin.Snapshot, id string) *admin.Group {
	s.Groups = append(s.Groups, shopWith(id).Groups[0])
	s.Groups[1].History.Since = noon.Add(-3 * time.Minute)
	return &s.Groups[1]
}

// lookAlikes differ from another case in one condition. An urgent line begins with "!", and a remedy follows its key.
var lookAlikes = map[string]struct {
	change func(*admin.Snapshot, *admin.Group)
	want   string
}{
	"members crash, but in two partitions": {func(_ *admin.Snapshot, g *admin.Group) {
		giveEachPartitionAMember(g)
		for i := range 2 {
			stop(&g.Partitions[i])
			g.Partitions[i].Member = "a"
			g.Partitions[i].Trend.Still = 3 * time.Minute
			g.History.Rebalances = append(g.History.Rebalances, admin.Rebalance{At: noon, Brief: []string{"a"}, Members: 3})
		}
		g.History.Joins = []admin.Join{{Member: "a", At: noon}}
	}, "!stuck:shop"},
	"all members began long jobs, one after the other": {func(_ *admin.Snapshot, g *admin.Group) {
		giveEachPartitionAMember(g)
		for i := range g.Partitions {
			stop(&g.Partitions[i])
			g.Partitions[i].Trend.Span = time.Hour
			g.Partitions[i].BehindMS += int64(i) * 30_000
		}
	}, "stuck:shop"},
	"a group with another name began when it ended": {func(s *admin.Snapshot, g *admin.Group) {
		end(g)
		addNewcomer(s, "store")
	}, "unread:shop"},
	"another group only restarted when it ended": {func(s *admin.Snapshot, g *admin.Group) {
		end(g)
		addNewcomer(s, "store").History.Interval = 10 * time.Second
	}, "!unread:shop"},
	"another group only rejoined when it ended": {func(s *admin.Snapshot, g *admin.Group) {
		end(g)
		addNewcomer(s, "store").History.Past = &admin.GroupPast{FirstEntry: noon.Add(-10 * time.Minute)}
	}, "!unread:shop"},
	"its successor works": {func(s *admin.Snapshot, g *admin.Group) {
		end(g)
		addNewcomer(s, "shop-v2")
	}, ""},
	"its successor is stuck": {func(s *admin.Snapshot, g *admin.Group) {
		end(g)
		stop(&addNewcomer(s, "shop-v2").Partitions[0])
	}, "!unread:shop !stuck:shop-v2 skip"},
	"the active side of a mirror has no checkpoints": {func(s *admin.Snapshot, g *admin.Group) {
		end(g)
		g.History = admin.GroupHistory{}
		with(s, "standby.checkpoints.internal", 1, 1, 1, 1)
	}, "unread:shop"},
	"it reads the changelog of another application": {func(s *admin.Snapshot, g *admin.Group) {
		with(s, "prices-changelog", 3, 1, 1, 1)
		g.Members[0].Subscribed = nil
		g.Partitions[2].Topic = "prices-changelog"
		stop(&g.Partitions[2])
	}, "stuck:shop"},
	"a low quota belongs to another client": {func(s *admin.Snapshot, g *admin.Group) {
		stop(&g.Partitions[0])
		s.Topics[0].Partitions[0].Size = 900_000
		s.Survey.Quotas = []admin.ReadQuota{{User: "ann", ClientID: "export", PerSecond: 100}}
	}, "!stuck:shop skip"},
	"it has ended, although the ACLs allow it": {func(s *admin.Snapshot, g *admin.Group) {
		end(g)
		key := admin.GrantKey{Type: "group", Name: "shop", Operation: "Read"}
		s.Survey.Grants = []admin.Grant{{GrantKey: key, Allowed: []string{"User:shop"}}}
	}, "!unread:shop"},
	"the login may not see internal topics": {func(s *admin.Snapshot, _ *admin.Group) {
		s.Hidden = []string{admin.HiddenTopics}
		s.ConfigSets = []configset.ConfigSet{{InternalReplicas: map[string]int{"__transaction_state": 3}}}
	}, ""},
	"retention nears the records of a dead service": {func(_ *admin.Snapshot, g *admin.Group) {
		end(g)
		g.Partitions[0].Kept = false
		g.Partitions[0].DeletedAt = noon.Add(time.Minute)
	}, "!losing:shop !unread:shop"},
	"only kdrill knows another address of the broker": {func(s *admin.Snapshot, _ *admin.Group) {
		s.Survey.Rerouted = []string{"broker-1 at localhost:9092 instead of kafka:9092"}
	}, "unreachable:addresses"},
	"a failed directory stops no partition": {func(s *admin.Snapshot, _ *admin.Group) {
		s.Brokers[0].FailedDirs = []string{"/disk-b"}
	}, "damaged:broker-1"},
	"an older incident has the earlier name": {func(s *admin.Snapshot, g *admin.Group) {
		end(g)
		g.History = admin.GroupHistory{}
		g.Partitions[0].BehindMS = (9 * time.Hour).Milliseconds()
		end(addNewcomer(s, "wages"))
		s.Groups[1].History = admin.GroupHistory{}
	}, "unread:wages unread:shop"},
}

func TestOneConditionSeparatesLookAlikes(t *testing.T) {
	for name, c := range lookAlikes {
		s := shopWith("shop")
		c.change(s, &s.Groups[0])
		var lines []string
		s.MarkSubstitutes()
		for _, f := range listing.Lines(new(Judge(s, admin.Judgement{}))) {
			lines = append(lines, strings.TrimSpace(map[bool]string{true: "!"}[f.Urgent]+f.Key()+" "+string(f.Remedy)))
		}
		if got := strings.Join(lines, " "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAResetLeavesOtherPartitionsAlone(t *testing.T) {
	s := shopWith("shop")
	g := &s.Groups[0]
	end(g)
	g.Partitions[1].Missed = 50
	g.Partitions[1].Trend.Missed = 50
	f := new(Judge(s, admin.Judgement{})).Find(admin.Losing, "shop")
	if !strings.HasSuffix(f.Advice, "kdrill group reset shop --topic orders/1 --to-earliest") {
		t.Error(f.Advice)
	}
}

func TestTheAdvisedResetCoversEveryTopicThatIsOutOfRange(t *testing.T) {
	s := shopWith("shop")
	g := &s.Groups[0]
	end(g)
	for i := range 2 {
		g.Partitions[i].Missed = 50
		g.Partitions[i].Trend.Missed = 50
	}
	refunds := g.Partitions[0]
	refunds.Topic = "refunds"
	g.Partitions = append(g.Partitions, refunds)

	f := new(Judge(s, admin.Judgement{})).Find(admin.Losing, "shop")
	if !strings.HasSuffix(f.Advice, "kdrill group reset shop --topic orders/0,1 --topic refunds/0 --to-earliest") {
		t.Error(f.Advice)
	}
}

func TestOnlyACommitEndsTheUrgencyOfAStandstill(t *testing.T) {
	for committed, isUrgent := range map[int64]bool{500: true, 501: false} {
		s := shopWith("shop")
		g := &s.Groups[0]
		stop(&g.Partitions[1])
		before := Judge(s, admin.Judgement{})
		giveEachPartitionAMember(g)
		g.Partitions[1].Committed = committed
		if f := Judge(s, before).Findings[0]; f.Urgent != isUrgent || (f.Remedy != "") != isUrgent {
			t.Errorf("at %d: %+v", committed, f)
		}
	}
}

func TestAMutedQuotaHidesNoUrgentStandstill(t *testing.T) {
	s := shopWith("shop")
	stop(&s.Groups[0].Partitions[0])
	s.Topics[0].Partitions[0].Size = 900_000
	s.Survey.Quotas = []admin.ReadQuota{{ClientID: "app", PerSecond: 100}}
	j := Judge(s, admin.Judgement{})
	if got := shown(j) + ", " + shown(j, "limited:shop"); got != "limited:shop, stuck:shop" {
		t.Error(got)
	}
}
