package compat

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"kdrill/internal/lazy"
)

// javaDouble matches the texts that Java accepts as the default of a float or a double, except hexadecimal ones.
var javaDouble = lazy.Regexp(`^\s*[+-]?(NaN|Infinity|(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?[fFdD]?)\s*$`)

func (f *avroField) hasFloatAsText() bool {
	text, _ := f.defaultValue.(string)
	isFloat := f.of.kind == "float" || f.of.kind == "double"
	return isFloat && javaDouble().MatchString(text)
}

// convertFloatDefault turns a default such as "1.5" into a number, as Java does. NaN and Infinity stay strings.
func (f *avroField) convertFloatDefault() {
	if !f.hasFloatAsText() {
		return
	}
	text, _ := f.defaultValue.(string)
	float, err := strconv.ParseFloat(strings.TrimRight(strings.TrimSpace(text), "fFdD"), 64)
	if err != nil {
		return
	}
	if number, err := json.Marshal(float); err == nil {
		f.defaultValue = json.Number(number)
	}
}

// checkDefault checks the default of a field against the types that are defined so far. Like Java, the parser calls it after the field,
// and again at the end.
func (p *avroParser) checkDefault(field *avroField) {
	if !field.hasDefault || field.hasFloatAsText() {
		return
	}
	if !p.allows(field.of, field.defaultValue) && !p.work.exhausted {
		p.reject("the default %.80s of the field %s does not fit its type %s", asJSON(field.defaultValue), field.name, field.of)
	}
}

// allows reports whether a value is a valid default. Like Java, it does not check symbols and sizes.
func (p *avroParser) allows(t *avroType, value any) bool {
	switch {
	case !p.work.spend(1):
		return false
	case t.kind == "union":
		return slices.ContainsFunc(t.branches, func(branch *avroType) bool { return p.allows(branch, value) })
	case t.name != "" && !t.complete:
		return p.allowsBeforeDefinition(t, value)
	}
	isBadElement := func(element any) bool { return !p.allows(t.element, element) }
	switch v := value.(type) {
	case bool:
		return t.kind == "boolean"
	case string:
		return slices.Contains([]string{"string", "bytes", "enum", "fixed"}, t.kind)
	case json.Number:
		bits := map[string]int{"int": 32, "long": 64}[t.kind]
		if bits > 0 {
			return isInteger(v, bits)
		}
		return t.kind == "float" || t.kind == "double"
	case []any:
		return t.kind == "array" && !slices.ContainsFunc(v, isBadElement)
	case *object:
		if t.kind == "map" {
			return !slices.ContainsFunc(v.keys, func(key string) bool { return isBadElement(v.get(key)) })
		}
		return t.kind == "record" && p.allowsFields(t, v)
	}
	return t.kind == "null"
}

// allowsBeforeDefinition follows Java, which takes a type for an empty record until the end of its definition.
func (p *avroParser) allowsBeforeDefinition(t *avroType, value any) bool {
	isObject := objectOf(value) != nil
	if isObject && t.kind == "record" {
		p.reject("a default within the record %s is itself such a record: use a union with null, and null as the default", t.name)
	}
	return isObject
}

// allowsFields does not expand the defaults of omitted fields, which could take exponential time. They are checked on their own.
func (p *avroParser) allowsFields(t *avroType, record *object) bool {
	return p.work.spend(len(t.fields)) && !slices.ContainsFunc(t.fields, func(field *avroField) bool {
		if record.has(field.name) {
			return !p.allows(field.of, record.get(field.name))
		}
		return !field.hasDefault
	})
}
