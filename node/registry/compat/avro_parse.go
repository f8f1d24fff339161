package compat

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/lazy"
)

// avroType is a type in an Avro schema. All uses of a named type share one value.
type avroType struct {
	kind       string // a primitive, record, enum, fixed, array, map or union; empty until a named type is defined
	name       string // with the namespace
	aliases    []string
	doc        string
	attributes *object // those that the parser does not interpret, such as logicalType
	source     *object // the definition of a named type
	complete   bool    // the parser has read the whole definition of a named type

	fields   []*avroField
	byName   map[string]*avroField
	symbols  []string
	fallback string // the default symbol of an enum
	size     int64
	element  *avroType // of an array or a map
	branches []*avroType
}

type avroField struct {
	name         string
	aliases      []string
	doc          string
	order        string
	attributes   *object
	source       *object
	of           *avroType
	hasDefault   bool
	defaultValue any
}

var (
	avroPrimitives = []string{"null", "boolean", "int", "long", "float", "double", "bytes", "string"}
	avroComplex    = []string{"record", "error", "enum", "fixed", "array", "map"}
	avroName       = lazy.Regexp(`^[A-Za-z_][A-Za-z0-9_]*$`)
)

const longestJavaArray = math.MaxInt32 - 8

// avroParser has the rules of the parser in Apache Avro 1.12 for Java. Libraries for Go accept other schemas, and invent defaults.
type avroParser struct {
	mistakes
	work     *budget
	named    map[string]*avroType
	used     []*avroType // named types, in the order of their first use
	repeated []*avroType // further definitions of named types
	fields   []*avroField
}

func (s *Schema) parseAvro(ctx context.Context, references []codecs.Reference) error {
	imported, err := s.readAvro(ctx, references)
	if err == nil && s.Invalid == nil {
		s.rewriteAvro(ctx, references, imported)
	}
	return err
}

// readAvro builds the model of the text, and returns the named types that its references define.
func (s *Schema) readAvro(ctx context.Context, references []codecs.Reference) (map[*avroType]bool, error) {
	p := avroParser{work: &budget{ctx: ctx}, named: map[string]*avroType{}}
	imported := map[*avroType]bool{}
	for i, file := range append(slices.Clip(references), codecs.Reference{Text: s.Text}) {
		tree, compacted, err := decode(file.Text, sr.TypeAvro)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		if i == len(references) {
			for _, t := range p.named {
				imported[t] = t.complete
			}
		}
		s.Text = compacted
		s.avro = p.parseType(tree, "")
	}
	p.checkDefinitions()
	for _, field := range p.fields {
		p.checkDefault(field)
	}
	if p.work.exhausted {
		p.reject("%w", errTooComplex)
	}
	s.Invalid = p.first
	s.Identity.form = digestOf(avroForm(s.avro))
	return imported, nil
}

func (p *avroParser) parseType(value any, namespace string) *avroType {
	switch v := value.(type) {
	case string:
		return p.findType(v, namespace)
	case []any:
		return p.parseUnion(v, namespace)
	case *object:
		return p.parseObject(v, namespace)
	}
	p.reject("%.80s is not a type: use a name, an object or a list", asJSON(value))
	return &avroType{}
}

// findType returns a type by its name. The definition may follow later.
func (p *avroParser) findType(name, namespace string) *avroType {
	if slices.Contains(avroPrimitives, name) {
		return &avroType{kind: name}
	}
	full := fullName(name, namespace)
	if p.isComplete(name) && !p.isComplete(full) { // Java also finds a type without a namespace, but only after its definition
		full = name
	}
	if p.named[full] == nil {
		p.named[full] = &avroType{name: full}
		p.used = append(p.used, p.named[full])
	}
	return p.named[full]
}

func (p *avroParser) isDefined(name string) bool {
	return p.named[name] != nil && p.named[name].kind != ""
}

func (p *avroParser) isComplete(name string) bool {
	return p.named[name] != nil && p.named[name].complete
}

func (p *avroParser) parseUnion(branches []any, namespace string) *avroType {
	union := &avroType{kind: "union"}
	seen := map[string]bool{}
	for _, value := range branches {
		branch := p.parseType(value, namespace)
		if branch.kind == "union" {
			p.reject("a union contains another union")
		}
		if seen[branch.String()] {
			p.reject("a union contains %s twice", branch)
		}
		seen[branch.String()] = true
		union.branches = append(union.branches, branch)
	}
	return union
}

// avroReserved has the attributes of types that are no custom properties.
var avroReserved = []string{"type", "name", "namespace", "doc", "aliases", "fields", "symbols", "items", "values", "size"}

func (p *avroParser) parseObject(o *object, namespace string) *avroType {
	kind, isText := o.get("type").(string)
	if slices.Contains([]string{"record", "error", "array", "map"}, kind) {
		p.checkAttributes(o.without(avroReserved...))
	}
	switch {
	case !isText:
		p.reject(`"type" must be a name in %.80s`, asJSON(o))
		return p.parseType(o.get("type"), namespace)
	case slices.Contains(avroPrimitives, kind):
		return &avroType{kind: kind, attributes: o.without(avroReserved...)}
	case kind == "array", kind == "map":
		key := map[string]string{"array": "items", "map": "values"}[kind]
		if !o.has(key) {
			p.reject("the type %s needs %q", kind, key)
		}
		return &avroType{kind: kind, attributes: o.without(avroReserved...), element: p.parseType(o.get(key), namespace)}
	case slices.Contains(avroComplex, kind):
		return p.parseNamed(o, kind, namespace)
	}
	return p.findType(kind, namespace)
}

// checkAttributes rejects the integers that Java loses when it copies a type.
func (p *avroParser) checkAttributes(attributes *object) {
	for _, key := range attributes.names() {
		number, isNumber := attributes.get(key).(json.Number)
		isWhole := isNumber && !strings.ContainsAny(number.String(), ".eE")
		if isWhole && !isInteger(number, 64) {
			p.reject("the attribute %.80s does not fit into a long: write it as a string", key)
		}
	}
}

func (p *avroParser) parseNamed(o *object, kind, namespace string) *avroType {
	name := definedName(o, namespace)
	for part := range strings.SplitSeq(name, ".") {
		p.checkName(part, "name")
	}
	if slices.Contains(avroPrimitives, name) {
		p.reject("a %s must not be called %s", kind, name)
	}
	t := p.define(name)
	t.kind = kind
	t.source = o
	t.doc = o.text("doc")
	t.attributes = o.without(avroReserved...)
	for _, alias := range p.parseAliases(o) {
		p.checkName(simpleName(alias), "alias")
		t.aliases = append(t.aliases, fullName(alias, namespaceOf(name)))
	}
	switch kind {
	case "enum":
		p.parseEnum(t, o)
	case "fixed":
		size, _ := o.get("size").(json.Number)
		t.size, _ = size.Int64()
		inRange := t.size >= 0 && t.size <= longestJavaArray
		if !inRange || !isInteger(size, 32) {
			p.reject(`the fixed type %s needs a number of bytes as "size"`, name)
		}
	default:
		t.kind = "record"
		p.parseFields(t, o.get("fields"))
	}
	t.complete = true
	return t
}

// define returns the value that a definition must fill.
func (p *avroParser) define(name string) *avroType {
	if p.isDefined(name) {
		again := &avroType{name: name}
		p.repeated = append(p.repeated, again)
		return again
	}
	if p.named[name] == nil {
		p.named[name] = &avroType{name: name}
	}
	return p.named[name]
}

func (p *avroParser) checkName(name, what string) {
	if !avroName().MatchString(name) {
		p.reject("the %s %q is not valid: use letters, digits and _, and no digit at the start", what, name)
	}
}

func (p *avroParser) parseAliases(o *object) []string {
	aliases, valid := stringsOf(o.get("aliases"))
	if o.has("aliases") && !valid {
		p.reject(`"aliases" of %s must be a list of names`, o.text("name"))
	}
	return aliases
}

func (p *avroParser) parseEnum(t *avroType, o *object) {
	var valid bool
	t.symbols, valid = stringsOf(o.get("symbols"))
	t.fallback = o.text("default")
	t.attributes = t.attributes.without("default")
	for _, symbol := range t.symbols {
		p.checkName(symbol, "symbol")
	}
	symbols := setOf(t.symbols)
	if !valid || len(symbols) < len(t.symbols) {
		p.reject(`the enum %s needs a list of different names as "symbols"`, t.name)
	}
	if _, hasDefault := o.get("default").(string); hasDefault && !symbols[t.fallback] {
		p.reject("the default %q of the enum %s is not one of its symbols", t.fallback, t.name)
	}
}

func (p *avroParser) parseFields(record *avroType, value any) {
	fields, isList := value.([]any)
	if !isList {
		p.reject(`the record %s needs a list as "fields"`, record.name)
	}
	record.byName = make(map[string]*avroField, len(fields))
	for _, value := range fields {
		field := p.parseField(objectOf(value), namespaceOf(record.name))
		if record.byName[field.name] != nil {
			p.reject("the record %s has the field %s twice", record.name, field.name)
		}
		record.byName[field.name] = field
		record.fields = append(record.fields, field)
	}
	p.fields = append(p.fields, record.fields...)
}

func (p *avroParser) parseField(o *object, namespace string) *avroField {
	field := &avroField{
		name: o.text("name"), aliases: p.parseAliases(o), doc: o.text("doc"), order: "ascending",
		attributes: o.without("name", "type", "doc", "default", "order", "aliases"),
		hasDefault: o.has("default"), defaultValue: o.get("default"), source: o,
	}
	p.checkName(field.name, "field name")
	if o.has("order") {
		field.order = strings.ToLower(o.text("order"))
	}
	if !slices.Contains([]string{"ascending", "descending", "ignore"}, field.order) {
		p.reject("the order of the field %s must be ascending, descending or ignore", field.name)
	}
	definition := o.get("type")
	if kind := o.text("type"); slices.Contains(avroComplex, kind) && !p.isDefined(fullName(kind, namespace)) {
		p.reject(`the type of the field %s must be an object: write "type": {"type": %q, ...}`, field.name, kind)
		definition = o
	}
	if definition == nil {
		p.reject("the field %s has no type", field.name)
	}
	field.of = p.parseType(definition, namespace)
	field.convertFloatDefault()
	p.checkDefault(field)
	return field
}

// checkDefinitions checks that each name has a definition, and that further definitions agree with the first.
func (p *avroParser) checkDefinitions() {
	for _, t := range p.used {
		if t.kind == "" {
			p.reject("the type %s is not defined: define it, or add a reference to its subject", t.name)
		}
	}
	firsts := map[string]string{}
	for _, again := range p.repeated {
		if firsts[again.name] == "" {
			firsts[again.name] = avroDefinition(p.named[again.name])
		}
		if avroDefinition(again) != firsts[again.name] {
			p.reject("the type %s has two different definitions", again.name)
		}
	}
}

func isInteger(number json.Number, bits int) bool {
	_, err := strconv.ParseInt(number.String(), 10, bits)
	return err == nil
}

// String returns the name of a type, or its kind if it has none.
func (t *avroType) String() string { return cmp.Or(t.name, t.kind) }

// definedName returns the full name in the definition of a named type.
func definedName(o *object, namespace string) string {
	if own, ok := o.get("namespace").(string); ok {
		namespace = own
	}
	return fullName(o.text("name"), namespace)
}

func fullName(name, namespace string) string {
	if namespace == "" || strings.Contains(name, ".") {
		return strings.TrimPrefix(name, ".")
	}
	return namespace + "." + name
}

func simpleName(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

func namespaceOf(name string) string { return name[:max(0, strings.LastIndexByte(name, '.'))] }
