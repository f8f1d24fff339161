package samples

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
)

// WithExample returns a sample with the example of its schema as the value. Without a key, it also gets the example of the keys' schema.
func WithExample(ctx context.Context, c *kclient.Client, topic string, s Sample) (Sample, error) {
	key, value, err := findTemplates(ctx, c, topic, recordio.FormSample(c, topic), s.Subjects)
	if err = cmp.Or(err, value.err); err != nil {
		return s, err
	}
	s.Value = value.example()
	if s.Value == "" {
		return s, fmt.Errorf("topic %s has no schema with an example: name one with --subject, or use --value", topic)
	}
	s.Key = cmp.Or(s.Key, key.example())
	return s, nil
}

// Prepare returns the encodings that make records like the latest ones of a topic. It fails unless the records with the counters 1 and last
// fit their schemas.
func Prepare(ctx context.Context, c *kclient.Client, topic string, s Sample, last int64) (Encodings, error) {
	latest := recordio.NewSample(c, topic, recordio.SampleTimeout)
	key, value, err := findTemplates(ctx, c, topic, latest, s.Subjects)
	if err != nil {
		return Encodings{}, err
	}
	key.text, value.text = s.Key, s.Value

	// The first record is encoded as "kdrill produce" would do it, which shows how the topic's records name their schemas.
	first := NewValues(1)
	var r records.Record
	var subjects schemas.Subjects
	if err := key.put(first, &r.Key, &r.KeyAs, &subjects.Key); err != nil {
		return Encodings{}, err
	}
	if err := value.put(first, &r.Value, &r.ValueAs, &subjects.Value); err != nil {
		return Encodings{}, err
	}
	r.Headers = slices.Concat(key.headers(), value.headers())
	writer, err := latest.Writer(ctx, subjects, func(string) {})
	if err == nil {
		err = writer.Encode(ctx, &r)
	}
	if err != nil {
		return Encodings{}, err
	}

	e := Encodings{Headers: r.Headers}
	if s.Key != "" {
		e.KeyHash = latest.Partitioner(ctx).Hash
	}
	e.Key, err = key.encoding(ctx, first, r.Key)
	if err != nil {
		return e, err
	}
	e.Value, err = value.encoding(ctx, first, r.Value)
	if err != nil {
		return e, err
	}
	generate, err := NewGenerator(ctx, s, e)
	if err == nil {
		_, err = generate(NewValues(max(last, 1)))
	}
	return e, err
}

// part is the key or the value of a sample.
type part struct {
	name     string            // key or value
	template *schemas.Template // nil for plain text
	err      error             // why its schema is unknown
	text     string
}

// findTemplates returns an error if the topic does not exist, or a subject that the user has named cannot be used.
func findTemplates(
	ctx context.Context, c *kclient.Client, topic string, latest *recordio.Sample, of schemas.Subjects,
) (key, value part, err error) {
	if err := recordio.CheckTopic(ctx, c, topic); err != nil {
		return key, value, err
	}
	var own schemas.Offers
	if of.Key.Name == "" || of.Value.Name == "" {
		own = latest.Offers(ctx)
	}
	key, err = findTemplate(ctx, recordio.Decoder(c), "key", of.Key, own.Key)
	if err != nil {
		return key, value, err
	}
	value, err = findTemplate(ctx, recordio.Decoder(c), "value", of.Value, own.Value)
	return key, value, err
}

func findTemplate(ctx context.Context, d *schemas.Decoder, name string, ref schemas.SubjectRef, offer schemas.Offer) (part, error) {
	p := part{name: name}
	flag := map[string]string{"key": "--key-", "value": "--"}[name]
	switch {
	case ref.Name == schemas.NoSubject:
		return p, nil
	case ref.Name != "":
		if offer = d.OfferOf(ctx, ref.Name); offer.Unknown != nil {
			return p, offer.Unknown
		}
	case offer.Unknown != nil:
		const text = "the schema of the %ss is unknown: %w; to write plain text, add %ssubject %s"
		p.err = fmt.Errorf(text, name, offer.Unknown, flag, schemas.NoSubject)
		return p, nil
	case offer.Templates == nil, offer.IsUnused:
		return p, nil
	}

	i := offer.Preferred
	if ref.Message != "" {
		i = slices.IndexFunc(offer.Templates, func(t schemas.Template) bool { return strings.HasSuffix("."+t.Message, "."+ref.Message) })
	}
	if i < 0 {
		return p, fmt.Errorf("%s has no message %s: correct %smessage", offer.Templates[0].Name, ref.Message, flag)
	}
	p.template = &offer.Templates[i]
	return p, nil
}

func (p part) example() string {
	if p.template == nil {
		return ""
	}
	return Escape(string(p.template.Example()))
}

// put sets the fields from which a [schemas.Writer] encodes this part. Plain text and numbers need no writer, and are left out.
func (p part) put(v Values, data *[]byte, as *records.Decoded, subject *schemas.SubjectRef) error {
	if p.text == "" {
		return nil
	}
	if p.template == nil {
		return p.err
	}

	t, typed := p.template, []byte(v.Fill(p.text))
	text, err := t.Parse(typed)
	switch {
	case err != nil:
		return fmt.Errorf("the %s does not fit %s: %w", p.name, strings.TrimSpace(t.Name+" "+t.Message), err)
	case t.IsBinary:
	case t.Subject.Name != "":
		*data = typed
		*subject = t.Subject
	default:
		*data = t.Data
		*as = records.Encoded(text, t.Name)
	}
	return nil
}

func (p part) headers() []records.Header {
	if p.text == "" || p.template == nil {
		return nil
	}
	return p.template.Headers
}

// encoding returns the encoding that has turned the text with some values into data.
func (p part) encoding(ctx context.Context, v Values, data []byte) (PartEncoding, error) {
	if p.text == "" || p.template == nil {
		return PartEncoding{}, nil
	}
	if !varies(p.text) && !p.template.IsBinary {
		return PartEncoding{Fixed: &data}, nil
	}

	schema, err := p.template.Encoding(ctx, []byte(v.Fill(p.text)), data)
	if err == nil && schema == nil {
		err = fmt.Errorf("kdrill cannot fill in placeholders for %s: remove them from the %s", p.template.Name, p.name)
	}
	return PartEncoding{Schema: schema}, err
}
