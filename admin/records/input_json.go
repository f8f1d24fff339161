package records

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// jsonValues finds the values in a stream of JSON: one per line, over several lines, or in an array.
type jsonValues struct {
	long  longText // the beginning of a large value
	value []byte
	line  int  // line of the next byte
	began int  // first line of the value
	array bool // the values are elements of an array
	opens int  // first line of the array

	depth  int // nesting of brackets in the value
	text   bool
	escape bool
}

// eachValue calls f for each value, with the line on which it begins. The value is only valid during the call.
func eachValue(in *bufio.Reader, most int, f func(line int, value []byte) error) error {
	v := jsonValues{line: 1}
	for {
		if _, err := in.Peek(1); err != nil {
			if !errors.Is(err, io.EOF) {
				return unreadable(err)
			}
			break
		}
		chunk, _ := in.Peek(in.Buffered())
		n, whole := v.read(chunk)
		_, _ = in.Discard(n)
		if v.exceeds(most) {
			return atLine{v.began, tooLong(most)}
		}
		if !whole {
			v.setAside()
			continue
		}
		if err := f(v.began, v.long.take(v.value)); err != nil {
			return atLine{v.began, err}
		}
		v.value = v.value[:0]
	}
	if len(v.value) > 0 {
		if err := f(v.began, v.long.take(v.value)); err != nil { // an incomplete value is an error, but a number may end here
			return atLine{v.began, err}
		}
	}
	if v.array {
		return atLine{v.opens, errors.New("the array that begins here has no end: is the file complete?")}
	}
	return nil
}

// exceeds reports whether the value is too long for a record of a size. It may have its bytes as text and as base64, and a byte
// may be written as \u0001.
func (v *jsonValues) exceeds(recordBytes int) bool {
	const otherFields, maxText = 1 << 20, 512 << 20
	size := v.long.size + len(v.value)
	return size > min(3*recordBytes+5*v.long.escapes, 6*recordBytes, maxText)+otherFields
}

// setAside moves all but the last byte of a large value to its pieces.
func (v *jsonValues) setAside() {
	if last := len(v.value) - 1; last > largeBytes {
		v.long.add(v.value[:last])
		v.value = append(v.value[:0], v.value[last])
	}
}

// read consumes bytes up to the end of a value. It returns their number, and whether the value is complete.
func (v *jsonValues) read(chunk []byte) (n int, whole bool) {
	from := 0
	if len(v.value) == 0 {
		if from = v.between(chunk); from == len(chunk) {
			return from, false
		}
	}
	for i := from; i < len(chunk); i++ {
		c := chunk[i]
		switch {
		case c == '\n' && (v.text || v.depth == 0): // neither a string nor a bare word continues on the next line
			v.value = append(v.value, chunk[from:i]...)
			v.depth, v.text, v.escape = 0, false, false
			return i, true
		case c == '\n':
			v.line++
		case v.escape:
			v.escape = false
		case v.text:
			v.escape, v.text = c == '\\', c != '"'
		case c == '"':
			v.text = true
		case c == '{' || c == '[':
			v.depth++
		case (c == '}' || c == ']') && v.depth > 0:
			if v.depth--; v.depth == 0 {
				v.value = append(v.value, chunk[from:i+1]...)
				return i + 1, true
			}
		case v.array && v.depth == 0 && (c == ',' || c == ']'):
			v.value = append(v.value, chunk[from:i]...)
			return i, true
		}
	}
	v.value = append(v.value, chunk[from:]...)
	return len(chunk), false
}

// between skips the text between values, and returns the position of the next value.
func (v *jsonValues) between(chunk []byte) int {
	for i, c := range chunk {
		switch {
		case c == '\n':
			v.line++
		case c == ' ' || c == '\t' || c == '\r' || bytes.IndexByte([]byte("\ufeff"), c) >= 0: // concatenated files may contain marks
		case c == '[' && !v.array:
			v.array, v.opens = true, v.line
		case c == ']' && v.array:
			v.array = false
		case c == ',' && v.array:
		default:
			v.began = v.line
			return i
		}
	}
	return len(chunk)
}
