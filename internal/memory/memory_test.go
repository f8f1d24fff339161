package memory

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/metrics"
	"testing"
	"time"
)

func TestPercent(t *testing.T) {
	for _, c := range []struct {
		room, live int64
		want       int
	}{
		{minRoom, 0, 50},
		{minRoom, 4 << 20, 50},
		{minRoom, 1 << 30, 50},
		{Room / 4, 1 << 20, 100},
		{Room, 0, 400},
		{Room, 1 << 20, 400},
		{Room, 8 << 20, 200},
		{Room, 32 << 20, 50},
		{Room, 1 << 30, 50},
	} {
		if got := percent(50, c.room, c.live); got != c.want {
			t.Errorf("room of %d bytes for %d live bytes: %d %%, want %d", c.room, c.live, got, c.want)
		}
	}
}

func TestRoomFollowsWork(t *testing.T) {
	size := int64(minRoom)
	var before time.Duration
	for _, c := range []struct {
		lasted time.Duration
		want   int64
	}{
		{10 * time.Second, minRoom},
		{100 * time.Millisecond, minRoom},
		{100 * time.Millisecond, 2 * minRoom},
		{100 * time.Millisecond, 4 * minRoom},
		{100 * time.Millisecond, Room},
		{100 * time.Millisecond, Room},
		{3 * time.Second, Room},
		{4 * time.Second, Room / 2},
		{2 * time.Minute, Room / 4},
		{2 * time.Minute, minRoom},
		{2 * time.Minute, minRoom},
	} {
		if size = room(size, before, c.lasted); size != c.want {
			t.Errorf("after %s: %d bytes, want %d", c.lasted, size, c.want)
		}
		before = c.lasted
	}
}

func TestQuickStartHasRoomUntilNextCollection(t *testing.T) {
	if !inOwnProcess(t, "GOGC=") {
		return
	}

	TuneForQuickStart(50, minRoom)
	if got := gcPercent(); got != 800 {
		t.Fatalf("the heap may grow by %d %% at the start, want 800", got)
	}

	deadline := time.Now().Add(time.Minute)
	for gcPercent() != 50 { // a finalizer adjusts the pace
		if time.Now().After(deadline) {
			t.Fatalf("the heap may grow by %d %% after a collection, want 50", gcPercent())
		}
		runtime.GC()
	}
}

func TestQuickStartKeepsUsersGOGC(t *testing.T) {
	if !inOwnProcess(t, "GOGC=70") {
		return
	}

	TuneForQuickStart(50, minRoom)
	if got := gcPercent(); got != 70 {
		t.Errorf("the heap may grow by %d %%, want 70", got)
	}
}

// inOwnProcess reports whether the test has a process of its own, and otherwise runs it in one. Tuning cannot be undone.
func inOwnProcess(t *testing.T, setting string) bool {
	t.Helper()
	const marker = "KDRILL_TEST_OWN_PROCESS"
	if os.Getenv(marker) != "" {
		return true
	}

	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), marker+"=1", setting)
	if out, err := child.CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, out)
	}
	return false
}

func gcPercent() uint64 {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

func TestAProcessWithoutTuningGetsTheUsualPaceAfterItsStart(t *testing.T) {
	if !inOwnProcess(t, "GOGC=") {
		return
	}

	if got := gcPercent(); got != 300 {
		t.Fatalf("the heap may grow by %d %% at the start, want 300", got)
	}
	deadline := time.Now().Add(time.Minute)
	for gcPercent() != 100 {
		if time.Now().After(deadline) {
			t.Fatalf("the heap may grow by %d %% after a collection, want 100", gcPercent())
		}
		runtime.GC()
	}
}
