package report

import (
	"fmt"
	"math"
	"strings"
	"time"

	"kdrill/cluster/drill/lanes"
	"kdrill/cluster/drill/play"
	"kdrill/internal/human"
)

// picture is a case with its chart. Positions and widths are in percent of the chart.
type picture struct {
	Title    string
	Outcome  string
	Answers  string
	Effects  string
	Why      []string
	Promises []Kept
	Stalls   []string
	Clients  []string
	Lanes    []row
	Ticks    []mark
	Faults   []mark // drawn across all lanes
	Lines    []string
	Evidence string
}

type row struct {
	Name, Note string
	Bars       []bar
	Marks      []mark
	Curve      string // points of a line
}

type bar struct {
	X, Width float64
	Is       lanes.State
	Title    string
}

// Class returns the CSS class of the state.
func (b bar) Class() string { return strings.ReplaceAll(string(b.Is), " ", "-") }

type mark struct {
	X    float64
	Text string
}

func draw(r play.Run, c play.Case) picture {
	p := picture{
		Title: title(c), Outcome: string(c.Outcome), Why: c.Explanations(), Evidence: Evidence(c),
		Stalls: Stalls(c), Clients: Programs(r, c), Lines: Timeline(c),
	}
	if effects := Effects([]play.Case{c}); effects != "" {
		p.Effects = capital(effects)
	}
	p.Answers = strings.Join(Answers(c), " ")
	if r.Check != nil { // the page begins with its findings
		p.Lines = append(p.Clients, p.Lines...)
		p.Clients = nil
	}
	from, to := c.Span(r.Ended)
	x := func(at time.Time) float64 {
		return percent(float64(at.Sub(from)) / float64(to.Sub(from)))
	}
	for _, l := range c.Lanes(r.Ended) {
		r := row{Name: l.Name, Note: l.Note}
		for _, s := range l.Spans {
			r.Bars = append(r.Bars, bar{x(s.From), max(0.3, x(s.To)-x(s.From)), s.Is, s.Is.Words() + " " + human.Seconds(s.To.Sub(s.From))})
		}
		for i, m := range l.Marks {
			end := 100.0
			if i+1 < len(l.Marks) {
				end = x(l.Marks[i+1].At)
			}
			r.Marks = append(r.Marks, worded(mark{x(m.At), m.Text}, end))
			if m.Done {
				p.Faults = append(p.Faults, mark{x(m.At), m.Text})
			}
		}
		r.Curve = curve(l.Level, x)
		p.Lanes = append(p.Lanes, r)
	}
	whole := to.Sub(from)
	for since := time.Duration(0); since < whole*19/20; since += tick(whole) { // the last label needs room
		p.Ticks = append(p.Ticks, mark{x(from.Add(since)), since.String()})
	}
	return p
}

// percent returns a part of the whole with a precision that is enough for a screen.
func percent(part float64) float64 { return math.Round(min(1, max(0, part))*10000) / 100 }

// letterWidth is the width of a letter on a phone, in percent of the chart.
const letterWidth = 2

// worded leaves out the text of a mark if there is no room for it until end.
func worded(m mark, end float64) mark {
	if m.X+float64(len(m.Text)+1)*letterWidth > end {
		m.Text = ""
	}
	return m
}

// curve draws values on a logarithmic scale, because they range from a millisecond to seconds.
func curve(levels []lanes.Level, x func(time.Time) float64) string {
	var points strings.Builder
	for _, l := range levels {
		fmt.Fprintf(&points, "%.2f,%.1f ", x(l.At), 16-min(4*math.Log10(1+l.Value), 16))
	}
	return points.String()
}

// tick returns the distance between the labels of the time axis.
func tick(whole time.Duration) time.Duration {
	for _, every := range []time.Duration{time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute} {
		if whole/every <= 12 {
			return every
		}
	}
	return max(whole/12, time.Minute).Round(time.Minute)
}
