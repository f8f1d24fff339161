package records

import (
	"testing"
	"time"

	"kdrill/admin/records"
)

func TestTheStripCountsNewRecordsUnlessItHasMissedTheirTimes(t *testing.T) {
	const counted, unchanged, readAgain = "counted", "unchanged", "read again"
	for name, test := range map[string]struct {
		from            int // of two new records. The strip ends at offset 10.
		isLive, wasLive bool
		idle            time.Duration
		want            string
	}{
		"the next records":      {10, true, true, time.Hour, counted},
		"older records":         {10, false, true, 0, unchanged},
		"known records":         {8, true, true, 0, unchanged},
		"a burst":               {50, true, true, time.Hour, counted},
		"a pause without a gap": {10, true, false, time.Hour, counted},
		"a short gap":           {50, true, false, time.Second, counted},
		"a long gap":            {50, true, false, time.Hour, readAgain},
	} {
		s := New("orders")
		before := &records.Activity{From: noon.Add(-time.Minute), Period: time.Minute, Counts: []int64{10}, Ends: records.Place{0: 10}}
		s.data.Now, s.strip = noon.Add(test.idle), strip{activity: before, until: noon}
		b := batch(test.from, 2)
		b.Live = test.isLive
		s.strip.advance(&b, test.wasLive, s.data.Now)

		got := counted
		if s.strip.until.IsZero() {
			got = readAgain
		} else if s.strip.activity == before {
			got = unchanged
		}
		if got != test.want {
			t.Errorf("%s: the strip is %s, want %s", name, got, test.want)
		}
	}
}
