package records

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// layout caches the lines of an open record, because a screen is drawn many times a second.
type layout struct {
	record identity
	raw    bool
	width  int
	lines  []ui.Line
}

func (s *Screen) detail(f parts.Frame) []ui.Line {
	r := s.selected()
	if l := &s.cachedLayout; l.lines == nil || l.record != identify(r) || l.raw != s.raw || l.width != f.Width {
		*l = layout{identify(r), s.raw, f.Width, detail(r, s.raw, f.Width, f.Clock)}
	}
	return s.cachedLayout.lines
}

// detail returns a record in lines of at most width cells: its position, headers, key and value. With raw, it shows bytes instead of text.
func detail(r *records.Record, raw bool, width int, clock func(time.Time) string) []ui.Line {
	when := pair("time", "none")
	if r.Dated() {
		when = pair("time", r.Time.Format("2006-01-02 ")+clock(r.Time)).Gap(2).Dim(r.TimeType)
	}
	lines := []ui.Line{
		pair("partition", fmt.Sprint(r.Partition)).To(30).Dim("offset  ").Text(fmt.Sprint(r.Offset)),
		when,
		pair("size", human.Count(r.Size())+" bytes").To(30).Dim("leader epoch  ").Text(fmt.Sprint(r.LeaderEpoch)),
	}
	if r.ProducerID >= 0 {
		lines = append(lines, pair("producer", fmt.Sprintf("%d epoch %d", r.ProducerID, r.ProducerEpoch)))
	}
	if r.Transaction != "" {
		lines = append(lines, ui.Line{}.Dim(ui.Fit("transaction", 13, false)).Add(themes.Warn, r.Transaction))
	}
	lines = append(lines, nil, heading("Headers", len(r.Headers)))
	for _, h := range r.Headers {
		lines = append(lines, ui.Line{}.Gap(2).Dim(string(records.Head([]byte(h.Key), width))+"  ").Text(records.Text(records.Head(h.Value, 4*width))))
	}
	if r.Cut.Headers > 0 {
		lines = append(lines, ui.Line{}.Gap(2).Add(themes.Warn, human.Bytes(r.Cut.Headers)+" more are not shown"))
	}
	lines = append(lines, nil)
	lines = append(lines, block("Key", r.Key, r.KeyAs, r.Cut.Key, raw, width)...)
	lines = append(lines, nil)
	return append(lines, block("Value", r.Value, r.ValueAs, r.Cut.Value, raw, width)...)
}

func pair(label, value string) ui.Line {
	return ui.Line{}.Dim(ui.Fit(label, 11, false)).Text(value)
}

func heading(name string, n int) ui.Line {
	return ui.Line{}.Add(themes.Strong, name).Dim(fmt.Sprintf("  %d", n))
}

// mostShown limits the bytes of a key or a value on the screen.
const mostShown = 64 << 10

// block shows JSON with indents, other text unchanged, and everything else in hex. Of a large value, it shows the beginning.
func block(name string, data []byte, decoded records.Decoded, cut int64, raw bool, width int) []ui.Line {
	head := records.Head(data, mostShown)
	_, isNumber := records.Integer(data)
	size := int64(len(data)) + cut
	text, as := body(head, int64(len(head)) < size, raw || decoded.JSON == nil && decoded.Problem != "" && !isNumber)
	title := ui.Line{}.Add(themes.Strong, name)
	switch {
	case data == nil:
		return []ui.Line{title.Dim("  none")}
	case size == 0:
		return []ui.Line{title.Dim("  empty")}
	}
	if decoded.JSON != nil && !raw {
		text, as = plain.Indent(decoded.JSON), decoded.Schema
		head = data // the decoded value is complete
	}
	title = title.Dim(fmt.Sprintf("  %s bytes, %s", human.Count(size), as))
	if more := size - int64(len(head)); more > 0 {
		title = title.Add(themes.Warn, "  shown: the first "+human.Bytes(int64(len(head))))
	}
	lines := []ui.Line{title}
	for _, l := range ui.Wrap(themes.Warn, decoded.Problem, width-2) {
		lines = append(lines, append(ui.Line{}.Gap(2), l...))
	}
	for line := range strings.Lines(text) {
		line = strings.TrimRight(strings.ReplaceAll(line, "\t", "    "), "\r\n")
		if as != asHex && as != asText && ui.Width(line) <= width-2 {
			lines = append(lines, coloured(line))
			continue
		}
		for first := true; first || line != ""; first = false {
			part := ui.Cut(line, max(width-2, 1), false)
			lines = append(lines, ui.Line{}.Gap(2).Text(part))
			if line = line[len(part):]; part == "" {
				break
			}
		}
	}
	return lines
}

// The kinds of values that are not JSON.
const (
	asHex  = "hex"
	asText = "text"
)

// body returns the text of a value and its kind.
func body(data []byte, cut, raw bool) (text, as string) {
	number, isNumber := records.Integer(data)
	switch {
	case isNumber && !raw:
		return strconv.FormatInt(number, 10), "a number"
	case raw || !utf8.Valid(data):
		return hex.Dump(data), asHex
	case structured(data, cut):
		return plain.Indent(data), "JSON"
	}
	return string(data), asText
}

// structured reports whether data is a JSON object or array, or the beginning of one. Single numbers and words stay unchanged.
func structured(data []byte, cut bool) bool {
	data = bytes.TrimSpace(data)
	if len(data) == 0 || data[0] != '{' && data[0] != '[' {
		return false
	}
	if !cut {
		return json.Valid(data)
	}
	in := json.NewDecoder(bytes.NewReader(data))
	for {
		if _, err := in.Token(); err != nil {
			return err == io.EOF || err == io.ErrUnexpectedEOF
		}
	}
}
