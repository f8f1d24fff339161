package avro

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/avro"

	"kdrill/admin/records/schemas/codecs"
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
		return differsInStandard(text) && (node.LogicalType == "decimal" || strings.ContainsFunc(text, codecs.BinaryRune))
	}
	return false
}

func standardBytes(text string) (data []byte) {
	for _, r := range text {
		data = append(data, byte(r))
	}
	return data
}

func (c avroCodec) HasAmbiguousBytes(text []byte) bool {
	if !c.hasBytes || bytes.IndexByte(text, 0xc2) < 0 && bytes.IndexByte(text, 0xc3) < 0 && !bytes.Contains(text, []byte(`\u00`)) {
		return false
	}

	w, err := writeAvro(c.root, text) // the encoder reports the error
	return err == nil && w.hasAmbiguousBytes
}
