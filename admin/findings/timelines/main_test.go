package timelines

import (
	"runtime/debug"
	"testing"
)

// TestMain makes garbage collections rarer: thousands of readings allocate much, and keep little.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	m.Run()
}
