package status

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

var noon = time.Date(2026, time.March, 2, 12, 0, 0, 0, time.Local)

// badDay has a slow broker with eight effects, and groups that are each stuck and losing records.
func badDay(groups int) page {
	p := page{
		verdict: "shop: 1 urgent, 22 risks\n3 brokers, 12 topics with 106 partitions, controller broker-1\n",
		notes:   "\nnot checked:\n  Hot partitions can be checked after 90 s of observation\n", unchecked: 1,
	}
	add := func(f admin.Finding) {
		f.Since = noon.Add(-99 * time.Second)
		p.findings = append(p.findings, Finding{Finding: f})
	}
	add(admin.Finding{
		Kind: admin.Slow, Subject: "broker-3", Urgent: true, Summary: "replication is late, and writes with acks=all wait for it",
		Evidence: []string{"It often needs over 200 ms to copy from broker-1 and broker-2."},
		Advice:   "Check its processor, disk and network. Until then, let other brokers lead its partitions.",
	})
	p.findings[0].Command = "kdrill elect --away-from broker-3"
	for i := range 8 {
		add(admin.Finding{Kind: admin.Stuck, Subject: fmt.Sprint("victim-", i), Summary: "orders/0 at 7", CausedBy: "slow:broker-3"})
	}
	for i := range groups {
		f := admin.Finding{Kind: admin.Stuck, Subject: fmt.Sprint("group-", i), Summary: strings.Repeat("a long summary, ", 12) + "its end"}
		for partition := range 9 {
			f.Evidence = append(f.Evidence, fmt.Sprintf("orders/%d: committed %d", partition, i))
		}
		add(f)
		add(admin.Finding{Kind: admin.Losing, Subject: f.Subject, Summary: "3 records were deleted", Advice: "Raise the retention."})
	}
	return p
}

func TestTwelveIncidentsFitOnOneScreen(t *testing.T) {
	l := layout{columns: 80, rows: 23, now: noon}
	for groups, want := range map[int][]string{
		0: {"URGENT  broker-3  slow: ", "Effect on victim-0 (stuck): orders/0 at 7 (and 7 similar)", "not checked:"},
		11: {
			"\nrisk    group-10  stuck: a long summary", "summary ~", " (1 more) 1 min 39 s\n",
			"groups suffer", "--details", "1 thing not checked",
		},
		40: {"\nrisk    group-10  stuck", "\n        and 29 risks\n"},
	} {
		text := l.arrange(badDay(groups))
		t.Log("\n" + text)
		if lines := splitLines(text); l.height(lines) != len(lines) || len(lines) > l.rows {
			t.Errorf("%d lines take %d rows", len(lines), l.height(lines))
		}
		for _, part := range append(want, "-> Check its processor", "kdrill elect --away-from broker-3\n") {
			if !strings.Contains(text, part) {
				t.Errorf("with %d groups, %q is missing", groups, part)
			}
		}
	}
}

func TestAPipeAndDetailsLeaveNothingOut(t *testing.T) {
	p := badDay(11)
	for _, l := range []layout{{now: noon}, {columns: 80, now: noon}} {
		text := l.arrange(p)
		if n := strings.Count(text, "\nrisk ") + strings.Count(text, "\nURGENT "); n != 12 {
			t.Errorf("%d columns: %d lines begin with a severity", l.columns, n)
		}
		words := strings.Join(strings.Fields(text), " ")
		for _, f := range p.findings {
			for _, part := range append([]string{f.Subject, f.Summary, f.Advice}, f.Evidence...) {
				if !strings.Contains(words, part) {
					t.Errorf("%d columns: %q of %s is missing", l.columns, part, f.Key())
				}
			}
		}
	}
	const first = "\n\nURGENT  broker-3  slow: replication is late, and writes with acks=all wait for it; 8 groups suffer" +
		"  (since 11:58, for 1 min 39 s)\nrisk    group-0  stuck: "
	if text := (layout{now: noon}).arrange(p); !strings.Contains(text, first) {
		t.Errorf("a pipe does not begin with the list:\n%s", text)
	}
}

func TestAGroupAndATopicWithOneNameAreTwoSubjects(t *testing.T) {
	all := []Finding{
		{Finding: admin.Finding{Kind: admin.Stuck, Subject: "orders"}},
		{Finding: admin.Finding{Kind: admin.Silent, Subject: "orders"}},
	}
	if n := len(entriesOf(all)); n != 2 {
		t.Errorf("%d entries", n)
	}
}
