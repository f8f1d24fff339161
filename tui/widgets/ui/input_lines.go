package ui

import (
	"slices"
	"strings"

	"kdrill/themes"
)

// An input can have several lines. The textarea of Charm's bubbles is no option for records: it replaces tabs, doubles
// Windows' line breaks, and drops control characters and all lines after the 10,000th.

// AllowLines makes the keys for lines work. The cursor of a proposal moves to its beginning, so that this is in view.
func (in *Input) AllowLines() {
	in.hasLines = true
	if in.marked {
		in.at = 0
	}
}

func (in *Input) isBreak(i int) bool { return in.hasLines && strings.HasSuffix(in.cells[i], "\n") }

// lineStart returns the first position in the line of a position.
func (in *Input) lineStart(at int) int {
	for at > 0 && !in.isBreak(at-1) {
		at--
	}
	return at
}

// lineEnd returns the last position in the line of a position.
func (in *Input) lineEnd(at int) int {
	for at < len(in.cells) && !in.isBreak(at) {
		at++
	}
	return at
}

// MoveLines moves the cursor to the next line (1) or the previous one (-1), and reports whether there is one.
func (in *Input) MoveLines(by int) bool {
	start, end := in.lineStart(in.at), in.lineEnd(in.at)
	column := in.at - start
	switch {
	case by < 0 && start > 0:
		start = in.lineStart(start - 1)
	case by > 0 && end < len(in.cells):
		start = end + 1
	default:
		return false
	}
	in.MoveToCell(min(start+column, in.lineEnd(start)))
	return true
}

// editLines handles the keys that only an input with lines has, and reports whether it knows the key.
func (in *Input) editLines(key string) bool {
	const page = 8
	switch key {
	case "enter", "alt+enter", "shift+enter", "ctrl+j":
		in.breakLine()
	case "pgup", "pgdown":
		by := map[string]int{"pgup": -1, "pgdown": 1}[key]
		for range page {
			in.MoveLines(by)
		}
	default:
		return false
	}
	return true
}

// breakLine begins a line with the indentation of the current one. It does not replace a proposal.
func (in *Input) breakLine() {
	in.marked = false
	before := in.cells[in.lineStart(in.at):in.at]
	spaces := slices.IndexFunc(before, func(cell string) bool { return cell != " " })
	in.insert("\n" + Spaces(spaces))
}

// InputRow is the part of a text that is drawn in one row.
type InputRow struct {
	from, to int // cells, without a line break
	offset   int // of the first cell, in bytes
}

// Wrap returns the rows of the text, and the index of the one with the cursor. Each row leaves a cell for the cursor.
func (in *Input) Wrap(width int) (rows []InputRow, cursor int) {
	var row InputRow
	used, offset := 0, 0
	for i, cell := range in.cells {
		if in.isBreak(i) {
			row.to = i
			rows = append(rows, row)
			row, used = InputRow{from: i + 1, offset: offset + len(cell)}, 0
		} else if own := Width(visible(cell)); used > 0 && used+own >= width {
			row.to = i
			rows = append(rows, row)
			row, used = InputRow{from: i, offset: offset}, own
		} else {
			used += own
		}
		offset += len(cell)
	}
	row.to = len(in.cells)
	rows = append(rows, row)

	for cursor+1 < len(rows) && rows[cursor+1].from <= in.at {
		cursor++
	}
	return rows, cursor
}

// DrawRow draws a row. roles has one for each byte of the text, or is nil.
func (in *Input) DrawRow(row InputRow, roles []themes.Role, hasCursor bool) (line Line) {
	offset := row.offset
	for i := row.from; i < row.to; i++ {
		role := themes.Text
		if hasCursor && i == in.at {
			role = themes.Cursor
		} else if offset < len(roles) {
			role = roles[offset]
		}
		if last := len(line) - 1; last >= 0 && line[last].Role == role {
			line[last].Text += visible(in.cells[i])
		} else {
			line = line.Add(role, visible(in.cells[i]))
		}
		offset += len(in.cells[i])
	}
	if hasCursor && in.at == row.to {
		line = line.Add(themes.Cursor, " ")
	}
	return line
}

// CellInRow returns the position at a column of a row.
func (in *Input) CellInRow(row InputRow, x int) int {
	for i := row.from; i < row.to; i++ {
		if x -= Width(visible(in.cells[i])); x < 0 {
			return i
		}
	}
	return row.to
}
