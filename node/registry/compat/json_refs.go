package compat

import (
	"context"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/codecs"
)

// The drafts of JSON Schema that are read in different ways.
const (
	draft4    = 4
	draft6    = 6
	draft7    = 7
	draft2019 = 2019 // and 2020-12
)

func draftOf(root any) int {
	address := strings.TrimSuffix(objectOf(root).text("$schema"), "#")
	switch strings.TrimPrefix(strings.TrimPrefix(address, "http://"), "https://") {
	case "json-schema.org/draft-04/schema", "json-schema.org/schema":
		return draft4
	case "json-schema.org/draft-06/schema":
		return draft6
	case "json-schema.org/draft/2019-09/schema", "json-schema.org/draft/2020-12/schema":
		return draft2019
	}
	return draft7
}

// jsonLoader builds the model of a JSON Schema and of the parts that it refers to. It never loads a URL.
type jsonLoader struct {
	mistakes
	work      *budget
	draft     int                     // of the root, which also applies to its references
	addresses map[string]any          // files, and schemas with an id or an anchor
	bases     map[*object]*url.URL    // for relative references
	loaded    map[*object]*jsonSchema // so that all references to a schema share one model
	pending   []jsonRef
}

// jsonRef is a $ref whose target is not loaded yet.
type jsonRef struct {
	schema *jsonSchema
	from   *object
}

func (s *Schema) parseJSON(ctx context.Context, references []codecs.Reference) error {
	root, compacted, err := decode(s.Text, sr.TypeJSON)
	if err != nil {
		return err
	}
	l := jsonLoader{
		work: &budget{ctx: ctx}, draft: draftOf(root),
		addresses: map[string]any{}, bases: map[*object]*url.URL{}, loaded: map[*object]*jsonSchema{},
	}
	s.Identity.form = digestOf(asJSON(root))
	if l.draft == draft2019 {
		mergeDefinitions(objectOf(root))
		sortLikeJava(root)
	}
	unnamed := &url.URL{Scheme: "schema", Host: "registry", Path: "/"}
	base := resolve(unnamed, objectOf(root).text(l.idKeyword()))
	for _, r := range references {
		file, _, err := decode(r.Text, sr.TypeJSON)
		if err != nil || ctx.Err() != nil {
			return err
		}
		l.addFile(file, resolve(base, r.Name))
		l.addresses[r.Name] = file
	}
	l.addFile(root, unnamed)
	s.json = l.load(root)
	for i := 0; i < len(l.pending); i++ {
		l.pending[i].schema.target = l.follow(l.pending[i].from)
	}
	if l.draft == draft2019 { // in these drafts, such cycles can overflow the stack of Confluent's registry
		visits := map[*jsonSchema]visit{}
		for _, ref := range l.pending {
			markEndless(ref.schema.target, visits)
		}
	}
	if l.work.exhausted {
		return errTooComplex
	}
	s.Text = compacted
	s.Invalid = l.first
	return nil
}

// visit is the state of a schema in a search for cycles.
type visit int

const (
	unvisited visit = iota
	entered
	finished
)

// markEndless marks a schema in each cycle of references and combinations.
func markEndless(s *jsonSchema, visits map[*jsonSchema]visit) {
	if s == nil {
		return
	}
	if visits[s] != unvisited {
		s.endless = s.endless || visits[s] == entered
		return
	}
	visits[s] = entered
	markEndless(s.target, visits)
	for _, part := range s.parts {
		markEndless(part, visits)
	}
	visits[s] = finished
}

// mergeDefinitions copies the entries of definitions to $defs, as Confluent's registry does. They must then be valid, even if unused.
func mergeDefinitions(root *object) {
	definitions := objectOf(root.get("definitions"))
	own := objectOf(root.get("$defs"))
	isMalformed := root.has("$defs") && own == nil
	if isMalformed || len(definitions.names()) == 0 {
		return
	}
	merged := definitions.without()
	for _, name := range own.names() {
		merged.set(name, own.get(name))
	}
	root.set("$defs", merged)
}

func (l *jsonLoader) idKeyword() string {
	if l.draft == draft4 {
		return "id"
	}
	return "$id"
}

// resolve returns an address relative to a base.
func resolve(base *url.URL, address string) *url.URL {
	relative, err := url.Parse(address)
	if err != nil {
		file, fragment, _ := strings.Cut(address, "#")
		relative = &url.URL{Path: file, Fragment: fragment}
	}
	resolved := base.ResolveReference(relative)
	resolved.Fragment = relative.Fragment
	return resolved
}

func (l *jsonLoader) addFile(file any, address *url.URL) {
	l.addresses[address.String()] = file
	l.addAddresses(file, address)
}

// addAddresses notes the ids and anchors in a value.
func (l *jsonLoader) addAddresses(value any, base *url.URL) {
	list, _ := value.([]any)
	for _, item := range list {
		l.addAddresses(item, base)
	}
	o := objectOf(value)
	if o == nil {
		return
	}
	if id := o.text(l.idKeyword()); id != "" && l.work.spend(len(base.Path)/100) {
		base = resolve(base, id)
		l.addresses[base.String()] = o
	}
	for _, keyword := range []string{"$anchor", "$dynamicAnchor"} {
		if anchor := o.text(keyword); anchor != "" && l.draft == draft2019 {
			l.addresses[resolve(base, "#"+anchor).String()] = o
		}
	}
	l.bases[o] = base
	for _, key := range o.keys {
		l.addAddresses(o.get(key), base)
	}
}

func (l *jsonLoader) refer(from *object) *jsonSchema {
	ref := newJSONSchema(refKind)
	l.pending = append(l.pending, jsonRef{ref, from})
	return ref
}

// follow returns the target of the $ref in a schema.
func (l *jsonLoader) follow(from *object) *jsonSchema {
	ref := from.text("$ref")
	address := resolve(l.bases[from], ref)
	l.work.spend(1 + len(address.Path)/100)
	if target := l.addresses[address.String()]; target != nil {
		return l.load(target)
	}
	pointer := address.Fragment
	address.Fragment = ""
	file := l.addresses[address.String()]
	if name, _, _ := strings.Cut(ref, "#"); file == nil {
		file = l.addresses[strings.TrimPrefix(name, "./")]
	}
	target := findPointer(file, pointer)
	if rest, isDefinition := strings.CutPrefix(pointer, "/$defs/"); isDefinition && target == nil {
		target = findPointer(file, "/definitions/"+rest)
	}
	switch {
	case target != nil:
		return l.load(target)
	case file != nil:
		l.reject("$ref %s leads to nothing", ref)
	case address.Host != "json-schema.org":
		l.reject("$ref %s is not among the references, and kdrill loads no URL: register its target, and name it as a reference", ref)
	}
	return &jsonSchema{kind: unknownKind, values: []string{ref}}
}

// findPointer returns the value at a JSON pointer, nil if there is none.
func findPointer(value any, pointer string) any {
	steps := strings.Split(pointer, "/")
	if steps[0] != "" {
		return nil
	}
	for _, step := range steps[1:] {
		list, _ := value.([]any)
		if i, err := strconv.ParseUint(step, 10, 31); err == nil && int(i) < len(list) {
			value = list[i]
		} else {
			value = objectOf(value).get(strings.ReplaceAll(strings.ReplaceAll(step, "~1", "/"), "~0", "~"))
		}
	}
	return value
}

// load returns the model of a schema.
func (l *jsonLoader) load(value any) *jsonSchema {
	o := objectOf(value)
	switch {
	case value == false:
		return &jsonSchema{kind: falseKind, source: value}
	case o == nil && value != true:
		l.reject("%.80s is not a schema: use an object, true or false", asJSON(value))
	}
	if o == nil || !l.work.spend(1) {
		return &jsonSchema{kind: anyKind, source: value}
	}
	if known := l.loaded[o]; known != nil {
		return known
	}
	var s *jsonSchema
	if l.draft == draft2019 {
		s = l.loadModern(o)
	} else {
		s = l.loadClassic(o)
	}
	s.source = o
	s.bytes = o.text("connect.type") == "bytes"
	l.loaded[o] = s
	return s
}

// hasAny reports whether a schema has one of some keywords.
func hasAny(o *object, keywords []string) bool { return slices.ContainsFunc(keywords, o.has) }
