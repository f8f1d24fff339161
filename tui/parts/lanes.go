package parts

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/cluster/drill/lanes"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// Lanes draw events side by side: a row for each affected node, partition or group, with the time from left to right.
type Lanes struct {
	Title    string // beside the axis
	Lanes    []lanes.Lane
	From, To time.Time
	Clock    func(time.Time) string // returns the labels of the axis; nil labels it with the time since From
	At       time.Time              // the cursor, zero for none
}

// stroke draws a state: in braille, or in letters on terminals without colours.
type stroke struct {
	dots, letter string
	role         themes.Role
}

var asUsual = stroke{"\u2812", "=", themes.Faint}

var strokes = map[lanes.State]stroke{
	lanes.Away:         {"\u2802", "-", themes.Dim},
	lanes.Halted:       {"\u2806", "_", themes.Warn},
	lanes.Leaderless:   {"\u283f", "x", themes.Bad},
	lanes.ClusterStall: {"\u283f", "x", themes.Bad},
	lanes.ClientStall:  {"\u2836", "~", themes.Warn},
	lanes.ReadStall:    {"\u2824", "r", themes.Warn},
}

// laneName is the least width of a lane's name. Wide terminals show longer names.
const laneName = 16

// Start returns the first column of the lanes.
func (l Lanes) Start(width int) int {
	name := laneName
	for _, lane := range l.Lanes {
		name = max(name, min(ui.Width(lane.Name), width/5))
	}
	return name + 2
}

// Lines returns the axis and as many lanes as fit.
func (l Lanes) Lines(t themes.Theme, width, height int) []ui.Line {
	if height < 2 || width < laneName+20 {
		return nil
	}
	start := l.Start(width)
	note, chart := 0, width-start
	for _, lane := range l.Lanes {
		if width >= 100 {
			note = min(max(note, ui.Width(lane.Note)), width/3, 44)
		}
	}
	if note > 0 {
		chart -= note + 2
	}
	lines := []ui.Line{l.axis(start, chart)}
	for i, lane := range l.Lanes {
		if left := len(l.Lanes) - i; len(lines) == height-1 && left > 1 {
			return append(lines, ui.Line{}.Gap(1).Add(themes.Faint, "and "+human.Plural(left, "more lane")))
		}
		drawn := l.draw(lane, t.Solid(), chart)
		if len(lane.Level) > 0 {
			drawn = l.curve(lane, t.Solid(), chart)
		}
		line := append(ui.Line{}.Gap(1).Text(ui.Fit(lane.Name, start-2, false)).Gap(1), drawn...)
		if note > 0 {
			line = line.Gap(2).Dim(ui.Cut(lane.Note, note, true))
		}
		lines = append(lines, line)
	}
	return lines
}

// cell returns the position of a time.
func (l Lanes) cell(at time.Time, chart int) int {
	whole := max(l.To.Sub(l.From), 1)
	return max(0, min(int(float64(at.Sub(l.From))/float64(whole)*float64(chart)), chart))
}

// ticks are the possible distances between the labels of the axis.
var ticks = []time.Duration{time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour}

func (l Lanes) axis(start, chart int) ui.Line {
	const room = 10
	whole := l.To.Sub(l.From)
	every := max(ticks[len(ticks)-1], whole)
	for _, t := range ticks {
		if float64(chart)*float64(t) >= room*float64(whole) {
			every = t
			break
		}
	}
	at := l.From
	if l.Clock != nil {
		at = at.Truncate(every).Add(every)
	}
	line, cursor := l.title(start), l.cursor(chart)
	put := func(x int, role themes.Role, text string) { line = line.Gap(start+x-line.Width()).Add(role, text) }
	for ; at.Before(l.To) && l.cell(at, chart) <= chart-room; at = at.Add(every) {
		label := at.Sub(l.From).String()
		if l.Clock != nil {
			label = l.Clock(at)
		}
		x := l.cell(at, chart)
		if cursor >= x && cursor <= x+len(label) { // it hides the label
			continue
		}
		if cursor >= 0 && cursor < x {
			put(cursor, themes.Cursor, cursorGlyph)
			cursor = -1
		}
		put(x, themes.Faint, label)
	}
	if cursor >= 0 {
		put(cursor, themes.Cursor, cursorGlyph)
	}
	return line
}

// draw returns the states of a lane, with its marks over them.
func (l Lanes) draw(lane lanes.Lane, solid bool, chart int) ui.Line {
	cells := slices.Repeat([]stroke{asUsual}, chart)
	for _, s := range lane.Spans {
		from, to := l.cell(s.From, chart), l.cell(s.To, chart)
		for x := min(from, chart-1); x < max(to, min(from, chart-1)+1); x++ {
			cells[x] = strokes[s.Is]
		}
	}
	l.mark(cells, lane.Marks)
	l.drawCursor(cells)
	var line ui.Line
	for i := 0; i < chart; {
		end := i + 1
		for end < chart && cells[end] == cells[i] {
			end++
		}
		glyph := cells[i].letter
		if solid {
			glyph = cells[i].dots
		}
		line = line.Add(cells[i].role, strings.Repeat(glyph, end-i))
		i = end
	}
	return line
}

// curve draws the highest value of each period.
func (l Lanes) curve(lane lanes.Lane, solid bool, chart int) ui.Line {
	values := slices.Repeat([]float64{-1}, 2*chart)
	top := 0.0
	for _, v := range lane.Level {
		x := min(l.cell(v.At, 2*chart), 2*chart-1)
		values[x], top = max(values[x], v.Value), max(top, v.Value)
	}
	if solid {
		return ui.Styled(themes.Accent, ui.Sparkline(values, chart))
	}
	text := make([]byte, chart)
	for i := range text {
		v := max(values[2*i], values[2*i+1])
		text[i] = " _-=^"[int(min(max(v, 0)/max(top, 1)*4+1, 4))]
		if v < 0 {
			text[i] = ' '
		}
	}
	return ui.Styled(themes.Bar, string(text))
}

// Legend explains the strokes and letters of the lanes.
func (l Lanes) Legend(t themes.Theme) ui.Line {
	seen := map[lanes.State]bool{}
	for _, lane := range l.Lanes {
		for _, s := range lane.Spans {
			seen[s.Is] = true
		}
	}
	var line ui.Line
	for _, is := range slices.SortedFunc(maps.Keys(seen), func(a, b lanes.State) int { return cmp.Compare(a, b) }) {
		s := strokes[is]
		glyph := s.letter
		if t.Solid() {
			glyph = s.dots
		}
		line = line.Gap(2).Add(s.role, strings.Repeat(glyph, 2)).Dim(" " + string(is))
	}
	return append(line, l.marksLegend()...)
}
