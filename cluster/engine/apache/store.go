package apache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"kdrill/internal/strict"
	"kdrill/internal/yamltext"
)

// Store keeps the distributions of a user. Each has a folder with its name, which contains entry.yaml and, for an unpacked archive, kafka/.
type Store struct{ dir string }

// NewStore returns the store in a folder, which need not exist.
func NewStore(dir string) Store { return Store{dir: dir} }

const (
	entryFile = "entry.yaml"
	unpackDir = "kafka"
)

// Add adds the Kafka in a folder or in an archive. If sha512 is not empty, the archive must have that sum.
func (s Store) Add(source, sha512 string) (Distribution, error) {
	info, err := os.Stat(source)
	if errors.Is(err, fs.ErrNotExist) {
		return Distribution{}, fmt.Errorf("%s does not exist: download Kafka from kafka.apache.org/downloads and name the archive or its folder", source)
	}
	if err != nil {
		return Distribution{}, err
	}
	if info.IsDir() && sha512 != "" {
		return Distribution{}, fmt.Errorf("--sha512 is for archives, but %s is a folder", source)
	}
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return Distribution{}, err
	}
	draft, err := os.MkdirTemp(s.dir, ".adding-")
	if err != nil {
		return Distribution{}, err
	}
	defer os.RemoveAll(draft)
	var d Distribution
	if info.IsDir() {
		d, err = Inspect(source)
	} else {
		d, err = openArchive(source, sha512, filepath.Join(draft, unpackDir))
	}
	if err != nil {
		return Distribution{}, err
	}
	if have, err := s.Get(d.Name); err == nil {
		return have, fmt.Errorf("%s %w, in %s: run kdrill engine remove %s first", d.Name, ErrExists, have.Folder, d.Name)
	}
	entry, err := yaml.Marshal(d)
	if err != nil {
		return Distribution{}, err
	}
	if err := os.WriteFile(filepath.Join(draft, entryFile), entry, 0o644); err != nil {
		return Distribution{}, err
	}
	folder := filepath.Join(s.dir, d.Name)
	if err := errors.Join(os.RemoveAll(folder), os.Chmod(draft, 0o755), os.Rename(draft, folder)); err != nil {
		return Distribution{}, err
	}
	return s.Get(d.Name)
}

func openArchive(archive, sha512, folder string) (Distribution, error) {
	sum, err := checkSum(archive, sha512)
	if err != nil {
		return Distribution{}, err
	}
	if err := os.Mkdir(folder, 0o755); err != nil {
		return Distribution{}, err
	}
	if err := unpack(archive, folder); err != nil {
		return Distribution{}, err
	}
	if folder, err = filepath.Abs(folder); err != nil {
		return Distribution{}, err
	}
	d, err := inspectAs(folder, archive)
	if err != nil {
		return d, err
	}
	d.Unpacked, d.SHA512 = true, sum
	return d, nil
}

// Get inspects a distribution on disk and returns it.
func (s Store) Get(name string) (Distribution, error) {
	folder := filepath.Join(s.dir, name)
	data, err := os.ReadFile(filepath.Join(folder, entryFile))
	if errors.Is(err, fs.ErrNotExist) {
		return Distribution{}, fmt.Errorf("no engine %s: kdrill engine list shows all engines, kdrill engine add FOLDER|ARCHIVE adds one", name)
	}
	if err != nil {
		return Distribution{}, err
	}
	if err := strict.Format(filepath.Join(folder, entryFile), data); err != nil {
		return Distribution{}, err
	}
	if mistake := yamltext.Check(data); mistake != nil {
		return Distribution{}, fmt.Errorf("%s: %w", filepath.Join(folder, entryFile), mistake)
	}
	var entry Distribution
	if err := yaml.Unmarshal(data, &entry); err != nil {
		return Distribution{}, fmt.Errorf("%s: %w", filepath.Join(folder, entryFile), err)
	}
	if entry.Unpacked {
		entry.Folder = filepath.Join(folder, unpackDir)
	}
	d, err := Inspect(entry.Folder)
	if err == nil && d.Version != entry.Version {
		err = fmt.Errorf("%s now contains Kafka %s", entry.Folder, d.Version)
	}
	d.Name, d.Folder, d.Unpacked, d.SHA512 = name, entry.Folder, entry.Unpacked, entry.SHA512
	if err != nil {
		return d, fmt.Errorf("engine %s: %w (kdrill engine remove %s, then add it again)", name, err, name)
	}
	return d, nil
}

// Names lists the distributions, the newest Kafka first.
func (s Store) Names() ([]string, error) {
	entries, err := os.ReadDir(s.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var found []string
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), "apache-") {
			found = append(found, e.Name())
		}
	}
	slices.SortFunc(found, func(a, b string) int {
		return compareVersions(strings.TrimPrefix(b, "apache-"), strings.TrimPrefix(a, "apache-"))
	})
	return found, err
}

// Newest returns the newest distribution that supports a mode.
func (s Store) Newest(mode string) (Distribution, error) {
	all, err := s.Names()
	if err != nil {
		return Distribution{}, err
	}
	if len(all) == 0 {
		return Distribution{}, errors.New("no Apache Kafka has been added: download one from kafka.apache.org/downloads, then run kdrill engine add FOLDER|ARCHIVE")
	}
	var problems error
	for _, name := range all {
		d, err := s.Get(name)
		if err == nil {
			err = d.Supports(mode)
		}
		if err == nil {
			return d, nil
		}
		problems = errors.Join(problems, err)
	}
	return Distribution{}, problems
}

// Remove removes a distribution from the store, and deletes the folder of an unpacked archive.
func (s Store) Remove(name string) error {
	if _, err := os.Stat(filepath.Join(s.dir, name, entryFile)); err != nil || !strings.HasPrefix(name, "apache-") {
		return fmt.Errorf("%w %s: kdrill engine list shows all engines", ErrNoEngine, name)
	}
	return os.RemoveAll(filepath.Join(s.dir, name))
}

// ErrExists is the error for an engine that was added before. [Store.Add] returns that engine with it.
var ErrExists = errors.New("exists already")

// ErrNoEngine is the error for the removal of an engine that does not exist.
var ErrNoEngine = errors.New("no engine")
