// Package krb5conf reads krb5.conf as MIT's Kerberos does, for the library gokrb5. That library's own parser knows no
// includes, no second file and no nested blocks, and it rejects values that are newer than itself.
//
// [Load] turns the files into a [Profile], a list of settings in the order of their precedence. [Profile.Config] converts
// the settings that a client needs. A Profile does not change after Load.
package krb5conf

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/userfile"
)

// Profile has the settings of all files. For a setting with one value, the first one applies.
type Profile struct {
	settings []setting
	final    [][]string // sections and blocks that later files must not extend
	files    int
}

// setting is a value with the names of its section, its blocks and itself.
type setting struct {
	path  []string
	value string
}

// mostFiles ends includes that form a cycle.
const mostFiles = 200

// Paths returns the files of KRB5_CONFIG, or the default.
func Paths() []string {
	return filepath.SplitList(cmp.Or(os.Getenv("KRB5_CONFIG"), "/etc/krb5.conf"))
}

// Load reads files with their includes. It skips missing files, but one must exist unless the path is the default.
func Load(paths []string) (*Profile, error) {
	p := &Profile{}
	for _, path := range paths {
		info, err := os.Stat(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		closed := slices.Clone(p.final)
		if err == nil && info.IsDir() {
			err = p.readFolder(path, closed)
		} else {
			err = p.readFile(path, closed)
		}
		if err != nil {
			return nil, err
		}
	}
	if p.files == 0 && !slices.Equal(paths, []string{"/etc/krb5.conf"}) {
		return nil, fmt.Errorf("KRB5_CONFIG names no file that exists: %s", strings.Join(paths, ", "))
	}
	return p, nil
}

// includedName matches the files that includedir reads, which leaves out the backups of editors and package managers.
var includedName = lazy.Regexp(`^([A-Za-z0-9_-]+|[^.].*\.conf)$`)

func (p *Profile) readFolder(folder string, closed [][]string) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.IsDir() || !includedName().MatchString(entry.Name()) {
			continue
		}
		if err := p.readFile(filepath.Join(folder, entry.Name()), closed); err != nil {
			return err
		}
	}
	return nil
}

func (p *Profile) readFile(path string, closed [][]string) error {
	p.files++
	if p.files > mostFiles {
		return errTooMany
	}
	text, err := userfile.Bytes(path)
	if err != nil {
		return err
	}
	return p.parse(path, string(text), closed)
}

var errTooMany = fmt.Errorf("krb5.conf includes more than %d files: check whether a file includes itself", mostFiles)

func (p *Profile) parse(path, text string, closed [][]string) error {
	state := parser{profile: p, closed: closed}
	for i, line := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		err := state.readLine(strings.TrimSpace(line))
		if errors.Is(err, errTooMany) {
			return err
		}
		if err != nil {
			return fmt.Errorf("%s:%d: %w", path, i+1, err)
		}
	}
	return nil
}

// parser is the state within one file.
type parser struct {
	profile *Profile
	closed  [][]string // what earlier files have marked as final
	path    []string   // the open section and blocks
	lastKey string     // a key without a value, whose block may begin in the next line
}

var include = lazy.Regexp(`^(include|includedir)\s+([^=\s].*)$`)

func (s *parser) readLine(line string) error {
	if found := include().FindStringSubmatch(line); found != nil {
		return s.include(found[1], found[2])
	}
	switch {
	case line == "" || line[0] == '#' || line[0] == ';':
	case line[0] == '[':
		name, rest, found := strings.Cut(line[1:], "]")
		if !found {
			return errors.New("a ] is missing")
		}
		s.path = []string{name}
		s.markFinal(rest)
	case len(s.path) == 0: // text before the first section is a comment
	case line[0] == '{' && s.lastKey != "":
		s.path = append(s.path, s.lastKey)
		s.lastKey = ""
	case line[0] == '}':
		if len(s.path) == 1 {
			return errors.New("this } closes no block")
		}
		s.markFinal(line[1:])
		s.path = s.path[:len(s.path)-1]
	default:
		return s.readSetting(line)
	}
	return nil
}

// include reads a file or a folder. It skips a missing folder, as happens when only krb5.conf is copied into a container.
func (s *parser) include(directive, path string) error {
	if directive == "include" {
		return s.profile.readFile(path, s.closed)
	}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return s.profile.readFolder(path, s.closed)
}

func (s *parser) markFinal(rest string) {
	if strings.HasPrefix(rest, "*") {
		s.profile.final = append(s.profile.final, slices.Clone(s.path))
	}
}

var trailingComment = lazy.Regexp(`\s*[#;].*`)

func (s *parser) readSetting(line string) error {
	key, value, found := strings.Cut(line, "=")
	if !found {
		return errors.New("the line must be NAME = VALUE")
	}
	key = strings.TrimRight(key, "* \t")
	value = strings.TrimSpace(value)
	if quoted, err := strconv.QuotedPrefix(value); err == nil && quoted[0] == '"' {
		value, _ = strconv.Unquote(quoted)
	} else {
		value = trailingComment().ReplaceAllString(value, "")
	}
	path := append(slices.Clone(s.path), key)
	isClosed := slices.ContainsFunc(s.closed, func(final []string) bool { return hasPrefix(path, final) })
	switch {
	case value == "":
		s.lastKey = key
	case value == "{":
		s.path = path
	case !isClosed:
		s.profile.settings = append(s.profile.settings, setting{path, value})
	}
	return nil
}

func hasPrefix(path, prefix []string) bool {
	return len(path) >= len(prefix) && slices.Equal(path[:len(prefix)], prefix)
}
