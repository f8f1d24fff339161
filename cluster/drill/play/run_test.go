package play

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

// The limits of the drill decide. An unknown figure never meets a limit.
func TestACaseIsJudgedByWhatItsDrillExpects(t *testing.T) {
	t.Parallel()
	limits := []script.Limit{{What: script.Lost, Most: 0}, {What: script.ClusterStall, Most: 3000}}
	session := []script.Limit{{What: script.ClusterStall, Sessions: 1.5}}
	for _, tt := range []struct {
		name     string
		measured *Measured
		limits   []script.Limit
		want     measure.Outcome
		why      string
	}{
		{"within its limits", &Measured{ClusterStall: 3000, Duplicated: 7}, limits, measure.Held, ""},
		{"above one", &Measured{ClusterStall: 3400}, limits, measure.Broken, "cluster stall 3.4 s, at most 3.0 s"},
		{"within so many sessions", &Measured{ClusterStall: 6000}, session, measure.Held, ""},
		{"above so many sessions", &Measured{ClusterStall: 6100}, session, measure.Broken, "cluster stall 6.1 s, at most 6.0 s (1.5 sessions)"},
		{"above one, and not all seen", &Measured{Lost: 2, Doubts: []string{"it stood still"}}, limits, measure.Broken, "lost 2, at most 0"},
		{"not all seen", &Measured{Doubts: []string{"it stood still"}}, limits, measure.Inconclusive, "it stood still"},
		{"nothing seen", nil, limits, measure.Inconclusive, "no client measured anything"},
		{"no writer", &Measured{NoWriter: true}, limits[1:], measure.Inconclusive, "cluster stall is unknown without a writer"},
		{"no reader", &Measured{NoGroup: true}, []script.Limit{{What: script.ReadStall, Most: 1000}}, measure.Inconclusive, "read stall is unknown without a reader"},
		{"no reader, and none is needed", &Measured{NoGroup: true}, limits, measure.Held, ""},
		{"anything goes", &Measured{Verdict: measure.Broken, Lost: 2}, nil, measure.Held, ""},
		{"a program failed", &Measured{Failed: []string{"billing-1 ended by itself"}}, nil, measure.Broken, "billing-1 ended by itself"},
	} {
		c := Case{Measured: tt.measured}
		c.judge(tt.limits, 4*time.Second)
		if c.Outcome != tt.want || strings.Join(c.Why, "; ") != tt.why {
			t.Errorf("%s: %s, %q", tt.name, c.Outcome, c.Why)
		}
	}
	for _, tt := range []struct {
		cases   []measure.Outcome
		planned int
		want    measure.Outcome
	}{
		{[]measure.Outcome{measure.Held, measure.Held}, 2, measure.Held},
		{[]measure.Outcome{measure.Held}, 2, measure.Inconclusive},
		{[]measure.Outcome{measure.Inconclusive, measure.Broken, measure.Held}, 3, measure.Broken},
		{[]measure.Outcome{measure.Held, ""}, 2, measure.Inconclusive},
	} {
		r := Run{Planned: tt.planned}
		for _, o := range tt.cases {
			r.Cases = append(r.Cases, Case{Outcome: o})
		}
		if r.conclude(); r.Verdict != tt.want {
			t.Errorf("%v of %d: %s", tt.cases, tt.planned, r.Verdict)
		}
	}
}

func TestAnUnknownCostIsNoNumberInJSON(t *testing.T) {
	t.Parallel()
	text, err := json.Marshal(Run{Cases: []Case{{Name: "a", Measured: &Measured{NoGroup: true, ClusterStall: 7}}}})
	if err != nil || strings.Contains(string(text), "read_stall_ms") || !strings.Contains(string(text), `"lost":0,`) || !strings.Contains(string(text), `"cluster_stall_ms":7`) {
		t.Errorf("%s, %v", text, err)
	}
	var back Run
	if err := json.Unmarshal(text, &back); err != nil || back.Cases[0].ClusterStall != 7 || !back.Cases[0].NoGroup {
		t.Errorf("%+v, %v", back, err)
	}
}

func TestRunOfNewerReleaseIsRefused(t *testing.T) {
	store := Store(t.TempDir())
	if err := os.WriteFile(store.path("later"), []byte(`{"format": 99, "id": "later", "cases": {}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	const want = "run later: a newer version of kdrill wrote this file (format 99, this version reads 14): use the newer version"
	if _, err := store.Find("later"); err == nil || err.Error() != want {
		t.Errorf("Find returns %v", err)
	}
	if all, err := store.All(); err != nil || len(all) > 0 {
		t.Errorf("the list has %v: %v", all, err)
	}
}

func TestADrillStartsNoBrokerAheadOfAnotherIfThePartitionsAreUnknown(t *testing.T) {
	t.Parallel()
	client, returns := fakeSupervisor(t, killedBrokers())
	p := Player{Cluster: client, run: Run{Cases: make([]Case, 1)}}
	err := p.steps(t.Context(), []script.Step{{Fault: cluster.Start, Nodes: []string{"broker-1"}}})
	if err == nil || !strings.Contains(err.Error(), "this may lose records") || returns.Load() > 0 {
		t.Errorf("%d requests to bring brokers back, and %v", returns.Load(), err)
	}
}
