package status

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"kdrill/admin"
	"kdrill/admin/contexts"
	"kdrill/admin/health"
	"kdrill/admin/listing"
	"kdrill/admin/values/connectstate"
	"kdrill/cmd/cli"
)

func TestMetricsSurviveHostileNamesAndOmitUnknownValues(t *testing.T) {
	names := []string{"", "plain", "a\"} 1\nkdrill_up 0", `back\slash`, "\xff", "\xfe", `"\xff"`, "\x1b[2J", "größe"}
	status := clusterStatus{snapshot: &admin.Snapshot{}}
	for _, name := range names {
		lag := []admin.GroupLag{{Topic: "orders", Lag: 3, BehindMS: 1500}}
		status.snapshot.Groups = append(status.snapshot.Groups, admin.Group{ID: name, Lag: 3, Partitions: lag})
		status.Findings = append(status.Findings, Finding{Finding: admin.Finding{Kind: admin.Stuck, Subject: name}})
	}
	unknown := admin.Group{ID: "unknown", Lag: -1, Partitions: []admin.GroupLag{{Topic: "orders", Lag: -1, BehindMS: -1}}}
	status.snapshot.Groups = append(status.snapshot.Groups, unknown, admin.Group{ID: "denied", Error: "not authorized"})
	var text strings.Builder
	if err := writeMetrics(&text, "shop", status, time.Now()); err != nil {
		t.Fatal(err)
	}
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text.String()))
	if err != nil || strings.Contains(text.String(), "\x1b") {
		t.Fatalf("%v in %q", err, text.String())
	}
	for name, want := range map[string]float64{"kdrill_group_lag_records": 3, "kdrill_group_lag_seconds": 1.5, "kdrill_finding": 1} {
		samples := map[string]bool{}
		for _, m := range families[name].GetMetric() {
			samples[m.String()] = true
			if got := m.GetGauge().GetValue(); got != want {
				t.Errorf("%s has %v", name, m)
			}
		}
		if len(samples) != len(names) {
			t.Errorf("%s has %d different samples for %d names", name, len(samples), len(names))
		}
	}
}

func TestStatusLeadsWithTheWorst(t *testing.T) {
	urgent := Finding{Finding: admin.Finding{Urgent: true}}
	muted := Finding{Finding: urgent.Finding, Muted: true}
	healthy := health.Health{Level: health.Healthy}
	degraded := health.Health{Level: health.Degraded, Why: "broker-2 is down"}
	for want, status := range map[string]clusterStatus{
		"healthy\n0 brokers":                         {Health: healthy, Findings: []Finding{muted}},
		"healthy\n0 brokers, 0 topics":               {Health: healthy, Findings: []Finding{{}}},
		"shop: 1 urgent, 2 risks\n0 brokers":         {Health: healthy, Findings: []Finding{urgent, {}, {}}},
		"shop: 1 urgent\ndegraded: broker-2 is down": {Health: degraded, Findings: []Finding{urgent}},
	} {
		if got := status.summary("shop"); !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAMuteFileHasCommentsAndToleratesNewerKinds(t *testing.T) {
	path := filepath.Join(t.TempDir(), "mutes")
	text := "\ufeff# of team a\r\n\r\nSTUCK:my group#1  # ticket 7\r\n\tunread:test-*\t# jobs\nfuture:x"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	mutes, warnings, err := cli.ReadMuteFile(path)
	if want := (listing.Mutes{"stuck:my group#1", "unread:test-*", "future:x"}); err != nil || !slices.Equal(mutes, want) {
		t.Errorf("%q, %v", mutes, err)
	}
	if len(warnings) != 1 || !strings.Contains(warnings[0], "mutes:5: ") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestTheFirstLineNamesStoppedWork(t *testing.T) {
	stopped := admin.Finding{Kind: admin.Unconsumed, Subject: "billing", Stopped: true}
	for _, c := range []struct {
		found Finding
		want  string
	}{
		{Finding{Finding: admin.Finding{Kind: admin.Hot, Subject: "clicks"}}, "healthy"},
		{Finding{Finding: stopped, Muted: true}, "healthy"},
		{Finding{Finding: stopped}, "the brokers answer, but billing may have stopped"},
	} {
		status := clusterStatus{Health: health.Health{Level: health.Healthy}, Findings: []Finding{c.found}}
		if got, _, _ := strings.Cut(status.summary("shop"), "\n"); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestAdviceNamesWhatAReadOnlyContextNeeds(t *testing.T) {
	record := &admin.Position{TopicPartition: admin.TopicPartition{Topic: "logs", Partition: 1}, Offset: 7}
	j := admin.Judgement{Findings: []admin.Finding{
		{Kind: admin.Stuck, Subject: "billing", Record: record, Remedy: admin.RemedySkip},
		{Kind: admin.Stuck, Subject: "reports"},
		{Kind: admin.Losing, Subject: "audit", Advice: "Raise the retention with kdrill topic alter."},
	}}
	for want, named := range map[string]*contexts.Context{
		"read-only: to allow changes, use kdrill context add prod --read-only=false": {},
		"read-only: it is in production, and its context allows no changes":          {Production: true},
		"": {ReadOnly: new(false)},
	} {
		a := &cli.App{Connection: cli.Connection{Context: "prod", Named: named, Given: func(string) bool { return true }}}
		all := SelectFindings(a, j, nil, func(*admin.Finding) bool { return true })
		if got := all[0].Advice; !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("the advice is %q, want %q", got, want)
		}
		if !strings.Contains(all[2].Advice, want) {
			t.Errorf("the advice is %q, want %q", all[2].Advice, want)
		}
		if !strings.HasPrefix(all[0].Command, "kdrill group skip billing logs/1 7") || all[1].Advice != "" {
			t.Errorf("the command is %q, and a finding without one has the advice %q", all[0].Command, all[1].Advice)
		}
	}
}

func TestOldCountsOfLeadersAreMarked(t *testing.T) {
	var f Finding
	f.Kind = admin.Skewed
	f.Summary = "broker-3 leads 0 partitions"
	f.OutdatedAt = time.Unix(1, 0)
	if got := (entry{findings: []Finding{f}}).summary(); got != "skewed: when last checked, broker-3 leads 0 partitions" {
		t.Error(got)
	}
}

func TestAClusterThatShowsNoTopicIsNotCalledHealthy(t *testing.T) {
	status := clusterStatus{snapshot: &admin.Snapshot{Mode: admin.ModeKRaft, Hidden: []string{admin.HiddenGroups, admin.HiddenTopics}}}
	status.Level = health.Healthy
	if got := status.summary("shop"); !strings.HasPrefix(got, "the brokers answer, but show no topic") {
		t.Error(got)
	}
	if status.conclude(nil); cli.ExitStatus(status.result(strictOff)) != cli.ExitInconclusive || status.Level != health.Unjudged {
		t.Errorf("got %+v, want an unknown level and an incomplete answer", status)
	}
}

func TestTheExitStatusFollowsFindingsAndGaps(t *testing.T) {
	found := func(kind admin.FindingKind, subject string, isUrgent, isMuted bool) []Finding {
		return []Finding{{Finding: admin.Finding{Kind: kind, Subject: subject, Urgent: isUrgent}, Muted: isMuted}}
	}
	skipped := map[string]string{admin.UnreadMinISR: "not requested"}
	for name, c := range map[string]struct {
		findings []Finding
		unread   map[string]string
		mutes    listing.Mutes
		level    health.Level
		status   int
	}{
		"nothing":             {nil, nil, nil, health.Healthy, 0},
		"a risk":              {found(admin.Fragile, "orders", false, false), nil, nil, health.Healthy, 0},
		"a stuck group":       {found(admin.Stuck, "billing", true, false), nil, nil, health.Healthy, 1},
		"no Connect worker":   {found(admin.Unreachable, connectstate.ConnectSubject, true, false), nil, nil, health.Healthy, 1},
		"no group can read":   {found(admin.Uncreatable, admin.OffsetsTopic, true, false), nil, nil, health.Broken, 1},
		"a full disk":         {found(admin.Full, "broker-1", true, false), nil, nil, health.Degraded, 1},
		"a muted full disk":   {found(admin.Full, "broker-1", true, true), nil, nil, health.Healthy, 0},
		"unread configs":      {nil, skipped, nil, health.Healthy, 4},
		"a gap and a problem": {found(admin.Stuck, "billing", true, false), skipped, nil, health.Healthy, 1},
		"a muted gap":         {nil, skipped, listing.Mutes{"unchecked:configs"}, health.Healthy, 0},
		"another muted gap":   {nil, skipped, listing.Mutes{"unchecked:hidden-*"}, health.Healthy, 4},
	} {
		status := clusterStatus{Findings: c.findings, snapshot: &admin.Snapshot{Mode: admin.ModeKRaft, Unread: c.unread}}
		status.Level = health.Healthy
		status.conclude(c.mutes)
		if got := cli.ExitStatus(status.result(strictOff)); got != c.status || status.Level != c.level {
			t.Errorf("%s: got %s and status %d, want %s and %d", name, status.Level, got, c.level, c.status)
		}
		if summary := status.summary("shop"); strings.Contains(summary, "healthy") != (c.status == 0) {
			t.Errorf("%s: status %d has the headline %q", name, c.status, summary)
		}
	}
}

func TestAGroupThatReadsOtherTopicsHasNotStopped(t *testing.T) {
	g := admin.Group{ID: "billing", State: "Stable", Members: []admin.Member{{ID: "m"}}}
	g.Partitions = []admin.GroupLag{{Topic: "former", GivenUp: true}, {Topic: "orders", Member: "m"}}
	at := admin.Position{TopicPartition: admin.TopicPartition{Topic: "former"}}
	status := clusterStatus{
		Health: health.Health{Level: health.Healthy}, snapshot: &admin.Snapshot{Groups: []admin.Group{g}},
		Findings: []Finding{{Finding: admin.Finding{Kind: admin.Unconsumed, Subject: "billing", Stopped: true, Record: &at}}},
	}
	const want = "the brokers answer, but the reads of former by billing may have stopped\n"
	if got := status.summary("shop"); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMoreHistoryIsOnlyAdvisedIfItHelps(t *testing.T) {
	a := &cli.App{Connection: cli.Connection{Bootstrap: []string{"kafka:9092"}}}
	cases := map[time.Duration]string{0: "", 90 * time.Second: "add --observe 2m,", 11 * time.Minute: "add --observe 11m,"}
	for needed, want := range cases {
		got := DescribeUnjudged(a, []string{"something"}, needed, &admin.Snapshot{})
		_, advice, _ := strings.Cut(got, "For more history, ")
		if !strings.HasPrefix(advice, want) || (advice == "") != (want == "") {
			t.Errorf("%s: got %q, want the advice %q", needed, got, want)
		}
	}
}

func TestTheSummaryNamesInternalPartitionsApart(t *testing.T) {
	offline := []admin.Partition{{Leader: -1, Replicas: []int32{1}}}
	for want, topics := range map[string][]*admin.Topic{
		"": {{Name: "orders", Partitions: offline}},
		"; the offline partitions include 1 internal": {
			{Name: admin.OffsetsTopic, Internal: true, Partitions: offline}, {Name: "orders", Partitions: offline},
		},
	} {
		s := &admin.Snapshot{Topics: topics}
		status := clusterStatus{Health: health.Check(s), snapshot: s}
		if got, _, _ := strings.Cut(status.summary("shop"), "\n"); got != "broken: "+status.Why+want {
			t.Errorf("got %q, want the end %q", got, want)
		}
	}
}

func TestAHealthyClusterOfOthersPointsToItsPast(t *testing.T) {
	for level, want := range map[health.Level]bool{health.Healthy: true, health.Unjudged: false} {
		var out strings.Builder
		a := &cli.App{}
		a.Out, a.Bootstrap = &out, []string{"kafka.invalid:9092"}
		status := clusterStatus{snapshot: &admin.Snapshot{}}
		status.Level = level
		if err := printStatus(a, status, false); err != nil || strings.Contains(out.String(), "kdrill faults --since 24h") != want {
			t.Errorf("%s: got %q, %v", level, &out, err)
		}
	}
}
