package human

import (
	"testing"
	"time"
)

func TestLongPeriodsAreInWords(t *testing.T) {
	for hours, want := range map[time.Duration]string{1: "1 h", 47: "1 d 23 h", 167: "6 days", 87599: "9 years"} {
		if got := Period(hours * time.Hour); got != want {
			t.Errorf("%d hours: %q, want %q", hours, got, want)
		}
	}
}
