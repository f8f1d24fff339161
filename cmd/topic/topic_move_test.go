package topic

import (
	"fmt"
	"strings"
	"testing"
)

func TestContradictoryFlagsOfAMoveAreRefused(t *testing.T) {
	for _, test := range []struct {
		flags moveFlags
		want  string
	}{
		{moveFlags{cancel: true, allMoves: true, force: true}, "<nil>"},
		{moveFlags{cancel: true, onlyPlan: true}, "<nil>"},
		{moveFlags{cancel: true, onlyPlan: true, allMoves: true}, "either --only-plan or --all-moves"},
		{moveFlags{balance: true, allMoves: true}, "need --cancel"},
		{moveFlags{balance: true, onlyPlan: true}, "need --cancel"},
		{moveFlags{balance: true, force: true}, "need --cancel"},
		{moveFlags{verify: true, allThrottles: true}, "<nil>"},
		{moveFlags{balance: true, allThrottles: true}, "needs --verify"},
		{moveFlags{balance: true, movesPerBroker: "2"}, "--wait=false starts all moves at once"},
		{moveFlags{factor: -1}, "must be at least 1"},
		{moveFlags{cancel: true, back: true}, "give only one of"},
		{moveFlags{cancel: true, off: []string{"3"}}, "apply to the current moves"},
		{moveFlags{status: true, diskLimit: "90"}, "apply to the current moves"},
		{moveFlags{resume: true}, "has to wait for each batch"},
		{moveFlags{resume: true, wait: true, diskLimit: "90"}, "<nil>"},
		{moveFlags{throttle: "50MB"}, "<nil>"},
	} {
		if _, err := test.flags.parse(nil); !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%+v: got %v, want %q", test.flags, err, test.want)
		}
	}
}
