package tty

import (
	_ "embed"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime/debug"
)

//go:embed guard.sh
var guardScript string

// Guard restores a terminal if this process dies before it calls release. The report of a crash then goes to a file, because it
// disappears with the alternate screen.
//
// No deferred function runs after a fatal error, after a panic in a library's goroutine, or after SIGKILL. So a shell waits beside the
// process, and the runtime copies its report to that shell.
func Guard(terminal *os.File, reportPath string) (release func(), err error) {
	read, write, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer read.Close()
	guard := exec.Command("/bin/sh", "-c", guardScript, "kdrill-terminal", reportPath)
	guard.Env = []string{"PATH=" + os.Getenv("PATH") + ":/usr/bin:/bin"}
	guard.Stdin = read
	guard.Stdout = terminal
	if err := guard.Start(); err != nil {
		write.Close()
		return nil, fmt.Errorf("start the guard of the terminal: %w", err)
	}
	shrinkPipe(write)
	debug.SetTraceback("all") // such a report exceeds the pipe
	release = func() {
		_ = debug.SetCrashOutput(nil, debug.CrashOptions{})
		debug.SetTraceback("single")
		_, _ = io.WriteString(write, "done\n")
		write.Close()
		_ = guard.Wait()
	}
	if err := debug.SetCrashOutput(write, debug.CrashOptions{}); err != nil {
		release()
		return nil, err
	}
	return release, nil
}
