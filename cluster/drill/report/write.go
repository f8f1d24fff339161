package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/cluster/drill/play"
	"kdrill/internal/document"
	"kdrill/internal/plain"
)

// Report is the result of a drill, of a fault or of a status.
type Report struct {
	Document document.Document
	// Run and Conclusion are for JSON and JUnit, which scripts read.
	Run        play.Run
	Conclusion string
}

// formats has the writers by file extension.
var formats = map[string]func(Report) (string, error){
	".txt":  func(r Report) (string, error) { return r.Document.Text(0), nil },
	".md":   func(r Report) (string, error) { return r.Document.Markdown(), nil },
	".html": func(r Report) (string, error) { return r.Document.HTML(), nil },
	".json": Report.JSON,
	".xml":  Report.JUnit,
}

// Check returns an error if no report can be written to such a file.
func Check(path string) error {
	if _, ok := formats[filepath.Ext(path)]; !ok {
		return fmt.Errorf("report %s: the name must end in %s", path, strings.Join(slices.Sorted(maps.Keys(formats)), ", "))
	}
	if _, err := os.Stat(filepath.Dir(path)); err != nil {
		return fmt.Errorf("report %s: the folder does not exist", path)
	}
	return nil
}

// Write writes the report to some files. Their extensions select the formats.
func (r Report) Write(paths ...string) (err error) {
	for _, path := range paths {
		err = errors.Join(err, r.write(path))
	}
	return err
}

func (r Report) write(path string) error {
	if err := Check(path); err != nil {
		return err
	}
	text, err := formats[filepath.Ext(path)](r)
	if err != nil {
		return err
	}
	return os.WriteFile(path, []byte(plain.Text(text)), 0o644) // reports quote client ids, group names and the output of programs
}

// JSON returns everything that is known about the run.
func (r Report) JSON() (string, error) {
	r.Run.Format = 1 // of the report, which scripts read: it does not follow the format of stored files
	text, err := json.MarshalIndent(struct {
		play.Run
		Conclusion string `json:"conclusion"`
	}{r.Run, r.Conclusion}, "", "  ")
	return string(plain.EscapeJSON(text)) + "\n", err
}

func title(c play.Case) string {
	if c.Round > 0 {
		return fmt.Sprintf("%s, round %d", c.Name, c.Round)
	}
	return c.Name
}
