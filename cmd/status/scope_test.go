package status

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/cmd/cli"
)

// sharedCluster has three brokers. The shop uses broker-1, its group's offsets are on broker-2, and another team uses broker-3.
func sharedCluster() *admin.Snapshot {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	s := &admin.Snapshot{At: now, TopicsAt: now, GroupsAt: now, Controller: 1, Hidden: []string{admin.HiddenGroups, admin.HiddenTopics}}
	for i, name := range []string{admin.OffsetsTopic, "other", "shop.orders"} {
		s.Brokers = append(s.Brokers, admin.Broker{ID: int32(i + 1), Registered: true, Answered: now})
		on := []int32{[]int32{2, 3, 1}[i]}
		partitions := []admin.Partition{{Leader: on[0], Replicas: on, ISR: on}}
		s.Topics = append(s.Topics, &admin.Topic{Name: name, MinISR: 1, Partitions: partitions})
	}
	s.Groups = []admin.Group{
		{ID: "other", Coordinator: 3, At: now, Error: "denied"},
		{ID: "shop.billing", Coordinator: 2, At: now, Partitions: []admin.GroupLag{{Topic: "shop.orders"}}},
	}
	return s
}

func TestAScopeCountsOnlyWhatItsTopicsAndGroupsNeed(t *testing.T) {
	topic, group := scopeFlags{topics: []string{"shop.*"}}, scopeFlags{groups: []string{"shop.*"}}
	type change = func(*admin.Snapshot)
	calm := func(*admin.Snapshot) {}
	down := func(id int32) change {
		return func(s *admin.Snapshot) { *s = *s.Without(admin.Missing{ID: id, Broker: true}) }
	}
	urgent := func(kind admin.FindingKind, subject string) change {
		return func(s *admin.Snapshot) {
			s.Judgement.Findings = []admin.Finding{{Kind: kind, Subject: subject, Urgent: true}}
		}
	}
	noConfigs := func(i int) change {
		return func(s *admin.Snapshot) {
			s.Topics[i].MinISR, s.Unread = 0, map[string]string{admin.UnreadMinISR: "denied"}
		}
	}
	openIn := func(topic string, owner admin.TransactionOwner) change {
		return func(s *admin.Snapshot) {
			owner.AskedAt, owner.WroteAt = s.At, s.At.Add(-17*time.Minute)
			s.Open = []admin.OpenTransaction{{Position: admin.Position{TopicPartition: admin.TopicPartition{Topic: topic}}, Owner: owner}}
		}
	}
	sharedTransaction := func(s *admin.Snapshot) {
		openIn("shop.orders", admin.TransactionOwner{ID: "loader"})(s)
		s.Judgement.Findings = []admin.Finding{{Kind: admin.Hanging, Subject: "other/0", TransactionalID: "loader", Urgent: true}}
	}
	unlisted := func(s *admin.Snapshot) { s.Unread = map[string]string{"groups of broker-3": "busy"} }
	hiddenQuorum := func(s *admin.Snapshot) {
		s.Controller, s.Mode, s.Unread = -1, admin.ModeKRaft, map[string]string{admin.UnreadController: "denied"}
	}
	hiddenRead := func(s *admin.Snapshot) {
		s.Groups[1].Members = []admin.Member{{Assigned: map[string][]int32{"secret": {0}}}}
	}
	for name, test := range map[string]struct {
		flags  scopeFlags
		change change
		want   int
	}{
		"hidden topics and a denied group":  {scopeFlags{topic.topics, group.groups}, calm, 0},
		"another team's broker is down":     {scopeFlags{topic.topics, []string{"shop.billing"}}, down(3), 0},
		"the topic's broker is down":        {topic, down(1), 1},
		"the group's offsets are offline":   {group, down(2), 1},
		"a topic needs no offsets":          {topic, down(2), 0},
		"there is no controller":            {topic, func(s *admin.Snapshot) { s.Controller, s.Mode = -1, admin.ModeZooKeeper }, 1},
		"the login may not see the quorum":  {scopeFlags{topic.topics, group.groups}, hiddenQuorum, 0},
		"another group is stuck":            {group, urgent(admin.Stuck, "other"), 0},
		"the group is stuck":                {group, urgent(admin.Stuck, "shop.billing"), 1},
		"a group has the topic's name":      {topic, urgent(admin.Stuck, "shop.orders"), 0},
		"the group's topic is blocked":      {group, urgent(admin.Hanging, "shop.orders/0"), 1},
		"a transaction blocks both teams":   {topic, sharedTransaction, 1},
		"another topic's configs":           {topic, noConfigs(1), 0},
		"the topic's configs":               {topic, noConfigs(2), 4},
		"a reader needs no configs":         {group, noConfigs(2), 0},
		"the group is denied":               {scopeFlags{groups: []string{"other"}}, calm, 4},
		"the group reads a hidden topic":    {group, hiddenRead, 4},
		"a hidden owner blocks the topic":   {group, openIn("shop.orders", admin.TransactionOwner{Problem: "denied"}), 4},
		"a hidden owner blocks other teams": {group, openIn("other", admin.TransactionOwner{Problem: "denied"}), 0},
		"a broker has not listed groups":    {group, unlisted, 4},
		"one pattern matches nothing":       {scopeFlags{topics: []string{"shop.*", "shpo.*"}}, calm, 1},
		"a name matches nothing":            {scopeFlags{groups: []string{"shop"}}, calm, 1},
		"a variable is unset":               {scopeFlags{topics: []string{".*"}}, calm, 2},
		"an exclusion":                      {scopeFlags{topics: []string{"shop.*", "!shop.orders"}}, calm, 2},
	} {
		s := sharedCluster()
		test.change(s)
		before := slices.Clone(s.Topics)
		if err := judgeScope(s, test.flags); cli.ExitStatus(err) != test.want {
			t.Errorf("%s: got status %d (%v), want %d", name, cli.ExitStatus(err), err, test.want)
		}
		if !slices.Equal(s.Topics, before) || len(s.Groups) != 2 {
			t.Errorf("%s: the whole reading has changed", name)
		}
	}
}

func judgeScope(whole *admin.Snapshot, f scopeFlags) error {
	if err := f.check(); err != nil {
		return err
	}
	scope, err := f.resolve(whole)
	if err != nil {
		return err
	}
	s := scope.narrow()
	status := newStatus(&cli.App{Connection: cli.Connection{Bootstrap: []string{"kafka:9092"}}}, s, scope.health(s), nil, "")
	status.Scope = scope
	status.conclude(nil)
	return status.result(strictOff)
}

func TestAListShowsTheVerdictOfStatusWhileItHolds(t *testing.T) {
	at := admin.Position{TopicPartition: admin.TopicPartition{Topic: "shop.orders"}, Offset: 5}
	stuck := []admin.Finding{{Kind: admin.Stuck, Subject: "shop.billing", Record: &at}}
	for name, test := range map[string]struct {
		judgement admin.Judgement
		age       time.Duration
		committed int64 // of 9
		want      admin.FindingKind
	}{
		"it has not moved":     {admin.Judgement{Findings: stuck}, 10 * time.Minute, 5, admin.Stuck},
		"it has moved since":   {admin.Judgement{Findings: stuck}, 10 * time.Minute, 6, listing.Unchecked},
		"it has caught up":     {admin.Judgement{Findings: stuck}, time.Second, 9, ""},
		"it was fine just now": {admin.Judgement{}, time.Second, 5, ""},
		"it has stood since":   {admin.Judgement{}, 100 * time.Second, 4, listing.Unchecked},
		"it was fine long ago": {admin.Judgement{}, time.Hour, 5, listing.Unchecked},
		"status was undecided": {admin.Judgement{Undecided: stuck}, time.Second, 5, listing.Unchecked},
	} {
		s := sharedCluster()
		s.Groups[1].Partitions[0].Committed = 4
		s.Judgement, s.Judgement.At = test.judgement, s.At
		g := &admin.Group{ID: "shop.billing", Members: []admin.Member{{ID: "m"}}, Partitions: []admin.GroupLag{
			{Topic: "shop.orders", Member: "m", Committed: test.committed, End: 9, Lag: 9 - test.committed, Overdue: admin.OnTime},
		}}
		if got := listing.GroupVerdicts(s, s.At.Add(test.age))(g); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestATeamIsAdvisedToNameItsScope(t *testing.T) {
	s := clusterStatus{snapshot: sharedCluster()}
	s.conclude(nil)
	if err := s.result(strictOff); cli.ExitStatus(err) != cli.ExitInconclusive || !strings.Contains(err.Error(), "--topic PATTERN") {
		t.Errorf("got %v", err)
	}
}
