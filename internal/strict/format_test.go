package strict

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestAFileOfANewerReleaseIsRefusedAsNewer(t *testing.T) {
	for text, want := range map[string]string{
		"name: a":                            "",
		"format: 1\nname: a":                 "",
		"name: a\nformat: 2\nunheard_of: {}": "f.yaml:2: a newer kdrill wrote this file, in format 2; this one reads format 1",
		"format: two\nname: a":               `f.yaml:1: format: "two" is not a positive number`,
		"format: 0\nname: a":                 `f.yaml:1: format: "0" is not a positive number`,
	} {
		name := ""
		parsed := Parse("f.yaml", []byte(text), "thing", "", func(r *Reader, n *yaml.Node) {
			r.Fields(n, "a thing", []Field{Key("name", func(n *yaml.Node) { name = r.Text(n, "name") })}, nil)
		})
		for _, err := range []error{parsed, Format("f.yaml", []byte(text))} {
			if want == "" && err != nil || want != "" && (err == nil || !strings.HasPrefix(err.Error(), want)) {
				t.Errorf("%q: %v, want %q", text, err, want)
			}
		}
		if want == "" && name != "a" {
			t.Errorf("%q: name %q", text, name)
		}
	}
}

func TestAHugeFileIsRefusedUnparsed(t *testing.T) {
	text := "name: " + strings.Repeat("a", 1<<20)
	err := Parse("f.yaml", []byte(text), "thing", "", func(*Reader, *yaml.Node) {})
	if want := "f.yaml: it is larger than 1 MB"; err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
