package stored

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"kdrill/internal/spelling"
)

// UnknownKey is a key of a YAML file that this release does not know.
type UnknownKey struct {
	Name string
	Line int

	meant string // a known key that is spelt almost the same
	path  []step // from the top of the file to the key's mapping
	value *yaml.Node
}

// String returns a warning for the user.
func (k UnknownKey) String() string {
	return fmt.Sprintf("line %d: %q is ignored, because this version of kdrill does not know it", k.Line, k.Name)
}

// Concerns reports whether the key is in the mapping at path, above it, or below it.
func (k UnknownKey) Concerns(path ...string) bool {
	for i := range min(len(path), len(k.path)) {
		if k.path[i].key != path[i] {
			return false
		}
	}
	return true
}

// step leads to the value of a key, or to an item of a list. The first field of an item identifies it, such as the name of a node.
type step struct {
	key      string
	inList   bool
	identity string // the item's value of key
	optional bool   // omitempty removes the key if its struct has no known keys
}

// findUnknown returns the keys in a file for which the type t has no field, in the order of their lines.
func findUnknown(root *yaml.Node, t reflect.Type) []UnknownKey {
	all := slices.DeleteFunc(unknownBelow(root, t, nil), func(k UnknownKey) bool { return len(k.path) == 0 && k.Name == formatKey })
	slices.SortFunc(all, func(a, b UnknownKey) int { return cmp.Or(a.Line-b.Line, cmp.Compare(a.Name, b.Name)) })
	return all
}

func unknownBelow(n *yaml.Node, t reflect.Type, path []step) []UnknownKey {
	if t == reflect.TypeFor[yaml.Node]() { // it takes any keys
		return nil
	}

	path = slices.Clip(path)
	var all []UnknownKey
	switch t.Kind() {
	case reflect.Pointer:
		return unknownBelow(n, t.Elem(), path)
	case reflect.Struct:
		return unknownInStruct(n, fieldsOf(t), path)
	case reflect.Map:
		for key, value := range entries(n) {
			all = append(all, unknownBelow(&value, t.Elem(), append(path, step{key: key}))...)
		}
	case reflect.Slice:
		if t.Elem().Kind() != reflect.Struct {
			return nil
		}
		first := fieldsOf(t.Elem())[0].key
		for _, item := range resolve(n).Content {
			toItem := step{key: first, inList: true, identity: entries(item)[first].Value}
			all = append(all, unknownBelow(item, t.Elem(), append(path, toItem))...)
		}
	}
	return all
}

// field is a key of a mapping.
type field struct {
	key    string
	goType reflect.Type
}

// fieldsOf returns the keys of a struct.
func fieldsOf(t reflect.Type) (all []field) {
	for f := range t.Fields() {
		key, options, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		switch {
		case !f.IsExported() || key == "-":
		case options == "inline":
			all = append(all, fieldsOf(f.Type)...)
		default:
			all = append(all, field{cmp.Or(key, strings.ToLower(f.Name)), f.Type})
		}
	}
	return all
}

func unknownInStruct(n *yaml.Node, fields []field, path []step) []UnknownKey {
	var known []string
	for _, f := range fields {
		known = append(known, f.key)
	}
	var all []UnknownKey
	for key, value := range entries(n) {
		if i := slices.Index(known, key); i >= 0 {
			toField := step{key: key, optional: fields[i].goType.Kind() == reflect.Struct}
			all = append(all, unknownBelow(&value, fields[i].goType, append(path, toField))...)
			continue
		}
		all = append(all, UnknownKey{Name: key, Line: lineOfKey(n, key, &value), meant: Misspelt(key, known), path: path, value: &value})
	}
	return all
}

// Misspelt returns the known key that the user probably meant, or "" if none is similar.
func Misspelt(key string, known []string) string {
	const mostWrongLetters = 2
	return spelling.Nearest(key, known, min(mostWrongLetters, len(key)-1))
}

// lineOfKey returns the line of a key in a mapping. For a merged key, it returns the line of the value.
func lineOfKey(mapping *yaml.Node, key string, value *yaml.Node) int {
	for pair := range slices.Chunk(resolve(mapping).Content, 2) {
		if pair[0].Value == key {
			return pair[0].Line
		}
	}
	return value.Line
}

// keepUnknown copies the unknown keys of old to next, unless their mapping was removed.
func keepUnknown(old, next *yaml.Node, t reflect.Type) {
	for _, key := range findUnknown(old, t) {
		if key.value.Decode(new(any)) != nil { // its aliases have no end
			continue
		}
		mapping := next
		for _, s := range key.path {
			if mapping != nil {
				mapping = s.follow(mapping)
			}
		}
		if mapping != nil {
			mapping.Content = append(mapping.Content, keyNode(key.Name), withoutAliases(key.value))
		}
	}
}

// follow returns the node to which the step leads from n, nil if it was removed.
func (s step) follow(n *yaml.Node) *yaml.Node {
	if s.inList {
		for _, item := range n.Content {
			if entries(item)[s.key].Value == s.identity {
				return item
			}
		}
		return nil
	}
	for pair := range slices.Chunk(n.Content, 2) {
		if pair[0].Value == s.key {
			return pair[1]
		}
	}
	if !s.optional {
		return nil
	}
	mapping := &yaml.Node{Kind: yaml.MappingNode}
	n.Content = append(n.Content, keyNode(s.key), mapping)
	return mapping
}

// withoutAliases returns a copy that is valid in another file.
func withoutAliases(n *yaml.Node) *yaml.Node {
	copied := *resolve(n)
	copied.Anchor = ""
	copied.Content = slices.Clone(copied.Content)
	for i, child := range copied.Content {
		copied.Content[i] = withoutAliases(child)
	}
	return &copied
}

// entries returns the values of a mapping by key, also those that << merges into it. Other nodes have none.
func entries(n *yaml.Node) map[string]yaml.Node {
	var all map[string]yaml.Node
	if n.Decode(&all) != nil {
		return nil
	}
	return all
}

func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

func keyNode(key string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: key}
}
