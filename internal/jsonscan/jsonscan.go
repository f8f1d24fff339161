// Package jsonscan reads JSON piece by piece, without building values.
//
// It is the fast path beside encoding/json, and describes no errors: if a [Scanner] fails, its caller gives the text to that package.
// It also fails for valid JSON that is deeply nested, or that encoding/json would change: invalid UTF-8 and half of a surrogate pair.
//
// A scanner belongs to one goroutine.
package jsonscan

import (
	"encoding/binary"
	"math/bits"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

const maxDepth = 32

// Scanner reads one value. After a failure, it returns only zero values. A copy continues independently.
type Scanner struct {
	rest      []byte
	depth     int
	isFirst   bool // nothing was read since the last opening bracket
	hasFailed bool
}

// New returns a scanner for a text.
func New(text []byte) Scanner {
	s := Scanner{rest: text}
	s.Require(utf8.Valid(text))
	return s
}

// Require lets the scanner fail unless a condition holds. It reports whether the scanner is still intact.
func (s *Scanner) Require(holds bool) bool {
	if !holds {
		s.rest, s.hasFailed = nil, true
	}
	return !s.hasFailed
}

// IsDone reports whether the whole text was read without a failure.
func (s *Scanner) IsDone() bool { return s.Peek() == 0 && len(s.rest) == 0 && !s.hasFailed }

// Peek returns the next byte after white space, or 0.
func (s *Scanner) Peek() byte {
	for ; len(s.rest) > 0; s.rest = s.rest[1:] {
		if c := s.rest[0]; c > ' ' || (c != ' ' && c != '\n' && c != '\t' && c != '\r') {
			return c
		}
	}
	return 0
}

func (s *Scanner) take(c byte) bool {
	if s.Peek() != c {
		return false
	}
	s.rest = s.rest[1:]
	return true
}

// Take reads a word such as null if it is next, and reports whether it was.
func (s *Scanner) Take(word string) bool {
	if s.Peek() != word[0] || len(s.rest) < len(word) || string(s.rest[:len(word)]) != word {
		return false
	}
	s.rest = s.rest[len(word):]
	return true
}

// Open reads the first bracket of an object or an array.
func (s *Scanner) Open(bracket byte) {
	s.depth++
	s.isFirst = true
	s.Require(s.take(bracket) && s.depth <= maxDepth)
}

// More reports whether a member or an item follows. Otherwise it reads the closing bracket.
func (s *Scanner) More(bracket byte) bool {
	isFirst := s.isFirst
	s.isFirst = false
	if s.take(bracket) {
		s.depth--
		return false
	}
	return s.Require(isFirst || s.take(','))
}

// Name reads the name of a member, with its colon.
func (s *Scanner) Name() []byte {
	name := s.Text()
	s.Require(s.take(':'))
	return name
}

// Bit reads true as 1, and false as 0.
func (s *Scanner) Bit() byte {
	if s.Take("true") {
		return 1
	}
	s.Require(s.Take("false"))
	return 0
}

// Number returns the text of a number.
func (s *Scanner) Number() []byte {
	s.Peek()
	text := s.rest
	s.skipOneOf('-', '-')
	if !s.skipOneOf('0', '0') {
		s.skipDigits()
	}
	if s.skipOneOf('.', '.') {
		s.skipDigits()
	}
	if s.skipOneOf('e', 'E') {
		s.skipOneOf('+', '-')
		s.skipDigits()
	}
	return s.since(text)
}

func (s *Scanner) skipOneOf(a, b byte) bool {
	if len(s.rest) == 0 || (s.rest[0] != a && s.rest[0] != b) {
		return false
	}
	s.rest = s.rest[1:]
	return true
}

func (s *Scanner) skipDigits() {
	n := 0
	for n < len(s.rest) && s.rest[n]-'0' <= 9 {
		n++
	}
	s.rest = s.rest[n:]
	s.Require(n > 0)
}

func (s *Scanner) since(text []byte) []byte {
	if s.hasFailed {
		return nil
	}
	return text[:len(text)-len(s.rest)]
}

// Value returns the text of any value.
func (s *Scanner) Value() []byte {
	first := s.Peek()
	text := s.rest
	switch first {
	case '{':
		for s.Open('{'); s.More('}'); s.Value() {
			s.Name()
		}
	case '[':
		for s.Open('['); s.More(']'); {
			s.Value()
		}
	case '"':
		s.take('"')
		for s.skipUsual(); !s.isClosed(); s.skipUsual() {
			s.escape()
		}
	case 't', 'f':
		s.Bit()
	case 'n':
		s.Require(s.Take("null"))
	default:
		s.Number()
	}
	return s.since(text)
}

// Text returns the content of a string. Without escapes, it is a part of the scanned text.
func (s *Scanner) Text() []byte {
	s.Require(s.take('"'))
	text := s.plain()
	if s.isClosed() {
		return text
	}

	const usualRest = 1024
	text = append(make([]byte, 0, len(text)+min(len(s.rest), usualRest)), text...)
	for !s.isClosed() {
		text = utf8.AppendRune(text, s.escape())
		text, s.rest = appendUsual(text, s.rest)
	}
	return text
}

func (s *Scanner) isClosed() bool { return s.hasFailed || s.skipOneOf('"', '"') }

func (s *Scanner) plain() []byte {
	n := plainLength(s.rest)
	text := s.rest[:n:n]
	s.rest = s.rest[n:]
	return text
}

func (s *Scanner) skipUsual() { s.rest = s.rest[UsualLength(s.rest):] }

func beginsWithQuote(text []byte) bool { return len(text) > 1 && text[0] == '\\' && text[1] == '"' }

// UsualLength returns the length of the plain bytes and escaped quotes at the beginning of a text. JSON in a string has a quote
// every few bytes.
func UsualLength(text []byte) int {
	n := plainLength(text)
	for beginsWithQuote(text[n:]) {
		n += 2 + plainLength(text[n+2:])
	}
	return n
}

// appendUsual appends the content of these bytes.
func appendUsual(out, text []byte) (_, rest []byte) {
	for n := plainLength(text); ; n = 1 + plainLength(text[1:]) {
		out, text = append(out, text[:n]...), text[n:]
		if !beginsWithQuote(text) {
			return out, text
		}
		text = text[1:]
	}
}

func (s *Scanner) escape() rune {
	if len(s.rest) > 1 && s.rest[0] == '\\' {
		if i := strings.IndexByte(`"\/bfnrt`, s.rest[1]); i >= 0 {
			s.rest = s.rest[2:]
			return rune("\"\\/\b\f\n\r\t"[i])
		}
	}

	r := s.code()
	if utf16.IsSurrogate(r) {
		r = utf16.DecodeRune(r, s.code())
		s.Require(r != utf8.RuneError)
	}
	return r
}

func (s *Scanner) code() rune {
	const size = len(`\u0000`)
	if !s.Require(len(s.rest) >= size && string(s.rest[:2]) == `\u`) {
		return 0
	}
	code, err := strconv.ParseUint(string(s.rest[2:size]), 16, 16)
	s.rest = s.rest[size:]
	s.Require(err == nil)
	return rune(code)
}

// plainLength returns the number of bytes before the first quote, backslash or control character.
//
// It tests eight bytes at a time. Subtracting n from an ASCII byte sets its top bit only if the byte is below n, and a byte equals c
// if it is below 1 after an xor with c. A borrow only disturbs the bytes after the first match.
func plainLength(text []byte) (n int) {
	const ones, tops = 0x0101010101010101, 0x8080808080808080
	for ; n+8 <= len(text); n += 8 {
		word := binary.LittleEndian.Uint64(text[n:])
		below := (word - ones*' ') | ((word ^ ones*'"') - ones) | ((word ^ ones*'\\') - ones)
		if found := below &^ word & tops; found != 0 {
			return n + bits.TrailingZeros64(found)/8
		}
	}
	for n < len(text) && text[n] >= ' ' && text[n] != '"' && text[n] != '\\' {
		n++
	}
	return n
}
