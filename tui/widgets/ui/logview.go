package ui

import (
	"slices"
	"strings"
	"time"

	"kdrill/themes"
)

// LogView shows the lines of a log. Its position is the last visible line, so that it does not depend on the height.
type LogView struct {
	Follow bool
	Wrap   bool
	Stamps bool

	lines  []string
	shown  []int // indices of the lines that match the filter
	filter lineFilter
	at     int // in shown: the line at the bottom while not following
	page   int
	sought soughtTime
}

// keptLines limits how many lines of a log are kept.
const keptLines = 20_000

// NewLogView returns an empty view that follows new lines.
func NewLogView() LogView { return LogView{Follow: true, Stamps: true} }

// Append adds lines.
func (v *LogView) Append(lines ...string) {
	for _, line := range lines {
		v.sought.examine(line, len(v.lines))
		v.lines = append(v.lines, line)
		if v.filter.match(line) {
			v.shown = append(v.shown, len(v.lines)-1)
		}
	}
	if len(v.lines) > keptLines {
		drop := len(v.lines) - keptLines*3/4
		v.lines = append([]string(nil), v.lines[drop:]...)
		v.sought.before -= drop
		before := len(v.shown)
		v.refilter()
		v.at -= before - len(v.shown)
	}
	v.settle()
}

func (v *LogView) refilter() {
	v.shown = v.shown[:0]
	for i, line := range v.lines {
		if v.filter.match(line) {
			v.shown = append(v.shown, i)
		}
	}
}

func (v *LogView) settle() {
	if v.Follow {
		v.sought.isHeld = false
		v.at = len(v.shown) - 1
	}
	if v.sought.isHeld {
		first, _ := slices.BinarySearch(v.shown, v.sought.before)
		v.at = max(first+v.page/2, v.page-1)
	}
	v.at = max(0, min(v.at, len(v.shown)-1))
}

// SetPage sets the number of lines that a page key moves.
func (v *LogView) SetPage(rows int) { v.page = rows }

// Filter returns the current filter.
func (v *LogView) Filter() string { return v.filter.text }

// SetFilter shows only lines that match.
func (v *LogView) SetFilter(text string) {
	v.filter = parseLineFilter(text)
	v.refilter()
	v.settle()
}

// Text returns the visible lines.
func (v *LogView) Text() string {
	var b strings.Builder
	for _, i := range v.shown {
		b.WriteString(v.lines[i])
		b.WriteByte('\n')
	}
	return b.String()
}

// Counts returns how many lines match the filter, and how many there are.
func (v *LogView) Counts() (shown, all int) { return len(v.shown), len(v.lines) }

// markLine is a mark that the user drew between two lines.
const markLine = "\x00"

// Keys returns the keys of the view. name is the name for a saved file.
func (v *LogView) Keys(name string) []Key {
	move := func(n func() int) func() []Request {
		return func() []Request {
			v.sought.isHeld = false
			v.at += n()
			v.Follow = v.at >= len(v.shown)-1 && n() > 0
			v.settle()
			return nil
		}
	}
	one := func(n int) func() int { return func() int { return n } }
	toggle := func(what *bool) func() []Request {
		return func() []Request { *what = !*what; v.settle(); return nil }
	}
	page := func() int { return max(v.page-1, 1) }
	return []Key{
		{Keys: "f", Does: "follow new lines", Hint: followHint(v.Follow), Act: toggle(&v.Follow)},
		{Does: "wrap long lines, or cut them", Act: toggle(&v.Wrap)},
		{Does: "show or hide times", Act: toggle(&v.Stamps)},
		{Keys: "w", Does: "save these lines to a file", Hint: "save", Act: func() []Request {
			return []Request{Save{Name: name, Text: v.Text()}}
		}},
		{Does: "draw a mark", Act: func() []Request {
			v.Append(markLine)
			return nil
		}},
		{Keys: "j down", Does: "one line down", Task: Navigating, Act: move(one(1))},
		{Keys: "k up", Does: "one line up", Task: Navigating, Act: move(one(-1))},
		{Keys: "ctrl+d", Does: "half a page down", Task: Navigating, Act: move(func() int { return max(page()/2, 1) })},
		{Keys: "ctrl+u", Does: "half a page up", Task: Navigating, Act: move(func() int { return -max(page()/2, 1) })},
		{Keys: "pgdown ctrl+f", Does: "a page down", Task: Navigating, Act: move(page)},
		{Keys: "pgup ctrl+b", Does: "a page up", Task: Navigating, Act: move(func() int { return -page() })},
		{Keys: "g home", Does: "first line", Task: Navigating, Act: func() []Request {
			v.Follow = false
			v.sought.isHeld = false
			v.at = min(page(), len(v.shown)-1)
			v.settle()
			return nil
		}},
		{Keys: "G end", Does: "last line, and follow", Task: Navigating, Act: func() []Request { v.Follow = true; v.settle(); return nil }},
	}
}

func followHint(follows bool) string {
	if follows {
		return "pause log"
	}
	return "follow"
}

// View draws the lines above the current position.
func (v *LogView) View(f Area) string {
	if len(v.shown) == 0 {
		if len(v.lines) > 0 {
			return Note(f, themes.Dim, "No line matches "+v.filter.text+".")
		}
		return Note(f, themes.Dim, "The log is empty so far.")
	}
	var rows []Line // from the bottom up
	for i := v.at; i >= 0 && len(rows) < f.Height; i-- {
		drawn := v.sought.mark(f, v.shown[i], v.draw(f, v.lines[v.shown[i]]))
		for j := len(drawn) - 1; j >= 0; j-- {
			rows = append(rows, drawn[j])
		}
	}
	lines := make([]Line, 0, f.Height)
	for i := min(len(rows), f.Height) - 1; i >= 0; i-- {
		lines = append(lines, rows[i])
	}
	return Lines(f.Theme, f.Width, f.Height, lines...)
}

// draw returns the line of the screen for a line of the log, or several lines if it is wrapped.
func (v *LogView) draw(f Area, text string) []Line {
	if text == markLine {
		return []Line{Styled(themes.Accent, strings.Repeat(themes.Rule, f.Width))}
	}
	line := v.parse(f, text)
	if !v.Wrap {
		return []Line{line}
	}
	var lines []Line
	for {
		head, rest := split(line, f.Width)
		lines = append(lines, head)
		if len(rest) == 0 {
			return lines
		}
		line = append(Line{}.Gap(4), rest...)
	}
}

// split cuts a line after width cells.
func split(l Line, width int) (head, rest Line) {
	left := width
	for i, s := range l {
		w := Width(s.Text)
		if w <= left {
			head = append(head, s)
			left -= w
			continue
		}
		part := Cut(s.Text, left, false)
		if part == "" && len(head) == 0 {
			part = s.Text // a rune wider than the screen
		}
		head = append(head, Span{s.Role, part})
		if tail := s.Text[len(part):]; tail != "" {
			rest = append(rest, Span{s.Role, tail})
		}
		return head, append(rest, l[i+1:]...)
	}
	return head, nil
}

// parse colours the time, the level, the message and the values of a structured line.
func (v *LogView) parse(f Area, text string) Line {
	text = Clean(text)
	stamp, rest, ok := strings.Cut(text, " ")
	at, err := time.Parse(time.RFC3339Nano, strings.TrimPrefix(stamp, "time="))
	if !ok || !strings.HasPrefix(stamp, "time=") || err != nil {
		return Plain(text)
	}
	line := Line{}
	if v.Stamps {
		line = line.Add(themes.Faint, f.Clock(at)+"  ")
	}
	role := themes.Text
	if level, after, ok := strings.Cut(rest, " "); ok && strings.HasPrefix(level, "level=") {
		rest = after
		switch strings.TrimPrefix(level, "level=") {
		case "WARN":
			role = themes.Warn
			line = line.Add(role, "warn  ")
		case "ERROR":
			role = themes.Bad
			line = line.Add(role, "error  ")
		case "DEBUG":
			role = themes.Dim
		}
	}
	message, values := cutMessage(strings.TrimPrefix(rest, "msg="))
	return line.Add(role, message).Dim(values)
}

// cutMessage returns the first word, or the text in quotes, and the rest.
func cutMessage(text string) (message, rest string) {
	if !strings.HasPrefix(text, `"`) {
		i := strings.IndexByte(text, ' ')
		if i < 0 {
			return text, ""
		}
		return text[:i], " " + text[i:]
	}
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return strings.ReplaceAll(text[1:i], `\"`, `"`), " " + text[i+1:]
		}
	}
	return text, ""
}
