package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kdrill/admin/listing"
)

func TestAMuteFileReportsItsUselessLines(t *testing.T) {
	for text, want := range map[string]string{
		"# accepted\n\nfragile:orders":                  "[fragile:orders] [] <nil>",
		"fragile:orders\nfrajile:orders":                ":2: no finding has this kind",
		"stuck:billing\nfull:orders":                    ":2: the line mutes nothing: the subject of full is a broker",
		strings.Repeat("fragile:a\n", maxSharedMutes+1): "has more than 1000 mutes",
	} {
		path := writeFile(t, filepath.Join(t.TempDir(), "mutes"), text)
		if got := fmt.Sprintln(ReadMuteFile(path)); !strings.Contains(got, want) {
			t.Errorf("%.40q: got %.200s, want %s", text, got, want)
		}
	}
}

func TestAWrongMuteFileMattersOnlyForAnOmission(t *testing.T) {
	gap := []listing.Omission{{Subject: listing.Configs, Reason: "denied"}}
	missing := filepath.Join(t.TempDir(), "missing")
	for name, test := range map[string]struct {
		file      string
		omissions []listing.Omission
		warns     bool
	}{
		"no file":     {"", gap, false},
		"no omission": {missing, nil, false},
		"both":        {missing, gap, true},
	} {
		a, warnings := computer{}.start(t, Brokers)
		t.Setenv(MuteFileVariable, test.file)
		if got := Unmuted(a, test.omissions); !slices.Equal(got, test.omissions) || (warnings.Len() > 0) != test.warns {
			t.Errorf("%s: got %v with the warning %q", name, got, warnings)
		}
	}
}

func TestAUserWithoutAHomeFolderHasNoMutes(t *testing.T) {
	a, warnings := computer{}.start(t, Brokers)
	t.Setenv("XDG_CONFIG_HOME", "")
	t.Setenv("HOME", "")
	if got := OwnMutes(a); got != nil || warnings.Len() > 0 {
		t.Errorf("got %q with the warning %q", got, warnings)
	}
}
