package survey

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestABusyTopicIsDatedInTheFirstSurveyAfterItStops(t *testing.T) {
	now := time.Now()
	lastSurvey := now.Add(-time.Minute)
	for name, test := range map[string]struct {
		newRecords int64
		perSecond  float64
		isDue      bool
	}{
		"stopped":      {500, 0, true},
		"still busy":   {500, 10, false},
		"unknown rate": {500, -1, false},
		"a trickle":    {2, 0, false},
	} {
		topics := []*admin.Topic{{Name: "orders", PerSecond: test.perSecond}}
		r := reader{now: now, cluster: &admin.Snapshot{Observed: lastSurvey, Topics: topics}}
		w := admin.Writes{Topic: "orders", DatedEnd: 1000, End: 1000 + test.newRecords, DatedAt: lastSurvey, GrewAfter: lastSurvey}
		if got := r.isDateDue(&w); got != test.isDue {
			t.Errorf("%s: due is %v", name, got)
		}
	}
}
