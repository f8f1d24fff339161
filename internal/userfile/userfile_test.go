package userfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func result(text []byte, err error) string {
	if err != nil {
		return err.Error()
	}
	return string(text)
}

func TestEncodings(t *testing.T) {
	t.Chdir(t.TempDir())
	const refused = ": the file is not UTF-8: save it in that encoding"
	const damaged = "read f: it begins as UTF-16, but is damaged: save it as UTF-8"
	for name, c := range map[string]struct{ file, text, read string }{
		"empty":                 {"", "", ""},
		"UTF-8":                 {"Nîmes \ufffd", "Nîmes \ufffd", "Nîmes \ufffd"},
		"UTF-8 with a mark":     {"\ufeffNîmes", "Nîmes", "Nîmes"},
		"UTF-16 of Windows":     {"\xff\xfe\xee\x00\x3d\xd8\x00\xde", "î😀", "î😀"},
		"UTF-16 of Java":        {"\xfe\xff\x00\xee", "î", "î"},
		"U+FFFD in UTF-16":      {"\xfe\xff\xff\xfd", "\ufffd", "\ufffd"},
		"only a mark":           {"\xff\xfe", "", ""},
		"UTF-16 that is cut":    {"\xff\xfea\x00b", damaged, damaged},
		"half of a pair":        {"\xff\xfe\x3d\xd8a\x00", damaged, damaged},
		"UTF-16 without a mark": {"a\x00", "f:1" + refused, "a\x00"},
		"Latin-1":               {"a\r\nb\r\nN\xeemes", "f:3" + refused, "a\r\nb\r\nN\xeemes"},
		"a key store":           {"\xfe\xed\xfe\xed\x00", "f:1" + refused, "\xfe\xed\xfe\xed\x00"},
	} {
		if err := os.WriteFile("f", []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		if text, read, raw := result(Text("f")), result(Read("f")), result(Bytes("f")); text != c.text || read != c.read || raw != c.file {
			t.Errorf("%s: Text %q, Read %q, Bytes %q", name, text, read, raw)
		}
	}
}

// endless is a stream without an end.
type endless struct{}

func (endless) Read(p []byte) (int, error) { return len(p), nil }

func TestLimit(t *testing.T) {
	if got := result(BytesFrom("input", endless{})); got != "read input: it is larger than 16 MB: check the name of the file" {
		t.Errorf("%.80s", got)
	}
	path := filepath.Join(t.TempDir(), "f")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for size, fits := range map[int64]bool{Limit: true, Limit + 1: false} {
		if err := os.Truncate(path, size); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(path); (err == nil) != fits {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}

func TestJSON(t *testing.T) {
	for text, want := range map[string]string{
		" {\"a\": 1}\n": " {\"a\": 1}\n",
		"/* a \"licence\n*/[\"x://y\\\"/*\"] // z": `["x://y\"/*"]`,
		"// one\r\n[1, /* two */ 2]":               "[1,   2]",
		"[1/**/2]":                                 "f:1: the file is not JSON",
		"/*\n\n*/{\"a\": 1,\n}":                    "f:4: the file is not JSON",
		"{}\n{}":                                   "f:2: the file is not JSON",
		"{} /* open":                               "f:1: the file is not JSON",
		"":                                         "f:1: the file is not JSON",
	} {
		if got := result(JSON("f", []byte(text))); got != want && !strings.HasPrefix(got, want+": ") {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestUTF16MayContainTheReplacementCharacter(t *testing.T) {
	for _, data := range []string{"\xff\xfea\x00\xfd\xff", "\xfe\xff\x00a\xff\xfd"} {
		if got, err := Unmark("file", []byte(data)); string(got) != "a\ufffd" || err != nil {
			t.Errorf("%q: got %q and %v", data, got, err)
		}
	}
}

func TestAHugeYAMLFileIsRefused(t *testing.T) {
	for size, want := range map[int]bool{YAMLLimit: false, YAMLLimit + 1: true} {
		if err := CheckYAMLSize("drill.yaml", make([]byte, size)); (err != nil) != want {
			t.Errorf("%d bytes: got %v, want a refusal: %t", size, err, want)
		}
	}
}
