package tty

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/creack/pty"
)

// endWithRawTerminal is the guarded process.
func endWithRawTerminal(t *testing.T, how string) {
	release, err := Guard(os.Stdout, os.Getenv("REPORT"))
	if err != nil {
		t.Fatal(err)
	}
	if how == "release" {
		release()
		return
	}
	raw := exec.CommandContext(t.Context(), "stty", "raw", "-echo")
	raw.Stdin = os.Stdout
	if err := raw.Run(); err != nil {
		t.Fatal(err)
	}
	if how == "kill" {
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
	go func() { panic("in a library") }()
	select {}
}

func TestTheTerminalIsUsableAfterAnyEnd(t *testing.T) {
	if how := os.Getenv("END"); how != "" {
		endWithRawTerminal(t, how)
		return
	}
	for how, want := range map[string]string{"panic": "kdrill has crashed, see ", "kill": "\x1b[?1049l", "release": "PASS"} {
		report := filepath.Join(t.TempDir(), "report")
		// cat ends after the guard, which has inherited its pipe.
		script := `"$0" -test.run "$1" 3>&1 >&4 | cat; stty -a`
		shell := exec.CommandContext(t.Context(), "sh", "-c", "exec 4>&1; "+script, os.Args[0], t.Name())
		shell.Env = append(os.Environ(), "END="+how, "REPORT="+report)
		terminal, err := pty.Start(shell)
		if err != nil {
			t.Fatal(err)
		}
		shown, _ := io.ReadAll(terminal) // it ends with an error when the shell has ended
		_ = shell.Wait()
		_ = terminal.Close()
		text := string(shown)
		if !strings.Contains(text, want) || strings.Contains(text, "-icanon") || !strings.Contains(text, " echo ") {
			t.Errorf("%s: %q", how, text)
		}
		if saved, _ := os.ReadFile(report); strings.Contains(string(saved), "panic: in a library") != (how == "panic") {
			t.Errorf("%s: the report is %q", how, saved)
		}
	}
}
