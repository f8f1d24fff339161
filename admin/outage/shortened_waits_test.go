package outage

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestOnlyTheEndedWaitsOfAFollowerInAPeriodAreShortened(t *testing.T) {
	of := func(node string, s Span) Span {
		s.Node = node
		return s
	}
	for name, tt := range map[string]struct {
		span     Span
		periodTo time.Time
		wantFrom int
	}{
		"in the period":     {of("broker-2", deadFollower(5, 20, 0)), after(20), 17},
		"in an open period": {of("broker-2", deadFollower(5, 40, 0)), time.Time{}, 37},
		"before it":         {of("broker-2", deadFollower(0, 10, 0)), after(20), 0},
		"after it":          {of("broker-2", deadFollower(5, 21, 0)), after(20), 5},
		"it lasts":          {of("broker-2", deadFollower(5, -1, 0)), time.Time{}, 5},
		"a shorter wait":    {of("broker-2", deadFollower(14, 15, 0)), after(20), 14},
		"another follower":  {of("broker-3", deadFollower(5, 20, 0)), after(20), 5},
		"another condition": {of("broker-2", span(admin.Leaderless, 5, 20, 0)), after(20), 5},
	} {
		h := minuteOf(tt.span)
		got := h.WithWaitsOf("broker-2", after(10), tt.periodTo, 3*time.Second).Spans[0]
		if !got.From.Equal(after(tt.wantFrom)) || !got.To.Equal(tt.span.To) || !h.Spans[0].From.Equal(tt.span.From) {
			t.Errorf("%s: got %+v, and the original has %+v", name, got, h.Spans[0])
		}
	}
}
