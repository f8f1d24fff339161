package report

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
)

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
	lines = storedAnswers(c)
	if effects := Effects([]play.Case{c}); effects != "" {
		lines = append(lines, human.Capital(effects)+".")
	}
	for _, k := range Promises(r, c.Name) {
		lines = append(lines, k.String())
	}
	if evidence := Evidence(c); evidence != "" {
		lines = append(lines, evidence)
	}
	return append(lines, Stalls(c)...)
}

// JUnit returns a test for each case. An inconclusive case is an error, so that no build passes with it.
func (r Report) JUnit() (string, error) { return junitOf(r.Run, r.Conclusion) }

func junitOf(r play.Run, conclusion string) (string, error) {
	if r.Drill == "" {
		return "", errors.New("a fault without a drill has no JUnit report, because it is no test: choose .html, .md, .txt or .json")
	}
	s := suite{Name: "drill " + r.Drill, Time: seconds(r.Began, r.Ended), At: r.Began.UTC().Format("2006-01-02T15:04:05")}
	for _, c := range r.Cases {
		t := testOf(r, c)
		if t.Broken != nil {
			s.Broken++
		}
		if t.Unclear != nil {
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
		s.Out = strings.Join(append([]string{conclusion}, Unchecked(r)...), "\n")
	} else {
		s.Out = strings.Join(append([]string{conclusion, Headline(r)}, differences(r)...), "\n")
	}
	s.Tests = len(s.Cases)
	text, err := xml.MarshalIndent(s, "", "  ")
	return xml.Header + string(text) + "\n", err
}

func testOf(r play.Run, c play.Case) test {
	t := test{Name: title(c), Class: "drill." + r.Drill, Time: seconds(c.Began, c.Ended)}
	t.Out = strings.Join(slices.Concat(summary(r, c), Programs(r, c), Timeline(c)), "\n")
	switch why := strings.Join(c.Explanations(), "; "); c.Outcome {
	case measure.Held:
	case play.NotTested:
		t.Skipped = because(why)
	case measure.Broken:
		t.Broken = because(why)
	default:
		t.Unclear = because("inconclusive: " + cmp.Or(why, r.Problem))
	}
	return t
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
