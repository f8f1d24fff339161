package detail

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// page shows a record in lines of at most width cells. With raw, it shows bytes instead of text.
type page struct {
	record   *records.Record
	raw      bool
	isOpen   bool // not a preview
	unfolded bool
	width    int
	height   int // the room for the value, beyond which JSON folds
	filters  filter.List
}

// whole returns the key and the value, and then the failure, the headers and the position. The value folds to leave them some room.
func (p page) whole(d contract.Data, height int) layout {
	p.isOpen = true
	r := p.record
	blank := []ui.Line{nil}
	var rest []ui.Line
	for _, part := range [][]ui.Line{p.failure(), p.headers(), p.position(d)} {
		if part != nil {
			rest = slices.Concat(rest, blank, part)
		}
	}

	p.height = height / 3
	key, foldedInKey := p.block("Key", r.Key, r.KeyAs, r.Cut.Key)
	p.height = height - len(key) - len(blank) - 1 - min(len(rest), height/2)
	value, folded := p.block("Value", r.Value, r.ValueAs, r.Cut.Value)
	return layout{lines: slices.Concat(key, blank, value, rest), folded: foldedInKey + folded}
}

// position returns where, when and by which producer the record was written.
func (p page) position(d contract.Data) []ui.Line {
	r := p.record
	when := pair("time", "none")
	if r.Dated() {
		local := d.Local(r.Time).Format("2006-01-02 15:04:05.000")
		when = pair("time", d.WithZone(local, r.Time)).Gap(2).Dim(r.TimeType)
	}
	lines := []ui.Line{
		pair("partition", fmt.Sprint(r.Partition)).To(30).Dim("offset  ").Text(fmt.Sprint(r.Offset)),
		when,
		pair("size", countBytes(r.Size())).To(30).Dim("leader epoch  ").Text(fmt.Sprint(r.LeaderEpoch)),
	}
	if r.ProducerID >= 0 {
		lines = append(lines, pair("producer", fmt.Sprintf("id %d, epoch %d", r.ProducerID, r.ProducerEpoch)))
	}
	if r.Transaction != "" {
		lines = append(lines, ui.Line{}.Dim(ui.Fit("transaction", 13, false)).Add(themes.Warn, r.Transaction))
	}
	return lines
}

func (p page) headers() []ui.Line {
	r := p.record
	if len(r.Headers) == 0 && r.Cut.Headers == 0 {
		return nil
	}
	letter, _ := r.DeadLetter()
	lines := []ui.Line{heading("Headers", len(r.Headers))}
	if r.Cut.Headers > 0 {
		lines[0] = lines[0].Gap(2).Add(themes.Warn, human.Bytes(r.Cut.Headers)+" more are not shown")
	}
	for _, h := range r.Headers {
		name := ui.Line{}.Gap(2).Dim(ui.Clean(h.Key) + "  ")
		below := ""
		_, isNumber := records.Integer(h.Value)
		switch {
		case h.Value == nil:
			name = name.Add(themes.Faint, "(null)")
		case len(h.Value) == 0:
			name = name.Add(themes.Faint, "(empty)")
		case p.raw:
			below = hex.Dump(h.Value)
		case letter.Trace != "" && letter.Trace == string(h.Value):
			name = append(name, ui.Hint("d", "shows "+human.Plural(strings.Count(strings.TrimSpace(letter.Trace), "\n")+1, "line"))...)
		case isNumber && !h.AboutFailure():
			name = name.Text(h.Text()).Dim(fmt.Sprintf("  if %#x is a number", h.Value))
		case isParagraph(h.Value):
			below = string(h.Value)
		default:
			name = name.Text(ui.Clean(h.Text()))
		}
		lines = append(lines, BreakLine(entry.Highlight(name, "header", p.filters), p.width, 4)...)
		lines = append(lines, p.textLines("header", below, false)...)
	}
	return lines
}

// isParagraph reports whether data is text with several lines.
func isParagraph(data []byte) bool {
	return utf8.Valid(data) && bytes.ContainsRune(data, '\n') && !bytes.ContainsRune(data, 0)
}

func countBytes(n int64) string {
	if n == 1 {
		return "1 byte"
	}
	return human.Count(n) + " bytes"
}

func pair(label, value string) ui.Line {
	return ui.Line{}.Dim(ui.Fit(label, 11, false)).Text(value)
}

func heading(name string, n int) ui.Line {
	return ui.Line{}.Add(themes.Strong, name).Dim(fmt.Sprintf("  %d", n))
}

// block shows JSON with indents, other text unchanged, and everything else in hex. Of a large value, it shows the beginning.
func (p page) block(name string, data []byte, decoded records.Decoded, cut int64) (lines []ui.Line, folded int) {
	head := records.Head(data, entry.MaxShown)
	number, isNumber := decoded.Integer(data)
	size := int64(len(data)) + cut
	isUndecoded := decoded.JSON == nil && decoded.Problem != ""
	text, as := body(head, int64(len(head)) < size, p.raw || (isUndecoded && !isNumber))
	title := ui.Line{}.Add(themes.Strong, name)
	switch {
	case data == nil:
		return []ui.Line{title.Dim("  none")}, 0
	case size == 0:
		return []ui.Line{title.Dim("  empty")}, 0
	}
	if isNumber && !p.raw {
		text, as = strconv.FormatInt(number, 10), "a number"
	}
	if decoded.JSON != nil && !p.raw {
		text, as = plain.Indent(records.Readable(decoded.Shown().JSON)), decoded.Schema
		head = data // the decoded value is complete
	}
	packing := ""
	if decoded.Unpacked != nil && !p.raw {
		text, as = body(decoded.Unpacked, decoded.Problem != "", false)
		packing = " in " + decoded.Packing
	}
	title = title.Dim(fmt.Sprintf("  %s, %s", countBytes(size), as+packing))
	if more := size - int64(len(head)); more > 0 {
		title = title.Add(themes.Warn, "  shown: the first "+human.Bytes(int64(len(head))))
	}
	lines = []ui.Line{title}
	if isNumber && decoded.Problem != "" {
		decoded.Problem = "If this is no number: " + decoded.Problem
	}
	for _, l := range ui.Wrap(themes.Warn, decoded.Problem, p.width-2) {
		lines = append(lines, append(ui.Line{}.Gap(2), l...))
	}
	isJSON := as != asHex && as != asText
	if isJSON {
		text, folded = p.fold(text)
	}
	lines = append(lines, p.textLines(strings.ToLower(name), text, isJSON)...)
	return append(lines, p.cutMark(strings.ToLower(name), int64(len(head)), size)...), folded
}

// cutMark returns the last lines of an open key or value that is not shown whole.
func (p page) cutMark(field string, shown, size int64) []ui.Line {
	if !p.isOpen || shown >= size {
		return nil
	}
	mark := ui.Line{}.Add(themes.Warn, fmt.Sprintf("Cut after %s of %s.", human.Bytes(shown), human.Bytes(size)))
	if field == "value" {
		mark = append(mark.Gap(1), ui.Hint("w", "saves all of it.")...)
	}
	return BreakLine(mark, p.width, 2)
}

func (p page) textLines(field, text string, isJSON bool) (lines []ui.Line) {
	for row := range strings.Lines(text) {
		row = ui.Clean(strings.TrimRight(strings.ReplaceAll(row, "\t", "    "), "\r\n"))
		var line ui.Line
		if isJSON {
			line = coloured(row)
		} else {
			line = line.Gap(2).Text(row)
		}
		lines = append(lines, BreakLine(entry.Highlight(line, field, p.filters), p.width, 2)...)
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
	switch {
	case raw, !utf8.Valid(data), bytes.ContainsRune(data, 0):
		return hex.Dump(data), asHex
	case structured(data, cut):
		return plain.Indent(records.Readable(data)), "JSON"
	}
	return string(data), asText
}

// structured reports whether data is a JSON object or array, or the beginning of one. Single numbers and words stay unchanged.
func structured(data []byte, cut bool) bool {
	data = bytes.TrimSpace(data)
	if len(data) == 0 || (data[0] != '{' && data[0] != '[') {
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

// failure returns the root cause and the origin of a dead letter, or nothing for another record.
func (p page) failure() []ui.Line {
	letter, ok := p.record.DeadLetter()
	if !ok {
		return nil
	}
	lines := BreakLine(entry.Highlight(ui.Styled(themes.Warn, ui.Clean(letter.Exception)), "header", p.filters), p.width, 2)
	if letter.Frame != "" {
		lines = append(lines, ui.Styled(themes.Dim, "  at "+letter.Frame))
	}
	origin := ui.Styled(themes.Dim, "  "+letter.Framework)
	if letter.Topic != "" {
		origin = origin.Dim(", from ").Text(entry.CellText(letter.Topic))
	}
	if letter.Partition >= 0 && letter.Offset >= 0 {
		origin = origin.Text(fmt.Sprintf("/%d offset %s", letter.Partition, human.Count(letter.Offset)))
	}
	return append(lines, origin)
}

// TraceLines returns the stack trace of a dead letter in lines of at most width cells.
func TraceLines(trace string, width int) []ui.Line {
	return page{width: width}.textLines("header", trace, false)
}
