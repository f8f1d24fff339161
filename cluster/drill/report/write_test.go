package report

import (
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
