package records

import (
	"strings"
	"testing"

	"kdrill/admin/records/filter"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func TestAnExcerptSurroundsTheFirstMatch(t *testing.T) {
	far := strings.Repeat("x", 2*mostInCell)
	for name, test := range map[string]struct{ filter, key, value, want string }{
		"in the value":    {"needle", "k", "a needle here", "a |needle| here"},
		"far inside":      {"needle", "k", far + "needle", "~" + far[:mostInCell] + "|needle|"},
		"also in the key": {"needle", "needle", "a needle here", ""},
		"an expression":   {`.a == "needle"`, "k", `{"a":"needle"}`, ""},
	} {
		filters, err := filter.Parse(test.filter)
		if err != nil {
			t.Fatal(err)
		}
		var parts []string
		for _, span := range findExcerpt(new(record(0, 0, test.key, test.value)), filters) {
			parts = append(parts, span.Text)
		}
		if got := strings.Join(parts, "|"); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAnExcerptReplacesOnlyARowThatHidesItsMatch(t *testing.T) {
	row := func(after string) ui.Line { return ui.Plain("a ").Add(themes.WarnBadge, "needle").Text(after) }
	for name, test := range map[string]struct {
		row          ui.Line
		width, field int
		want         bool
	}{
		"the match is in sight":    {row(" and much more text"), 10, 0, false},
		"it ends with the row":     {row(""), 8, 0, false},
		"it is cut":                {row(""), 7, 0, true},
		"the user chooses a field": {row(""), 7, 1, false},
	} {
		s := after("a /needle", found("a needle")).play(t)
		s.field = test.field
		if _, got := s.withMatch(s.rows[0], test.row, test.width); got != test.want {
			t.Errorf("%s: an excerpt: %t", name, got)
		}
	}
}

func TestTheCacheOfExcerptsIsLimited(t *testing.T) {
	s := entered("a /needle")
	for offset := range int64(mostCells + 10) {
		s.withMatch(new(record(0, offset, "k", "needle")), nil, 20)
	}
	if n := len(s.excerpts); n > mostCells+1 {
		t.Errorf("%d excerpts are kept, want at most %d", n, mostCells+1)
	}
}

func TestExcerptsDoNotStandBelowTheTitlesOfFields(t *testing.T) {
	value := `{"sum":3,"text":"` + strings.Repeat("filler ", 300) + `needle"}`
	screen := see(after("a /needle", found(value)).play(t), 100, 20)
	expectTexts(t, "the titles", lineWith(screen, " key "), "value", "!sum")
}
