package host

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"kdrill/internal/testkit/need"
)

func TestWhatPSPrintsIsRead(t *testing.T) {
	got := parsePS("  412 Ss    18220   0:01.25 Fri Nov 20 19:27:56 2026\n  413 T+     10  1-02:00:01 Fri Nov 20 19:27:57 2026\n  414 Z 0 0:00.00 Fri Nov 20 19:27:57 2026\nrubbish\n")
	want := map[int]Vital{
		412: {Identity: "Fri Nov 20 19:27:56 2026", RSS: 18220 << 10, CPU: 1250 * time.Millisecond},
		413: {Identity: "Fri Nov 20 19:27:57 2026", Halted: true, RSS: 10 << 10, CPU: 26*time.Hour + time.Second},
	}
	if len(got) != len(want) {
		t.Errorf("%+v", got)
	}
	for pid, v := range want {
		if got[pid] != v {
			t.Errorf("%d: %+v, want %+v", pid, got[pid], v)
		}
	}
}

func FuzzParsePS(f *testing.F) {
	f.Add("412 S 18220 0:01.25 Fri Nov 20 19:27:56 2026\n")
	f.Fuzz(func(t *testing.T, out string) {
		for pid, v := range parsePS(out) {
			if v.Identity == "" {
				t.Errorf("process %d without identity", pid)
			}
		}
	})
}

func TestAProcessIsRecognizedUntilItEnds(t *testing.T) {
	me, err := Identify(os.Getpid())
	if err != nil || !me.Alive() {
		t.Fatalf("%+v: %v", me, err)
	}
	if v := Look(me.PID)[me.PID]; v.RSS <= 0 || v.Halted {
		t.Errorf("%+v", v)
	}
	stranger := Process{PID: me.PID, Identity: "an earlier process with this pid"}
	if stranger.Alive() || stranger.Signal(syscall.SIGKILL) == nil {
		t.Error("a process with a pid that is used again was taken for the one before")
	}
	child := exec.Command("sleep", "60")
	child.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	p, err := Identify(child.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if p.Await(t.Context()); p.Alive() { // still a zombie
		t.Fatal("it lives on")
	}
	if err := p.Signal(0); err == nil {
		t.Error("a zombie took a signal")
	}
	_ = child.Wait()
}

func TestAFailureOfPSIsNoDeath(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if got := lookWithPS([]int{os.Getppid()}); !got[os.Getppid()].IsUnknown {
		t.Errorf("got %+v, want an unknown process", got)
	}
	if found, err := findWithPS(t.TempDir()); err == nil {
		t.Errorf("got %v, want an error", found)
	}
}

func TestPSFindsAFolderOutsideASCII(t *testing.T) {
	line := fmt.Sprintf("7 7 %d kdrill %s A=b\n", os.Getuid(), Mark("/JM-CM-<rgenM-bM^@M^Ys", "broker-1"))
	if got := parseMarks(line, "/Jürgen’s"); got[7] != "broker-1" {
		t.Errorf("got %v in %q, want broker-1", got, line)
	}

	need.Linux(t, "reading the environment of a system's program")
	need.Program(t, "ps", "procps")
	t.Setenv("LC_ALL", "C")
	dir := t.TempDir() + "/Jürgen 김"
	child := exec.CommandContext(t.Context(), "sleep", "60")
	child.Env = []string{Mark(dir, SupervisorName)}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = child.Wait() })
	if found, err := findWithPS(dir); len(found) != 1 {
		t.Errorf("got %v, %v, want one process", found, err)
	}
}
