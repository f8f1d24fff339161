// Package properties reads and writes Java's property files, such as server.properties and client.properties.
//
// It follows java.util.Properties with one difference: a file in UTF-8 is read as UTF-8. Other files are read as
// ISO-8859-1, as in Java.
//
// The package holds pure functions.
package properties

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Entry is one setting of a file.
type Entry struct {
	Key, Value string
	Line       int // where the key begins, from 1
}

// ErrEncoding is the error for a file in UTF-16, which Java cannot read.
var ErrEncoding = errors.New("not UTF-8: save it in that encoding")

// Parse returns the settings in the order of the file. A key that occurs twice has two entries; in Java the last one
// applies. Errors contain no values.
func Parse(data []byte) ([]Entry, error) { return parse(data, false) }

// ParseAssigned is [Parse] for settings that are sent to a server. It refuses a line with only a word, which Java
// takes for a key: it is usually the rest of a long value, such as a private key.
func ParseAssigned(data []byte) ([]Entry, error) { return parse(data, true) }

var errNoValue = errors.New(`write NAME=VALUE; if a value continues in the next line, end its line with \`)

func parse(data []byte, assigned bool) ([]Entry, error) {
	if bytes.IndexByte(data, 0) >= 0 {
		return nil, ErrEncoding
	}
	var entries []Entry
	var logical []byte // a line, joined with its continuation lines
	begins := 0
	finish := func() error {
		if begins == 0 {
			return nil
		}
		entry, err := split(string(logical))
		if err == nil && assigned && entry.Value == "" && !bytes.ContainsAny(logical, "=:") {
			err = errNoValue
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", begins, err)
		}
		entry.Line = begins
		entries, begins = append(entries, entry), 0
		return nil
	}
	for i, line := range strings.Split(lineEnds.Replace(text(data)), "\n") {
		line = strings.TrimLeft(line, blanks)
		switch {
		case begins != 0:
			logical = append(logical, line...)
		case line == "" || line[0] == '#' || line[0] == '!':
			continue
		default:
			logical, begins = append(logical[:0], line...), i+1
		}
		if backslashes := len(line) - len(strings.TrimRight(line, `\`)); backslashes%2 == 1 {
			if logical = logical[:len(logical)-1]; len(logical) == 0 { // as in Java, the next line starts a new entry
				begins = 0
			}
			continue
		}
		if err := finish(); err != nil {
			return nil, err
		}
	}
	return entries, finish()
}

const blanks = " \t\f"

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// text decodes a file without its byte-order mark.
func text(data []byte) string {
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	if utf8.Valid(data) {
		return string(data)
	}
	latin := make([]rune, len(data))
	for i, b := range data {
		latin[i] = rune(b)
	}
	return string(latin)
}

// split splits a line at its first unescaped separator: an equals sign, a colon or a blank.
func split(line string) (entry Entry, err error) {
	end := 0
	for end < len(line) && !strings.ContainsRune("=:"+blanks, rune(line[end])) {
		if line[end] == '\\' {
			end++
		}
		end++
	}
	end = min(end, len(line))
	rest := strings.TrimLeft(line[end:], blanks)
	if rest != "" && (rest[0] == '=' || rest[0] == ':') {
		rest = strings.TrimLeft(rest[1:], blanks)
	}
	if entry.Key, err = unescape(line[:end]); err == nil {
		entry.Value, err = unescape(rest)
	}
	return entry, err
}

var errEscape = errors.New(`four hexadecimal digits must follow \u`)

func unescape(s string) (string, error) {
	if !strings.Contains(s, `\`) {
		return s, nil
	}
	var out []byte
	var units []uint16 // consecutive \u escapes, because two of them may be one rune
	flush := func() {
		out = append(out, string(utf16.Decode(units))...)
		units = nil
	}
	for i := 0; i < len(s); i++ {
		if s[i] != '\\' || i+1 == len(s) {
			flush()
			out = append(out, s[i])
			continue
		}
		i++
		if s[i] == 'u' {
			digits := s[i+1 : min(i+5, len(s))]
			unit, err := strconv.ParseUint(digits, 16, 16)
			if err != nil || len(digits) < 4 {
				return "", errEscape
			}
			units = append(units, uint16(unit))
			i += 4
			continue
		}
		flush()
		if at := strings.IndexByte("tnrf", s[i]); at >= 0 {
			out = append(out, "\t\n\r\f"[at])
		} else {
			out = append(out, s[i])
		}
	}
	flush()
	return string(out), nil
}

// List returns the comma-separated items of a value, without surrounding blanks.
func List(value string) (items []string) {
	for item := range strings.SplitSeq(value, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// Format writes one setting per line. Characters beyond ASCII are escaped, so that Java can read them.
func Format(entries []Entry) []byte {
	var out bytes.Buffer
	for _, e := range entries {
		out.WriteString(escape(e.Key, " =:#!") + "=")
		value := escape(e.Value, "")
		if strings.HasPrefix(value, " ") {
			value = `\` + value
		}
		out.WriteString(value + "\n")
	}
	return out.Bytes()
}

func escape(s, special string) string {
	var b strings.Builder
	for _, r := range s {
		at := strings.IndexRune("\t\n\r\f", r)
		switch {
		case at >= 0:
			b.WriteString(`\` + "tnrf"[at:at+1])
		case r == '\\' || strings.ContainsRune(special, r):
			b.WriteString(`\` + string(r))
		case r < ' ' || r > '~':
			for _, unit := range utf16.Encode([]rune{r}) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}
