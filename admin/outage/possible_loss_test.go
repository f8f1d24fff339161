package outage

import (
	"testing"
	"time"
)

func TestAPossibleLossBelongsToTheFaultThatCausedTheElection(t *testing.T) {
	elected := time.Unix(1e9, 0)
	after := func(seconds time.Duration) time.Time { return elected.Add(seconds * time.Second) }
	var h History
	h.addElection(elected, "broker-1", UncleanElection)

	for name, tt := range map[string]struct {
		fault Cause
		want  PossibleLoss
	}{
		"an open fault":     {Cause{Nodes: []string{"broker-1"}, From: after(-5)}, UncleanElection},
		"a recovered fault": {Cause{Nodes: []string{"broker-1"}, From: after(-5), To: after(5)}, UncleanElection},
		"an earlier fault":  {Cause{Nodes: []string{"broker-1"}, From: after(-60), To: after(-30)}, ""},
		"a later fault":     {Cause{Nodes: []string{"broker-1"}, From: after(30)}, ""},
		"another broker":    {Cause{Nodes: []string{"broker-2"}, From: after(-5)}, ""},
	} {
		if got := h.possibleLoss(tt.fault); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
