package schemas

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"unicode/utf8"

	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
	"kdrill/internal/spelling"
)

// SubjectRef names the schema of new keys or values.
type SubjectRef struct {
	Name    string // orders-value, or orders-value v3; empty for none
	Message string // of Protobuf; empty for the first one
}

// NoSubject is the name of the subject for text without a schema.
const NoSubject = "none"

func (r SubjectRef) hasName() bool { return r.Name != "" && r.Name != NoSubject }

// Subjects has the schemas for keys and values that name none.
type Subjects struct{ Key, Value SubjectRef }

// HasName reports whether keys or values get a schema.
func (s Subjects) HasName() bool { return s.Key.hasName() || s.Value.hasName() }

// Writer encodes the records for one topic. It is safe for concurrent use.
type Writer struct {
	decoder    *Decoder
	topic      string
	key, value partWriter
}

// partWriter encodes keys or values.
type partWriter struct {
	SubjectRef
	decoder *Decoder
	warn    func(string)
	latest  func() []records.Record

	imitated *imitation // nil if plain data stays plain, or the user has named its subject
	noting   sync.Once

	schema  *schema // of the subject, nil without one
	message string  // as the codec names it
	frame   frame

	mu    sync.Mutex
	names map[string]string // the schemas that records have named, each with the message to use
}

// NewWriter returns a writer that frames records like the latest ones of the topic. latest returns these, decoded and sorted by age, the
// oldest first. It is only called if they are needed, and must be safe for concurrent use.
func (d *Decoder) NewWriter(
	ctx context.Context, topic string, of Subjects, latest func() []records.Record, warn func(string),
) (*Writer, error) {
	w := &Writer{decoder: d, topic: topic}
	w.key = partWriter{SubjectRef: of.Key, decoder: d, warn: warn, latest: latest, names: map[string]string{}}
	w.value = partWriter{SubjectRef: of.Value, decoder: d, warn: warn, latest: latest, names: map[string]string{}}
	return w, cmp.Or(w.key.open(ctx, keyOf, of.Key), w.value.open(ctx, valueOf, of.Value))
}

func (w *partWriter) open(ctx context.Context, partOf func(*records.Record) part, subject SubjectRef) (err error) {
	if !subject.hasName() {
		return nil
	}
	p := partOf(&records.Record{})
	if w.decoder.registry == nil {
		return fmt.Errorf("%s %s needs a schema registry: name it with --registry URL", p.flag("subject"), subject.Name)
	}
	var named string
	if w.schema, named, err = w.decoder.find(ctx, w.keyVersion(subject.Name, p), ""); isMissing(err) {
		return w.decoder.noSubject(ctx, subject.Name)
	} else if err != nil {
		return err
	}
	if w.message, err = w.chooseMessage(w.schema, cmp.Or(subject.Message, named), p); err != nil {
		return err
	}
	if sample, exists := newestWithSchema(w.latest(), partOf); exists {
		w.frame, err = w.decoder.frameLike(ctx, sample, w.schema, w.message)
	}
	return err
}

func (d *Decoder) noSubject(ctx context.Context, name string) error {
	subject := SubjectOf(name)
	all, _ := d.registry.Names(ctx) // they only improve the advice
	if meant := spelling.Nearest(subject, all, len(subject)/3); meant != "" && meant != subject {
		return fmt.Errorf("the registry has no schema %s: did you mean %s?", name, meant)
	}
	return fmt.Errorf("the registry has no schema %s: kdrill schemas lists the subjects and their latest versions", name)
}

// chooseMessage returns the full name of the message that a name means. Without a name it warns if the first message is not the only one.
func (w *partWriter) chooseMessage(s *schema, name string, p part) (string, error) {
	c, isProtobuf := s.Codec.(protobuf.ProtobufCodec)
	switch {
	case !isProtobuf && name != "":
		return "", fmt.Errorf("%s is only for Protobuf, not for %s: remove it", p.flag("message"), s.name)
	case !isProtobuf:
		return "", nil
	case name != "":
		kind, err := protobuf.ChooseMessage([]protoreflect.FileDescriptor{c.FileDescriptor}, name, p.flag("message"))
		if err != nil {
			return "", fmt.Errorf("%s %w", s.name, err)
		}
		return string(kind.FullName()), nil
	}
	if all := c.TopLevelNames(); len(all) > 1 {
		const text = "%s has several messages, and %ss are written as the first one, %s: choose %s with %s"
		w.warn(fmt.Sprintf(text, s.name, p.kind, all[0], codecs.Alternatives(all[1:]), p.flag("message")))
	}
	return "", nil
}

// Encodes reports whether the text of keys and of values may be changed, and so has to fit a schema.
func (w *Writer) Encodes() (keys, values bool) {
	encodes := func(p *partWriter, kind string) bool {
		format := w.decoder.formatOf(w.topic, kind)
		return p.schema != nil || p.imitated != nil || format.IsFile() || format.IsGlue()
	}
	return encodes(&w.key, "key"), encodes(&w.value, "value")
}

// Encode is [Decoder.EncodeFor], and also encodes the text of a key or value that names no schema with its subject.
func (w *Writer) Encode(ctx context.Context, r *records.Record) error {
	if err := w.key.encode(ctx, w.topic, keyOf(r)); err != nil {
		return fmt.Errorf("the key: %w", err)
	}
	if err := w.value.encode(ctx, w.topic, valueOf(r)); err != nil {
		return fmt.Errorf("the value: %w", err)
	}
	return nil
}

func (w *partWriter) encode(ctx context.Context, topic string, p part) error {
	if p.as.JSON == nil && w.imitated != nil {
		return w.encodeImitating(ctx, topic, p)
	}
	if p.as.JSON == nil && w.schema != nil {
		return w.encodeText(p)
	}
	format := w.decoder.formatOf(topic, p.kind)
	if p.as.JSON != nil && w.decoder.registry != nil && !format.HasValues() {
		if err := w.addMessage(ctx, p); err != nil {
			return err
		}
	}
	return w.decoder.encodePart(ctx, format, p)
}

// addMessage completes the name of a schema that is only a subject. The name that kdrill prints has a type, and then the
// message is settled.
func (w *partWriter) addMessage(ctx context.Context, p part) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	name := p.as.Schema
	if _, isKnown := w.names[name]; !isKnown {
		parts := schemaName().FindStringSubmatch(name)
		if parts == nil || parts[3] == "" || strings.Contains(name, ",") {
			w.names[name] = name
			return nil
		}
		version := w.keyVersion(name, p)
		s, _, err := w.decoder.find(ctx, version, p.subject())
		if err != nil {
			return err
		}
		message, err := w.chooseMessage(s, w.Message, p)
		if err != nil {
			return err
		}
		w.names[name] = version
		if message != "" {
			w.names[name] = version + ", Protobuf " + message
		}
	}
	p.as.Schema = w.names[name]
	return nil
}

func (w *partWriter) encodeText(p part) error {
	if *p.data == nil {
		return nil
	}
	if len(bytes.TrimSpace(*p.data)) == 0 {
		return fmt.Errorf("it is empty: write JSON that fits %s, or null with --null-marker", w.schema.name)
	}
	w.decoder.warnUnchecked(w.schema.name, w.schema.Codec)
	w.decoder.warnOfBytes(w.schema.Codec, *p.data)
	_, data, err := encodeTyped(w.schema.Codec, w.message, *p.data, p.as.SkipsValidation)
	if err != nil {
		return fmt.Errorf("it does not fit %s: %w", strings.TrimSpace(w.schema.name+" "+w.message), err)
	}
	return w.frame.wrap(p, w.schema, data)
}

// encodeTyped encodes what a user has typed, and also returns it as JSON. If the schema is for texts, these need no quotes.
func encodeTyped(c codecs.Codec, message string, typed []byte, skipsValidation bool) (text, data []byte, err error) {
	encode := func(text []byte) ([]byte, error) {
		data, err := c.Encode(text, message)
		if err == nil && !skipsValidation {
			err = validate(c, text)
		}
		return data, err
	}

	if !utf8.Valid(typed) {
		return nil, nil, errors.New("it is not UTF-8")
	}
	if !records.IsJSON(typed) {
		err = codecs.SyntaxError(typed)
	} else if data, err = encode(typed); err == nil {
		return typed, data, nil
	}

	// A schema that also takes lists or objects must not turn a mistake in one into a text.
	trimmed := bytes.TrimSpace(typed)
	if len(trimmed) > 0 && bytes.ContainsAny(trimmed[:1], `{["`) {
		return nil, nil, err
	}
	text = []byte(codecs.JSONText(string(typed)))
	data, asText := encode(text)
	if asText == nil && skipsValidation {
		asText = validate(c, text)
	}
	if asText != nil && !json.Valid(typed) && !skipsValidation {
		err = asText
	}
	if asText != nil {
		return nil, nil, err
	}
	return text, data, nil
}
