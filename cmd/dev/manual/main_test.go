package main

import (
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/admin/records"
	"kdrill/cmd"
)

var (
	inline  = regexp.MustCompile("`(kdrill [^`]+)`")
	fenced  = regexp.MustCompile("(?s)```[a-z]+\n(.*?)```")
	alone   = regexp.MustCompile(`(?m)^(?:\$ | *)(kdrill \S.*)$`)
	ownLine = regexp.MustCompile(`kdrill [^|;)]*`)
	flagged = regexp.MustCompile(` --([a-z][a-z-]*)`)
)

// Command lines in help texts, README.md and docs name commands and flags that exist, also those that no test can play.
func TestCommandLinesExist(t *testing.T) {
	t.Parallel()
	root := cmd.Commands()
	root.InitDefaultCompletionCmd()
	texts := map[string]string{}
	var examples func(c *cobra.Command)
	examples = func(c *cobra.Command) {
		texts[c.CommandPath()] = block(c.Example)
		for _, below := range c.Commands() {
			examples(below)
		}
	}
	examples(root)
	files, _ := filepath.Glob("../../../docs/*.md")
	for _, path := range append(files, "../../../README.md") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		texts[path] = string(text)
	}
	for from, text := range texts {
		code := ""
		for _, b := range fenced.FindAllStringSubmatch(text, -1) {
			code += b[1]
		}
		for _, found := range append(inline.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1), alone.FindAllStringSubmatch(code, -1)...) {
			for _, line := range ownLine.FindAllString(found[1], -1) {
				line, _, _ = strings.Cut(line, " -- ") // another program follows
				if problem := wrong(root, strings.Fields(line)[1:], line); problem != "" {
					t.Errorf("%s: %s: %s", from, line, problem)
				}
			}
		}
	}
}

// wrong says what a command line names that does not exist, empty if nothing.
func wrong(root *cobra.Command, words []string, line string) string {
	if len(words) == 0 || words[0] == "COMMAND" {
		return ""
	}
	if _, port, err := net.SplitHostPort(words[0]); err == nil && port != "" { // kdrill HOST:PORT opens the console
		words = append([]string{"--bootstrap-server"}, words...)
	}
	c, _, err := root.Find(words)
	switch {
	case err != nil:
		return err.Error()
	case c == root && !strings.HasPrefix(words[0], "-"):
		return "there is no such command"
	}
	c.InitDefaultHelpFlag()
	for _, name := range flagged.FindAllStringSubmatch(line, -1) {
		if c.Flag(name[1]) == nil {
			return "there is no flag --" + name[1]
		}
	}
	return ""
}

// Others change help texts and keys: their pages have to follow.
func TestGeneratedPagesAreFresh(t *testing.T) {
	for name, text := range pages {
		if page, err := os.ReadFile(filepath.Join("../../../docs", name)); err != nil || string(page) != text() {
			t.Errorf("docs/%s is not what the code says: write it again with go run ./cmd/dev/manual -markdown docs", name)
		}
	}
}

func TestEachFieldOfJSONHasAMeaning(t *testing.T) {
	for line := range strings.Lines(fieldsPage()) {
		if strings.HasSuffix(line, "|  |\n") || regexp.MustCompile(`\[[A-Z]`).MatchString(line) {
			t.Errorf("this field needs a comment that a user can read: %s", line)
		}
	}
}

// A record writes its JSON by hand, so its tags do not show all fields.
func TestFieldsOfARecordAreListed(t *testing.T) {
	decoded := records.Decoded{JSON: []byte(`{}`), Schema: "orders"}
	record := records.Record{Key: []byte{0}, Value: []byte{0}, KeyAs: decoded, ValueAs: decoded, Headers: []records.Header{{Key: "source"}}}
	var printed map[string]any
	if err := json.Unmarshal(record.AppendJSON(nil), &printed); err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(fieldsPage(), "## `tail`")
	section, _, _ = strings.Cut(section, "\n## ")
	for name := range printed {
		if !strings.Contains(section, code("."+name)) {
			t.Errorf("docs/json.md lacks the field %s of tail", name)
		}
	}
}

func TestPromisedFieldsExist(t *testing.T) {
	for owner, names := range promised {
		for name := range strings.FieldsSeq(names) {
			if !slices.ContainsFunc(reflect.VisibleFields(owner), func(f reflect.StructField) bool { return f.Name == name }) {
				t.Errorf("%s has no field %s", owner, name)
			}
		}
	}
}
