package operate

import (
	"encoding/json"
	"testing"
)

func TestTheTextsOfAPlanFollowFromItsRemarks(t *testing.T) {
	plan := Plan{Changes: []Change{{What: "a", After: "b"}}}
	plan.warnOf("Harm.", "")
	plan.alertOf("Surprise.")
	plan.note("Effect.")
	var unchanged Plan
	unchanged.alertOf("Useless.")
	joined := Join(plan, unchanged)

	const want = `{"changes":[{"what":"a","before":"","after":"b"}],"cost":"Harm. Surprise. Effect."}`
	if got, err := json.Marshal(joined); string(got) != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
	if got, want := joined.Warning(), "Surprise. Useless."; got != want {
		t.Errorf("got the warning %q, want %q", got, want)
	}
}

func TestEachRemarkIsShownInItsPlaces(t *testing.T) {
	plan := planNoting("Effect.")
	plan.warn(Consequence{Text: "Harm."}, Consequence{})
	plan.alert(Consequence{Text: "Surprise."})
	plan.prepend(asWarning, Consequence{Text: "First."}, Consequence{})
	for place, want := range map[display]string{
		asWarning: "First. Harm. Surprise.",
		asEffect:  "Effect.",
		inCost:    "Effect. Harm. Surprise.",
		inScript:  "Surprise.",
	} {
		if got := describeAll(plan.consequences(place)); got != want {
			t.Errorf("in the place %d: got %q, want %q", place, got, want)
		}
	}
}
