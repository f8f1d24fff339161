package verbs

import (
	"testing"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/tui/contract"
)

func TestTheMovesOfOthersAreCancelledOnlyWithoutAnOwnPlan(t *testing.T) {
	others := make([]reassign.Ongoing, 1)
	for name, test := range map[string]struct {
		progress reassign.Progress
		onlyPlan bool
	}{
		"a plan beside them": {reassign.Progress{State: reassign.PlanRunning, Others: others}, true},
		"only other moves":   {reassign.Progress{Others: others}, false},
		"none is known yet":  {reassign.Progress{}, true},
	} {
		got := CancelMoves(&contract.Move{Progress: test.progress})[0].(contract.Preview).Of.(operate.CancelMoves)
		if got.OnlyPlan != test.onlyPlan {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
