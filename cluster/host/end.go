package host

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"time"
)

// HardDeadline is how long to wait for the end of a process after SIGKILL.
const HardDeadline = 5 * time.Second

// EndAll sends SIGTERM to processes, and kills those that still run after grace.
func EndAll(ctx context.Context, all []Marked, grace time.Duration) error {
	limited, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	for _, sig := range []syscall.Signal{syscall.SIGTERM, syscall.SIGCONT} { // a paused process handles SIGTERM only after SIGCONT
		for _, n := range all {
			_ = n.Signal(sig) // Await shows whether it has ended
		}
	}
	for _, n := range all {
		n.Await(limited)
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), HardDeadline)
	defer cancel()
	var left []string
	for _, n := range all {
		_ = n.Signal(syscall.SIGKILL)
	}
	for _, n := range all {
		// A process seems to have ended for a moment while one of its threads calls exec. So only the deadline shows that it is left.
		if n.Await(last); last.Err() != nil && n.Alive() {
			left = append(left, fmt.Sprintf("%s (pid %d)", n.Name, n.PID))
		}
	}
	return LeftBehind(left)
}

// LeftBehind returns an error that names the processes that could not be stopped, nil if there are none.
func LeftBehind(processes []string) error {
	if len(processes) == 0 {
		return nil
	}
	return fmt.Errorf("still running after SIGKILL: %s", strings.Join(processes, ", "))
}
