package reassign_test

import (
	"runtime/debug"
	"testing"
)

// TestMain makes garbage collections rarer: the simulations allocate much, and keep little.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	m.Run()
}
