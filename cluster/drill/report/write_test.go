package report

import (
	"path/filepath"
	"strings"
	"testing"

	"kdrill/cluster/drill/play"
	"kdrill/internal/plain"
)

func TestReportsHaveNoControlCharacters(t *testing.T) {
	const name = "billing\x1b]2;title\a\u009b2J\u202e\r"
	r := play.Run{Drill: name, Cluster: name, Problem: name, Cases: []play.Case{{Name: name, Why: []string{name}, Steps: []play.Step{{Text: name}}}}}
	for extension := range formats {
		text := written(t, r, extension)
		if got := text.String(); got != plain.Text(got) || !strings.Contains(got, "2;title") {
			t.Errorf("%s: %q", extension, got)
		}
	}
}

func TestAReportThatCannotBeWrittenSaysWhy(t *testing.T) {
	for name, want := range map[string]string{
		"report.pdf":         "the name must end in .html, .json, .md, .txt, .xml",
		"missing/report.txt": "the folder does not exist",
		"report.xml":         "a fault without a drill has no JUnit report",
	} {
		if err := (Report{}).Write(filepath.Join(t.TempDir(), name)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}
}
