package ui

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/abbrev"
)

// A question has, in this order: the title, the warnings, the table of subjects, the other effects, the command line and the answer.
// The title and the answer are always visible. When the rest lacks room, it gives way in this order:
//
//  1. the command line is cut
//  2. the table scrolls, down to [minRows]
//  3. the details of the warnings follow the table
//  4. the other effects scroll with the table
//  5. the warnings scroll, too
const (
	minRows         = 5
	maxCommandLines = 3
)

// sheet is the part of a question between its title and its answer.
type sheet struct {
	above     []Line
	scrolling []Line
	below     []Line

	rowStarts []int // the first line of each subject in scrolling, and the end of the last one
	warnings  int   // the number of lines of warnings in scrolling
}

// viewport is the visible part of the scrolling lines. Drawing sets its height, and limits its top.
type viewport struct {
	top, height int
	hasMore     bool // some lines are outside
}

// Scroll moves the lines that lack room.
func (c *Confirm) Scroll(lines int) { c.viewport.top = max(c.viewport.top+lines, 0) }

// scrollBy reports whether a key scrolls. Letters belong to a text that the user must type.
func (c *Confirm) scrollBy(key string) bool {
	const farthest = 1 << 24
	page := max(c.viewport.height, 1)
	steps := map[string]int{"down": 1, "up": -1, "pgdown": page, "pgup": -page, "end": farthest, "home": -farthest}
	if c.Type == "" {
		steps["j"], steps["k"] = 1, -1
	}
	c.Scroll(steps[key])
	return steps[key] != 0
}

// Box implements Overlay.
func (c *Confirm) Box(a Area) Box {
	width := a.Width - 2*boxMargin
	c.parts.update(c, a.Names, width)
	box := Box{Title: Styled(themes.Strong, c.Title)}
	answer := c.answerLines(width)

	const minLines = 2 // one to read, and the position
	room := box.room(width, a.Height) - len(answer) - 1
	if room < minLines {
		box.Title = Styled(themes.Strong, c.parts.names.Label(c.Title, width))
		answer = slices.DeleteFunc(answer, func(l Line) bool { return l == nil })
		room = box.room(width, a.Height) - len(answer) - 1
	}

	lines := c.show(c.arrange(width, room), room)
	lines = slices.Concat(lines, answer, c.lastLines(width, room-len(lines)))
	box.Lines = lines[max(len(lines)-box.room(width, a.Height), 0):]
	if isLarge := c.viewport.hasMore || len(c.Subjects.Rows) > 1; isLarge && len(box.Lines) > 0 { // its width then never changes
		last := len(box.Lines) - 1
		box.Lines[last] = box.Lines[last].Gap(width - box.Lines[last].Width())
	}
	box.Keys = c.Keys()
	return box
}

// answerLines returns the lines above the command line and the buttons.
func (c *Confirm) answerLines(width int) []Line {
	if c.Type == "" {
		return []Line{c.reminder()}
	}
	return slices.Concat([]Line{c.reminder()}, c.prompt(width), []Line{nil})
}

// arrange returns the most complete sheet that fits into some lines.
func (c *Confirm) arrange(width, room int) sheet {
	p := &c.parts
	intro, body := wrapAll(c.Intro, width), wrapAll(c.Body, width)
	build := func(w cautionLines, isBodyPinned bool) sheet {
		s := sheet{above: slices.Concat(intro, w.lines), rowStarts: p.rowStarts}
		if len(p.rows) == 0 {
			s.scrolling = paragraphs(body, w.rest)
			s.above = withGap(s.above, len(w.lines) > 0 && len(s.scrolling) > 0)
			return s
		}
		s.above = append(withGap(s.above, len(s.above) > 0), p.titles...)
		if !isBodyPinned {
			s.scrolling = paragraphs(p.rows, body, w.rest)
			return s
		}
		s.scrolling = paragraphs(p.rows, w.rest)
		s.below = append(withGap(nil, len(body) > 0), body...)
		return s
	}

	const fewestRows = 2
	if s := build(p.whole, true); s.fits(room, minRows) {
		return s
	}
	if s := build(p.brief, true); s.fits(room, fewestRows) {
		return s
	}
	s := build(p.brief, false)
	if s.fits(room, 1) {
		return s
	}

	all := sheet{scrolling: slices.Concat(s.above, s.scrolling)}
	if len(p.brief.lines) > 0 {
		all.warnings = len(intro) + len(p.brief.lines)
	}
	for _, start := range s.rowStarts {
		all.rowStarts = append(all.rowStarts, len(s.above)+start)
	}
	return all
}

// fits reports whether the sheet has room for all of its scrolling lines, or for some of them and their position.
func (s sheet) fits(room, lines int) bool {
	return len(s.above)+min(len(s.scrolling), lines+1)+len(s.below) <= room
}

func withGap(lines []Line, hasGap bool) []Line {
	if hasGap {
		return append(lines, nil)
	}
	return lines
}

// paragraphs puts an empty line between the parts that have any.
func paragraphs(parts ...[]Line) (all []Line) {
	for _, part := range parts {
		all = append(withGap(all, len(all) > 0 && len(part) > 0), part...)
	}
	return all
}

// show returns the visible lines of a sheet.
func (c *Confirm) show(s sheet, room int) []Line {
	v := &c.viewport
	free := room - len(s.above) - len(s.below)
	v.hasMore = len(s.scrolling) > free
	if !v.hasMore {
		v.top = 0
		return slices.Concat(s.above, s.scrolling, s.below)
	}

	v.height = max(free-1, 1)
	v.top = max(min(v.top, len(s.scrolling)-v.height), 0)
	end := min(v.top+v.height, len(s.scrolling))
	return slices.Concat(s.above, s.scrolling[v.top:end], []Line{s.position(v.top, end)}, s.below)
}

// position describes a range of the scrolling lines: by its subjects if it has any, and by the lines that follow them.
func (s sheet) position(top, end int) Line {
	line := Line{}.Gap(Indent)
	if end < s.warnings {
		return line.Add(themes.Warn, themes.Descending+" more warnings")
	}

	count := func(n int) string { return human.Count(int64(n)) }
	rows := len(s.rowStarts) - 1
	if rows < 1 || end <= s.rowStarts[0] || top >= s.rowStarts[rows] {
		return line.Dim(fmt.Sprintf("lines %s-%s of %s", count(top+1), count(end), count(len(s.scrolling))))
	}

	first, _ := slices.BinarySearch(s.rowStarts, top+1)
	last, _ := slices.BinarySearch(s.rowStarts, end)
	line = line.Dim(fmt.Sprintf("%s-%s of %s", count(max(first, 1)), count(min(last, rows)), count(rows)))
	if more := len(s.scrolling) - max(end, s.rowStarts[rows]); more > 0 {
		line = line.Dim(", then " + human.More(more, "line"))
	}
	return line
}

// lastLines returns the buttons and the command line, which may take some spare lines.
func (c *Confirm) lastLines(width, spare int) []Line {
	const gap, minCommand = 6, 20
	buttons := c.buttons()
	beside := width - buttons.Width() - gap
	switch {
	case c.Same == "":
		return []Line{buttons}
	case Width(c.Same) <= beside:
		return []Line{buttons.Gap(gap).Dim(c.Same)}
	}

	if len(c.Same) <= maxCommandLines*width {
		if whole := wrapAll(Wrap(themes.Dim, c.Same, width), width); len(whole) < spare {
			return append(whole, nil, buttons)
		}
	}
	if beside < minCommand {
		return []Line{buttons}
	}
	return []Line{buttons.Gap(gap).Dim(firstWords(c.Same, beside))}
}

// firstWords cuts a command line between its words, because a part of a name could be taken for another name.
func firstWords(command string, width int) string {
	const ending = " " + abbrev.Mark
	start := Cut(command, width-Width(ending)+1, false)
	return start[:max(strings.LastIndexByte(start, ' '), 0)] + ending
}
