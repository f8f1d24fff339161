package contexts

import (
	"os"
	"path/filepath"
	"testing"

	"kdrill/internal/route"
)

func writeConfig(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestDestinationsOfFormat11MoveIntoTheirContexts(t *testing.T) {
	dir := t.TempDir()
	writeConfig(t, dir, fileName, "format: 2\ncontexts:\n  shop: {port-forward: kafka/shop}\n")
	writeConfig(t, dir, destinationsName, "contexts:\n  shop: {kubectl: {context: dev}, docker-context: ci}\n")
	want := Destination{Kube: route.Kube{Context: "dev"}, Docker: "ci"}

	for _, step := range []string{"before a change", "after it"} {
		f, err := Load(dir)
		if err != nil || f.Contexts["shop"].Destination != want {
			t.Fatalf("%s: got %+v: %v", step, f, err)
		}
		if err := f.Update(func() error { return nil }); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, destinationsName)); err == nil {
		t.Error("the old file is left")
	}
}

func TestLayoutsOfFormat11GetTodaysNames(t *testing.T) {
	dir := t.TempDir()
	writeConfig(t, dir, layoutsName, `{"format": 2, "layouts": [
		{"screen": "findings", "muted": ["skewed:broker-2", "skewed:broker-*", "skewed:*"]},
		{"screen": "nodes", "sort": ["-on disk"]},
		{"screen": "topics", "sort": ["-size"], "filter": "size"},
		{"screen": "topic", "sort": ["read by", "", "read by"]},
		{"screen": "group", "sort": ["end", "-reading"]}]}`)
	layouts := load(t, dir)
	for screen, want := range map[string]Layout{
		"findings": {Muted: []string{"full:broker-2", "full:broker-*", "skewed:*"}},
		"nodes":    {Sort: []string{"-size"}},
		"topics":   {Sort: []string{"-replica size"}, Filter: "size"},
		"topic":    {Sort: []string{"consumer", "", "read by"}},
		"group":    {Sort: []string{"end", "-read rate"}},
	} {
		if got := layouts.Of(Place{Screen: screen}); !got.Equal(want) {
			t.Errorf("%s: got %+v, want %+v", screen, got, want)
		}
	}
}
