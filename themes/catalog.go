package themes

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/internal/userfile"
)

//go:embed builtin/*.yaml
var builtin embed.FS

// largestFile is far above the size of a scheme, which is about 1 kB.
const largestFile = 64 << 10

var extensions = []string{".yaml", ".yml"}

// ErrMissing is the error for a theme that is neither built in nor a file.
var ErrMissing = errors.New("must be a file")

// Catalog finds themes by name.
type Catalog struct {
	Dir string // has the user's own themes; empty for none
}

func builtinNames() []string {
	files, _ := builtin.ReadDir("builtin") // it is embedded
	return appendNames([]string{Dark, Light, Plain}, files)
}

// Names returns the names of the built-in themes, then those of the user's.
func (c Catalog) Names() []string {
	files, _ := os.ReadDir(c.Dir) // the folder is optional
	return appendNames(builtinNames(), files)
}

func appendNames(names []string, files []fs.DirEntry) []string {
	for _, file := range files {
		extension := filepath.Ext(file.Name())
		name := strings.TrimSuffix(file.Name(), extension)
		if slices.Contains(extensions, extension) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// Load returns the theme with a name, or in a file.
func (c Catalog) Load(name string) (Theme, error) {
	if slices.Contains(append(builtinNames(), Basic, BasicLight), name) {
		return New(name), nil
	}
	for _, path := range c.paths(name) {
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		if info.Size() > largestFile {
			return Theme{}, fmt.Errorf("theme %s: it is larger than %d kB: check the name of the file", path, largestFile>>10)
		}
		return readFile(name, path)
	}
	return Theme{}, fmt.Errorf("theme %s: %w, or one of %s", name, ErrMissing, strings.Join(builtinNames(), ", "))
}

// LastingName returns a name that selects the same theme from any working directory.
func (c Catalog) LastingName(name string) string {
	if _, err := os.Stat(name); err != nil || slices.Contains(c.Names(), name) {
		return name
	}
	path, err := filepath.Abs(name)
	if err != nil {
		return name
	}
	return path
}

// paths returns the files that a name may stand for.
func (c Catalog) paths(name string) (paths []string) {
	if home, err := os.UserHomeDir(); err == nil && strings.HasPrefix(name, "~/") {
		return []string{filepath.Join(home, name[1:])}
	}
	if c.Dir == "" || name != filepath.Base(name) {
		return []string{name}
	}
	for _, extension := range extensions {
		paths = append(paths, filepath.Join(c.Dir, name+extension))
	}
	return append(paths, name, filepath.Join(c.Dir, name))
}

func readFile(name, path string) (Theme, error) {
	data, err := userfile.YAML(path)
	if err != nil {
		return Theme{}, fmt.Errorf("theme %w", err)
	}
	theme, err := Parse(name, data)
	if err != nil {
		return Theme{}, fmt.Errorf("theme %s: %w", path, err)
	}
	return theme, nil
}
