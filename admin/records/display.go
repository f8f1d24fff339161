package records

import (
	"bytes"
	"slices"
	"strings"
)

// Display describes decoded data for the console. Filters and programs get the JSON unchanged.
type Display interface {
	// Show returns the JSON with the fields in the order of the schema, dates without a time, and decimals with their scale.
	Show(json []byte) []byte
	// TypeName returns the name of the record or message without its namespace, or "".
	TypeName() string
}

// Shown returns the form that the console shows.
func (d Decoded) Shown() Decoded {
	if d.Display != nil && d.JSON != nil {
		d.JSON = d.Display.Show(d.JSON)
		d.Display = nil
	}
	return d
}

// TypeName returns the type of the value, or "" if nothing names it. Besides a schema, the headers of Spring and CloudEvents do.
func (r *Record) TypeName() string {
	if r.ValueAs.Display != nil {
		return r.ValueAs.Display.TypeName()
	}
	for _, h := range slices.Backward(r.Headers) {
		switch h.Key {
		case "__TypeId__":
			return string(h.Value[bytes.LastIndexByte(h.Value, '.')+1:])
		case "ce_type":
			return string(h.Value)
		}
	}
	if r.ValueAs.JSON == nil {
		return ""
	}
	subject, _, _ := strings.Cut(r.ValueAs.Schema, " ")
	return strings.TrimSuffix(subject, ",")
}

// HeadText is [Decoded.Text] for the first bytes of a key or a value. Its cost does not depend on their size.
func (d Decoded) HeadText(data []byte, maxBytes int) string {
	d.JSON = Head(d.JSON, maxBytes)
	d.Unpacked = Head(d.Unpacked, maxBytes)
	return d.Text(Head(data, maxBytes))
}
