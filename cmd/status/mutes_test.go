package status

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/cmd/cli"
)

func TestCommandsReportThatMutesCannotBeRead(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", home)
	if err := os.MkdirAll(filepath.Join(home, "kdrill", "layouts.json"), 0o700); err != nil {
		t.Fatal(err)
	}
	var problem strings.Builder
	cli.OwnMutes(&cli.App{Streams: cli.Streams{Err: &problem}})
	if !strings.Contains(problem.String(), "no finding is muted: "+home) {
		t.Errorf("the command says %q", problem.String())
	}
}

func TestAMuteFileMayHaveAnyLineEnds(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", "\r"} {
		path := filepath.Join(t.TempDir(), "mutes")
		text := strings.Join([]string{"# accepted", "fragile:a # scratch", "", "unknown:b", "unread:c"}, end)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		mutes, warnings, err := cli.ReadMuteFile(path)
		if err != nil || strings.Join(mutes, " ") != "fragile:a unknown:b unread:c" ||
			!strings.Contains(strings.Join(warnings, ""), ":4:") {
			t.Errorf("with %q: %q, %q, %v", end, mutes, warnings, err)
		}
	}
}

func TestOnlyAnUnmuteWithoutItsMuteIsUseless(t *testing.T) {
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	for isMute, want := range map[bool]bool{true: false, false: true} {
		var warning strings.Builder
		warnOfUselessChange(&cli.App{Streams: cli.Streams{Err: &warning}}, "fragile:orders", isMute)
		if strings.Contains(warning.String(), "changes nothing") != want {
			t.Errorf("a mute: %t; got %q", isMute, &warning)
		}
	}
}

func TestAnUnmuteOfASavedMuteHasNoWarning(t *testing.T) {
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	var warning strings.Builder
	a := &cli.App{Streams: cli.Streams{Err: &warning}, Connection: cli.Connection{Cluster: "shop"}}
	layouts, err := cli.LoadLayouts()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(layouts.Mute("shop", "fragile:orders", true), layouts.Save()); err != nil {
		t.Fatal(err)
	}
	if warnOfUselessChange(a, "fragile:orders", false); warning.Len() > 0 {
		t.Error(&warning)
	}
}
