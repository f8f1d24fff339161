package schemas

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/internal/background"
)

// subjectTimeout is how long a write waits for the registry to return the topic's schema.
const subjectTimeout = 3 * time.Second

// imitation is the encoding of a topic's keys or values. A key with other bytes is another key, even if a tail shows the same text.
type imitation struct {
	template *Template // nil if it is unknown
	unknown  error
}

// Imitate makes the writer encode plain keys and values like those of the topic, as the form for a record proposes. If their encoding
// is unknown, [Writer.Encode] refuses plain ones. A subject or a format that the user has named takes precedence.
func (w *Writer) Imitate(ctx context.Context, hasKeys bool) {
	var both background.Group
	if hasKeys {
		both.Go(func() { w.key.imitate(ctx, w.topic, keyOf) })
	}
	w.value.imitate(ctx, w.topic, valueOf)
	both.Wait()
}

func (w *partWriter) imitate(ctx context.Context, topic string, partOf func(*records.Record) part) {
	kind := partOf(&records.Record{}).kind
	if w.Name != "" || w.decoder.formatOf(topic, kind).HasValues() {
		return
	}
	latest := w.latest()
	if _, areNumbers := usualNumber(latest, partOf); !areNumbers && areAllPlain(latest, partOf) {
		if kind == "key" && haveBinaryKeys(latest) {
			w.imitated = &imitation{unknown: errors.New(`the latest keys are binary: write their bytes with --input json and "key_base64"`)}
		}
		return
	}

	ctx, cancel := context.WithTimeout(ctx, subjectTimeout)
	defer cancel()
	switch offer := w.decoder.offer(ctx, topic, partOf, latest); {
	case offer.Templates != nil:
		t := &offer.Templates[offer.Preferred]
		w.imitated = &imitation{template: t}
		if t.Subject.Name != "" {
			w.imitated.unknown = w.open(ctx, partOf, SubjectRef{t.Subject.Name, cmp.Or(w.Message, t.Subject.Message, t.Message)})
		}
	case offer.Unknown != nil && (kind == "value" || hasSchema(latest, partOf)): // few topics have a schema for their keys
		w.imitated = &imitation{unknown: offer.Unknown}
	}
}

// encodeImitating encodes a key or value that has no JSON of a schema.
func (w *partWriter) encodeImitating(ctx context.Context, topic string, p part) error {
	t := w.imitated.template
	if *p.data == nil || w.isEncoded(ctx, topic, p) {
		return nil
	}
	if w.imitated.unknown != nil {
		return p.adviseNoSubject(fmt.Errorf("it cannot be encoded like those of %s: %w", topic, w.imitated.unknown))
	}

	if err := w.encodeLike(ctx, topic, t, p); err != nil {
		return p.adviseNoSubject(err)
	}
	w.noting.Do(func() {
		w.warn(fmt.Sprintf("%ss are encoded as %s, the schema of %s", p.kind, strings.TrimSpace(t.Name+" "+w.message), topic))
	})
	return nil
}

func (w *partWriter) encodeLike(ctx context.Context, topic string, t *Template, p part) (err error) {
	switch {
	case t.IsBinary:
		*p.data, err = t.Parse(*p.data)
		return err
	case w.schema != nil:
		return w.encodeText(p)
	}

	as := records.Encoded(*p.data, t.Name)
	as.SkipsValidation = p.as.SkipsValidation
	*p.data, *p.as = t.Data, as
	p.record.Headers = slices.Concat(p.record.Headers, t.Headers)
	return w.decoder.encodePart(ctx, w.decoder.formatOf(topic, p.kind), p)
}

// isEncoded reports whether the input has the bytes of a key or value in the topic's encoding, as a dump has.
func (w *partWriter) isEncoded(ctx context.Context, topic string, p part) bool {
	if lengthOfID(*p.data) > 0 || slices.ContainsFunc(p.record.Headers, p.isSchemaHeader) {
		return true
	}
	if !isBinary(*p.data) {
		return false
	}
	if t := w.imitated.template; t == nil || t.IsBinary {
		return true
	}
	as := w.decoder.value(ctx, p.in(topic), 0) // other frames name a schema, too
	return as.JSON != nil
}

// in returns a copy of a part in a record of a topic.
func (p part) in(topic string) part {
	r := *p.record
	r.Topic = topic
	p.record = &r
	return p
}

func (p part) adviseNoSubject(err error) error {
	return fmt.Errorf("%w; to write it unchanged, add %s %s", err, p.flag("subject"), NoSubject)
}

func isBinary(data []byte) bool {
	isControl := func(r rune) bool { return r < ' ' && r != '\t' && r != '\n' && r != '\r' }
	return !utf8.Valid(data) || bytes.ContainsFunc(data, isControl)
}

func haveBinaryKeys(latest []records.Record) bool {
	hasBinaryKey := func(r records.Record) bool { return isBinary(r.Key) }
	hasTextKey := func(r records.Record) bool { return len(r.Key) > 0 && !isBinary(r.Key) && r.Value != nil }
	return slices.ContainsFunc(latest, hasBinaryKey) && !slices.ContainsFunc(latest, hasTextKey)
}

// keyVersion returns the version of a subject that the topic's latest keys have, or else the name unchanged. The id of a schema is a
// part of the key, so another version is another key, also for a tombstone.
func (w *partWriter) keyVersion(name string, p part) string {
	if p.kind != "key" || SubjectOf(name) != name {
		return name
	}
	withValues := slices.DeleteFunc(slices.Clone(w.latest()), func(r records.Record) bool { return r.Value == nil })
	if newest, exists := newestWithSchema(withValues, keyOf); exists && newest.as.JSON != nil && SubjectOf(newest.as.Schema) == name {
		return withoutType(newest.as.Schema)
	}
	return name
}

// withoutType returns orders-value v3 for the name orders-value v3, Avro.
func withoutType(name string) string {
	name, _, _ = strings.Cut(name, ",")
	return name
}

// areAllPlain reports whether there are keys or values, and none of them has a schema.
func areAllPlain(latest []records.Record, partOf func(*records.Record) part) bool {
	return slices.ContainsFunc(latest, func(r records.Record) bool { return *partOf(&r).data != nil }) && !hasSchema(latest, partOf)
}
