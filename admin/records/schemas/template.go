package schemas

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
	"kdrill/internal/background"
)

// Template is a schema in which a user can type a key or a value.
type Template struct {
	Name    string // orders-value v3, Avro
	Message string // of Protobuf
	// Subject encodes the text with a [Writer]. It is empty if the registry has no subject for the schema.
	Subject SubjectRef
	// Data and Headers are then those of a record with the schema, for [Decoder.EncodeFor]. Data may be nil.
	Data    []byte
	Headers []records.Header

	// Example returns JSON that fits, or nil.
	Example func() []byte
	// Parse returns a typed text as JSON, or the reason why it does not fit. It sends no request.
	Parse func(typed []byte) ([]byte, error)
	// IsBinary marks a number without a schema. Parse then returns the bytes to write.
	IsBinary bool
	// Unchecked is the reason why Parse accepts all JSON, or nil.
	Unchecked error

	encoding *Encoding // without its prefix; nil if only a [Decoder] can encode it
}

// Offer is what is known about the schema of new keys or values. It is empty if they have none.
type Offer struct {
	Templates []Template // one for each message of Protobuf, and otherwise one
	Preferred int        // the index of the message that the records use
	IsFixed   bool       // the user's format for the topic applies to all records
	IsUnused  bool       // the subject has the name of the topic, but the records are plain
	// Unknown is the reason if there is no template, although there may be a schema.
	Unknown error
}

// Offers has the offers for a topic.
type Offers struct {
	Key, Value  Offer
	HasRegistry bool
	Partitioner records.Partitioner // a [Decoder] does not set it
}

// Offers returns the schemas for a new record. latest is as in [Decoder.NewWriter], and unread the error if it is incomplete.
func (d *Decoder) Offers(ctx context.Context, topic string, latest []records.Record, unread error) Offers {
	offers := Offers{HasRegistry: d.registry != nil}
	var both background.Group
	both.Go(func() { offers.Key = d.offer(ctx, topic, keyOf, latest) })
	both.Go(func() { offers.Value = d.offer(ctx, topic, valueOf, latest) })
	both.Wait()

	if value := &offers.Value; offers.HasRegistry && unread != nil && value.Templates == nil && value.Unknown == nil {
		value.Unknown = fmt.Errorf("the latest records could not be read: %w", unread)
	}
	// Where the registry is silent, records show what the topic has. Without any, one question is enough.
	if offers.Key.Templates == nil && !hasSchema(latest, keyOf) {
		offers.Key.Unknown = nil
	}
	hasValues := slices.ContainsFunc(latest, func(r records.Record) bool { return r.Value != nil })
	if offers.Value.Templates == nil && hasValues && !hasSchema(latest, valueOf) {
		offers.Value.Unknown = nil
	}
	return offers
}

func hasSchema(latest []records.Record, partOf func(*records.Record) part) bool {
	_, exists := newestWithSchema(latest, partOf)
	return exists
}

// OffersLike returns the schemas of one decoded record, in their exact versions.
func (d *Decoder) OffersLike(ctx context.Context, r records.Record) Offers {
	like := func(p part) Offer {
		if p.as.JSON == nil {
			return Offer{}
		}
		return d.offerLike(ctx, p)
	}
	offers := Offers{Key: like(keyOf(&r)), Value: like(valueOf(&r)), HasRegistry: d.registry != nil}
	if r.Key == nil { // the user may add one
		offers.Key = d.offer(ctx, r.Topic, keyOf, nil)
	}
	return offers
}

func (d *Decoder) offer(ctx context.Context, topic string, partOf func(*records.Record) part, latest []records.Record) Offer {
	sample, hasSample := newestWithSchema(latest, partOf)
	if !hasSample {
		sample = partOf(&records.Record{Topic: topic})
	}
	format := d.formatOf(topic, sample.kind)
	if d.layoutOf(ctx, format, sample) != nil && (sample.as.JSON != nil || format.IsFile()) {
		return d.offerLike(ctx, sample)
	}

	if kind, isUsual := usualNumber(latest, partOf); isUsual && sample.as.JSON == nil {
		number := Template{Name: kind.String(), Parse: kind.encode, IsBinary: true, Example: func() []byte { return nil }}
		number.encoding = &Encoding{NumberBytes: int(kind)}
		return Offer{Templates: []Template{number}}
	}

	// The records decide, because producers may use any subject. In the topic's own subject, values get the latest version.
	// Keys keep theirs, because its id is a part of the key.
	name, message := sample.subject(), ""
	if sample.as.JSON != nil {
		parts := schemaName().FindStringSubmatch(sample.as.Schema)
		if message = parts[5]; unqualified(parts[3]) == name && sample.kind == "value" {
			name = parts[3]
		} else {
			name = withoutType(sample.as.Schema)
		}
	}
	offer := Offer{}
	if d.registry != nil {
		offer = d.OfferOf(ctx, name)
	}
	if offer.Templates == nil && sample.as.JSON != nil { // its subject was deleted
		return d.offerLike(ctx, sample)
	}
	if offer.Templates == nil && hasSample {
		return Offer{Unknown: fmt.Errorf("the latest %ss have a schema: %s", sample.kind, sample.as.Problem)}
	}
	if isMissing(offer.Unknown) {
		return Offer{}
	}
	offer.IsUnused = areAllPlain(latest, partOf)
	offer.Preferred = max(0, slices.IndexFunc(offer.Templates, func(t Template) bool { return t.Message == message }))
	return offer
}

// OfferOf returns the schema with a name, such as orders-value or orders-value v3.
func (d *Decoder) OfferOf(ctx context.Context, name string) Offer {
	if d.registry == nil {
		return Offer{Unknown: errors.New("no schema registry is known: name it with --registry URL")}
	}
	if SubjectOf(name) == name { // the decoder would keep the version that was the latest one before
		latest, err := d.registry.version(ctx, name, -1)
		if err != nil {
			return Offer{Unknown: fmt.Errorf("the subject %s: %w", name, err)}
		}
		name = fmt.Sprintf("%s v%d", name, latest.Version)
	}
	s, _, err := d.find(ctx, name, "")
	if err != nil {
		return Offer{Unknown: err}
	}

	messages := []string{""}
	if c, isProtobuf := s.Codec.(protobuf.ProtobufCodec); isProtobuf {
		messages = c.WritableNames(c.Messages())
	}
	var offer Offer
	for _, message := range messages {
		t := newTemplate(s.name, s.Codec, message)
		t.encoding = s.encoding(message)
		t.Subject = SubjectRef{Name: name}
		if len(messages) > 1 {
			t.Subject.Message = message
		}
		offer.Templates = append(offer.Templates, t)
	}
	if offer.Templates == nil {
		offer.Unknown = fmt.Errorf("%s has no message", s.name)
	}
	return offer
}

// offerLike returns the schema of a key or value. A new one is written like an edit of it, which keeps every kind of frame.
func (d *Decoder) offerLike(ctx context.Context, p part) Offer {
	format := d.formatOf(p.record.Topic, p.kind)
	var t Template
	if l := d.layoutOf(ctx, format, p); l == nil && d.registry != nil {
		s, message, err := d.find(ctx, p.as.Schema, p.subject())
		if from, _, isFramed := p.unwrap(); err != nil && isFramed {
			s = d.schema(ctx, from)
			err = s.err
		}
		if err != nil {
			return Offer{Unknown: err}
		}
		t = newTemplate(p.as.Schema, s.Codec, message)
		t.encoding = s.encoding(message)
	} else if l == nil || l.isReadOnly() {
		return Offer{}
	} else if l.err != nil {
		return Offer{Unknown: l.err}
	} else {
		t = newTemplate(l.name, l.Codec, "")
		t.encoding = l.encoding(format)
	}

	if p.as.JSON != nil {
		t.Data, t.Headers = *p.data, p.schemaHeaders()
	}
	return Offer{Templates: []Template{t}, IsFixed: format.HasValues() && format.Schema != NoFormat}
}

func newTemplate(name string, c codecs.Codec, message string) Template {
	return Template{
		Name: name, Message: message, Unchecked: unchecked(c),
		Example: func() []byte { return example(c, message) },
		Parse: func(typed []byte) ([]byte, error) {
			text, _, err := encodeTyped(c, message, typed, false)
			return text, err
		},
	}
}
