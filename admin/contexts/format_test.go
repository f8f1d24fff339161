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

func TestFiltersOfFormat13KeepTheirMeaning(t *testing.T) {
	for old, want := range map[string]string{
		"orders":                    "orders",
		"!tmp part>3":               "!tmp partitions>3",
		"isr<2 replica >= 1 GB dlq": "dlq min isr<2 replica size>= 1 GB",
		"last write>2 days !read=0": "last write>2 days !read by=0",
		"!in sync":                  `!in\ sync`,
		"cats or dogs":              `cats\ or\ dogs`,
		"acks=1":                    `acks\=1`,
		"-f odq size>0":             "-f odq replica size>0",
		"a( b":                      "a( b",
	} {
		dir := t.TempDir()
		writeConfig(t, dir, layoutsName, `{"format": 13, "layouts": [
			{"screen": "topics", "filter": "`+old+`"}, {"screen": "records", "filter": "`+old+`"}]}`)
		layouts := load(t, dir)
		got, ofRecords := layouts.Of(Place{Screen: "topics"}), layouts.Of(Place{Screen: "records"})
		if got.Filter != want || ofRecords.Filter != old {
			t.Errorf("%s: got %q, want %q; the filter of records is %q", old, got.Filter, want, ofRecords.Filter)
		}
	}
}
