package ui

import (
	"testing"
	"time"
)

// Apache's nodes log the local time without its zone. This test changes [time.Local], so it must not run in parallel.
func TestALogLineWithoutAZoneHasTheLocalTime(t *testing.T) {
	local := time.Local
	t.Cleanup(func() { time.Local = local })
	time.Local = time.FixedZone("JST", 9*60*60)

	want := time.Date(2026, time.March, 2, 3, 0, 0, 250e6, time.UTC)
	for _, line := range []string{"[2026-03-02 12:00:00,250] INFO started", "time=2026-03-02T03:00:00.25Z level=INFO msg=started"} {
		if got := timeOfLine(line); !got.Equal(want) {
			t.Errorf("%s: got %s, want %s", line, got.UTC(), want)
		}
	}
}
