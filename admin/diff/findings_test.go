package diff

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

// A finding enters the timeline half a minute after its beginning. Another fault in that time moves leaders, and prevents a new count.
func TestTheTimelineMarksACountOfLeadersFromBeforeAFault(t *testing.T) {
	began := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	for want, outdatedAt := range map[string]time.Time{
		"broker-1 leads 0 partitions":                    {},
		"when last checked, broker-1 leads 0 partitions": began.Add(time.Second),
	} {
		f := admin.Finding{Kind: admin.Skewed, Subject: "leaders", Summary: "broker-1 leads 0 partitions", Since: began}
		f.OutdatedAt = outdatedAt
		prev := admin.Judgement{At: began.Add(2 * time.Second), Findings: []admin.Finding{f}}
		next := admin.Judgement{At: began.Add(time.Minute), Findings: []admin.Finding{f}}
		var notes []string
		diffFindings(&prev, &next, func(e admin.Event) { notes = append(notes, e.Words().Note) })
		if !slices.Equal(notes, []string{want}) {
			t.Errorf("got %q, want %q", notes, want)
		}
	}
}

func TestTheRowOfADeadBrokerSaysForHowLongItHasBeenDown(t *testing.T) {
	began := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	all := []admin.Finding{{Kind: admin.Down, Subject: "broker-2", Summary: "it has left the cluster", Since: began}}
	prev, next := admin.Judgement{At: began, Findings: all}, admin.Judgement{At: began.Add(30 * time.Second), Findings: all}
	var notes []string
	diffFindings(&prev, &next, func(e admin.Event) { notes = append(notes, e.Words().Note) })
	if want := []string{"for 30 s now; it has left the cluster"}; !slices.Equal(notes, want) {
		t.Errorf("got %q, want %q", notes, want)
	}
}
