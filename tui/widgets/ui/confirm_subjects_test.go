package ui

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/tabular"
)

var shortName = regexp.MustCompile(`\S*…\S* *`)

// linesOf returns the lines of a question, without empty ones and its buttons. An ellipsis stands for a shortened name.
func linesOf(c *Confirm, width, height int) string {
	var lines []string
	for _, line := range c.Box(Area{Width: width, Height: height}).Lines {
		if text := strings.TrimRight(line.String(), " "); text != "" && !strings.Contains(text, "Cancel") {
			lines = append(lines, shortName.ReplaceAllString(text, "… "))
		}
	}
	return "\n" + strings.Join(lines, "\n")
}

func subjectsOf(columns []Column, result int, rows ...string) Subjects {
	s := Subjects{Columns: columns, Result: result}
	for _, row := range rows {
		var cells []Cell
		for text := range strings.SplitSeq(row, "|") {
			cells = append(cells, Cell{Text: text})
		}
		s.Rows = append(s.Rows, cells)
	}
	return s
}

func TestAValueOfASubjectIsNeverCut(t *testing.T) {
	titled := []Column{{Title: "topic", Kind: tabular.Name}, {Title: "size", Priority: 1}, {Title: "now"}, {Title: "then"}, {}}
	untitled := []Column{{Kind: tabular.Name}, {}, {Title: "now"}, {Title: "then"}, {}}
	const long = "shop.payments.settlements.europe"
	for name, test := range map[string]struct {
		subjects Subjects
		width    int
		want     string
	}{
		"room for all": {subjectsOf(titled, 3, "a|5 MB|1 h|2 h|", "b|1 MB||2 h|"), 80, `
  topic  size  now   then
  a      5 MB  1 h → 2 h
  b      1 MB        2 h`},
		"without titles": {subjectsOf(untitled, 3, "a||1|2|skips", "b||1|2|"), 80, `
  a  1 → 2  skips
  b  1 → 2`},
		"no former values": {subjectsOf(titled, 3, "a|||new|", "b|||new|"), 80, `
  topic  then
  a      new
  b      new`},
		"an optional column": {subjectsOf(titled, 3, "a|5,000,000,000 MB|10 hours|20 hours|", "b|1 MB|1 h|2 h|"), 44, `
  topic  now        then
  a      10 hours → 20 hours
  b      1 h      → 2 h`},
		"the only subject": {subjectsOf(titled, 3, "a|5,000,000,000 MB|10 hours|20 hours|"), 44, `
  a
    size  5,000,000,000 MB
    now   10 hours
    then  20 hours`},
		"a long name": {subjectsOf(titled, 3, long+"||10 hours|20 hours|", "b||1 h|2 h|"), 52, `
  topic                    now        then
  … 10 hours → 20 hours
  b                        1 h      → 2 h`},
		"a long value": {subjectsOf(titled, 3, "a||1 h|"+long+"|skips", "b|||2 h|"), 46, `
  a
    now   1 h
    then  shop.payments.settlements.euro
          pe
          skips
  b
    2 h`},
	} {
		if got := linesOf(&Confirm{Subjects: test.subjects}, test.width, 24); got != test.want {
			t.Errorf("%s: got%s\nwant%s", name, got, test.want)
		}
	}
}

func TestAWarningNamesAsManySubjectsAsFit(t *testing.T) {
	numbered := func(format string, n int) (names []string) {
		for i := range n {
			names = append(names, fmt.Sprintf(format, i))
		}
		return names
	}
	const long = "europe-billing-settlements-group-%d"
	for name, test := range map[string]struct {
		names    []string
		isListed bool
		width    int
		want     string
	}{
		"one": {numbered("g%d", 1), false, 60, `
! One is reading.`},
		"a few": {numbered("g%d", 3), false, 60, `
! 3 groups are reading: g0, g1 and g2`},
		"a few long ones": {numbered(long, 2), false, 60, `
! 2 groups are reading:
  europe-billing-settlements-group-0,
  europe-billing-settlements-group-1.`},
		"many": {numbered("group-%d", 6), false, 60, `
! 6 groups are reading: group-0, group-1 and 4 more
  6 groups are reading: group-0, group-1, group-2,
  group-3, group-4, group-5.`},
		"many, in the table": {numbered("group-%d", 6), true, 60, `
! 6 groups are reading: group-0, group-1 and 4 more
  group-0
  group-1
  group-2
  group-3
  group-4
  group-5`},
		"no room beside count": {numbered(long, 4), true, 44, `
! 4 groups are reading:
  … and 3 more
  europe-billing-settlements-group-0
  europe-billing-settlements-group-1
  europe-billing-settlements-group-2
  europe-billing-settlements-group-3`},
	} {
		c := &Confirm{Warnings: []Caution{{Text: "One is reading.", Kind: "groups are reading", Names: test.names}}}
		if test.isListed {
			c.Subjects = subjectsOf([]Column{{}}, 0, test.names...)
		}
		if got := linesOf(c, test.width, 24); got != test.want {
			t.Errorf("%s: got%s\nwant%s", name, got, test.want)
		}
	}
}

func TestAQuestionFollowsTheWidthOfTheTerminal(t *testing.T) {
	c := &Confirm{Warnings: []Caution{{Text: "This permanently deletes all records of the topic."}}}
	if narrow, wide := linesOf(c, 40, 24), linesOf(c, 80, 24); strings.Count(narrow, "\n") != 2 || strings.Count(wide, "\n") != 1 {
		t.Errorf("got%s\nand then%s", narrow, wide)
	}
}

func TestLettersScrollOnlyAQuestionWithoutAField(t *testing.T) {
	for typed, want := range map[string]string{"": "2-", "jk": "1-"} {
		c := crowdedQuestion(0, 30)
		c.Type = typed
		drawConfirm(c, 80, 24)
		c.Press(tea.KeyPressMsg{Code: 'j', Text: "j"})
		if screen := drawConfirm(c, 80, 24); !strings.Contains(screen, " "+want) || strings.Contains(screen, "Type") != (typed != "") {
			t.Errorf("with %q to type, want the rows from %s in\n%s", typed, want, screen)
		}
	}
}

func TestAQuestionShowsItsCommandAndItsOtherKey(t *testing.T) {
	c := &Confirm{Same: "kdrill kill", Choices: []Choice{{Name: "Kill"}}, Other: Key{Keys: "e", Hint: "options"}}
	c.PreferAction()
	if screen := drawConfirm(c, 80, 24); !regexp.MustCompile(`Kill.* kdrill kill(?s).*options`).MatchString(screen) {
		t.Errorf("want the command beside the buttons, and the other key, in\n%s", screen)
	}
}

func TestATreeIsSortedWithinItsBranches(t *testing.T) {
	table := NewTable(Column{Title: "name"})
	var rows []Row
	for _, id := range strings.Fields("a a1 a2 b b1 b2") {
		rows = append(rows, Row{ID: id, Depth: len(id) - 1, Cells: []Cell{{Text: id[len(id)-1:]}}})
	}
	table.SetRows(rows, time.Time{}, 10)
	table.SortAs("-name")
	if got := strings.Join(slices.Collect(table.Shown()), " "); got != "b b2 b1 a a2 a1" {
		t.Errorf("got %s", got)
	}
}
