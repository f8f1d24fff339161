package state

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"kdrill/node/kafka/settings"
)

// settingsWith are those of a server.properties with one more line.
func settingsWith(t *testing.T, property string) *settings.Settings {
	t.Helper()
	path := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(path, []byte("broker.id=1\nzookeeper.connect=h:1\nlog.dirs=/l\n"+property), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := settings.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// The key has two names; without one there are no tokens.
func TestTheKeyOfTokens(t *testing.T) {
	for property, want := range map[string]string{"delegation.token.secret.key=new": "new", "delegation.token.master.key=old": "old", "": ""} {
		made := NewTokens(nil, settingsWith(t, property).Values, nil, slog.New(slog.DiscardHandler))
		if (made != nil) != (want != "") || made != nil && (made.Key.Secret != want || made.Key.Lifetime != 86_400_000 || made.Key.MaxLifetime != 604_800_000) {
			t.Errorf("%q makes tokens %+v", property, made)
		}
	}
}
