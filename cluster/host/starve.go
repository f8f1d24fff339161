package host

import (
	"errors"
	"os/exec"
	"strconv"
	"syscall"
	"time"

	"kdrill/internal/background"
)

// starvePeriod is the time in which a starved node runs once and is paused once.
const starvePeriod = 100 * time.Millisecond

// Starve slows a process down to a share of the CPU, in percent, until the returned function is called. If kdrill is killed, a shell resumes the
// process.
func (*Machine) Starve(p Process, share int) (stop func(), err error) {
	guard := exec.Command("/bin/sh", "-c", `read _; kill -s CONT -- "-$0"`, strconv.Itoa(p.PID))
	guard.Env = []string{} // without the mark, so that it does not count as a process of the cluster
	guard.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	ours, err := guard.StdinPipe() // the system closes it when this process ends, which ends the shell's read
	if err != nil {
		return nil, err
	}
	if err := guard.Start(); err != nil {
		return nil, err
	}
	runs := starvePeriod * time.Duration(share) / 100
	told, done := make(chan struct{}), make(chan struct{})
	background.Go(func() {
		defer close(done)
		defer guard.Wait()
		defer ours.Close()
		for {
			for _, turn := range []struct {
				sig   syscall.Signal
				lasts time.Duration
			}{{syscall.SIGSTOP, starvePeriod - runs}, {syscall.SIGCONT, runs}} {
				if errors.Is(p.Signal(turn.sig), ErrGone) {
					return
				}
				select {
				case <-time.After(turn.lasts):
				case <-told:
					_ = p.Signal(syscall.SIGCONT)
					return
				}
			}
		}
	})
	return func() { close(told); <-done }, nil
}
