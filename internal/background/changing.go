package background

import (
	"maps"
	"slices"
	"sync"
)

var changes = struct {
	sync.Mutex
	running map[string]int // by their remains
}{running: map[string]int{}}

// Changing marks the rest of a function as a change of a cluster. remains is a sentence on what may still be running after a panic,
// and what to do. The panic continues, so that no caller takes it for an error that is worth another attempt:
//
//	defer background.Changing("Faults may be open: kdrill heal undoes them.")()
func Changing(remains string) (end func()) {
	countChange(remains, 1)
	return func() {
		countChange(remains, -1)
		if !mayContain() {
			return
		}
		if p := asPanic(recover()); p != nil {
			p.addRemains(remains)
			panic(p)
		}
	}
}

func countChange(remains string, by int) {
	changes.Lock()
	defer changes.Unlock()
	changes.running[remains] += by
	if changes.running[remains] == 0 {
		delete(changes.running, remains)
	}
}

func runningChanges() []string {
	changes.Lock()
	defer changes.Unlock()
	return slices.Sorted(maps.Keys(changes.running))
}
