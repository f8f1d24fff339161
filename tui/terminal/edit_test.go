package terminal

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/admin/operate"
	"kdrill/tui/contract"
)

func TestTheEditorIsReadAsAShellReadsIt(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "my editors")
	if err := os.Mkdir(folder, 0o755); err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(folder, "it's one")
	if err := os.WriteFile(program, []byte("#!/bin/sh\nprintf '%s|' \"$@\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("VISUAL", "")
	t.Setenv("MINE", program)
	for _, c := range []struct{ editor, want string }{
		{`"` + program + `" --wait`, "--wait|a record.json|"},
		{`"$MINE" -c 'set ft=json' -n`, "-c|set ft=json|-n|a record.json|"},
	} {
		t.Setenv("EDITOR", c.editor)
		if out, err := editor("a record.json").CombinedOutput(); err != nil || string(out) != c.want {
			t.Errorf("%s: %v %q, want %q", c.editor, err, out, c.want)
		}
	}
}

func TestWhatComesBackFromTheEditor(t *testing.T) {
	path := filepath.Join(t.TempDir(), "record.json")
	for after, want := range map[string]string{
		`{"value":"a"}`:                  "Nothing was changed",
		`{"key":"k","value":{"n": [1]}}`: `{"n":[1]}`,
		`{"value":`:                      "Not written: unexpected end of JSON input. Your text is saved in " + path,
	} {
		if err := os.WriteFile(path, []byte(after), 0o600); err != nil {
			t.Fatal(err)
		}
		got := ""
		request := contract.EditRecord{Produce: operate.Produce{Topic: "orders"}}
		switch msg := readEdited(request, path, []byte(`{"value":"a"}`), nil).(type) {
		case Edited:
			got = string(msg.Record.Value)
		case contract.Planned:
			got = msg.Err.Error()
		}
		if _, err := os.Stat(path); !strings.HasPrefix(got, want) || (err == nil) != strings.HasPrefix(got, "Not written") {
			t.Errorf("%s: %s, %v", after, got, err)
		}
	}
	// An editor that fails leaves nothing behind, unless something was edited before.
	same := []byte(`{"value":"a"}`)
	for again, want := range map[bool]string{false: "Not written: exit status 1", true: "Not written: exit status 1. Your text is saved in " + path} {
		if err := os.WriteFile(path, same, 0o600); err != nil {
			t.Fatal(err)
		}
		got := readEdited(contract.EditRecord{Again: again}, path, same, errors.New("exit status 1")).(contract.Planned).Err.Error()
		if _, err := os.Stat(path); got != want || (err == nil) != again {
			t.Errorf("%s, %v", got, err)
		}
	}
	if err := os.WriteFile(path, same, 0o600); err != nil {
		t.Fatal(err)
	}
	if msg, ok := readEdited(contract.EditRecord{Again: true}, path, same, nil).(Edited); !ok || string(msg.Record.Value) != "a" {
		t.Errorf("what was edited before is lost: %+v", msg)
	}
}
