package idle

import (
	"io"
	"log/slog"
	"runtime"
	"testing"
)

func TestOnlyAnIdleProcessIsLimited(t *testing.T) {
	runtime.SetDefaultGOMAXPROCS()
	all := runtime.GOMAXPROCS(0)
	l := Limiter{maxIdleCPU: NodeCPU}
	for name, work := range map[string]func(){
		"processor time": func() { l.noteInterval(2 * NodeCPU) },
		"a log line":     func() { slog.New(slog.NewTextHandler(l.WatchLog(io.Discard), nil)).Info("leader lost") },
	} {
		expect := func(want int, when string) {
			if got := runtime.GOMAXPROCS(0); got != want {
				t.Fatalf("%d processors %s %s, want %d", got, when, name, want)
			}
		}
		for range idleChecks {
			expect(all, "briefly without")
			l.noteInterval(NodeCPU / 10)
		}
		expect(1, "without")
		work()
		expect(all, "after")
	}
}
