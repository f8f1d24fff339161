package compat

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"kdrill/admin/records/schemas/codecs"
)

// rewriteAvro replaces the text of a valid schema with the one that Java prints, because Confluent's registry returns that.
// The text stays if Java's has another meaning, as for an alias without a namespace.
func (s *Schema) rewriteAvro(ctx context.Context, references []codecs.Reference, imported map[*avroType]bool) {
	w := avroWriter{known: imported}
	var text textWriter
	text.write(w.describe(s.avro, ""))
	if text.String() == s.Text {
		return
	}
	rewritten := Schema{Text: text.String()}
	if _, err := rewritten.readAvro(ctx, references); err != nil {
		return
	}
	if rewritten.Invalid == nil && rewritten.Identity == s.Identity {
		s.Text = rewritten.Text
	}
}

// avroWriter turns types into JSON values, with the keys and names of Java's Schema.toString.
type avroWriter struct {
	known map[*avroType]bool // named types that a reference or an earlier part defines
}

func (w *avroWriter) describe(t *avroType, namespace string) any {
	switch {
	case w.known[t]:
		return relativeName(t.name, namespace)
	case t.name != "":
		w.known[t] = true
		return w.describeNamed(t, namespace)
	case t.kind == "union":
		branches := []any{}
		for _, branch := range t.branches {
			branches = append(branches, w.describe(branch, namespace))
		}
		return branches
	case t.element == nil && len(t.attributes.names()) == 0:
		return t.kind
	}
	o := &object{values: map[string]any{}}
	o.set("type", t.kind)
	switch t.kind {
	case "array":
		o.set("items", w.describe(t.element, namespace))
	case "map":
		o.set("values", w.describe(t.element, namespace))
	}
	o.copyFrom(t.attributes, t.attributes.names()...)
	return o
}

func (w *avroWriter) describeNamed(t *avroType, outer string) *object {
	namespace := namespaceOf(t.name)
	o := &object{values: map[string]any{}}
	o.copyFrom(t.source, "type") // a record can also be an "error"
	o.set("name", simpleName(t.name))
	if namespace != outer {
		o.set("namespace", namespace)
	}
	o.copyText(t.source, "doc")
	switch t.kind {
	case "enum":
		o.copyFrom(t.source, "symbols")
		o.copyText(t.source, "default")
	case "fixed":
		o.copyFrom(t.source, "size")
	default:
		fields := []any{}
		for _, field := range t.fields {
			fields = append(fields, w.describeField(field, namespace))
		}
		o.set("fields", fields)
	}
	o.copyFrom(t.attributes, t.attributes.names()...)
	var aliases []any
	for _, alias := range t.aliases {
		aliases = append(aliases, relativeName(alias, namespace))
	}
	if len(aliases) > 0 {
		o.set("aliases", aliases)
	}
	return o
}

func (w *avroWriter) describeField(field *avroField, namespace string) *object {
	o := &object{values: map[string]any{}}
	o.set("name", field.name)
	o.set("type", w.describe(field.of, namespace))
	o.copyText(field.source, "doc")
	if field.hasDefault {
		o.set("default", field.defaultValue)
	}
	if field.order != "ascending" {
		o.set("order", field.order)
	}
	if len(field.aliases) > 0 {
		o.copyFrom(field.source, "aliases")
	}
	o.copyFrom(field.attributes, field.attributes.names()...)
	return o
}

// relativeName omits the current namespace, unless the rest is a word of Avro.
func relativeName(name, namespace string) string {
	simple := simpleName(name)
	isKeyword := slices.Contains(avroPrimitives, simple) || slices.Contains(avroComplex, simple)
	if namespaceOf(name) != namespace || isKeyword {
		return name
	}
	return simple
}

// copyFrom copies those of the keys that another object has.
func (o *object) copyFrom(other *object, keys ...string) {
	for _, key := range keys {
		if other.has(key) {
			o.set(key, other.get(key))
		}
	}
}

// copyText copies a key of another object if its value is a string.
func (o *object) copyText(other *object, key string) {
	if text, isText := other.get(key).(string); isText {
		o.set(key, text)
	}
}

// textWriter writes JSON for clients. Unlike [writeJSON], it keeps the order of keys, and uses only JSON's escapes.
type textWriter struct{ bytes.Buffer }

func (w *textWriter) write(value any) {
	switch v := value.(type) {
	case *object:
		w.WriteByte('{')
		for i, key := range v.keys {
			w.separate(i)
			w.write(key)
			w.WriteByte(':')
			w.write(v.get(key))
		}
		w.WriteByte('}')
	case []any:
		w.WriteByte('[')
		for i, item := range v {
			w.separate(i)
			w.write(item)
		}
		w.WriteByte(']')
	default:
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		if encoder.Encode(v) == nil {
			w.Truncate(w.Len() - len("\n"))
		}
	}
}

func (w *textWriter) separate(index int) {
	if index > 0 {
		w.WriteByte(',')
	}
}
