package console

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/cmd/cli"
	"kdrill/tui"
)

func TestSettingsFile(t *testing.T) {
	tests := []struct {
		name, file string
		want       string // in the output, or in the error if the status is not 0
		status     int
	}{
		{"no file", "", "(does not exist yet)", 0},
		{"saved on Windows", "\xef\xbb\xbftheme: light\r\nmouse: yes\r\n", "theme      light", 0},
		{"only comments", "# theme: light\n", "refresh    1s", 0},
		{"misspelt name", "theem: light\n", "unknown setting theem: did you mean theme?", cli.ExitUsage},
		{"setting of another release", "sound: off\ntheme: light\n", `line 1: "sound" is ignored`, 0},
		{"wrong value", "theme: purple\n", "theme purple: must be a file, or one of dark, light", cli.ExitUsage},
		{"no unit", "refresh: 2\n", `"2" is not a duration: write one such as`, cli.ExitUsage},
		{"too often", "refresh: 10ms\n", "must be at least 100ms", cli.ExitUsage},
		{"no boolean", "mouse: perhaps\n", "mouse: must be true or false", cli.ExitUsage},
		{"newer file", "format: 99\ntheme: light\n", "newer version of kdrill", cli.ExitUsage},
		{"changed keys", "keys:\n  kill: ctrl+k\n  down: [n, ctrl+n]\n  new: j\n", "n ctrl+n down", 0},
		{"no keys", "keys:\n", "refresh    1s", 0},
		{"key of another action", "keys:\n  stop: f2\n  kill: n\n", "settings.yaml: line 3: kill: n is the key of new", cli.ExitUsage},
		{"one key twice", "keys:\n  stop: f2\n  kill: f2\n", "line 3: kill: f2 is also the key of stop, in line 2", cli.ExitUsage},
		{"fixed key", "keys:\n  kill: enter\n", "line 2: kill: enter is always the key of open", cli.ExitUsage},
		{"same key in another layout", "keys:\n  kill: т\n", "т is the key of new", cli.ExitUsage},
		{"one action twice", "keys:\n  kill: f2\n  kill: f3\n", "line 3: kill is already set in line 2", cli.ExitUsage},
		{"no key", "keys:\n  kill: Ctrl+Shift+K\n", `line 2: kill: "Ctrl+Shift+K" is not a key`, cli.ExitUsage},
		{"names on a keyboard", "keys:\n  kill: [F9, Ctrl+K, Alt-Ctrl-J, Shift+K]\n", "f9 ctrl+k ctrl+alt+j K", 0},
		{"name of a taken key", "keys:\n  kill: Enter\n", "enter is always the key of open", cli.ExitUsage},
		{"switched off", "keys:\n  kill: ~\n", "(no key)", 0},
		{"key of an action that is off", "keys:\n  kill: null\n  stop: K\n", "instead of X", 0},
		{"tilde in quotes", "keys:\n  kill: '~'\n", " ~ ", 0},
		{"null in a list", "keys:\n  kill: [f9, ~]\n", "put a sign in quotes", cli.ExitUsage},
		{"fixed key switched off", "keys:\n  open: ~\n", "open: its key enter cannot be switched off", cli.ExitUsage},
		{"sign without quotes", "keys:\n  kill: #\n", "line 2: kill: the key is missing; put a sign in quotes", cli.ExitUsage},
		{"misspelt action", "keys:\n  kil: f2\n", "line 2: unknown action kil: did you mean kill?", cli.ExitUsage},
		{"action of another release", "keys:\n  teleport: f2\n", `line 2: "teleport" is ignored`, 0},
		{"keys as a list", "keys: [K]\n", "line 1: keys: must have an indented line", cli.ExitUsage},
		{"no YAML", "theme: [\n", "settings.yaml: ", cli.ExitUsage},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			home := t.TempDir()
			t.Setenv("XDG_CONFIG_HOME", home)
			if tt.file != "" {
				path := filepath.Join(home, "kdrill", "settings.yaml")
				if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(path, []byte(tt.file), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var out, problem strings.Builder
			a := &cli.App{Streams: cli.Streams{Out: &out, Err: &problem}}
			root := cli.NewRoot(a)
			root.AddCommand(NewConfig(&a.Streams))
			root.SetArgs([]string{"config"})
			err := root.Execute()
			said := out.String() + problem.String()
			if err != nil {
				said = err.Error()
			}
			if _, usage := err.(cli.UsageError); usage != (tt.status == cli.ExitUsage) || !strings.Contains(said, tt.want) {
				t.Errorf("got %v\n%s\nwant %q", err, said, tt.want)
			}
		})
	}
}

// A flag on the command line is stronger than the file.
func TestFlagOverridesSettingsFile(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", home)
	if err := os.MkdirAll(filepath.Join(home, "kdrill"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(home, "kdrill", "settings.yaml"), []byte("theme: light\nrefresh: 3s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	flags := newConsoleFlags()
	if err := flags.Parse([]string{"--theme", "dark"}); err != nil {
		t.Fatal(err)
	}
	if _, err := applySettings(&cli.Streams{}, flags); err != nil {
		t.Fatal(err)
	}
	theme, refresh := flags.Lookup("theme").Value.String(), flags.Lookup("refresh").Value.String()
	if theme != "dark" || refresh != "3s" {
		t.Errorf("theme %s, refresh %s; want dark, 3s", theme, refresh)
	}
}

func TestFilesOfSettingsThatCannotBeReadAreReported(t *testing.T) {
	for _, name := range []string{"settings.yaml", "contexts.yaml", "layouts.json"} {
		t.Run(name, func(t *testing.T) {
			home := t.TempDir()
			t.Setenv("XDG_CONFIG_HOME", home)
			if err := os.Mkdir(filepath.Join(home, "kdrill"), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.Symlink("moved", filepath.Join(home, "kdrill", name)); err != nil {
				t.Fatal(err)
			}
			var cfg tui.Config
			restoreLayouts(&cfg, false)
			_, err := applySettings(&cli.Streams{}, newConsoleFlags())
			if said := fmt.Sprint(cfg.Notice, err); !strings.Contains(said, name+": it is a link to moved, which does not exist") {
				t.Errorf("the console says %q", said)
			}
		})
	}
}
