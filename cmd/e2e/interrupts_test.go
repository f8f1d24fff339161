package e2e

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/creack/pty"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sys/unix"

	"kdrill/cmd/cli"
	"kdrill/cmd/testkit"
	"kdrill/tui/testkit/screen"
)

// limited returns a command that is killed if it runs too long even for a busy machine.
func limited(t *testing.T, program string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(t.Context(), ample)
	t.Cleanup(cancel)
	command := exec.CommandContext(ctx, program, args...)
	home := t.TempDir()
	command.Env = append(os.Environ(), "XDG_STATE_HOME="+home, "XDG_CONFIG_HOME="+home, "TMPDIR="+home, "TERM=xterm-256color", "LC_ALL=C.UTF-8")
	return command
}

func TestOutputThatCannotBeWritten(t *testing.T) {
	client, address := testkit.Orders(t)
	if err := client.ProduceSync(t.Context(), kgo.StringRecord("first")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	unwritable, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer unwritable.Close()
	reader, unread, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	reader.Close()
	defer unread.Close()
	for _, args := range []string{"topics", "topics -o json", "tail orders", "tail orders --values", "--help"} {
		for out, want := range map[*os.File]int{unwritable: cli.ExitFailed, unread: cli.ExitClosed} {
			var problems bytes.Buffer
			command := limited(t, "kdrill", strings.Fields("--bootstrap-server "+address+" "+args)...)
			command.Stdout, command.Stderr = out, &problems
			_ = command.Run()
			if command.ProcessState.ExitCode() != want || strings.Contains(problems.String(), "the output is incomplete") != (out == unwritable) {
				t.Errorf("%s: %v, want status %d: %s", args, command.ProcessState, want, &problems)
			}
		}
	}

	follower := limited(t, "kdrill", "--bootstrap-server", address, "tail", "orders", "-f")
	lines, _ := follower.StdoutPipe()
	if err := follower.Start(); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(lines).ReadString('\n'); !strings.Contains(line, "first") {
		t.Errorf("%q: %v", line, err)
	}
	lines.Close()
	if err := follower.Wait(); err != nil {
		t.Errorf("tail -f after its reader has ended: %v", err)
	}
}

// window is a pseudo terminal with a program.
type window struct {
	*os.File
	t      *testing.T
	screen *screen.Screen
}

func openWindow(t *testing.T, command *exec.Cmd) window {
	t.Helper()
	master, err := pty.StartWithSize(command, &pty.Winsize{Cols: 100, Rows: 30})
	if err != nil {
		t.Fatal(err)
	}
	defer master.Close()
	fd, err := unix.FcntlInt(master.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err == nil {
		err = unix.SetNonblock(fd, true) // so that Close ends a read
	}
	if err != nil {
		t.Fatal(err)
	}
	w := window{os.NewFile(uintptr(fd), "terminal"), t, screen.New(100, 30)}
	t.Cleanup(func() { w.Close(); _ = command.Wait() })
	go io.Copy(w.screen, w.File)
	return w
}

// press types keys, and waits until the program sends a text.
func (w window) press(keys, text string) {
	w.t.Helper()
	w.after(func() error { _, err := w.WriteString(keys); return err }, text)
}

func (w window) after(action func() error, text string) {
	w.t.Helper()
	from := len(w.screen.Sent())
	if err := action(); err != nil {
		w.t.Fatal(err)
	}
	eventually(w.t, fmt.Sprintf("%q is sent", text), func() bool { return strings.Contains(w.screen.Sent()[from:], text) })
}

func (w window) await(text string) {
	w.t.Helper()
	eventually(w.t, text, func() bool { return w.screen.Shows(text) })
}

// altScreen begins each setup of the terminal.
const altScreen = "\x1b[?1049h"

func TestConsoleAsAJobOfAShell(t *testing.T) {
	t.Parallel()
	_, address := testkit.Orders(t)
	shell := limited(t, "sh", "-i")
	const editor = "echo editing | cat - /dev/tty; :" // cat shows the word, because it would miss a ctrl+c before its start
	shell.Env = append(shell.Env, "ENV=", "PS1=ready>", "VISUAL="+editor, "LC_ALL=de_DE.ISO-8859-15")
	w := openWindow(t, shell)
	w.await("ready>")
	w.press(`kdrill --read-only=false --command "topic orders" --bootstrap-server `+address+"\n", "Partitions")
	w.press("\x1a", "ready>")
	w.press("fg\n", altScreen)
	w.press("p", "Produce one") // the setup is complete

	var console int
	conn, _ := w.SyscallConn()
	_ = conn.Control(func(fd uintptr) { console, _ = unix.IoctlGetInt(int(fd), unix.TIOCGPGRP) })
	if console <= 0 || console == shell.Process.Pid {
		t.Fatalf("the process group in the foreground is %d", console)
	}
	w.after(func() error { return syscall.Kill(console, syscall.SIGSTOP) }, "ready>")
	w.press("fg\n", altScreen)

	w.press("\x0f", "editing")
	w.press("\x03", altScreen)
	w.await("Not written")
	w.press("ä", "?")
	w.press("\x03", "ready>")
	if sent := w.screen.Sent(); strings.ContainsFunc(sent, func(r rune) bool { return r > 127 }) {
		t.Errorf("the locale has no UTF-8, but the console sent %q", sent)
	}
}

func TestConsoleEndsWithItsTerminal(t *testing.T) {
	t.Parallel()
	_, address := testkit.Orders(t)
	for _, before := range []string{"", "trap '' HUP; "} {
		console := limited(t, "sh", "-c", before+"exec kdrill --bootstrap-server "+address)
		w := openWindow(t, console)
		w.await("broker-0")
		w.press("\x1a", altScreen) // no shell could continue it
		w.Close()
		if _ = console.Wait(); !console.ProcessState.Exited() {
			t.Errorf("%q: the console did not end in order: %v", before, console.ProcessState)
		}
	}
}
