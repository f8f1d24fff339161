package report

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
	"kdrill/internal/plain"
)

// formats returns the report formats by file extension.
func formats(chart Chart) map[string]func(io.Writer, play.Run) error {
	page := func(w io.Writer, r play.Run) error { return HTML(w, r, chart) }
	return map[string]func(io.Writer, play.Run) error{".md": Markdown, ".xml": JUnit, ".json": JSON, ".html": page, ".txt": Text}
}

// Check returns an error if no report can be written to such a file.
func Check(path string) error {
	if _, ok := formats(nil)[filepath.Ext(path)]; !ok {
		return fmt.Errorf("report %s: the name must end in %s", path, strings.Join(slices.Sorted(maps.Keys(formats(nil))), ", "))
	}
	if _, err := os.Stat(filepath.Dir(path)); err != nil {
		return fmt.Errorf("report %s: the folder does not exist", path)
	}
	return nil
}

// Write writes a report. The file extension selects the format.
func Write(path string, r play.Run, chart Chart) error {
	if err := Check(path); err != nil {
		return err
	}
	var text bytes.Buffer
	if err := formats(chart)[filepath.Ext(path)](&text, r); err != nil {
		return err
	}
	return os.WriteFile(path, text.Bytes(), 0o644)
}

// JSON writes everything that is known about a run.
func JSON(w io.Writer, r play.Run) error {
	r.Format = 1 // of the report, which scripts read: it does not follow the format of stored files
	text, err := json.MarshalIndent(struct {
		play.Run
		Conclusion string `json:"conclusion"`
	}{r, Conclusion(r)}, "", "  ")
	if err != nil {
		return err
	}
	return emit(w, append(plain.EscapeJSON(text), '\n'))
}

// emit writes a finished report without control characters. Reports quote client ids, group names and the output of programs.
func emit(w io.Writer, text []byte) error {
	_, err := io.WriteString(w, plain.Text(string(text)))
	return err
}

// Markdown writes the table, and the problems and events of each case.
func Markdown(w io.Writer, r play.Run) error {
	var b bytes.Buffer
	fmt.Fprintf(&b, "# %s\n\n**%s**\n\n%s\n\n%s.\n", cell(Heading(r)), cell(Conclusion(r)), cell(Headline(r)), cell(Place(r)))
	if clients := Clients(r); clients != "" {
		fmt.Fprintf(&b, "%s\n", clients)
	}
	for _, remark := range r.Remarks {
		fmt.Fprintf(&b, "\n%s\n", cell(remark))
	}
	if r.Problem != "" {
		fmt.Fprintf(&b, "\nIt ended early: %s\n", cell(r.Problem))
	}
	for _, line := range Unchecked(r) {
		fmt.Fprintf(&b, "\n%s\n", cell(line))
	}
	rows := Table(r, nil)
	if r.Drill != "" {
		fmt.Fprintf(&b, "\n| case | verdict | %s |\n|---|---|%s\n", heads(r), strings.Repeat("--:|", len(Columns(r))))
		for _, row := range rows {
			fmt.Fprintf(&b, "| %s | %s | %s |\n", cell(row.Case), row.Verdict, strings.Join(row.Figures(Columns(r)...), " | "))
		}
	}
	for _, row := range rows {
		for _, why := range row.Why {
			fmt.Fprintf(&b, "\n- **%s**: %s", cell(row.Case), cell(why))
		}
		for _, line := range row.Clients {
			fmt.Fprintf(&b, "\n- %s: %s", cell(row.Case), cell(line))
		}
	}
	for _, c := range r.Cases {
		if r.Drill != "" {
			fmt.Fprintf(&b, "\n\n## %s\n", cell(title(c)))
			for _, answer := range Answers(c) {
				fmt.Fprintf(&b, "\n%s\n", cell(answer))
			}
			if effects := Effects([]play.Case{c}); effects != "" {
				fmt.Fprintf(&b, "\n%s.\n", cell(capital(effects)))
			}
		}
		if all := Promises(r, c.Name); len(all) > 0 && c.Round <= 1 {
			b.WriteString("\n| promise | promised | measured | |\n|---|--:|--:|---|\n")
			for _, k := range all {
				fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", k.What, k.Promised, k.Measured, k.Outcome)
			}
		}
		for _, line := range Stalls(c) {
			fmt.Fprintf(&b, "\n- %s", cell(line))
		}
		if evidence := Evidence(c); evidence != "" {
			fmt.Fprintf(&b, "\n\n%s", cell(evidence))
		}
		text := strings.Join(Timeline(c), "\n")
		fmt.Fprintf(&b, "\n\n%s\n%s\n%[1]s", fence(text), text)
	}
	for _, s := range sectionsOf(r) {
		fmt.Fprintf(&b, "\n\n## %s\n", s.Title)
		for _, line := range s.Lines {
			fmt.Fprintf(&b, "\n- %s", cell(line))
		}
	}
	b.WriteByte('\n')
	return emit(w, b.Bytes())
}

// Place returns where and when a run took place.
func Place(r play.Run) string {
	text := "Played on "
	if r.Drill == "" {
		text = "Cluster "
	}
	text += r.Cluster + ", " + r.Began.Format("2 January 2006, 15:04")
	if r.Setup != "" {
		return text + r.Began.Format(" MST. ") + r.Setup
	}
	if r.IsStatus || len(r.Sections) > 0 {
		text += r.Began.Format(" MST (-07:00)")
	}
	return text
}

func heads(r play.Run) string {
	var all []string
	for _, m := range Columns(r) {
		all = append(all, m.Name())
	}
	return strings.Join(all, " | ")
}

// markup matches characters that have a meaning in Markdown.
var markup = regexp.MustCompile("[\\\\`*_\\[\\]<>|~&$#]")

// cell escapes a text, so that Markdown shows it unchanged in one line.
func cell(text string) string {
	return markup.ReplaceAllString(strings.Join(strings.Fields(text), " "), `\$0`)
}

// fence returns the delimiter for a block of text: more backticks than the text has in a row.
func fence(text string) string {
	line := "```"
	for strings.Contains(text, line) {
		line += "`"
	}
	return line
}

func title(c play.Case) string {
	if c.Round > 0 {
		return fmt.Sprintf("%s, round %d", c.Name, c.Round)
	}
	return c.Name
}

type suite struct {
	XMLName xml.Name `xml:"testsuite"`
	Name    string   `xml:"name,attr"`
	Tests   int      `xml:"tests,attr"`
	Broken  int      `xml:"failures,attr"`
	Unclear int      `xml:"errors,attr"`
	Time    string   `xml:"time,attr"`
	At      string   `xml:"timestamp,attr"`
	Setup   *setup   `xml:"properties,omitempty"`
	Cases   []test   `xml:"testcase"`
	Out     string   `xml:"system-out,omitempty"`
}

type setup struct {
	Properties []property `xml:"property"`
}

type property struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

type test struct {
	Name    string `xml:"name,attr"`
	Class   string `xml:"classname,attr"`
	Time    string `xml:"time,attr"`
	Broken  *fault `xml:"failure,omitempty"`
	Unclear *fault `xml:"error,omitempty"`
	Skipped *fault `xml:"skipped,omitempty"`
	Out     string `xml:"system-out"`
}

// fault has its reason twice, because some readers of JUnit files show the attribute, and others the text.
type fault struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

func because(why string) *fault { return &fault{why, why} }

// summary returns the effects of a case, its promises and the reasons for long stalls, each in a line.
func summary(r play.Run, c play.Case) (lines []string) {
	lines = Answers(c)
	if effects := Effects([]play.Case{c}); effects != "" {
		lines = append(lines, capital(effects)+".")
	}
	for _, k := range Promises(r, c.Name) {
		lines = append(lines, k.String())
	}
	if evidence := Evidence(c); evidence != "" {
		lines = append(lines, evidence)
	}
	return append(lines, Stalls(c)...)
}

// JUnit writes a test for each case. An inconclusive case is an error, so that no build passes with it.
func JUnit(w io.Writer, r play.Run) error {
	if r.Drill == "" {
		return errors.New("a fault without a drill has no JUnit report, because it is no test: choose .html, .md, .txt or .json")
	}
	s := suite{Name: "drill " + r.Drill, Time: seconds(r.Began, r.Ended), At: r.Began.UTC().Format("2006-01-02T15:04:05")}
	for _, c := range r.Cases {
		t := test{Name: title(c), Class: "drill." + r.Drill, Time: seconds(c.Began, c.Ended), Out: strings.Join(slices.Concat(summary(r, c), Programs(r, c), Timeline(c)), "\n")}
		why := strings.Join(c.Explanations(), "; ")
		switch c.Outcome {
		case measure.Held:
		case play.NotTested:
			t.Skipped = because(why)
		case measure.Broken:
			t.Broken = because(why)
			s.Broken++
		default:
			if why == "" {
				why = r.Problem
			}
			t.Unclear = because("inconclusive: " + why)
			s.Unclear++
		}
		s.Cases = append(s.Cases, t)
	}
	if why := whyUnfinished(r); why != "" && s.Unclear == 0 {
		s.Cases = append(s.Cases, test{Name: "all cases", Class: "drill." + r.Drill, Time: "0", Unclear: because(why)})
		s.Unclear++
	}
	if r.HasShortTimeouts {
		s.Setup = &setup{[]property{{"timeouts", "short"}}}
	}
	if r.Check != nil {
		s.Out = strings.Join(append([]string{Conclusion(r)}, Unchecked(r)...), "\n")
	} else {
		s.Out = strings.Join(append([]string{Conclusion(r), Headline(r)}, differences(r)...), "\n")
	}
	s.Tests = len(s.Cases)
	text, err := xml.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return emit(w, fmt.Appendf(nil, "%s%s\n", xml.Header, text))
}

// whyUnfinished returns why a run is inconclusive even if all its cases have held, or "".
func whyUnfinished(r play.Run) string {
	switch {
	case r.Problem != "":
		return "it ended early: " + r.Problem
	case r.Check != nil && r.Check.Untested != "":
		return "inconclusive: " + r.Check.Untested
	}
	return ""
}

func seconds(from, to time.Time) string {
	if from.IsZero() || to.IsZero() {
		return "0"
	}
	return fmt.Sprintf("%.3f", to.Sub(from).Seconds())
}
