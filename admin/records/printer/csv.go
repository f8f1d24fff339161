package printer

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
	"unsafe"

	"github.com/tidwall/gjson"

	"kdrill/admin/records"
	"kdrill/internal/plain"
)

// CSV prints the columns of [records.CSVTitles], followed by one for each field of the values in the first chunk. The titles cannot
// change once they are printed, so the last column has all other fields of a record, as a JSON object by their paths.
type CSV struct {
	Topics  bool // the first column has the topic
	Headers bool // a column after the value has the headers

	root  *field // nil before the first chunk
	paths []string
}

const (
	maxColumns = 200
	maxDepth   = 3 // a deeper object is one cell, like an array
	otherTitle = "other fields"
	noColumn   = -1
)

// field is a member of the values, or a value itself. It can have both a column and members, because records differ.
type field struct {
	path    string
	column  int
	members map[string]*field
}

// Next implements [Printer].
func (c *CSV) Next(list []records.Record) func([]byte) []byte {
	var titles []byte
	if c.root == nil {
		c.root = &field{column: noColumn}
		for i := range list {
			if object, ok := objectOf(&list[i]); ok {
				c.learn(c.root, object, maxDepth)
			}
		}
		titles = c.appendTitles(nil)
	}

	rows := csvRows{CSV: c, cells: make([]gjson.Result, len(c.paths))}
	appendRows := eachRecord(list, rows.append)
	return func(out []byte) []byte { return appendRows(append(out, titles...)) }
}

func objectOf(r *records.Record) (_ gjson.Result, ok bool) {
	data := r.ValueAs.Content(r.Value)
	if !records.IsObject(data) {
		return gjson.Result{}, false
	}
	return gjson.Parse(unsafe.String(unsafe.SliceData(data), len(data))), true // the bytes of a record never change
}

// hasMembers reports whether a value gets columns for its members instead of one for itself.
func hasMembers(value gjson.Result, depth int) bool {
	return depth > 1 && value.IsObject() && strings.Contains(value.Raw, `"`)
}

func (c *CSV) learn(parent *field, object gjson.Result, depth int) {
	if parent.members == nil {
		parent.members = map[string]*field{}
	}
	object.ForEach(func(name, value gjson.Result) bool {
		if len(c.paths) == maxColumns {
			return false
		}
		f := parent.members[name.Str]
		if f == nil {
			f = &field{path: parent.path + records.PathStep(name.Str), column: noColumn}
			parent.members[strings.Clone(name.Str)] = f
		}
		if hasMembers(value, depth) {
			c.learn(f, value, depth-1)
		} else if f.column == noColumn {
			f.column = len(c.paths)
			c.paths = append(c.paths, f.path)
		}
		return true
	})
}

func (c *CSV) appendTitles(out []byte) []byte {
	if c.Topics {
		out = append(out, "topic,"...)
	}
	out = append(out, records.CSVTitles...)
	if c.Headers {
		out = append(out, ",headers"...)
	}
	for _, path := range c.paths {
		out = appendCell(append(out, ','), path)
	}
	return append(out, ","+otherTitle+"\n"...)
}

// csvRows converts one chunk.
type csvRows struct {
	*CSV
	cells  []gjson.Result // of the current record
	others []byte         // its other fields, each after a comma
}

func (c *csvRows) append(out []byte, r *records.Record) []byte {
	if c.Topics {
		out = append(appendCell(out, r.Topic), ',')
	}
	out = appendUsualCells(out, r)
	if c.Headers {
		headers := appendHeaders(nil, r.Headers, func(h records.Header) (name, value string) { return h.Key, h.Text() })
		out = appendCell(append(out, ','), string(headers))
	}
	return append(c.appendFields(out, r), '\n')
}

// appendUsualCells appends the cells of [records.CSVTitles].
func appendUsualCells(out []byte, r *records.Record) []byte {
	out = append(strconv.AppendInt(out, int64(r.Partition), 10), ',')
	out = append(strconv.AppendInt(out, r.Offset, 10), ',')
	if r.Dated() {
		out = records.AppendTime(out, r.Time.UTC())
	}
	out = appendDataCell(append(out, ','), &r.KeyAs, r.Key)
	return appendDataCell(append(out, ','), &r.ValueAs, r.Value)
}

func (c *csvRows) appendFields(out []byte, r *records.Record) []byte {
	clear(c.cells)
	c.others = c.others[:0]
	if object, ok := objectOf(r); ok {
		c.collect(c.root, object, maxDepth)
	}

	for i := range c.cells {
		text := c.cells[i].Raw
		if c.cells[i].Type == gjson.String {
			text = c.cells[i].Str
		}
		out = appendCell(append(out, ','), text)
	}

	out = append(out, ',')
	if len(c.others) == 0 {
		return out
	}
	return appendCell(out, "{"+string(c.others[1:])+"}")
}

func (c *csvRows) collect(parent *field, object gjson.Result, depth int) {
	object.ForEach(func(name, value gjson.Result) bool {
		switch f := parent.members[name.Str]; {
		case f != nil && f.members != nil && hasMembers(value, depth):
			c.collect(f, value, depth-1)
		case f != nil && f.column != noColumn:
			c.cells[f.column] = value
		default:
			path, _ := json.Marshal(parent.path + records.PathStep(name.Str)) // a text never fails
			c.others = append(append(c.others, ','), plain.EscapeJSON(path)...)
			c.others = append(append(c.others, ':'), value.Raw...)
		}
		return true
	})
}

func appendDataCell(out []byte, as *records.Decoded, data []byte) []byte {
	if text, ok := as.UTF8(data); ok {
		return appendCell(out, unsafe.String(unsafe.SliceData(text), len(text)))
	}
	return appendEscaped(out, "", as.Text(data))
}

// appendCell appends text that a spreadsheet does not take for a formula.
func appendCell(out []byte, text string) []byte {
	if !utf8.ValidString(text) {
		text = strings.ToValidUTF8(text, "\ufffd")
	}
	text = visibleCell(text)
	if plain.NeedsApostrophe(text) {
		return appendEscaped(out, "'", text)
	}
	return appendEscaped(out, "", text)
}

// appendEscaped appends a cell that consists of two parts, in quotes where encoding/csv would use them.
func appendEscaped(out []byte, prefix, text string) []byte {
	first, _ := utf8.DecodeRuneInString(cmp.Or(prefix, text))
	if !hasSeparator(text) && !unicode.IsSpace(first) && text != `\.` {
		return append(append(out, prefix...), text...)
	}

	out = append(append(out, '"'), prefix...)
	n := len(out)
	out = slices.Grow(out, 2*len(text))
	out = out[:cap(out)]
	for i := range len(text) {
		out[n] = text[i]
		n++
		if text[i] == '"' {
			out[n] = '"'
			n++
		}
	}
	return append(out[:n], '"')
}

func hasSeparator(text string) bool {
	for i := range len(text) {
		if c := text[i]; c <= ',' && (c == ',' || c == '"' || c == '\n' || c == '\r') {
			return true
		}
	}
	return false
}
