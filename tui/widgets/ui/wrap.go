package ui

import "strings"

// Wrap breaks a line between words into lines of at most width cells. It breaks words that are longer than a line, such as the names of topics of
// Kafka Streams.
func (l Line) Wrap(width int) (lines []Line) {
	if width < 2 || l.Width() <= width { // a wide character takes two cells
		return []Line{l}
	}
	var now Line
	end := func() {
		lines, now = append(lines, now), nil
	}
	for _, s := range l {
		for text := s.Text; text != ""; {
			room := width - now.Width()
			if Width(text) <= room {
				now = now.Add(s.Role, text)
				break
			}
			word, _, _ := strings.Cut(strings.TrimLeft(text, " "), " ")
			part := Cut(text, room, false)
			if text[len(part):][0] != ' ' { // in the middle of a word
				if space := strings.LastIndexByte(part, ' '); space >= 0 {
					part = part[:space]
				} else if len(now) > 0 && Width(word) <= width {
					part = ""
				}
			}
			if part != "" {
				now = now.Add(s.Role, part)
			}
			end()
			text = strings.TrimLeft(text[len(part):], " ")
		}
	}
	if len(now) > 0 {
		end()
	}
	return lines
}

// wrapAll wraps each of the lines.
func wrapAll(lines []Line, width int) (all []Line) {
	for _, l := range lines {
		all = append(all, l.Wrap(width)...)
	}
	return all
}
