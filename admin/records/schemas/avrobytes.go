package schemas

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/avro"
)

// In Avro's standard JSON encoding, each character up to U+00FF is one byte. kdrill prints bytes that are text as UTF-8, and others
// as hex. The two agree for ASCII. Otherwise, a string that kdrill cannot have printed is read by the standard, and the rest as UTF-8.

// differsInStandard reports whether the standard reads a text as other bytes than its UTF-8.
func differsInStandard(text string) bool {
	return utf8.RuneCountInString(text) < len(text) && !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxLatin1 })
}

// isStandardBytes reports whether a text is bytes beyond ASCII in the standard's encoding.
func isStandardBytes(text string, node *avro.SchemaNode) bool {
	switch node.Type {
	case "fixed":
		return differsInStandard(text) && utf8.RuneCountInString(text) == node.Size
	case "bytes":
		return differsInStandard(text) && (node.LogicalType == "decimal" || strings.ContainsFunc(text, binaryRune))
	}
	return false
}

func standardBytes(text string) (data []byte) {
	for _, r := range text {
		data = append(data, byte(r))
	}
	return data
}

// warnOfBytes warns once if typed JSON has bytes with two readings.
func (d *Decoder) warnOfBytes(of codec, text []byte) {
	c, isAvro := contentOf(of).(avroCodec)
	if !isAvro || !c.hasBytes || d.Warn == nil || d.hasWarnedOfBytes.Load() {
		return
	}
	if bytes.IndexByte(text, 0xc2) < 0 && bytes.IndexByte(text, 0xc3) < 0 && !bytes.Contains(text, []byte(`\u00`)) {
		return
	}

	w, err := writeAvro(c.root, text) // the encoder reports the error
	if err == nil && w.hasAmbiguousBytes && !d.hasWarnedOfBytes.Swap(true) {
		d.Warn(`text in a field of bytes is written as UTF-8, so é becomes c3 a9, but Avro's JSON encoding means e9: ` +
			`to choose the bytes, write hex, such as "0xe9"`)
	}
}
