package status

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/listing"
	"kdrill/cmd/cli"
)

func TestAStatusWithGapsIsNeverCalledHealthy(t *testing.T) {
	hidden := listing.Omission{Subject: listing.HiddenTopics, Reason: "rules may hide topics"}
	withTopic := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", MinISR: 1}}}
	for name, test := range map[string]struct {
		level    health.Level
		snapshot *admin.Snapshot
		want     string
	}{
		"some topics are visible": {health.Healthy, withTopic, "the visible topics work, but access rules may hide others"},
		"none is visible":         {health.Healthy, &admin.Snapshot{Hidden: []string{admin.HiddenGroups}}, "show no topic to this user"},
		"known trouble":           {health.Degraded, withTopic, "broker-2 is down"},
	} {
		s := clusterStatus{Health: health.Health{Level: test.level, Why: "broker-2 is down"}, snapshot: test.snapshot}
		s.conclude(nil, hidden)
		wantStatus := map[bool]int{true: cli.ExitFailed, false: cli.ExitInconclusive}[test.level == health.Degraded]
		if got := cli.ExitStatus(s.result(strictOff)); !strings.HasSuffix(s.Why, test.want) || got != wantStatus {
			t.Errorf("%s: got %q with status %d, want %q with %d", name, s.Why, got, test.want, wantStatus)
		}
	}
}

func TestEachThingThatWasNotCheckedHasOneLine(t *testing.T) {
	omissions := []listing.Omission{{Reason: "groups"}, {Reason: "sizes"}, {Reason: "in other words", IsInJudgement: true}}
	for level, want := range map[health.Level]string{health.Healthy: "groups; sizes", health.Broken: "groups"} {
		s := clusterStatus{Health: health.Health{Level: level}, Unjudged: []string{"groups"}, omissions: omissions}
		if got := strings.Join(s.describeUnchecked(), "; "); got != want {
			t.Errorf("%s: got %q, want %q", level, got, want)
		}
	}
	if got := (clusterStatus{WriteSpeedUnchecked: true}).describeUnchecked(); len(got) != 1 {
		t.Errorf("without writes: got %q", got)
	}
}

func TestIncompleteHasEverythingThatWasNotChecked(t *testing.T) {
	var out strings.Builder
	s := clusterStatus{
		Unjudged: []string{"sizes", "hot partitions"}, WriteSpeedUnchecked: true,
		omissions: []listing.Omission{{Subject: "sizes", Reason: "sizes"}},
	}
	err := printStatus(&cli.App{Streams: cli.Streams{Out: &out, Output: "json"}}, s, false)
	const want = `"incomplete":["sizes (unchecked:sizes)","hot partitions","the speed of writes:`
	if err != nil || !strings.Contains(out.String(), want) || strings.Count(out.String(), "hot partitions") != 1 {
		t.Errorf("got %v and %s", err, &out)
	}
}

func TestOnlyACalmClusterOfOthersPointsToEarlierFailures(t *testing.T) {
	urgent := []Finding{{Finding: admin.Finding{Kind: admin.Stuck, Subject: "billing", Urgent: true}}}
	for name, test := range map[string]struct {
		bootstrap []string
		findings  []Finding
		want      bool
	}{
		"calm":   {[]string{"kafka:9092"}, nil, true},
		"urgent": {[]string{"kafka:9092"}, urgent, false},
		"local":  {nil, nil, false},
	} {
		var out strings.Builder
		a := &cli.App{Streams: cli.Streams{Out: &out}, Connection: cli.Connection{Bootstrap: test.bootstrap}}
		s := clusterStatus{Health: health.Health{Level: health.Healthy}, Findings: test.findings, snapshot: &admin.Snapshot{}}
		s.omissions = []listing.Omission{{Reason: "sizes"}}
		err := printStatus(a, s, false)
		isCalledCalm := strings.Contains(out.String(), "the brokers answer")
		if err != nil || strings.Contains(out.String(), "earlier failures") != test.want || isCalledCalm != (test.findings == nil) {
			t.Errorf("%s: got %v and\n%s", name, err, &out)
		}
	}
}
