package e2e

import (
	"flag"
	"runtime/debug"
	"testing"
)

// TestMain makes garbage collections rarer in a short run, whose thousands of frames allocate much. Benchmarks keep the usual setting.
func TestMain(m *testing.M) {
	flag.Parse()
	if testing.Short() {
		debug.SetGCPercent(400)
	}
	m.Run()
}
