package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/schemas"
)

// jsonFile is a JSON Schema, with the files that it can refer to.
type jsonFile struct {
	root   any
	others map[string]*jsonFile // by the name of the reference, and by $id
}

// jsonNode is a schema within a file. The zero value accepts every value.
type jsonNode struct {
	file     *jsonFile
	keywords map[string]any
	never    bool   // the schema false
	part     string // if not empty, only a part of the keywords applies: anyOf, oneOf or ownKeywords
	only     string // if not empty, the node is narrowed to values of this type
}

// ownKeywords is the part of a schema without $ref, allOf, anyOf and oneOf.
const ownKeywords = "own"

var jsonTypes = []string{"null", "boolean", "integer", "number", "string", "array", "object"}

func parseJSON(text string, references []schemas.Reference) (root jsonNode, err error) {
	others := map[string]*jsonFile{}
	for _, r := range append(slices.Clip(references), schemas.Reference{Text: text}) {
		file := &jsonFile{others: others}
		if err := json.Unmarshal([]byte(r.Text), &file.root); err != nil {
			return root, err
		}
		root, others[r.Name] = file.node(file.root), file
		if id, ok := root.keywords["$id"].(string); ok {
			others[strings.TrimSuffix(id, "#")] = file
		}
	}
	return root, checkJSON(root.file.root)
}

// checkJSON returns an error if a value or one of its usual subschemas is not a schema.
func checkJSON(value any) error {
	if _, ok := value.(bool); ok {
		return nil
	}
	keywords, ok := value.(map[string]any)
	if !ok {
		return errors.New("a JSON Schema must be an object, true or false")
	}
	for _, name := range listOf(keywords["type"]) {
		if text, _ := name.(string); !slices.Contains(jsonTypes, text) {
			return fmt.Errorf("type %v: must be one of %s", name, strings.Join(jsonTypes, ", "))
		}
	}
	var below []any
	for _, keyword := range []string{"items", "prefixItems", "additionalItems", "additionalProperties", "not", "allOf", "anyOf", "oneOf"} {
		below = append(below, listOf(keywords[keyword])...)
	}
	for _, keyword := range []string{"properties", "patternProperties", "definitions", "$defs"} {
		below = slices.AppendSeq(below, maps.Values(objectOf(keywords[keyword])))
	}
	for _, schema := range below {
		if err := checkJSON(schema); err != nil {
			return err
		}
	}
	return nil
}

// listOf returns the items of an array, or a single value as a list.
func listOf(value any) []any {
	if list, ok := value.([]any); ok || value == nil {
		return list
	}
	return []any{value}
}

func objectOf(value any) map[string]any {
	object, _ := value.(map[string]any)
	return object
}

func (f *jsonFile) node(value any) jsonNode {
	return jsonNode{file: f, keywords: objectOf(value), never: value == false}
}

// nodeKey identifies a node.
type nodeKey struct {
	keywords   uintptr
	never      bool
	part, only string
}

func (n jsonNode) key() nodeKey {
	return nodeKey{reflect.ValueOf(n.keywords).Pointer(), n.never, n.part, n.only}
}

// follow returns the target of a $ref. It never loads a URL.
func (f *jsonFile) follow(ref string) (jsonNode, error) {
	missing := fmt.Errorf("$ref %s is neither a JSON pointer into the schema nor into one of its references", ref)
	name, pointer, _ := strings.Cut(ref, "#")
	file := f
	if name != "" {
		if file = f.others[name]; file == nil {
			file = f.others[path.Clean(name)]
		}
	}
	pointer, err := url.PathUnescape(pointer)
	if file == nil || err != nil || pointer != "" && pointer[0] != '/' {
		return jsonNode{}, missing
	}
	value := file.root
	for _, step := range strings.Split(pointer, "/")[1:] {
		list, isList := value.([]any)
		if i, err := strconv.Atoi(step); isList && err == nil && i >= 0 && i < len(list) {
			value = list[i]
		} else if value = objectOf(value)[strings.ReplaceAll(strings.ReplaceAll(step, "~1", "/"), "~0", "~")]; value == nil {
			return jsonNode{}, missing
		}
	}
	return file.node(value), nil
}

// parts appends the parts of a schema, all of which a value must match. The part with the schema's own keywords comes last.
func (n jsonNode) parts(all []jsonNode, seen map[nodeKey]bool) (_ []jsonNode, err error) {
	if n.part != "" {
		return append(all, n), nil
	}
	if seen[n.key()] {
		return all, nil
	}
	seen[n.key()] = true
	if ref, ok := n.keywords["$ref"].(string); ok {
		target, err := n.file.follow(ref)
		if err != nil {
			return nil, err
		}
		if all, err = target.parts(all, seen); err != nil {
			return nil, err
		}
	}
	for _, schema := range listOf(n.keywords["allOf"]) {
		if all, err = n.file.node(schema).parts(all, seen); err != nil {
			return nil, err
		}
	}
	for _, n.part = range []string{"anyOf", "oneOf", ownKeywords} {
		if n.part == ownKeywords || n.keywords[n.part] != nil {
			all = append(all, n)
		}
	}
	return all, nil
}

// branches returns the alternatives of a part, nil if it has none. Each type of a list is an alternative.
func (n jsonNode) branches() (all []jsonNode) {
	if n.part != ownKeywords {
		for _, schema := range listOf(n.keywords[n.part]) {
			all = append(all, n.file.node(schema))
		}
	} else if types := n.types(); len(types) > 1 {
		for _, n.only = range types {
			all = append(all, n)
		}
	}
	return all
}

// values returns the values of const or enum, and false if the schema has neither.
func (n jsonNode) values() ([]any, bool) {
	if value, ok := n.keywords["const"]; ok {
		return []any{value}, true
	}
	list, ok := n.keywords["enum"].([]any)
	return list, ok
}

// types returns the types that a value of the schema may have.
func (n jsonNode) types() []string {
	if n.only != "" {
		return []string{n.only}
	}
	named := listOf(n.keywords["type"])
	values, listed := n.values()
	return slices.DeleteFunc(slices.Clone(jsonTypes), func(t string) bool {
		if listed {
			return !slices.ContainsFunc(values, func(v any) bool { return typeOfValue(v) == t }) || !n.allows(t)
		}
		return named != nil && !slices.Contains(named, any(t))
	})
}

// allows reports whether the keyword type permits a type.
func (n jsonNode) allows(t string) bool {
	named := listOf(n.keywords["type"])
	return named == nil || slices.Contains(named, any(t)) || t == "integer" && slices.Contains(named, any("number"))
}

func typeOfValue(value any) string {
	switch v := value.(type) {
	case bool:
		return "boolean"
	case float64:
		if v == float64(int64(v)) {
			return "integer"
		}
		return "number"
	case string:
		return "string"
	case []any:
		return "array"
	case map[string]any:
		return "object"
	}
	return "null"
}
