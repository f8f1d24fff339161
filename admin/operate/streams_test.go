package operate

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
)

func TestWhatKafkaStreamsKeepsIsLeftAlone(t *testing.T) {
	s := &admin.Snapshot{}
	g := admin.Group{ID: "words", Type: admin.Streams, Coordinator: 1}
	for _, name := range []string{"orders", "words-count-changelog", "words-count-repartition"} {
		s.Topics = append(s.Topics, &admin.Topic{Name: name, Partitions: []admin.Partition{{Start: 0, End: 9}}})
		g.Partitions = append(g.Partitions, admin.GroupLag{Topic: name, Committed: 9, End: 9})
	}
	s.Groups = append(s.Groups, g)
	to, err := ReadTarget("earliest", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	reset, err := ResetOffsets{Groups: []string{"words"}, To: to}.Plan(s)
	if err != nil || len(reset.Changes) != 1 || reset.Changes[0].What != "orders/0" ||
		!strings.Contains(reset.Cost(), "words-count-changelog and words-count-repartition for its own state") {
		t.Errorf("%+v, %v", reset, err)
	}
	gone, err := DeleteGroups{Groups: []string{"words"}}.Plan(s)
	if err != nil || !strings.HasSuffix(gone.Cost(), "for its own state: it is not deleted.") {
		t.Errorf("%+v, %v", gone, err)
	}
	// The names of a classic group's topics are only evidence. It reads the changelog, so that is an input.
	s.Groups[0].Type = admin.Classic
	reset, err = ResetOffsets{Groups: []string{"words"}, To: to}.Plan(s)
	if err != nil || len(reset.Changes) != 3 || !strings.HasPrefix(reset.Warning(), "Kafka Streams keeps words-count-repartition for") {
		t.Errorf("%+v, %v", reset, err)
	}
}

func TestStreamsApplicationsAreKnownByTheirTopics(t *testing.T) {
	for _, tt := range []struct {
		topic, otherGroup string
		partitions        int
		hasState, fails   bool
	}{
		{"views-counts-changelog", "view", 2, true, true},
		{"views-by-page-repartition", "views-by-page", 3, true, true},
		{"views-join-subscription-response-topic", "", 2, true, true},
		{"views-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic", "", 2, true, true},
		{"views-counts-changelog", "", 4, true, false}, // another input is as large
		{"views-counts-changelog", "", 1, true, false}, // it cannot depend on clicks
		{"views-v2-counts-changelog", "views-v2", 2, false, false},
		{"views2-counts-changelog", "", 2, false, false},
		{"views-changelog", "", 2, false, false},
	} {
		s := &admin.Snapshot{
			Topics: []*admin.Topic{
				{Name: "clicks", Partitions: make([]admin.Partition, 2)},
				{Name: "unread", Partitions: make([]admin.Partition, 2)},
				{Name: tt.topic, Partitions: make([]admin.Partition, tt.partitions)},
			},
			Groups: []admin.Group{{ID: tt.otherGroup}, {ID: "views", Partitions: []admin.GroupLag{{Topic: "clicks"}}}},
		}
		if got := len(streamsTopics(s, &s.Groups[1])) > 0; got != tt.hasState {
			t.Errorf("%s: internal is %v, want %v", tt.topic, got, tt.hasState)
		}
		for topic, want := range map[string]bool{"clicks": tt.fails, "unread": false} {
			plan, err := AddPartitions{Topic: topic, Total: 4}.Plan(s)
			if err != nil || strings.Contains(plan.Warning(), "application views will probably fail") != want {
				t.Errorf("%s, beside %s with %d: got %q, %v, want a warning: %v", topic, tt.topic, tt.partitions, plan.Warning(), err, want)
			}
		}
	}
}

func TestPlansReadTheGroupsOnlyBesideStreamsTopics(t *testing.T) {
	s := newScene(t)
	grow := AddPartitions{Topic: "orders", Total: 2}
	if withStreams(t.Context(), s.client, grow.interest(), grow).Groups {
		t.Error("the groups are read without a reason")
	}

	write(3)(s)
	run(CreateTopic{Topic: "billing-sums-changelog", Partitions: 1, ReplicationFactor: 1})(s)
	to, err := ReadTarget("earliest", time.Now())
	s.must(err)
	reset := ResetOffsets{Groups: []string{"billing"}, To: to, Only: []Place{{Topic: "orders"}}}
	run(resetTo("latest"))(s)
	if !withStreams(t.Context(), s.client, interests.Interest{}, grow).Groups {
		t.Error("an interest in all topics gets no groups")
	}
	for _, o := range []Operation{grow, AlterTopics{Topics: []string{"orders"}, Partitions: 2}, reset} {
		if got := s.plan(o).Warning(); !strings.Contains(got, "Kafka Streams") {
			t.Errorf("%s: got the warning %q", o.Line(), got)
		}
	}
}

func TestWhichGroupsOwnTheTopicsOfStreams(t *testing.T) {
	const changelog = "views-counts-changelog"
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: changelog}}}
	commits := []admin.GroupLag{{Topic: changelog}}
	for _, tt := range []struct {
		group admin.Group
		owns  bool
	}{
		{admin.Group{Type: admin.Classic}, true},
		{admin.Group{Type: admin.Classic, Partitions: commits}, false},
		{admin.Group{Type: admin.Streams, Partitions: commits}, true},
		{admin.Group{Type: admin.Share}, false},
	} {
		tt.group.ID = "views"
		if got := len(streamsTopics(s, &tt.group)) > 0; got != tt.owns {
			t.Errorf("%+v: got %v, want %v", tt.group, got, tt.owns)
		}
	}
	if got := streamsState(s, []string{"views"}, ".", ""); got.Text != "" {
		t.Errorf("an unknown group has the warning %q", got.Text)
	}
}

func TestOneWarningNamesAllOutgrownApplications(t *testing.T) {
	s := &admin.Snapshot{}
	for _, name := range []string{"clicks", "sums-a-changelog", "views-a-changelog"} {
		s.Topics = append(s.Topics, &admin.Topic{Name: name, Partitions: make([]admin.Partition, 2)})
	}
	s.Groups = []admin.Group{
		{ID: "sums", Partitions: []admin.GroupLag{{Topic: "clicks"}}},
		{ID: "views", Members: []admin.Member{{ID: "new", Assigned: map[string][]int32{"clicks": {0}}}}},
	}
	const want = "The Kafka Streams applications sums and views will"
	if got := warnOfStreamsGrowth(s, s.Topics[0], 3).Text; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWhichOperationsMayHarmStreams(t *testing.T) {
	for _, tt := range []struct {
		operation Operation
		want      bool
	}{
		{DeleteGroups{}, true},
		{AlterTopics{Partitions: 2}, true},
		{AlterTopics{}, false},
		{CreateTopic{}, false},
	} {
		if got := mayHarmStreams(tt.operation); got != tt.want {
			t.Errorf("%#v: got %v, want %v", tt.operation, got, tt.want)
		}
	}
}
