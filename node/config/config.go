// Package config reads the configuration files of a node: Java property files such as server.properties and zoo.cfg.
//
// A node calls [Load] and reads each setting with a typed getter. Afterwards [File.Err] returns all wrong values
// together, each with file, line and key. [File.Unused] returns the keys that no getter read.
//
// A File belongs to one goroutine.
package config

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/properties"
	"kdrill/internal/userfile"
)

// File is a parsed configuration file with the positions of its values.
type File struct {
	path   string
	values map[string]string
	lines  map[string]int
	used   map[string]bool
	errs   []mistake

	// Repeated has a sentence for each setting that occurs more than once. As in Java, the last one applies.
	Repeated []string
}

// Error is a mistake in a configuration that the user has to correct. Its text has one line per mistake.
type Error struct{ error }

func (e *Error) Unwrap() error { return e.error }

// Errorf returns an [Error].
func Errorf(format string, args ...any) error { return &Error{fmt.Errorf(format, args...)} }

// mistake is an error at a line. Missing settings are sorted after the last line.
type mistake struct {
	line int
	error
}

// Entry is one setting in the file.
type Entry = properties.Entry

// Load reads a property file. The error names the file and, if possible, the line.
func Load(path string) (*File, error) {
	data, err := userfile.Bytes(path)
	if err != nil {
		return nil, Errorf("configuration: %w", err)
	}
	return Parse(path, data)
}

// Parse parses property data; path is only used in errors.
func Parse(path string, data []byte) (*File, error) {
	entries, err := properties.Parse(data)
	if err != nil {
		return nil, Errorf("%s: %w", path, err)
	}
	f := &File{path: path, values: map[string]string{}, lines: map[string]int{}, used: map[string]bool{}}
	for _, e := range entries {
		f.values[e.Key] = e.Value
		if before := f.lines[e.Key]; before != 0 {
			f.Repeated = append(f.Repeated, fmt.Sprintf("%s:%d: %s is set twice: this value replaces the one in line %d", path, e.Line, e.Key, before))
		}
		f.lines[e.Key] = e.Line
	}
	return f, nil
}

// Has reports whether the file contains key. The key stays unused.
func (f *File) Has(key string) bool { _, ok := f.values[key]; return ok }

// All returns all settings by key. They stay unused.
func (f *File) All() map[string]string { return maps.Clone(f.values) }

// String returns a setting, or fallback if it is not set.
func (f *File) String(key, fallback string) string {
	value, ok := f.take(key)
	if !ok {
		return fallback
	}
	return value
}

// List returns the items of a comma-separated setting without surrounding blanks.
func (f *File) List(key string, fallback ...string) []string {
	value, ok := f.take(key)
	if !ok {
		return fallback
	}
	return properties.List(value)
}

// Int returns a whole number from least to most, both included.
func (f *File) Int(key string, fallback, least, most int64) int64 {
	value, ok := f.take(key)
	if !ok {
		return fallback
	}
	n, err := strconv.ParseInt(value, 10, 64)
	switch {
	case err != nil:
		f.Reject(key, "%q is not a whole number", value)
	case n < least || n > most:
		f.Reject(key, "%d is not between %d and %d", n, least, most)
	default:
		return n
	}
	return fallback
}

// Float returns a number from least to most, both included.
func (f *File) Float(key string, fallback, least, most float64) float64 {
	value, ok := f.take(key)
	if !ok {
		return fallback
	}
	n, err := strconv.ParseFloat(value, 64)
	switch {
	case err != nil:
		f.Reject(key, "%q is not a number", value)
	case n < least || n > most:
		f.Reject(key, "%g is not between %g and %g", n, least, most)
	default:
		return n
	}
	return fallback
}

// Bool returns true or false, in any case.
func (f *File) Bool(key string, fallback bool) bool {
	value, ok := f.take(key)
	if !ok {
		return fallback
	}
	switch strings.ToLower(value) {
	case "true":
		return true
	case "false":
		return false
	}
	f.Reject(key, "%q is neither true nor false", value)
	return fallback
}

// Millis returns a duration, which the file contains in milliseconds.
func (f *File) Millis(key string, fallback time.Duration) time.Duration {
	most := int64(1<<63-1) / int64(time.Millisecond)
	return time.Duration(f.Int(key, fallback.Milliseconds(), 0, most)) * time.Millisecond
}

// OneOf returns a setting that must be one of the choices; the first is the default.
func (f *File) OneOf(key string, choices ...string) string {
	value, ok := f.take(key)
	if !ok {
		return choices[0]
	}
	if !slices.Contains(choices, value) {
		f.Reject(key, "%q is none of %s", value, strings.Join(choices, ", "))
		return choices[0]
	}
	return value
}

// Prefixed yields the settings whose key starts with prefix, in the order of the file, and marks them as used.
func (f *File) Prefixed(prefix string) iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		for _, e := range f.entries() {
			if !strings.HasPrefix(e.Key, prefix) {
				continue
			}
			f.used[e.Key] = true
			if !yield(e) {
				return
			}
		}
	}
}

// Reject records that the value of key is wrong. The text gives the reason.
func (f *File) Reject(key, format string, args ...any) {
	where := f.path
	if line := f.lines[key]; line > 0 {
		where += ":" + strconv.Itoa(line)
	}
	f.errs = append(f.errs, mistake{f.lines[key], fmt.Errorf("%s: %s: %s", where, key, fmt.Sprintf(format, args...))})
}

// Require records an error if the file lacks key.
func (f *File) Require(key string) {
	if !f.Has(key) {
		f.errs = append(f.errs, mistake{math.MaxInt, fmt.Errorf("%s: %s is missing", f.path, key)})
	}
}

// Err returns all mistakes in the file, one per line in the order of the file, or nil if there are none.
func (f *File) Err() error {
	if len(f.errs) == 0 {
		return nil
	}
	slices.SortStableFunc(f.errs, func(a, b mistake) int { return a.line - b.line })
	all := make([]error, len(f.errs))
	for i, m := range f.errs {
		all[i] = m.error
	}
	return &Error{errors.Join(all...)}
}

// Unused returns the settings that no getter has read, in the order of the file.
func (f *File) Unused() []Entry {
	return slices.DeleteFunc(f.entries(), func(e Entry) bool { return f.used[e.Key] })
}

func (f *File) entries() []Entry {
	entries := make([]Entry, 0, len(f.values))
	for key, value := range f.values {
		entries = append(entries, Entry{Key: key, Value: value, Line: f.lines[key]})
	}
	slices.SortFunc(entries, func(a, b Entry) int { return a.Line - b.Line })
	return entries
}

func (f *File) take(key string) (string, bool) {
	value, ok := f.values[key]
	f.used[key] = true
	return strings.TrimSpace(value), ok
}
