package terminal

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/internal/testkit/need"
	"kdrill/tui/widgets/ui"
)

func TestWhatIsCopiedInTmuxIsInItsBuffer(t *testing.T) {
	tmux, folder := need.Program(t, "tmux", "tmux"), t.TempDir()
	t.Setenv("SSH_CONNECTION", "remote") // the clipboard of this computer stays unchanged
	t.Setenv("TMUX", "")
	t.Setenv("TMUX_TMPDIR", folder)
	run := func(args ...string) string {
		t.Helper()
		out, err := exec.Command(tmux, append([]string{"-f", "/dev/null"}, args...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("tmux %s: %v\n%s", args, err, out)
		}
		return strings.TrimSuffix(string(out), "\n")
	}
	run("new-session", "-d", "cat")
	t.Cleanup(func() { _ = exec.Command(tmux, "kill-server").Run() })
	t.Setenv("TMUX", run("display-message", "-p", "#{socket_path},#{pid},0"))

	const text = "orders=1; it's \"quoted\" – ü"
	if toast, ok := Copy(text)().(ui.Toast); !ok || toast.Text != "Copied: "+text {
		t.Errorf("the console says %q", toast.Text)
	}
	if got := run("show-buffer"); got != text {
		t.Errorf("the buffer has %q", got)
	}

	t.Setenv("TMUX", fmt.Sprintf("%s/gone,1,0", folder))
	if toast, ok := Copy(text)().(ui.Toast); !ok || !strings.HasPrefix(toast.Text, "Not copied: tmux: ") {
		t.Errorf("without a server the console says %q", toast.Text)
	}
}

func TestTheSystemsProgramGetsTheText(t *testing.T) {
	folder := t.TempDir()
	for _, name := range []string{"pbcopy", "wl-copy", "xclip", "clip.exe"} {
		script := fmt.Sprintf("#!/bin/sh\n{ echo %s; cat; } >'%s/clipboard'\n", name, folder)
		if err := os.WriteFile(filepath.Join(folder, name), []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", folder+":"+os.Getenv("PATH"))
	for _, c := range []struct{ system, variable, want string }{
		{"darwin", "", "pbcopy\nü"},
		{"darwin", "SSH_CONNECTION", ""},
		{"linux", "WAYLAND_DISPLAY", "wl-copy\nü"},
		{"linux", "DISPLAY", "xclip\nü"},
		{"linux", "WSL_DISTRO_NAME", "clip.exe\n\xfc\x00"},
		{"linux", "", ""},
	} {
		for _, name := range []string{"SSH_CONNECTION", "WAYLAND_DISPLAY", "DISPLAY", "WSL_DISTRO_NAME"} {
			t.Setenv(name, "")
		}
		if c.variable != "" {
			t.Setenv(c.variable, "set")
		}
		var got []byte
		if runClipboardProgram(clipboardPrograms(c.system), "ü") {
			got, _ = os.ReadFile(filepath.Join(folder, "clipboard"))
		}
		if string(got) != c.want {
			t.Errorf("%s with %s: the clipboard has %q, want %q", c.system, c.variable, got, c.want)
		}
	}
}
