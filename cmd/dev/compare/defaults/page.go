package main

import (
	_ "embed"
	"fmt"
	"strings"
)

//go:embed page.md
var pageText string

// page returns the page of the manual. It leaves out members whose version was not measured.
func (all results) page() string {
	var rows strings.Builder
	for _, m := range members {
		defaults := all[m.name+", defaults"]
		if defaults.Version != m.version {
			continue
		}
		safe := "-"
		if r := all[m.name+", safe"]; r.Version == m.version {
			safe = m.safe + ": **" + r.String() + "**"
		}
		docs := m.docs
		if len(defaults.Findings) == 0 {
			docs = "-"
		}
		fmt.Fprintf(&rows, "| %s %s | %s | %s | %s |\n", m.name, m.version, defaults, safe, docs)
	}
	return strings.Replace(pageText, "ROWS\n", rows.String(), 1)
}

// String returns the findings, or else the number of cases that held.
func (r result) String() string {
	var parts []string
	for _, f := range r.Findings {
		what := f.Kind
		if f.Kind == "lost" {
			what = fmt.Sprint("lost ", f.Records)
		}
		parts = append(parts, fmt.Sprintf("%s in `%s`", what, f.Case))
	}
	if len(parts) > 0 {
		return strings.Join(parts, ", ")
	}
	return fmt.Sprintf("passed all %d cases with a verdict", r.Held)
}
