package listing

import (
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
	"kdrill/admin/values/zkstate"
	"kdrill/admin/verdict"
)

func TestRefusedConfigsAreAnOmission(t *testing.T) {
	for reason, want := range map[string][]Omission{"": nil, "no access": {{Subject: Configs, Reason: "changes of configs: no access"}}} {
		all := OmittedInCluster(&admin.Snapshot{ConfigsRefused: reason})
		if got := slices.DeleteFunc(all, func(o Omission) bool { return o.Subject != Configs }); !slices.Equal(got, want) {
			t.Errorf("%q: got %+v, want %+v", reason, got, want)
		}
	}
}

func subjectsOf(all []Omission) string {
	var subjects []string
	for _, o := range all {
		subjects = append(subjects, o.Subject)
	}
	return strings.Join(subjects, " ")
}

func TestEachUnknownPartOfAClusterIsAnOmission(t *testing.T) {
	type snapshot = admin.Snapshot
	topic := func(name string, p admin.Partition) func(*snapshot) {
		return func(s *snapshot) { s.Topics = []*admin.Topic{{Name: name, Partitions: []admin.Partition{p}}} }
	}
	broker := func(b admin.Broker) func(*snapshot) { return func(s *snapshot) { s.Brokers = []admin.Broker{b} } }
	lag := func(p admin.GroupLag) func(*snapshot) {
		return func(s *snapshot) { s.Groups = []admin.Group{{ID: "g", Partitions: []admin.GroupLag{p}}} }
	}
	gap := func(isFailure bool) func(*snapshot) {
		return func(s *snapshot) { s.Survey.Gaps = []admin.SurveyGap{{Kind: admin.Stuck, IsFailure: isFailure}} }
	}
	zooKeeper := func(found zkstate.FoundState, isSkipped bool) func(*snapshot) {
		return func(s *snapshot) {
			s.Mode, s.FoundZooKeeper.State, s.ConfigsSkipped = admin.ModeZooKeeper, found, isSkipped
		}
	}
	var notFound zkstate.FoundState
	hiddenControllers := map[string]string{admin.UnreadController: admin.NotSupported + "DescribeQuorum"}

	for name, c := range map[string]struct {
		change func(*snapshot)
		want   string
	}{
		"a broker serves":       {broker(admin.Broker{ID: 1, Registered: true}), ""},
		"a broker is down":      {broker(admin.Broker{ID: 1, Error: "is down"}), ""},
		"a broker is silent":    {broker(admin.Broker{ID: 1, Registered: true, Error: "hangs"}), "broker-1"},
		"hidden topics":         {func(s *snapshot) { s.Hidden = []string{admin.HiddenTopics} }, HiddenTopics},
		"hidden groups":         {func(s *snapshot) { s.Hidden = []string{admin.HiddenGroups} }, "hidden-groups"},
		"an unknown end":        {topic("orders", admin.Partition{End: -1}), Offsets},
		"offline group offsets": {topic(admin.OffsetsTopic, admin.Partition{Leader: -1}), "groups"},
		"a failed group":        {func(s *snapshot) { s.Groups = []admin.Group{{ID: "g", Error: "timeout"}} }, "group/g"},
		"a known lag":           {lag(admin.GroupLag{End: 5}), ""},
		"an unknown lag":        {lag(admin.GroupLag{End: -1}), "group/g"},
		"no commit":             {lag(admin.GroupLag{End: -1, Committed: -1}), ""},
		"a deleted partition":   {lag(admin.GroupLag{End: -1, Gone: true}), ""},
		"a failed survey":       {gap(true), string(admin.Stuck)},
		"a limit of the survey": {gap(false), ""},
		"failed connectors":     {func(s *snapshot) { s.Survey.Connect.Error = "timeout" }, "connect"},

		"hidden controllers":    {func(s *snapshot) { s.Controller, s.Unread = -1, hiddenControllers }, ""},
		"an unknown ZooKeeper":  {zooKeeper(notFound, false), Quorum},
		"a serving one":         {zooKeeper(zkstate.FoundServing, false), ""},
		"one without a quorum":  {zooKeeper(zkstate.FoundWithoutQuorum, false), ""},
		"one that is not asked": {zooKeeper(notFound, true), ""},
		"a silent one":          {zooKeeper(zkstate.FoundSilent, true), Quorum},
	} {
		s := &snapshot{Mode: admin.ModeKRaft}
		c.change(s)
		if got := subjectsOf(OmittedInCluster(s)); got != c.want {
			t.Errorf("%s: got the omissions %q, want %q", name, got, c.want)
		}
	}
}

func TestASilentBrokerHidesGroupsOnlyIfItMayCoordinateThem(t *testing.T) {
	offsetsOn := func(leader int32) []*admin.Topic {
		return []*admin.Topic{{Name: admin.OffsetsTopic, Partitions: []admin.Partition{{Leader: leader}}}}
	}
	for name, c := range map[string]struct {
		topics  []*admin.Topic
		isMinor bool
	}{
		"it leads the offsets":   {offsetsOn(1), false},
		"another one leads them": {offsetsOn(2), true},
		"they are hidden":        {nil, false},
	} {
		s := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true, Error: "refuses connections"}}, Topics: c.topics}
		if got := OmittedGroups(s); len(got) != 1 || got[0].IsMinor != c.isMinor || OmittedInCluster(s)[0].IsMinor {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestHiddenTopicsNameTheirRule(t *testing.T) {
	got := OmittedTopics(&admin.Snapshot{Hidden: []string{admin.HiddenTopics}, HiddenBy: "a rule excludes you"})
	if want := []Omission{{Subject: HiddenTopics, Reason: "topics may be missing: a rule excludes you"}}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestAConnectorThatNothingConfirmsIsAnOmission(t *testing.T) {
	sink := connectstate.Connector{Group: "g"}
	inDoubt := connectstate.Connector{Tasks: []connectstate.ConnectorTask{{State: connectstate.ConnectRunning, IsWorkerInDoubt: true}}}
	unchecked, unconfirmed := verdict.Verdict{Unchecked: "its group is unknown"}, verdict.Verdict{State: verdict.ConnectorUnconfirmed}
	for name, c := range map[string]struct {
		s         *admin.Snapshot
		connector connectstate.Connector
		verdict   verdict.Verdict
		want      string
	}{
		"no cluster":                 {nil, sink, unchecked, "sinks"},
		"a failed reading":           {&admin.Snapshot{Problem: "timeout"}, sink, unchecked, "sinks"},
		"its group exists":           {&admin.Snapshot{Groups: []admin.Group{{ID: "g"}}}, sink, unchecked, "sinks"},
		"its group may be hidden":    {&admin.Snapshot{Hidden: []string{admin.HiddenGroups}}, sink, unchecked, "sinks"},
		"its group is elsewhere":     {&admin.Snapshot{}, sink, unchecked, ""},
		"a checked sink":             {nil, sink, verdict.Verdict{}, ""},
		"a source":                   {nil, connectstate.Connector{}, unchecked, ""},
		"a worker in doubt":          {nil, inDoubt, unconfirmed, "connect"},
		"a task that is confirmed":   {nil, inDoubt, verdict.Verdict{}, ""},
		"no doubt about its workers": {nil, sink, unconfirmed, ""},
	} {
		if got := subjectsOf(OmittedInVerdict(c.s, &c.connector, &c.verdict)); got != c.want {
			t.Errorf("%s: got the omissions %q, want %q", name, got, c.want)
		}
	}
}
