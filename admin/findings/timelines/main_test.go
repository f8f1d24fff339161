package timelines

import (
	"runtime/debug"
	"testing"

	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/races"
)

// TestMain makes garbage collections rarer: thousands of readings allocate much, and keep little.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	m.Run()
}

// skipIfCostly marks a test that plays every timeline. The race detector makes it ten times slower, so the usual steps of CI run it
// without the detector.
func skipIfCostly(t *testing.T) {
	t.Helper()
	need.NotShort(t)
	if races.Enabled {
		need.Long(t, "playing every timeline with the race detector")
	}
}
