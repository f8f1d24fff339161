package reassign

import (
	"strings"
	"testing"

	"kdrill/admin"
)

func TestACancelledPlanNamesTheMovesOfOtherTools(t *testing.T) {
	others, sent := make([]Ongoing, 1), cancelled{sent: map[admin.TopicPartition]Ongoing{{}: {}}}
	for name, c := range map[string]struct {
		onlyPlan  bool
		before    Progress
		cancelled cancelled
		want      bool
	}{
		"a paused plan":  {true, Progress{State: PlanPaused, Others: others}, cancelled{}, true},
		"its last moves": {true, Progress{Others: others}, sent, true},
		"no other moves": {true, Progress{State: PlanPaused}, sent, false},
		"all moves":      {false, Progress{State: PlanPaused, Others: others}, sent, false},
	} {
		got, err := Cancellation{OnlyPlan: c.onlyPlan}.conclude(c.before, c.cancelled, "", throttleResult{}, nil)
		if strings.Contains(got, "Another tool still moves") != c.want || err != nil {
			t.Errorf("%s: got %q and %v, want the other tool: %t", name, got, err, c.want)
		}
	}
}
