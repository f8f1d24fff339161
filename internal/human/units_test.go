package human

import (
	"testing"
	"time"
)

func TestUnits(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Count(1234567), "1,234,567"},
		{Count(12), "12"},
		{Count(-1), Unknown},
		{Sentence("the coordinator is loading and hence can't process requests.."), "The coordinator is loading and hence can't process requests."},
		{Bytes(-1), Unknown},
		{Bytes(999), "999 B"},
		{Bytes(1000), "1.0 kB"},
		{Bytes(9_960), "10 kB"},
		{Bytes(999_499), "999 kB"},
		{Bytes(999_500), "1.0 MB"},
		{Bytes(20_200_000), "20 MB"},
		{Memory(38_000_000), "38M"},
		{Memory(0), ""},
		{Rate(-1), Unknown},
		{Rate(0), "0/s"},
		{Rate(3.25), "3.2/s"},
		{Rate(1234), "1.2k/s"},
		{Age(252 * time.Second), "4 min 12 s"},
		{Age(26 * time.Hour), "1 d 2 h"},
		{SteadyAge(59 * time.Second), "59 s"},
		{SteadyAge(252 * time.Second), "4 min"},
		{SteadyAge(61 * time.Minute), "1 h 1 min"},
		{Old(12 * time.Second), "12 s old"},
		{Old(90 * time.Second), "1 min 30 s old"},
		{Age(2 * time.Minute), "2 min"},
		{Seconds(65 * time.Second), "1 min 5 s"},
		{ExactSeconds(4500 * time.Millisecond), "4.5 s"},
		{RoughAge(47 * time.Hour), "1 d"},
		{Percent(71), "71 %"},
		{Compact("about 4 min 12 s, 2 d 4 h+, 2.0 s, 71 %, 6 days, 3 members"), "about 4m12s, 2d4h+, 2.0s, 71%, 6 days, 3 members"},
		{Since(2021 * time.Millisecond), "+2.021"},
	} {
		if c.got != c.want {
			t.Errorf("%q, want %q", c.got, c.want)
		}
	}
}

func TestSizesAreReadAsTheyAreWritten(t *testing.T) {
	for text, want := range map[string]int64{"500": 500, "0": 0, "64kB": 64_000, "1.5 MB": 1_500_000, "2G": 2e9, "1 B": 1} {
		if n, err := ParseBytes(text); err != nil || n != want {
			t.Errorf("%q: %d, %v", text, n, err)
		}
	}
	for _, text := range []string{"", "-1", "fast", "NaN", "1e300", "1 PB", "1MB/s"} {
		if n, err := ParseBytes(text); err == nil {
			t.Errorf("%q: %d", text, n)
		}
	}
}
