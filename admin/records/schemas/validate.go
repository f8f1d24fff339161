package schemas

import (
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/jsonschema"
)

// warnOfBytes warns once if typed JSON has bytes with two readings.
func (d *Decoder) warnOfBytes(of codecs.Codec, text []byte) {
	c, isAvro := contentOf(of).(avro.AvroCodec)
	if !isAvro || d.Warn == nil || d.hasWarnedOfBytes.Load() {
		return
	}

	if c.HasAmbiguousBytes(text) && !d.hasWarnedOfBytes.Swap(true) {
		d.Warn(`text in a field of bytes is written as UTF-8, so é becomes c3 a9, but Avro's JSON encoding means e9: ` +
			`to choose the bytes, write hex, such as "0xe9"`)
	}
}

// InvalidError marks JSON that breaks its JSON Schema. Unlike other misfits, it could be written.
type InvalidError struct {
	*codecs.Misfit
	codec codecs.Codec
}

func (e InvalidError) Unwrap() error { return e.Misfit }

// unchecked returns why a codec's JSON Schema cannot validate values, nil if it can or has none.
func unchecked(c codecs.Codec) error {
	if content, isJSON := contentOf(c).(jsonschema.JSONCodec); isJSON {
		return content.Unchecked()
	}
	return nil
}

// validate returns an error if JSON breaks the JSON Schema of a codec. Other codecs cannot encode what does not fit.
func validate(c codecs.Codec, text []byte) error {
	content, isJSON := contentOf(c).(jsonschema.JSONCodec)
	if !isJSON {
		return nil
	}
	wrong, err := content.Validate(text)
	if wrong != nil {
		return InvalidError{wrong, c}
	}
	return err
}

// warnUnchecked warns once for each JSON Schema that cannot validate values completely.
func (d *Decoder) warnUnchecked(name string, c codecs.Codec) {
	if content, isJSON := contentOf(c).(jsonschema.JSONCodec); isJSON && d.Warn != nil {
		content.WarnUnchecked(name, d.Warn)
	}
}
