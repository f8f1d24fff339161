package e2e

import (
	"flag"
	"runtime/debug"
	"testing"
)

// TestMain makes garbage collections rarer, because thousands of frames allocate much. Benchmarks keep the usual setting.
func TestMain(m *testing.M) {
	flag.Parse()
	if flag.Lookup("test.bench").Value.String() == "" {
		debug.SetGCPercent(400)
	}
	m.Run()
}
