package cmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"kdrill/node/testkit/need"
)

// A publisher of kdrill gives the module the path of their repository. Users install it by that path or from an
// archive.
func TestInstallation(t *testing.T) {
	t.Parallel()
	need.Long(t, "building under another path")
	git := need.Program(t, "git", "git")
	const path, version = "github.com/somebody/kdrill", "v1.98.7"
	home := t.TempDir()
	clone, bin := filepath.Join(home, "kdrill"), filepath.Join(home, "bin")
	// The address behind the path leads to a local clone, so no request leaves this machine.
	config := fmt.Sprintf("[url %q]\n\tinsteadOf = https://%s\n[user]\n\tname = somebody\n\temail = somebody@example.com\n", "file://"+clone, path)
	if err := os.WriteFile(filepath.Join(home, ".gitconfig"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(dir, name string, args ...string) string {
		t.Helper()
		command := exec.CommandContext(t.Context(), name, args...)
		command.Dir = dir
		command.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+filepath.Join(home, ".gitconfig"), "GOBIN="+bin, "GOPRIVATE="+path)
		command.Env = append(command.Env, shared...)
		out, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
		}
		return string(out)
	}
	run("..", git, "clone", "-q", "--no-hardlinks", ".", clone)
	// A user without Go unpacks a release archive and installs it with the commands in its README.
	platform := runtime.GOOS + "/" + runtime.GOARCH
	run(clone, ".ci/release", "--archives-only", version, platform)
	name := fmt.Sprintf("kdrill-%s-%s", strings.TrimPrefix(version, "v"), strings.ReplaceAll(platform, "/", "-"))
	run(home, "tar", "-xzf", filepath.Join(clone, "dist", name+".tar.gz"))
	readme, err := os.ReadFile(filepath.Join(home, name, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	install, _, _ := strings.Cut(string(readme[strings.Index(string(readme), "    mkdir"):]), "\n\n")
	user := "export HOME=" + home + " PATH=/usr/bin:/bin; "
	run(filepath.Join(home, name), "sh", "-ec", user+install)
	for command, want := range map[string]string{
		"~/.local/bin/kdrill version":                                       version,
		"cat ~/.local/share/man/man1/kdrill.1":                              "kdrill",
		"cat ~/.local/share/doc/kdrill/docs/drills.md":                      "# Drills",
		"bash -n ~/.local/share/bash-completion/completions/kdrill && echo": "",
	} {
		if got := run(home, "sh", "-ec", user+command); !strings.Contains(got, want) {
			t.Errorf("%s: %.200q, want %s", command, got, want)
		}
	}
	// A user with Go installs the module from where it is published.
	run(clone, ".ci/module", path)
	run(clone, git, "commit", "-qam", "Publish")
	run(clone, git, "tag", version)
	run(home, "go", "install", path+"@"+version)
	if got := run(home, filepath.Join(bin, "kdrill"), "version"); !strings.Contains(got, version) {
		t.Errorf("the installed program prints %q", got)
	}
}
