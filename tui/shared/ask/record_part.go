package ask

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/internal/spelling"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// The choices of a schema besides the topic's own.
const (
	anotherSchema = "another"
	anySchema     = "a subject" // replaces anotherSchema if the topic has none
	noSchema      = "none"
)

// recordPart is the key or the value in the form for a record, with the fields that choose its schema.
type recordPart struct {
	name        string // of the field with its text: key or value
	prefix      string // of the names of the other fields
	own         schemas.Offer
	hasRegistry bool
	isNew       bool // it starts from an example

	subjects  contract.Subjects
	isListed  bool                // the subjects have arrived
	other     contract.SchemaRead // the last answer for another subject
	wanted    string              // the subject of the last request
	exampleOf string              // the schema and the message whose example was shown last
}

func newRecordPart(name string, own schemas.Offer, isNew bool) *recordPart {
	p := &recordPart{name: name, own: own, isNew: isNew}
	if name == "key" {
		p.prefix = "key "
	}
	return p
}

// withOwnSchema lets a record keep its schema even if that could not be read. Its JSON is then checked when it is sent.
func withOwnSchema(offer schemas.Offer, data []byte, as records.Decoded, headers []records.Header) schemas.Offer {
	if as.JSON == nil || offer.Templates != nil {
		return offer
	}
	parse := func(typed []byte) ([]byte, error) { return records.Encoded(typed, as.Schema).JSON, nil }
	return schemas.Offer{Templates: []schemas.Template{{Name: as.Schema, Data: data, Headers: headers, Parse: parse}}}
}

// schemaField returns the field that chooses the schema.
func (p *recordPart) schemaField() form.Field {
	schema := form.Field{Name: p.prefix + "schema", Aside: true, ChecksAtOnce: true}
	other := anySchema
	switch {
	case p.own.Templates != nil:
		schema.Value = p.own.Templates[0].Name
		schema.Choices = []string{schema.Value}
		other = anotherSchema
		if p.own.IsUnused {
			schema.Value = noSchema
		}
	case p.own.Unknown == nil:
		schema.Value = noSchema
		schema.Hidden = !p.hasRegistry || p.name == "key"
	}
	if p.hasRegistry && !p.own.IsFixed {
		schema.Choices = append(schema.Choices, other)
	}
	if !p.own.IsFixed {
		schema.Choices = append(schema.Choices, noSchema)
	}
	return schema
}

// fields returns the fields for the schema, followed by the one for the text.
func (p *recordPart) fields(text form.Field) []form.Field {
	text.Name = p.name
	return []form.Field{
		p.schemaField(),
		{Name: p.prefix + "subject", Label: "  subject", Help: "A subject of the registry, with v3 for a version before the latest one."},
		{Name: p.prefix + "message", Label: "  message", Aside: true, Help: "The schema has several Protobuf messages."},
		text,
	}
}

// take keeps the answers for another subject.
func (p *recordPart) take(answer any) {
	switch answer := answer.(type) {
	case contract.Subjects:
		p.subjects, p.isListed = answer, true
	case contract.SchemaRead:
		if answer.Name == p.wanted {
			p.other = answer
		}
	}
}

func (p *recordPart) wantsSubject(v form.Values) bool {
	chosen := v.Raw(p.prefix + "schema")
	return chosen == anotherSchema || chosen == anySchema
}

// offer returns the chosen schema. It has no templates while there is none.
func (p *recordPart) offer(v form.Values) schemas.Offer {
	switch chosen := v.Raw(p.prefix + "schema"); {
	case p.wantsSubject(v) && p.other.Name == v.Get(p.prefix+"subject"):
		return p.other.Offer
	case p.wantsSubject(v), chosen == noSchema:
		return schemas.Offer{}
	}
	return p.own
}

// template returns the chosen message of the chosen schema, or nil.
func (p *recordPart) template(v form.Values) *schemas.Template {
	offer := p.offer(v)
	if offer.Templates == nil {
		return nil
	}
	if i := slices.IndexFunc(offer.Templates, func(t schemas.Template) bool { return t.Message == v.Raw(p.prefix+"message") }); i >= 0 {
		return &offer.Templates[i]
	}
	return &offer.Templates[offer.Preferred]
}

// adapt fits the fields to the chosen schema, and returns the requests for what it lacks.
func (p *recordPart) adapt(f *form.Form, changed string) []ui.Request {
	v := f.Values()
	schema, subject, message := f.Field(p.prefix+"schema"), f.Field(p.prefix+"subject"), f.Field(p.prefix+"message")
	schema.Check = func(string) error { return p.checkDecided(f.Values()) }
	schema.Help = p.schemaHelp(v)
	subject.Hidden = !p.wantsSubject(v)
	subject.Completions = p.subjects.Names
	subject.Check = func(string) error { return p.checkSubject(f.Values()) }

	offer, t := p.offer(v), p.template(v)
	message.Hidden = len(offer.Templates) < 2
	message.Choices = nil
	for _, one := range offer.Templates {
		message.Choices = append(message.Choices, one.Message)
	}
	if t != nil && message.Text() != t.Message {
		message.Set(t.Message, false)
	}
	p.adaptText(f.Field(p.name), t)

	if changed == schema.Name && !subject.Hidden && !p.isListed {
		return []ui.Request{contract.ReadSubjects{}}
	}
	if name := v.Get(subject.Name); !subject.Hidden && name != p.wanted && p.mayExist(name) {
		p.wanted = name
		return []ui.Request{contract.ReadSchema{Name: name}}
	}
	return nil
}

// mayExist spares the registry a request for each typed letter.
func (p *recordPart) mayExist(name string) bool {
	return name != "" && p.isListed && (p.subjects.Err != nil || slices.Contains(p.subjects.Names, schemas.SubjectOf(name)))
}

func (p *recordPart) schemaHelp(v form.Values) string {
	if p.own.IsUnused {
		return "The latest " + p.name + "s have no schema."
	}
	if t := p.template(v); t != nil && t.IsBinary {
		return "The latest " + p.name + "s are binary numbers."
	}
	if p.own.Templates != nil && v.Raw(p.prefix+"schema") == noSchema {
		return fmt.Sprintf("Consumers that expect %s cannot read a plain %s.", p.own.Templates[0].Name, p.name)
	}
	return "With a schema, the " + p.name + " is typed as JSON, and encoded when it is sent."
}

// adaptText shows the example of a template, which may be nil. It never replaces what the user has typed.
func (p *recordPart) adaptText(text *form.Field, t *schemas.Template) {
	text.Check, text.ChecksAtOnce, text.Help = nil, true, ""
	var example []byte
	exampleOf := ""
	if t != nil {
		exampleOf = t.Name + " " + t.Message
		text.Check = func(typed string) error { return p.checkText(t, typed) }
	}

	isUntouched := !text.IsEdited() || text.Text() == ""
	if p.isNew && exampleOf != p.exampleOf && isUntouched {
		if t != nil {
			example = t.Example()
		}
		if text.Multiline {
			example = indent(example)
		}
		text.Set(string(example), true)
	}
	p.exampleOf = exampleOf

	switch {
	case text.Text() == "" && text.Multiline:
		text.Help = "Empty: a tombstone, which deletes the key in a compacted topic."
	case text.Text() == "":
		text.Help = "Empty: no key."
	case t == nil:
	case t.Unchecked != nil:
		text.Help = "It is not checked against its schema: " + t.Unchecked.Error()
	case p.isNew && !text.IsEdited():
		text.Help = "An example: move the cursor to edit it, or type to replace it."
	default:
		text.Help = "It fits " + strings.TrimSpace(exampleOf) + "."
	}
}

func (p *recordPart) checkText(t *schemas.Template, typed string) error {
	if typed == "" {
		return nil
	}
	_, err := t.Parse([]byte(typed))
	if err != nil && p.name == "key" { // its error is also shown in other fields
		return fmt.Errorf("the key: %w", err)
	}
	return err
}

// checkDecided asks for a deliberate choice if the topic may have a schema that is unknown.
func (p *recordPart) checkDecided(v form.Values) error {
	if v.Raw(p.prefix+"schema") != "" || v.Raw(p.name) == "" {
		return nil
	}
	return fmt.Errorf("choose the %sschema, because it is unknown: %w", p.prefix, p.own.Unknown)
}

func (p *recordPart) checkSubject(v form.Values) error {
	name := v.Get(p.prefix + "subject")
	switch {
	case !p.wantsSubject(v) || p.template(v) != nil:
		return nil
	case name == "":
		return errors.New("the subject is missing")
	case p.other.Name == name:
		return p.other.Unknown
	case !p.isListed || p.mayExist(name):
		return errors.New("the registry has not answered yet")
	}
	if meant := spelling.Nearest(name, p.subjects.Names, len(name)/3); meant != "" {
		return fmt.Errorf("there is no subject %s: did you mean %s?", name, meant)
	}
	return fmt.Errorf("there is no subject %s", name)
}

// checkChosen returns an error unless the text has a schema, or the user wants none.
func (p *recordPart) checkChosen(v form.Values) error {
	if v.Raw(p.prefix+"schema") == "" && p.name == "value" { // the editor may add a text
		return fmt.Errorf("choose the schema, because it is unknown: %w", p.own.Unknown)
	}
	return cmp.Or(p.checkDecided(v), p.checkSubject(v))
}

// typedPart is a key or a value for [operate.Produce].
type typedPart struct {
	data    []byte
	as      records.Decoded
	headers []records.Header
	subject schemas.SubjectRef
}

func (p *recordPart) read(v form.Values) (typed typedPart) {
	if text := v.Raw(p.name); text != "" {
		typed.data = []byte(text)
	}
	t := p.template(v)
	switch {
	case t == nil:
		mayHaveSchema := isInUse(p.own) || p.own.Unknown != nil
		if mayHaveSchema && typed.data != nil && v.Raw(p.prefix+"schema") == noSchema { // the command would encode it
			typed.subject.Name = schemas.NoSubject
		}
		return typed
	case t.Subject.Name != "":
		typed.subject = t.Subject
		var compact bytes.Buffer
		if json.Compact(&compact, typed.data) == nil { // for the action log
			typed.data = compact.Bytes()
		}
		return typed
	case typed.data == nil:
		return typed
	}

	text, err := t.Parse(typed.data)
	if err != nil { // the user's editor may still correct it
		text = typed.data
	}
	if t.IsBinary {
		return typedPart{data: text}
	}
	return typedPart{data: t.Data, as: records.Encoded(text, t.Name), headers: t.Headers}
}
