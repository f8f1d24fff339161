package memory

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync"
)

// initPercent lets the heap reach 12 MB before the first collection.
const initPercent = 300

// leftInit is done once initPercent is replaced.
var leftInit sync.Once

// The libraries allocate more than the runtime's first 4 MB before main begins, and keep most of it. A collection there delays every
// command. This package has few imports, so Go initializes it before the largest libraries.
func init() {
	if os.Getenv("GOGC") != "" {
		return
	}

	debug.SetGCPercent(initPercent)
	runtime.SetFinalizer(&mark{}, func(*mark) {
		leftInit.Do(undoInit)
	})
}

// undoInit restores the default, unless the program has chosen its own percentage meanwhile.
func undoInit() {
	if previous := debug.SetGCPercent(defaultPercent); previous != initPercent {
		debug.SetGCPercent(previous)
	}
}

// setFirstPercent replaces initPercent.
func setFirstPercent(percent int) {
	leftInit.Do(func() {})
	debug.SetGCPercent(percent)
}
