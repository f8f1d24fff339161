package schemas

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"strconv"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/lazy"
)

// Encode encodes the key and the value of a record that are JSON of a schema. If the record has the bytes of an earlier
// version, everything that the JSON does not change stays the same. Encode fails if the JSON is ambiguous about that.
func (d *Decoder) Encode(ctx context.Context, r *records.Record) error {
	return d.EncodeFor(ctx, r.Topic, r)
}

// EncodeFor is [Decoder.Encode] with the [Format] of a topic. If there is one, every value is JSON of that format.
func (d *Decoder) EncodeFor(ctx context.Context, topic string, r *records.Record) error {
	for _, p := range []part{keyOf(r), valueOf(r)} {
		if err := d.encodePart(ctx, d.formatOf(topic, p.kind), p); err != nil {
			return fmt.Errorf("the %s: %w", p.kind, err)
		}
	}
	return nil
}

// EditEncoder returns [Decoder.Encode] for the edited values of a copy. It only refuses an edit that makes a valid value invalid.
func (d *Decoder) EditEncoder(skipsValidation bool, warn func(string)) func(context.Context, *records.Record) error {
	hasWarned := false
	return func(ctx context.Context, r *records.Record) error {
		r.ValueAs.SkipsValidation = skipsValidation
		err := d.Encode(ctx, r)
		invalid, isInvalid := errors.AsType[InvalidError](err)
		if !isInvalid {
			return err
		}

		before := validate(invalid.codec, d.value(ctx, valueOf(r), 0).JSON)
		if before == nil {
			return fmt.Errorf("%w (--skip-validation copies it anyway)", err)
		}
		if !hasWarned {
			hasWarned = true
			const text = "records that already break their JSON Schema are copied without validation, such as %s/%d offset %d: %v"
			warn(fmt.Sprintf(text, r.Topic, r.Partition, r.Offset, before))
		}
		r.ValueAs.SkipsValidation = true
		return d.Encode(ctx, r)
	}
}

func (d *Decoder) encodePart(ctx context.Context, f Format, p part) error {
	hasFormat := f.HasValues() && f.Schema != NoFormat
	if p.as.JSON == nil && !hasFormat {
		return nil
	}
	l := d.layoutOf(ctx, f, p)
	switch {
	case l != nil:
		d.warnUnchecked(l.name, l.Codec)
		if p.as.JSON == nil {
			d.warnOfBytes(l.Codec, *p.data)
		}
		return l.write(ctx, p)
	case p.as.JSON != nil:
		return d.encode(ctx, p)
	case f.IsGlue() && p.kind == "value" && *p.data != nil:
		return errors.New("a new value has no schema in Glue: edit a record of kdrill tail --output json, " +
			"or send the bytes with --schema none")
	}
	return nil
}

func (d *Decoder) encode(ctx context.Context, p part) error {
	switch {
	case d.registry == nil && *p.data != nil:
		return errors.New("it has a schema: name the registry with --registry URL or the file with --schema, or remove the JSON to write the bytes in the base64 field")
	case d.registry == nil:
		return errors.New("it must be encoded with a schema: name the registry with --registry URL")
	}
	if isDone, err := d.restore(ctx, p); isDone || err != nil {
		return err
	}
	s, message, err := d.find(ctx, p.as.Schema, p.subject())
	if err != nil {
		return err
	}
	if _, was, ok := p.unwrap(); ok && len(*p.data) > 0 {
		if text, kind, err := s.Decode(was); err != nil {
			// The previous value had another schema.
		} else if text = beforeEdit(s.Codec, was, text, p.as.JSON); kind == message && equal(text, p.as.JSON) {
			return p.wrap(s, was)
		} else if again, err := s.Encode(text, kind); err != nil || !s.Same(was, again) {
			return errIncomplete
		}
	}
	d.warnUnchecked(s.name, s.Codec)
	if *p.data == nil {
		d.warnOfBytes(s.Codec, p.as.JSON)
	}
	data, err := s.Encode(p.as.JSON, message)
	if err == nil && !p.as.SkipsValidation {
		err = validate(s.Codec, p.as.JSON)
	}
	if err != nil {
		return fmt.Errorf("it does not fit %s: %w", s.name, err)
	}
	return p.wrap(s, data)
}

// beforeEdit is [avro.BeforeEdit] that also recognizes unchanged JSON with the names of its types, as a dump has it.
func beforeEdit(c codecs.Codec, data, text, edited []byte) []byte {
	if c, isTyped := c.(codecs.TypedCodec); isTyped && !bytes.Equal(text, edited) {
		if typed, _ := c.Typed(data); typed != nil && equal(typed, edited) {
			return typed
		}
	}
	return avro.BeforeEdit(c, data, text, edited)
}

var errIncomplete = errors.New("JSON cannot express this value completely: to send it unchanged, use kdrill copy without --value")

// equal reports whether two texts are equal as JSON.
func equal(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return records.IsJSON(a)
	}
	one, err := codecs.Parse(a)
	two, failed := codecs.Parse(b)
	return err == nil && failed == nil && reflect.DeepEqual(one, two)
}

// schemaName matches the name of a schema: payment-value v3, Avro. Without a version it means the latest one. A schema
// without a subject is named by its id or GUID.
var schemaName = lazy.Regexp(`^(?:schema (\d+)|schema ([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})|(.+?)(?: v(\d+))?)(?:, (?:Avro|JSON Schema|Protobuf ?(\S*)))?$`)

// SubjectOf returns the subject in the name of a schema, empty if it has none.
func SubjectOf(name string) string {
	if parts := schemaName().FindStringSubmatch(name); parts != nil {
		return parts[3]
	}
	return ""
}

// RefOf returns the version and the message in the name of a schema, such as [records.Decoded] has it.
func RefOf(name string) SubjectRef {
	parts := schemaName().FindStringSubmatch(name)
	if parts == nil {
		return SubjectRef{}
	}
	return SubjectRef{Name: withoutType(name), Message: parts[5]}
}

// find returns the schema with a name, and the message in it.
func (d *Decoder) find(ctx context.Context, name, subject string) (s *schema, message string, err error) {
	parts := schemaName().FindStringSubmatch(name)
	if parts == nil {
		return nil, "", fmt.Errorf("%q is not the name of a schema: write a subject, such as orders-value, or orders-value v3", name)
	}
	message = parts[5]
	if parts[1] != "" || parts[2] != "" {
		from := origin{guid: parts[2], subject: subject}
		if parts[1] != "" {
			if from.id, err = strconv.Atoi(parts[1]); err != nil {
				return nil, "", err
			}
		}
		s = d.schema(ctx, from)
		return s, message, s.err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if s := d.named[name]; s != nil {
		return s, message, nil
	}
	version := -1
	if parts[4] != "" {
		if version, err = strconv.Atoi(parts[4]); err != nil {
			return nil, "", err
		}
	}
	_ = d.registry.awaitToken(ctx) // the request reports a failure
	asking, stop := context.WithTimeout(ctx, patience)
	defer stop()
	found, err := d.registry.version(asking, parts[3], version)
	if err == nil {
		s, err = d.compile(asking, name, found)
	}
	if err != nil {
		return nil, "", fmt.Errorf("its schema %s: %w", name, err)
	}
	d.named[name] = s
	return s, message, nil
}
