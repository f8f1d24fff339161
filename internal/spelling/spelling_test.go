package spelling

import "testing"

func TestTheFirstOfTheNearestNamesIsChosen(t *testing.T) {
	names := []string{"border", "orders", "Ordered", "older"}
	for word, want := range map[string]string{"order": "border", "ORDERED": "Ordered", "odrers": "orders", "payments": ""} {
		if got := Nearest(word, names, 2); got != want {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
}
