// Package schemas converts keys and values with a schema to JSON and back: Avro, Protobuf and JSON Schema with a schema
// registry, or with a [Format] that the user names. It also decodes Kafka's own records in __consumer_offsets and __transaction_state.
//
// A key or value from a registry's serializer begins with a zero byte and the id of its schema (int32), or a header of
// the record names the schema. Each schema is requested once and compiled into a codec. A value that cannot be decoded
// keeps its bytes, together with the reason. Every other encoding is a layout: a header to skip, and a codec for the rest.
//
// A [Writer] encodes new records with a subject, and frames them like the topic's latest ones. A [Template] lets a form check a
// value while the user types it.
//
// Schemas and records are untrusted input. There are limits for the size of an answer, the number of schemas that one
// refers to, and the nesting of a value; the decoders used here have such limits as well.
//
// A Decoder is safe for concurrent use.
//
// A Protobuf number that needs more than its field's 32 bits does not fit the schema, so its value is shown as hex. Other parsers would
// cut it.
package schemas

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/jsonschema"
	"kdrill/admin/records/schemas/protobuf"
	"kdrill/admin/security"
)

// Decoder decodes records.
type Decoder struct {
	// Warn, if it is set, receives warnings about the connection to the registry. It must be safe for concurrent use.
	Warn func(string)

	registry   *Registry // nil without a registry
	containers avro.ContainerSchemas
	longs      longs

	hasWarnedOfBytes atomic.Bool

	mu       sync.Mutex
	silent   schema // has an error while the registry does not answer
	known    map[origin]*schema
	named    map[string]*schema   // by name of the schema, as in [records.Decoded]
	versions map[string][]*schema // by subject

	formatsMu sync.Mutex
	formats   []usedFormat
	layouts   map[Format]*layout
}

// schema is a requested schema.
type schema struct {
	name   string // payment-value v3, Avro
	id     int
	guid   string // empty if the registry has none
	source string
	codecs.Codec

	kind       sr.SchemaType
	references []codecs.Reference

	err   error // the reason if it is unavailable
	until time.Time

	retries int64 // the value of [security.Retries] when until was set
}

// pause makes the error of a schema apply for a while, or until the user asks for another attempt.
func (s *schema) pause(d time.Duration) {
	s.until = time.Now().Add(d)
	s.retries = security.Retries()
}

func (s *schema) isPaused() bool {
	return time.Now().Before(s.until) && s.retries == security.Retries()
}

func typedForm(c codecs.Codec, data []byte) func() ([]byte, string) {
	if c, ok := c.(codecs.TypedCodec); ok {
		return func() ([]byte, string) { return c.Typed(data) }
	}
	return nil
}

const again = 10 * time.Second // pause before the registry is asked again for a schema that it did not return

// New returns a decoder without waiting for the registry.
func New(r security.Server) (d *Decoder, err error) {
	d = &Decoder{known: map[origin]*schema{}, named: map[string]*schema{}, layouts: map[Format]*layout{}}
	if r.URL != "" {
		d.registry, err = newRegistry(r, func(text string) {
			if d.Warn != nil {
				d.Warn(text)
			}
		})
	}
	return d, err
}

// Decode implements [records.Decoder].
func (d *Decoder) Decode(ctx context.Context, r *records.Record) {
	if strings.HasPrefix(r.Topic, "__") && internal(r) {
		return
	}
	if d.isPlain(r) {
		r.KeyAs, r.ValueAs = records.Decoded{}, records.Decoded{}
		return
	}
	r.KeyAs, r.ValueAs = d.value(ctx, keyOf(r), r.Cut.Key), d.value(ctx, valueOf(r), r.Cut.Value)
}

func (d *Decoder) value(ctx context.Context, p part, cut int64) (as records.Decoded) {
	format := d.formatOf(p.record.Topic, p.kind)
	if l := d.layoutOf(ctx, format, p); l != nil {
		return l.read(ctx, p, cut)
	}
	if glue, ok := parseGlueHeader(*p.data); ok && glue.hasRandomID() && !format.HasValues() {
		const advice = "if %s is the id of a schema in AWS Glue, add %s glue, or name its file"
		as.Problem = fmt.Sprintf(advice, codecs.UUIDText(glue.id), p.schemaFlag())
		return as
	}
	from, data, ok := p.unwrap()
	if !ok || *p.data == nil { // the data has no schema
		return as
	}
	if cut == 0 && d.isLong(ctx, p, from, data) {
		return records.Decoded{IsLong: true}
	}
	if d.registry == nil {
		as.Problem = fmt.Sprintf("if %s is the id of a schema, name the registry with --registry URL", from.identifier())
		return as
	}
	s := d.schema(ctx, from)
	as.Schema = s.name
	if s.err != nil {
		as.Problem = s.err.Error()
	} else if cut > 0 {
		as.Problem = "it is too large to be decoded here"
	} else if text, message, err := s.Decode(data); err != nil {
		as.Problem = fmt.Sprintf("it does not fit its schema: %v", err)
	} else {
		as.JSON, as.Schema = text, strings.TrimSpace(s.name+" "+message)
		as.Typed = typedForm(s.Codec, data)
		as.Display = displayOf(s.Codec, message, data)
	}
	return as
}

// schema returns the registry's schema for an id.
func (d *Decoder) schema(ctx context.Context, from origin) *schema {
	d.mu.Lock()
	defer d.mu.Unlock()
	if s := d.known[from]; s != nil && (s.err == nil || s.isPaused()) {
		return s
	}
	if d.silent.isPaused() {
		return &d.silent
	}
	_ = d.registry.awaitToken(ctx) // the request reports a failure
	asking, stop := context.WithTimeout(ctx, patience)
	defer stop()
	s := &schema{}
	var found sr.SubjectSchema
	var references []codecs.Reference
	var err error
	if from.apicurio != "" {
		found, references, err = d.registry.findApicurio(asking, from)
	} else {
		found, err = d.registry.find(asking, from)
	}
	silent := !answered(err)
	isAbsent := isMissing(err) // a schema whose reference is missing does exist
	if err == nil {
		s, err = d.compile(asking, from.String(), found, references...)
	}
	if isAbsent {
		err = missingError{from}
	} else if err != nil {
		err = fmt.Errorf("%s: %w", from, err)
	}
	s.err = err
	s.pause(again)
	switch {
	case ctx.Err() != nil:
	case silent:
		d.silent = *s
	default:
		d.known[from] = s
	}
	return s
}

// compile creates the codec of a schema, with the references that it names and the given ones. On an error, the returned schema still has its name.
func (d *Decoder) compile(ctx context.Context, name string, found sr.SubjectSchema, given ...codecs.Reference) (s *schema, err error) {
	s = &schema{name: name, id: found.ID, guid: found.GUID, source: found.Schema.Schema}
	if found.Subject != "" {
		s.name = fmt.Sprintf("%s v%d", found.Subject, found.Version)
	}
	s.name += ", " + TypeName(found.Type)
	references, err := d.registry.references(ctx, found)
	if err != nil {
		return s, err
	}
	s.kind = found.Type
	s.references = append(references, given...)
	s.Codec, err = newCodec(ctx, found.Schema, s.references)
	return s, err
}

func newCodec(ctx context.Context, s sr.Schema, references []codecs.Reference) (codecs.Codec, error) {
	switch s.Type {
	case sr.TypeAvro:
		return avro.NewAvroCodec(s.Schema, references)
	case sr.TypeProtobuf:
		return protobuf.NewProtobufCodec(ctx, s.Schema, references)
	case sr.TypeJSON:
		return jsonschema.NewJSONCodec(s.Schema, references), nil
	}
	return nil, fmt.Errorf("its type %s is not known", s.Type)
}

// Registry returns the schema registry, nil if none is known.
func (d *Decoder) Registry() *Registry { return d.registry }
