// Package strict reads YAML files that people write. It rejects unknown keys. The first mistake in a file is returned as an [Error] with file,
// line and the nearest valid word.
//
// [Parse] calls a function that reads the file with a [Reader], key by key, into its own values.
package strict

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"go.yaml.in/yaml/v3"

	"kdrill/internal/userfile"
	"kdrill/internal/yamltext"
)

// Error is a mistake in a file.
type Error struct {
	File string
	Line int
	Text string
}

func (e *Error) Error() string { return fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.Text) }

// Load returns the text of a file.
func Load(path string) ([]byte, error) { return userfile.Text(path) }

// Parse calls read with the root of the YAML in text. Errors name the file, the kind of thing that it describes, such as a drill, and, if it is
// empty, a hint for writing one.
func Parse(file string, text []byte, kind, hint string, read func(*Reader, *yaml.Node)) error {
	if err := userfile.CheckYAMLSize(file, text); err != nil {
		return err
	}
	if mistake := yamltext.Check(text); mistake != nil {
		return &Error{file, mistake.Line, mistake.Text}
	}
	r := &Reader{file: file}
	var root yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	if err := decoder.Decode(&root); err != nil {
		return r.syntax(text, err, hint)
	}
	var second yaml.Node
	if err := decoder.Decode(&second); err == nil {
		return &Error{file, second.Line, "a file describes one " + kind + ": remove the lines with ---"}
	} else if !errors.Is(err, io.EOF) {
		return r.syntax(text, err, hint)
	}
	if _, err := takeFormat(file, root.Content[0]); err != nil {
		return err
	}
	read(r, root.Content[0])
	if r.mistake != nil {
		return r.mistake
	}
	return nil
}
