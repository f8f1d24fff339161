package records

import (
	"testing"

	"kdrill/admin/records"
)

func TestTheSampleOfKeysIsRequestedOnce(t *testing.T) {
	s := NewKeys("a")
	if first, second := describeRequests(s.Enter()), describeRequests(s.Enter()); first != "tail" || second != "" {
		t.Errorf("it requests %q, and after a return %q", first, second)
	}
}

func TestTheStateOfASample(t *testing.T) {
	for want, sample := range map[string]newest{
		"":                 {},
		"searching":        {running: true},
		"failed":           {problem: "no leader"},
		"1 topic searched": {progress: records.Progress{Live: true, Topics: 1}},
		"stopped at 25 %":  {progress: records.Progress{Searched: 1, Of: 4}},
	} {
		if got := sample.state().String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
