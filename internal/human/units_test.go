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
		{Age(252 * time.Second), "4m12s"},
		{Age(26 * time.Hour), "1d02h"},
		{SteadyAge(59 * time.Second), "59s"},
		{SteadyAge(252 * time.Second), "4m"},
		{SteadyAge(61 * time.Minute), "1h01m"},
		{Old(12 * time.Second), "12 s old"},
		{Old(90 * time.Second), "1m30s old"},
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
