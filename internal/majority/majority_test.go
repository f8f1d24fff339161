package majority

import "testing"

func TestHolds(t *testing.T) {
	for _, c := range []struct {
		serving, voters int
		holds           bool
	}{
		{0, 0, true},
		{0, 1, false},
		{1, 1, true},
		{1, 2, false},
		{2, 2, true},
		{1, 3, false},
		{2, 3, true},
		{2, 4, false},
		{3, 4, true},
		{2, 5, false},
		{3, 5, true},
	} {
		if got := Holds(c.serving, c.voters); got != c.holds {
			t.Errorf("%d of %d serve: Holds is %v", c.serving, c.voters, got)
		}
	}
}
