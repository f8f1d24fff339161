package fidelity

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"kdrill/internal/atomicfile"
	"kdrill/internal/stored"
	"kdrill/node/kafka/weakness"
)

// Record is what a copy stores about its original. It has no address, record or secret.
type Record struct {
	Format      int          `json:"format"`
	Differences []Difference `json:"differences"`
	Quorum      Quorum       `json:"quorum"`
	Original    Original     `json:"original"`

	Shared map[string]string `json:"shared,omitempty"` // the portable settings of all its brokers, which a restart with a change takes over
}

func recordPath(clusterDir string) string {
	return filepath.Join(clusterDir, weakness.Folder, "original.json")
}

// Write stores the record in the folder of a cluster.
func (r Record) Write(clusterDir string) error {
	r.Format = stored.Format
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(recordPath(clusterDir)), 0o700); err != nil {
		return err
	}
	return atomicfile.Write(recordPath(clusterDir), data, 0o600, true)
}

// Read returns the record of a copy. If it has none, that is its only difference.
func Read(clusterDir string) (*Record, error) {
	path := recordPath(clusterDir)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return &Record{Differences: []Difference{whyUnrecorded(clusterDir)}}, nil
	}
	if err != nil {
		return nil, err
	}
	r := new(Record)
	switch err := stored.DecodeJSON(data, r); {
	case stored.IsNewer(err):
		return nil, fmt.Errorf("%s: %w", path, err)
	case err != nil:
		return nil, fmt.Errorf("%s is damaged (%w): start a new copy", path, err)
	}
	return r, nil
}

// NotesFile has the [Record.Notes], one in a line. Every release writes it last, so a copy without it is incomplete.
const NotesFile = "copy.txt"

func whyUnrecorded(clusterDir string) Difference {
	const remedy = "Start a new copy."
	if _, err := os.Stat(filepath.Join(clusterDir, NotesFile)); err != nil {
		return Difference{Kind: IncompleteCopy, Text: "This copy is incomplete, so it may lack weaknesses of the original.", Remedy: remedy}
	}
	return Difference{
		Kind: OlderCopy, Text: "This copy is from an older release, so it may lack weaknesses of the original.", Remedy: remedy,
		Assumption: "the original has no weakness that this copy of an older release lacks",
	}
}

// Notes returns the differences as sentences: first the [Record.Warnings], then the weaknesses of the original and short timeouts.
func (r *Record) Notes() (notes []string) {
	warnings := r.Warnings()
	var others []string
	for _, d := range warnings {
		notes = append(notes, d.Warning())
	}
	for _, d := range r.Differences {
		switch {
		case slices.ContainsFunc(warnings, func(w Difference) bool { return w.Text == d.Text }):
		case d.Kind == CopiedWeakness, d.Kind == ShortTimeouts:
			notes = append(notes, d.String())
		default:
			others = append(others, d.String())
		}
	}
	return append(notes, others...)
}

// Warning returns the line for one of the [Record.Warnings].
func (d Difference) Warning() string { return fmt.Sprintf("Can hide a failure (%s): %s", d.Kind, d) }
