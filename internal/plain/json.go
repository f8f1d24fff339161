package plain

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"
)

// obeyedFirstBytes begin the [Obeyed] characters above the space. Searching for them is much faster than decoding all characters.
var obeyedFirstBytes = []byte{0x7f, 0xc2, 0xd8, 0xe2}

// EscapeJSON replaces terminal control characters in JSON by equivalent escapes.
func EscapeJSON(data []byte) []byte {
	obeyed := func(r rune) bool { return r > ' ' && Obeyed(r) } // lower ones only occur between values
	isPresent := func(b byte) bool { return bytes.IndexByte(data, b) >= 0 }
	if !slices.ContainsFunc(obeyedFirstBytes, isPresent) || !bytes.ContainsFunc(data, obeyed) {
		return data
	}
	out := make([]byte, 0, len(data)+64)
	for len(data) > 0 {
		r, n := utf8.DecodeRune(data)
		if obeyed(r) {
			out = fmt.Appendf(out, "\\u%04x", r)
		} else {
			out = append(out, data[:n]...)
		}
		data = data[n:]
	}
	return out
}

// deepest is the last level that [Indent] breaks into lines. Without a limit, the indents would grow with the square of the depth.
const deepest = 20

var indents = "\n" + strings.Repeat("  ", deepest)

// Indent formats JSON with one field per line, and escapes it like [EscapeJSON]. Incomplete JSON is formatted as far as
// possible. Very deep levels stay in one line.
func Indent(data []byte) string {
	data = EscapeJSON(data)
	var out strings.Builder
	out.Grow(2 * len(data))
	depth, quoted := 0, false
	last := byte(0) // the last character outside of quotes
	line := func(level int) {
		if depth <= deepest {
			out.WriteString(indents[:1+2*max(level, 0)])
		} else if last == ',' {
			out.WriteByte(' ')
		}
	}
	for i, c := range data {
		if quoted {
			out.WriteByte(c)
			quoted = c != '"' || escaped(data[:i])
			continue
		}
		switch c {
		case ' ', '\t', '\n', '\r':
			continue
		case '}', ']':
			if last != '{' && last != '[' {
				line(depth - 1)
			}
			depth = max(depth-1, 0)
		default:
			if last == '{' || last == '[' || last == ',' {
				line(depth)
			}
		}
		out.WriteByte(c)
		switch c {
		case '{', '[':
			depth++
		case ':':
			out.WriteByte(' ')
		}
		quoted, last = c == '"', c
	}
	return out.String()
}

// escaped reports whether text ends with an odd number of backslashes.
func escaped(text []byte) bool {
	n := 0
	for n < len(text) && text[len(text)-1-n] == '\\' {
		n++
	}
	return n%2 == 1
}

// AppendJSON appends a text as a string of JSON, with the escapes of encoding/json and of [EscapeJSON]. Invalid UTF-8 becomes U+FFFD.
func AppendJSON(out, text []byte) []byte {
	const word = 8
	out = append(slices.Grow(out, len(text)+len(text)/4+2*word), '"')
	for len(text) > 0 {
		if len(text) >= word {
			eight := binary.LittleEndian.Uint64(text)
			usual := bits.TrailingZeros64(specialBytes(eight)) / 8
			out, text = binary.LittleEndian.AppendUint64(out, eight)[:len(out)+usual], text[usual:]
			if usual == word {
				continue
			}
		}
		if c := text[0]; c == '"' || c == '\\' {
			out, text = append(out, '\\', c), text[1:]
			continue
		}

		r, size := utf8.DecodeRune(text)
		if short := strings.IndexRune("\n\r\t\b\f", r); short >= 0 {
			out = append(out, '\\', "nrtbf"[short])
		} else if Obeyed(r) || r == '<' || r == '>' || r == '&' || r == utf8.RuneError && size == 1 {
			out = fmt.Appendf(out, `\u%04x`, r)
		} else {
			out = utf8.AppendRune(out, r)
		}
		text = text[size:]
	}
	return append(out, '"')
}

// specialBytes tests eight bytes at once. It sets the high bit of the first one that is no printable ASCII, or is one of "&<>\.
// Subtracting a space sets that bit of a lower byte, adding 1 sets it for DEL, and subtracting 1 sets it for a byte that XOR has cleared.
// A borrow or carry only reaches the bytes after such a one.
func specialBytes(eight uint64) uint64 {
	const each = 0x0101010101010101
	quotes, angles, backslashes := (eight|each*4)^each*'&', (eight|each*2)^each*'>', eight^each*'\\' // " and &, < and > differ in one bit
	return (eight | (eight - each*' ') | (eight + each) | (quotes - each) | (angles - each) | (backslashes - each)) & (each * 0x80)
}
