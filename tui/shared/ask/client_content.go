package ask

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin/records"
	"kdrill/admin/records/samples"
	"kdrill/admin/records/schemas"
	"kdrill/cluster/measure"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// The contents of a writer's records.
const (
	asTestRecords = "test records"
	asSelected    = "selected record"
	asExample     = "schema's example"
	asText        = "text"
)

const (
	randomKey   = "{{random}}"
	exampleText = `{"id": {{counter}}, "time": "{{time}}"}`
)

// clientContent is the part of the form for a client that describes the records of a writer.
type clientContent struct {
	data       contract.Data
	firstTopic string
	first      string                    // the content at the start
	given      map[string]samples.Sample // by content: the selected record, and the text that the form has opened with
	typed      map[[2]string]string      // by content and field, so that a look at another content loses nothing

	topic      string         // whose schemas were requested last
	offers     schemas.Offers // of that topic
	shown      string         // the content that the fields have; empty if they are outdated
	key, value *recordPart
}

func newClientContent(o clientOptions, offers schemas.Offers) *clientContent {
	c := &clientContent{
		data: o.data, firstTopic: o.proposed.Topic, topic: o.proposed.Topic, offers: offers, first: asTestRecords,
		given: map[string]samples.Sample{}, typed: map[[2]string]string{},
		key: newRecordPart("key", offers.Key, false), value: newRecordPart("value", offers.Value, false),
	}
	if s := o.proposed.Sample; s != nil {
		c.first = asText
		if s.Key != "" || s.Value != "" {
			c.given[asText] = *s
		}
	}
	if o.typedHeaders != "" {
		c.typed[[2]string{asText, "headers"}] = o.typedHeaders
	}
	if r := o.selected; r != nil {
		s, err := samples.Of(*r)
		s.Subjects = schemas.Subjects{Key: schemas.RefOf(r.KeyAs.Schema), Value: schemas.RefOf(r.ValueAs.Schema)}
		if err == nil && s.Check() == nil && !measure.IsTestValue(s.Value) {
			c.given[asSelected] = s
		}
	}
	return c
}

func (c *clientContent) fields() []form.Field {
	highlight := func(text string, err error) []themes.Role { return highlightJSON(samples.Mask(text), err) }
	return slices.Concat(
		[]form.Field{{Name: "content", Value: c.first, Help: "Test records are numbered. The others have a key and a value to edit."}},
		c.key.fields(form.Field{Verbatim: true, Placeholder: "no key"}),
		c.value.fields(form.Field{Multiline: true, Highlight: highlight, Expand: samples.Mask}),
		[]form.Field{{
			Name: "headers", Verbatim: true, Placeholder: "none", Help: "name=value; name=value. A value may have placeholders.",
			Check: func(text string) error { _, err := readHeaders(text); return err },
		}})
}

// take keeps the answers about schemas.
func (c *clientContent) take(_ *form.Form, answer any) {
	c.key.take(answer)
	c.value.take(answer)
	if read, isOffers := answer.(contract.TopicOffers); isOffers && read.Topic == c.topic {
		c.offers = read.Offers
		c.shown = ""
	}
}

// usualSchema returns the name of the schema that the topic's values have, or "".
func (c *clientContent) usualSchema() string {
	if !isInUse(c.offers.Value) {
		return ""
	}
	return c.offers.Value.Templates[0].Name
}

func isInUse(offer schemas.Offer) bool { return offer.Templates != nil && !offer.IsUnused }

// adapt fits the fields to the topic and the content, and returns the requests for what it lacks.
func (c *clientContent) adapt(f *form.Form, changed string, isWriter bool) []ui.Request {
	requests := c.followTopic(f.Values().Get("topic"))
	content := f.Field("content")
	content.Hidden = !isWriter
	content.Choices = c.choices(content.Text())
	if slices.Contains([]string{"key", "value", "headers"}, changed) {
		c.typed[[2]string{content.Text(), changed}] = f.Field(changed).Text()
	}
	if content.Text() != c.shown {
		c.show(f, content.Text())
	}

	hasSample := isWriter && content.Text() != asTestRecords
	f.Field("headers").Hidden = !hasSample
	requests = append(requests, adaptSamplePart(f, c.key, changed, hasSample, samples.CheckKey)...)
	requests = append(requests, adaptSamplePart(f, c.value, changed, hasSample, samples.CheckValue)...)
	c.adaptToRecord(f)
	return requests
}

// typedRecord returns the sample in the field for the value, if the user has typed a whole record there. A text that has come from
// another form is a value.
func (c *clientContent) typedRecord(v form.Values) (_ samples.Sample, isWhole bool, _ error) {
	if _, isGiven := c.given[asText]; isGiven || v.Raw("content") != asText {
		return samples.Sample{}, false, nil
	}
	return samples.Read("the value", []byte(v.Raw("value")))
}

// adaptToRecord lets the field for the value show that it has a whole record, and check only the value in that.
func (c *clientContent) adaptToRecord(f *form.Form) {
	record, isWhole, err := c.typedRecord(f.Values())
	if !isWhole {
		return
	}
	text := f.Field("value")
	text.Help = "Read as a whole record, with its key and headers: it has only fields of kdrill tail --output json."
	checkValue := text.Check
	text.Check = func(string) error { return cmp.Or(err, checkValue(record.Value)) }
}

// followTopic requests the schemas of another topic, once its name is complete.
func (c *clientContent) followTopic(topic string) []ui.Request {
	if _, exists := topicOf(&c.data, topic); !exists || topic == c.topic {
		return nil
	}
	c.topic = topic
	c.shown = ""
	c.offers = schemas.Offers{HasRegistry: c.offers.HasRegistry}
	c.offers.Value.Unknown = fmt.Errorf("kdrill still reads the latest records of %s", topic)
	return []ui.Request{contract.ReadTopicOffers{Topic: topic}}
}

// choices returns the contents that are possible, and the chosen one.
func (c *clientContent) choices(chosen string) []string {
	_, hasSelected := c.given[asSelected]
	isPossible := map[string]bool{asTestRecords: true, asSelected: hasSelected, asExample: exampleOf(c.offers.Value) != "", asText: true}
	return slices.DeleteFunc([]string{asTestRecords, asSelected, asExample, asText}, func(content string) bool {
		return !isPossible[content] && content != chosen
	})
}

// exampleOf returns the example of the preferred template, or "".
func exampleOf(offer schemas.Offer) string {
	if offer.Templates == nil {
		return ""
	}
	return samples.Escape(string(offer.Templates[offer.Preferred].Example()))
}

// propose returns the sample with which a content begins.
func (c *clientContent) propose(content string) samples.Sample {
	if s, isGiven := c.given[content]; isGiven {
		if c.topic != c.firstTopic {
			s.Subjects = schemas.Subjects{}
		}
		return s
	}

	s := samples.Sample{Key: randomKey}
	if keys := c.offers.Key; isInUse(keys) {
		if _, err := keys.Templates[keys.Preferred].Parse([]byte(samples.NewValues(1).Fill(randomKey))); err != nil {
			s.Key = exampleOf(keys)
		}
	}
	switch values := c.offers.Value; {
	case content == asExample && values.Templates != nil:
		s.Value = exampleOf(values)
		s.Subjects.Value = subjectOf(values.Templates[values.Preferred])
	case !isInUse(values):
		s.Value = exampleText
	}
	return s
}

// show puts a content into the fields.
func (c *clientContent) show(f *form.Form, content string) {
	c.shown = content
	s := c.propose(content)
	c.key.offerSchemas(f, c.offers.Key, s.Subjects.Key, c.offers.HasRegistry)
	c.value.offerSchemas(f, c.offers.Value, s.Subjects.Value, c.offers.HasRegistry)

	if content == asExample {
		s.Value = string(indent([]byte(s.Value)))
	}
	var headers []records.Header
	for _, h := range s.Headers {
		headers = append(headers, records.Header{Key: h.Name, Value: []byte(h.Value)})
	}
	_, isGiven := c.given[content]
	for name, proposed := range map[string]string{"key": s.Key, "value": s.Value, "headers": formatHeaders(headers)} {
		typed, isTyped := c.typed[[2]string{content, name}]
		if isTyped {
			f.Field(name).Set(typed, false)
		} else {
			f.Field(name).Set(proposed, !isGiven)
		}
	}
}

// offerSchemas replaces the choices of the schema by those of a topic, or by the one that a sample names.
func (p *recordPart) offerSchemas(f *form.Form, ofTopic schemas.Offer, ref schemas.SubjectRef, hasRegistry bool) {
	p.own, p.hasRegistry = ofTopic, hasRegistry
	switch {
	case ref.Name == "", ref.Name == schemas.NoSubject:
	case ofTopic.Templates != nil && subjectOf(ofTopic.Templates[0]).Name == ref.Name:
		p.own.IsUnused = false
	default:
		parse := func(typed []byte) ([]byte, error) { return typed, nil }
		unchecked := errors.New("the start checks it")
		p.own = schemas.Offer{Templates: []schemas.Template{{Name: ref.Name, Subject: ref, Parse: parse, Unchecked: unchecked}}}
	}
	if i := slices.IndexFunc(p.own.Templates, func(t schemas.Template) bool { return t.Message == ref.Message }); i >= 0 {
		p.own.Preferred = i
	}

	offered := p.schemaField()
	if ref.Name == schemas.NoSubject {
		offered.Value = noSchema
	}
	f.Field(offered.Name).Choices = offered.Choices
	f.Field(offered.Name).Set(offered.Value, false)
	f.Field(p.prefix+"message").Set("", false)
}

// adaptSamplePart is [recordPart.adapt] for a text with placeholders.
func adaptSamplePart(f *form.Form, p *recordPart, changed string, isShown bool, check func(string) error) []ui.Request {
	requests := p.adapt(f, changed)
	text := f.Field(p.name)
	text.Hidden = !isShown
	f.Field(p.prefix + "schema").Hidden = !isShown || p.schemaField().Hidden
	for _, name := range []string{p.prefix + "subject", p.prefix + "message"} {
		f.Field(name).Hidden = f.Field(name).Hidden || !isShown
	}

	fitsSchema := text.Check
	text.ChecksAtOnce = fitsSchema != nil && text.Text() != ""
	text.Help = "Filled in for each record: " + samples.Placeholders + ". {{random}} is a number, {{millis}} the time as a number."
	text.Check = func(typed string) error {
		var misfit error
		if fitsSchema != nil {
			misfit = fitsSchema(samples.NewValues(1).Fill(typed))
		}
		if misfit != nil {
			return misfit
		}
		if err := check(typed); err != nil {
			return fmt.Errorf("the %s: %w", p.name, err)
		}
		return nil
	}
	return requests
}

// read returns nil for test records.
func (c *clientContent) read(v form.Values) *samples.Sample {
	if v.Raw("content") == asTestRecords {
		return nil
	}
	s := readSample(v)
	if record, isWhole, err := c.typedRecord(v); isWhole && err == nil {
		s = samples.Sample{Key: cmp.Or(record.Key, s.Key), Value: record.Value, Headers: append(record.Headers, s.Headers...)}
	}
	s.Subjects.Value = c.value.otherSubject(v, c.offers.Value)
	if s.Key != "" {
		s.Subjects.Key = c.key.otherSubject(v, c.offers.Key)
	}
	return &s
}

// readSample returns the texts of a form with the fields of a record.
func readSample(v form.Values) samples.Sample {
	s := samples.Sample{Key: v.Raw("key"), Value: samples.Compact(v.Raw("value"))}
	headers, _ := readHeaders(v.Raw("headers")) // its field shows the error
	for _, h := range headers {
		s.Headers = append(s.Headers, samples.Header{Name: h.Key, Value: string(h.Value)})
	}
	return s
}

// chosenSubject returns the zero value while the user has not decided.
func (p *recordPart) chosenSubject(v form.Values) schemas.SubjectRef {
	if t := p.template(v); t != nil {
		return subjectOf(*t)
	}
	if v.Raw(p.prefix+"schema") == noSchema {
		return schemas.SubjectRef{Name: schemas.NoSubject}
	}
	return schemas.SubjectRef{}
}

// otherSubject returns the chosen schema, as far as it differs from the one that a writer would find by itself.
func (p *recordPart) otherSubject(v form.Values, ofTopic schemas.Offer) schemas.SubjectRef {
	t := p.template(v)
	switch {
	case t == nil && !isInUse(ofTopic) && ofTopic.Unknown == nil:
		return schemas.SubjectRef{}
	case t == nil || !isInUse(ofTopic) || t.Name != ofTopic.Templates[0].Name:
		return p.chosenSubject(v)
	case t.Message != ofTopic.Templates[ofTopic.Preferred].Message:
		return schemas.SubjectRef{Message: t.Message}
	}
	return schemas.SubjectRef{}
}

func subjectOf(t schemas.Template) schemas.SubjectRef {
	return cmp.Or(t.Subject, schemas.RefOf(t.Name))
}
