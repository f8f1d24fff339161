package znodes

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"strings"
	"unicode/utf8"

	"kdrill/internal/packed"
	"kdrill/internal/plain"
)

// Format is a way to display data.
type Format string

// The formats. Auto selects the first of JSON, text and hex that is possible.
const (
	Auto Format = "auto"
	JSON Format = "json"
	Text Format = "text"
	Hex  Format = "hex"
)

// Show formats data, in as many lines as necessary, and returns the format used. Data that is not valid in the
// requested format is shown in the next possible one. Data with control characters other than line ends and tabs is
// shown as hex, unless text was requested explicitly; that text may then contain terminal control sequences.
func Show(data []byte, as Format) (string, Format) {
	switch as {
	case Auto, JSON:
		if text, ok := indented(data); ok {
			return text, JSON
		}
		fallthrough
	case Text:
		if printable(data) {
			return string(data), Text
		}
	}
	return strings.TrimSuffix(hex.Dump(data), "\n"), Hex
}

// ShowUnpacked is [Show] for reading only: it unpacks gzip and zstd unless hex is requested. The format then names both, or why the
// data stays packed.
func ShowUnpacked(data []byte, as Format) (string, Format) {
	content, packing, err := packed.Open(data)
	if packing == "" || as == Hex {
		return Show(data, as)
	}
	if err != nil {
		text, format := Show(data, Hex)
		return text, format + "; " + Format(err.Error())
	}
	text, format := Show(content, as)
	return text, format + " in " + Format(packing)
}

// indented returns data as JSON with one field per line. A bare number or word counts as text.
func indented(data []byte) (string, bool) {
	trimmed := bytes.TrimSpace(data)
	if len(trimmed) == 0 || trimmed[0] != '{' && trimmed[0] != '[' || !utf8.Valid(data) {
		return "", false
	}
	if !json.Valid(trimmed) {
		return "", false
	}
	return plain.Indent(trimmed), true
}

func printable(data []byte) bool {
	return utf8.Valid(data) && !bytes.ContainsFunc(data, func(r rune) bool {
		return r != '\n' && r != '\t' && r != '\r' && plain.Obeyed(r)
	})
}

// Preview returns data in one line of at most limit bytes.
func Preview(data []byte, limit int) string {
	cut := data[:min(len(data), limit)]
	for len(cut) < len(data) && len(cut) > 0 && !utf8.Valid(cut) && len(cut) > limit-utf8.UTFMax {
		cut = cut[:len(cut)-1]
	}
	if printable(cut) {
		return strings.Join(strings.Fields(string(cut)), " ")
	}
	return "0x" + hex.EncodeToString(cut[:min(len(cut), limit/2)])
}
