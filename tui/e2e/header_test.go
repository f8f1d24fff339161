package e2e

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/testkit/uitest"
)

func TestTheHeaderCountsMutedProblemsOnlyIfTheyAreUrgent(t *testing.T) {
	for isUrgent, want := range map[bool]string{true: " 1 urgent problem muted ", false: " healthy "} {
		synctest.Test(t, func(t *testing.T) {
			c, d := open(t, func(cfg *tui.Config) { cfg.SharedMutes = []string{"stuck:billing"} }), uitest.Healthy()
			d.Snapshot.Judgement.Findings = []admin.Finding{{Kind: admin.Stuck, Subject: "billing", Urgent: isUrgent}}
			c.data(d)
			if header, _, _ := strings.Cut(c.screen(), "\n"); !strings.Contains(header, want) || strings.Contains(header, ";") {
				t.Errorf("got %q, want %q", header, want)
			}
		})
	}
}

func TestTheHeaderNamesASingleProblem(t *testing.T) {
	stuck := admin.Finding{Kind: admin.Stuck, Subject: "billing", Urgent: true}
	behind := admin.Finding{Kind: admin.Behind, Subject: "audit"}
	for want, findings := range map[string][]admin.Finding{
		"billing is stuck":         {stuck},
		"billing is stuck; 1 risk": {stuck, behind},
		"risk: audit is behind":    {behind},
		"2 urgent problems":        {stuck, {Kind: admin.Losing, Subject: "audit", Urgent: true}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, d := open(t, func(*tui.Config) {}), uitest.Healthy()
			d.Snapshot.Judgement.Findings = findings
			c.data(d)
			if header, _, _ := strings.Cut(c.screen(), "\n"); !strings.HasSuffix(strings.TrimSpace(header), "  "+want) {
				t.Errorf("got %q, want %q", header, want)
			}
		})
	}
}

func TestTheHeaderSeparatesAnUrgentProblemFromTheHealth(t *testing.T) {
	for group, want := range map[string]string{
		"billing":                  " billing is stuck │ degraded: broker-2 is down ",
		"billing-of-the-next-year": " 1 urgent problem │ degraded: broker-2 is down ",
	} {
		synctest.Test(t, func(t *testing.T) {
			c, d := open(t, func(*tui.Config) {}), uitest.Failed()
			d.Snapshot.Judgement.Findings = []admin.Finding{{Kind: admin.Stuck, Subject: group, Urgent: true}}
			c.data(d)
			if header, _, _ := strings.Cut(c.screen(), "\n"); !strings.Contains(header, want) {
				t.Errorf("got %q, want %q", header, want)
			}
		})
	}
}
