package findings

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/findings/rules"
	"kdrill/admin/listing"
	"kdrill/admin/values/connectstate"
)

// shown returns the keys of the lines that a user with some mutes sees.
func shown(j admin.Judgement, mutes ...string) string {
	var unmuted []*admin.Finding
	for i := range j.Findings {
		if listing.Mutes(mutes).Match(&j.Findings[i]) == "" {
			unmuted = append(unmuted, &j.Findings[i])
		}
	}
	var keys []string
	for _, f := range listing.Fold(unmuted) {
		keys = append(keys, f.Key())
	}
	return strings.Join(keys, " ")
}

func TestMutesComeBeforeTheFold(t *testing.T) {
	s := with(clusterOf("", ""), "salaries", 2, 1, 1, 2)
	for i := range 150 {
		with(s, fmt.Sprint("draft-", i), 2, 1, 1, 2)
	}
	s.Brokers[1].Volume = admin.Volume{Total: 1000, Usable: 1, Logs: 900}
	j := Judge(s, admin.Judgement{})
	for mute, want := range map[string]string{
		"skewed:*":        "full:broker-2 fragile:cluster",
		"fragile:draft-*": "full:broker-2 fragile:salaries",
		"fragile:cluster": "full:broker-2",
		"full:broker-2":   "fragile:cluster",
	} {
		if got := shown(j, mute); got != want {
			t.Errorf("with %s: %s, want %s", mute, got, want)
		}
	}
}

// sinkWith returns a running sink s3 with tasks in some states.
func sinkWith(group string, states ...string) connectstate.Connect {
	sink := connectstate.Connector{Name: "s3", IsSink: true, State: connectstate.ConnectRunning, Group: group}
	for id, state := range states {
		sink.Tasks = append(sink.Tasks, connectstate.ConnectorTask{ID: id, State: state, Worker: "w:8083"})
	}
	return connectstate.Connect{At: noon, ReadAt: noon, Connectors: []connectstate.Connector{sink}}
}

func TestAMutedCauseHidesNoEffect(t *testing.T) {
	s := shopWith("connect-s3")
	stop(&s.Groups[0].Partitions[1])
	s.Survey.Connect = sinkWith("connect-s3", connectstate.ConnectRunning, connectstate.ConnectUnassigned)
	j := Judge(s, admin.Judgement{})
	if got := summarize(j); got != "idle:s3 urgent=true remedy= 1 of 2 tasks UNASSIGNED" {
		t.Errorf("without mutes: %s", got)
	}
	if got := shown(j, "idle:s3"); got != "stuck:connect-s3" {
		t.Errorf("with a muted cause: %s", got)
	}
}

func TestAFindingAgesAtAnyInterval(t *testing.T) {
	for _, every := range []time.Duration{5 * time.Second, 3 * time.Minute, 24 * time.Hour} {
		s := clusterOf("")
		s.Survey.Connect = sinkWith("", connectstate.ConnectUnassigned)
		var j admin.Judgement
		for age := time.Duration(0); age < 6*time.Minute+every; age += every {
			s.At = noon.Add(age)
			j = Judge(s, j)
			if f := j.Findings[0]; !f.Since.Equal(noon) || f.Urgent != (age >= 6*time.Minute) {
				t.Fatalf("every %s, after %s: %+v", every, age, f)
			}
		}
	}
}

func TestYesterdaysFindingIsOnlyShownWithNewEvidence(t *testing.T) {
	yesterday := noon.Add(-24 * time.Hour)
	j := admin.Judgement{At: yesterday, Findings: []admin.Finding{{Kind: admin.Idle, Subject: "s3", Since: yesterday}}}
	s := clusterOf("")
	for range 2 {
		if j = Judge(s, j); len(j.Findings) > 0 {
			t.Fatalf("before the first survey: %s", shown(j))
		}
	}
	s.Survey = admin.Survey{At: noon, Connect: sinkWith("")}
	if j = Judge(s, j); !j.Findings[0].Since.Equal(yesterday) || len(j.Unchecked) > 0 {
		t.Errorf("afterwards: %+v", j)
	}
}

func TestASecondStandstillHasItsOwnBeginning(t *testing.T) {
	morning := noon.Add(-3 * time.Hour)
	s := shopWith("shop")
	stop(&s.Groups[0].Partitions[1])
	j := Judge(s, admin.Judgement{At: morning, Findings: []admin.Finding{{Kind: admin.Stuck, Subject: "shop", Since: morning}}})
	if age := noon.Sub(j.Findings[0].Since); age != 3*time.Minute {
		t.Errorf("it began %s ago", age)
	}
}

func TestEveryKindHasARuleWithThresholdsAndATwin(t *testing.T) {
	for _, kind := range admin.FindingKinds {
		if !slices.ContainsFunc(rules.All, func(r *rules.Rule) bool { return r.Kind == kind }) {
			t.Errorf("%s has no rule", kind)
		}
	}
	for _, r := range rules.All {
		if text := r.When.String(); !slices.Contains(admin.FindingKinds, r.Kind) || r.Twin == "" || strings.Contains(text, "%!") {
			t.Errorf("%s: %q, %q", r.Kind, text, r.Twin)
		}
	}
}

func TestEffectsKeepTheirCauseWhileNoBrokerAnswers(t *testing.T) {
	s := with(clusterOf("", ""), "orders", 2, 1, 1, 2).Without(admin.Missing{ID: 2, Broker: true})
	j := Judge(s, admin.Judgement{})
	s.Problem = "no broker answers"
	if got := shown(Judge(s, j)); got != "unreachable:cluster down:broker-2" {
		t.Error(got)
	}
}

func TestAFindingDoesNotEnterTheTimelineAsItsBrokerReturns(t *testing.T) {
	// The broker leaves at noon, registers after 31 s, and still has the error from its absence.
	at := func(second int, before *admin.Snapshot) *admin.Snapshot {
		s := with(clusterOf("a", "b", "c"), "orders", 3, 3, 2, 3)
		s.At = noon.Add(time.Duration(second) * time.Second)
		leaveEveryISR(s, 2)
		b := &s.Brokers[1]
		b.GoneAt, b.Error, b.Registered = noon, "refuses connections", second >= 31
		if b.Registered {
			b.RegisteredAt = noon.Add(31 * time.Second)
		}
		s.Judgement = Judge(s, before.Judgement)
		return s
	}
	for _, tt := range []struct {
		seconds []int
		want    int // the only one at which the finding is logged
	}{{[]int{28, 31, 35, 42, 50}, 42}, {[]int{28, 30, 31, 35, 42}, 30}} {
		before := at(1, &admin.Snapshot{})
		for _, second := range tt.seconds {
			s := at(second, before)
			isLogged := slices.ContainsFunc(diff.Between(before, s), func(e admin.Event) bool { return e.Kind() == admin.KindFinding })
			if isLogged != (second == tt.want) {
				t.Errorf("%v: logged at %d: %t", tt.seconds, second, isLogged)
			}
			before = s
		}
	}
}
