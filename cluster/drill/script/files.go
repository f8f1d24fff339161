package script

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"kdrill/internal/userfile"
)

// inputFlags are the flags of [Operations] that name a file to read.
var inputFlags = []string{"--file", "--add-config-file"}

// find returns the path of a file that the drill names. One in the working directory comes first, and then one beside the drill.
func (r *reader) find(path string) string {
	beside := filepath.Join(r.folder, path)
	if path == "" || filepath.IsAbs(path) || exists(path) || !exists(beside) {
		return path
	}
	return beside
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// valueOf returns the value of a flag, and the word that ends with it. The index is -1 if the operation lacks the flag.
func (o Operation) valueOf(flag string) (value string, index int) {
	for i, word := range o {
		if value, hasValue := strings.CutPrefix(word, flag+"="); hasValue {
			return value, i
		}
		if word == flag && i+1 < len(o) {
			return o[i+1], i + 1
		}
	}
	return "", -1
}

// findInputs replaces the files of an operation with their paths.
func (r *reader) findInputs(n *yaml.Node, s *Step) {
	for _, flag := range inputFlags {
		switch path, i := s.Operation.valueOf(flag); {
		case path == "-":
			r.Wrong(n, "%s: a step has no standard input: name a file", s.Text)
		case i >= 0 && slices.ContainsFunc(r.saved, func(saved string) bool { return isSavedAs(path, saved) }):
			s.ReadsLaterFile = true
		case i >= 0:
			s.Operation[i] = strings.TrimSuffix(s.Operation[i], path) + r.find(path)
		}
	}
	if path, i := s.Operation.valueOf("--save"); i >= 0 {
		r.saved = append(r.saved, path)
	}
}

// isSavedAs reports whether topic move --save writes a file: the plan, or its way back, whose name begins like it.
func isSavedAs(path, plan string) bool {
	return strings.HasPrefix(filepath.Clean(path), strings.TrimSuffix(filepath.Clean(plan), filepath.Ext(plan)))
}

// CheckFiles returns an error if the file with a client's settings cannot be read. The commands check the files of operations.
func (d Drill) CheckFiles() error {
	for _, c := range d.Cases {
		for _, client := range c.Clients {
			if path := client.Settings[commandConfig]; path != "" {
				if _, err := userfile.Read(path); err != nil {
					return fmt.Errorf("%s: client %s: %s: %w", cmp.Or(d.File, d.Name), client.Name, commandConfig, err)
				}
			}
		}
	}
	return nil
}

// SkipMissingFiles exempts the missing files of operations from later checks, and returns a warning for each. A pipeline may write them
// just before it runs the drill.
func (d Drill) SkipMissingFiles() (warnings []string) {
	for _, c := range d.Cases {
		for i := range c.Steps {
			warnings = append(warnings, c.Steps[i].skipMissingFiles()...)
		}
	}
	slices.Sort(warnings)
	return slices.Compact(warnings)
}

func (s *Step) skipMissingFiles() (warnings []string) {
	for _, flag := range inputFlags {
		if path, _ := s.Operation.valueOf(flag); isMissing(path) && !s.ReadsLaterFile {
			warnings = append(warnings, MissingFile(path))
			s.ReadsLaterFile = true
		}
	}
	return warnings
}

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return path != "" && errors.Is(err, fs.ErrNotExist)
}

// MissingFile returns the warning for a file that does not exist yet.
func MissingFile(path string) string {
	return path + " does not exist yet: the drill cannot run without it"
}

const commandConfig = "command.config"
