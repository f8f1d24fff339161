package schemas

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/jsonschema"
	"kdrill/admin/records/schemas/protobuf"
)

// frame is the way in which the records of a topic name their schema. The zero value puts Confluent's id before the data.
type frame struct {
	headers []records.Header
	// isApicurio means that headers and prefix name the schema as they are. Otherwise a header gets the id of the new schema.
	isApicurio bool
	prefix     []byte
}

// newestWithSchema returns the newest key or value that names a schema, whether or not it could be decoded.
func newestWithSchema(latest []records.Record, partOf func(*records.Record) part) (_ part, exists bool) {
	var undecoded part
	for i := range slices.Backward(latest) {
		p := partOf(&latest[i])
		if p.as.JSON != nil {
			return p, true
		}
		_, _, isFramed := p.unwrap()
		namesSchema := isFramed || len(p.schemaHeaders()) > 0 || p.as.Schema != ""
		if !exists && namesSchema && p.as.Problem != "" {
			undecoded, exists = p, true
		}
	}
	return undecoded, exists
}

// SchemaHeaders returns the headers of a record that name the schemas of its key and of its value, and all others.
func SchemaHeaders(r records.Record) (key, value, others []records.Header) {
	k, v := keyOf(&r), valueOf(&r)
	others = slices.DeleteFunc(slices.Clone(r.Headers), func(h records.Header) bool { return k.isSchemaHeader(h) || v.isSchemaHeader(h) })
	return k.schemaHeaders(), v.schemaHeaders(), others
}

func (p part) isSchemaHeader(h records.Header) bool {
	if h.Key == p.header {
		at, _, _ := p.inHeader()
		return at >= 0
	}
	return strings.HasPrefix(h.Key, "apicurio."+p.kind+".")
}

func (p part) schemaHeaders() (headers []records.Header) {
	for _, h := range p.record.Headers {
		if p.isSchemaHeader(h) {
			headers = append(headers, h)
		}
	}
	return headers
}

// frameLike returns the frame of a sample for new data of a schema.
func (d *Decoder) frameLike(ctx context.Context, sample part, s *schema, message string) (frame, error) {
	l := d.apicurio(ctx, sample)
	if l == nil {
		if at, _, _ := sample.inHeader(); at >= 0 {
			return frame{headers: sample.record.Headers[at : at+1]}, nil
		}
		return frame{}, nil
	}

	// Confluent's API does not report the ids of Apicurio's own. So only those of the sample are known.
	if l.err != nil || !l.isFor(s, message) {
		const text = "the latest %[1]ss have Apicurio's ids, and kdrill knows none for %[2]s: use their schema, " +
			`or write Confluent's id with --input json and "%[1]s_schema"`
		return frame{}, fmt.Errorf(text, sample.kind, strings.TrimSpace(s.name+" "+message))
	}
	return frame{headers: sample.schemaHeaders(), isApicurio: true, prefix: (*sample.data)[:l.prefix]}, nil
}

// isFor reports whether a layout of Apicurio has a schema, and a message of it.
func (l *layout) isFor(s *schema, message string) bool {
	if own := l.registered.source; own != s.source && !equal([]byte(own), []byte(s.source)) {
		return false
	}
	switch c := l.Codec.(type) {
	case protobuf.MessageCodec:
		kind, _ := c.Find(c.Messages(), message)
		return kind != nil && string(kind.FullName()) == c.Name
	case avro.AvroCodec:
		return !c.HasBytesRoot()
	}
	_, isJSON := s.Codec.(jsonschema.JSONCodec) // Avro's JSON encoding is not written
	return isJSON
}

// wrap writes the output of a codec in the frame.
func (f frame) wrap(p part, s *schema, data []byte) (err error) {
	if len(f.headers) > 0 {
		others := slices.DeleteFunc(slices.Clone(p.record.Headers), p.isSchemaHeader)
		p.record.Headers = append(others, f.headers...)
	}
	if !f.isApicurio {
		return p.wrap(s, data)
	}

	if _, isProtobuf := s.Codec.(protobuf.ProtobufCodec); isProtobuf {
		_, data, err = new(sr.ConfluentHeader).DecodeIndex(data, protobuf.MostNested)
	}
	*p.data = append(append([]byte{}, f.prefix...), data...) // an empty message is not a tombstone
	return err
}
