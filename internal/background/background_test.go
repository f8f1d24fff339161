package background

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

func containPanics(t *testing.T) {
	t.Setenv(ModeVariable, "contain")
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
}

func readBeyondTheEnd() { _ = []int{}[len(os.Args)] }

func TestAPanicInAPartReachesTheCallerWithItsOwnStack(t *testing.T) {
	containPanics(t)
	news := Watch()
	hasEnded, hasContinued := false, false
	var err error
	for range 3 {
		err = Contain("the survey", func() {
			var parts Group
			parts.Go(readBeyondTheEnd)
			parts.Go(func() { hasEnded = true })
			parts.Wait()
			hasContinued = true
		})
	}
	if err == nil || !hasEnded || hasContinued {
		t.Fatalf("%v; the other part has ended: %v, the caller has continued: %v", err, hasEnded, hasContinued)
	}
	_, path, _ := strings.Cut(err.Error(), "the stack is in ")
	stack, _ := os.ReadFile(path)
	if !strings.HasPrefix(err.Error(), "a bug in kdrill stopped the survey (") || !strings.Contains(string(stack), "readBeyondTheEnd") {
		t.Errorf("%v\n%s", err, stack)
	}
	if first, second := news(), news(); len(first) > 1 || len(second) > 0 {
		t.Errorf("one bug was reported as %v, and then as %v", first, second)
	}
}

func TestAChangeStopsAndNamesItsRemains(t *testing.T) {
	containPanics(t)
	attempts := 0
	move := func() error {
		defer Changing("Replicas may be moving.")()
		attempts++
		panic("two\nlines\x1b[2J")
	}
	err := Contain("the command", func() {
		for move() != nil {
			continue
		}
	})
	if attempts != 1 || err == nil || !strings.HasSuffix(err.Error(), ". Replicas may be moving.") {
		t.Fatalf("%d attempts: %v", attempts, err)
	}
	if strings.ContainsAny(err.Error(), "\n\x1b") || len(runningChanges()) > 0 {
		t.Errorf("%q, with the changes %q", err, runningChanges())
	}
}

func TestRetryWaitsLongerAfterEachPanic(t *testing.T) {
	containPanics(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		attempts := 0
		Retry(ctx, "the view", func() {
			attempts++
			panic("again")
		})
		if attempts != 15 { // at 0, 1, 3, 7, 15, 31 and 63 s, and then every 64 s
			t.Errorf("%d attempts", attempts)
		}
	})
}

func TestATestContainsNoPanic(t *testing.T) {
	t.Setenv(ModeVariable, "")
	defer func() {
		if got := recover(); got != "a bug" {
			t.Errorf("the test got %v", got)
		}
	}()
	_ = Contain("the survey", func() { panic("a bug") })
}

func TestACrashNamesTheChangesOfOtherGoroutines(t *testing.T) {
	if os.Getenv("CRASH") != "" {
		defer Changing("Replicas may be moving.")()
		Go(readBeyondTheEnd)
		select {}
	}
	containPanics(t)
	t.Setenv("CRASH", "1")
	out, err := exec.CommandContext(t.Context(), os.Args[0], "-test.run", t.Name()).CombinedOutput()
	line, _, _ := strings.Cut(string(out), "\n")
	if err == nil || !strings.Contains(line, "the stack is in ") || !strings.HasSuffix(line, "Replicas may be moving.") {
		t.Errorf("%v: %s", err, out)
	}
}
