package avro

import (
	"cmp"
	"strings"
	"sync"

	"github.com/twmb/avro"
)

// avroType is a type in an Avro schema, with names replaced by the types that they mean. It may contain itself.
type avroType struct {
	node     *avro.SchemaNode
	name     string               // the full name, or the kind of a type without one; it names a branch of a union
	fields   map[string]*avroType // of a record
	item     *avroType            // of an array or a map
	branches []*avroType          // of a union
	alone    func() (avroSchemas, error)

	listed          []avroField    // of a record
	sorted          []int          // the indexes of listed, by name
	positions       map[string]int // in listed
	isVariableScale bool

	hasChoice   bool               // a union has several branches besides null
	twinRecords map[*avroType]bool // of a union, see [typeKey]
	twinSymbols map[string]bool
}

// avroSchemas has a type for the library. The version for writing accepts values in the form that [codecs.Readable] returns.
type avroSchemas struct{ read, write *avro.Schema }

// avroLinker builds the types of a schema.
type avroLinker struct {
	named     map[string]*avroType
	hasChoice bool // a union has several branches besides null
	hasTwins  bool
}

func fullName(name, namespace string) string {
	if strings.Contains(name, ".") || namespace == "" {
		return strings.TrimPrefix(name, ".")
	}
	return namespace + "." + name
}

func namespaceOf(fullName string) string {
	return fullName[:max(strings.LastIndexByte(fullName, '.'), 0)]
}

func isNamedKind(kind string) bool {
	return kind == "record" || kind == "error" || kind == "enum" || kind == "fixed"
}

// linkAvro returns the type of a schema, and reports whether one of its unions has several branches besides null, or twins.
func linkAvro(root *avro.SchemaNode) (_ *avroType, hasChoice, hasTwins bool) {
	l := avroLinker{named: map[string]*avroType{}}
	l.declare(root)
	linked := l.link(root, "")
	return linked, l.hasChoice, l.hasTwins
}

// declare creates the named types first, because a name may be used before its definition.
func (l *avroLinker) declare(node *avro.SchemaNode) {
	if node == nil {
		return
	}
	if isNamedKind(node.Type) {
		name := fullName(node.Name, node.Namespace)
		l.named[name] = newAvroType(node, name)
	}
	l.declare(cmp.Or(node.Items, node.Values))
	for i := range node.Fields {
		l.declare(&node.Fields[i].Type)
	}
	for i := range node.Branches {
		l.declare(&node.Branches[i])
	}
}

func newAvroType(node *avro.SchemaNode, name string) *avroType {
	compile := func() (c avroSchemas, err error) {
		if c.read, err = node.Schema(append(readableOutput(), anyNames())...); err == nil {
			c.write, err = node.Schema(anyNames(), readableInput())
		}
		return c, err
	}
	return &avroType{node: node, name: name, alone: sync.OnceValues(compile), isVariableScale: hasVariableScale(node)}
}

func (l *avroLinker) link(node *avro.SchemaNode, namespace string) *avroType {
	t := newAvroType(node, node.Type)
	switch node.Type {
	case "null", "boolean", "int", "long", "float", "double", "bytes", "string":
	case "array", "map":
		t.item = l.link(cmp.Or(node.Items, node.Values), namespace)
	case "union":
		for i := range node.Branches {
			t.branches = append(t.branches, l.link(&node.Branches[i], namespace))
		}
		t.hasChoice = len(t.choices()) > 1
		l.hasChoice = l.hasChoice || t.hasChoice
		l.hasTwins = t.findTwins() || l.hasTwins
	case "record", "error", "enum", "fixed":
		t = l.named[fullName(node.Name, node.Namespace)]
		if node.Type == "enum" || node.Type == "fixed" {
			break
		}
		t.fields = map[string]*avroType{}
		for i := range node.Fields {
			t.fields[node.Fields[i].Name] = l.link(&node.Fields[i].Type, namespaceOf(t.name))
		}
		t.listFields()
	default:
		return cmp.Or(l.named[fullName(node.Type, namespace)], l.named[node.Type], t)
	}
	return t
}

func (t *avroType) kind() string { return t.node.Type }

func (t *avroType) isNull() bool { return t.kind() == "null" }

// choices returns the branches of a union besides null.
func (t *avroType) choices() (all []*avroType) {
	for _, branch := range t.branches {
		if !branch.isNull() {
			all = append(all, branch)
		}
	}
	return all
}

// branchNamed returns the branch of a union that a name means, or nil. The namespace may be omitted, and the logical
// type may be added.
func (t *avroType) branchNamed(name string) (found *avroType) {
	for _, branch := range t.branches {
		switch {
		case name == branch.name:
			return branch
		case strings.HasSuffix(branch.name, "."+name), strings.HasPrefix(name, branch.kind()+"."):
			found = cmp.Or(found, branch)
		}
	}
	return found
}

// fieldNames returns the fields of a record in the order of the schema.
func (t *avroType) fieldNames() (names []string) {
	for i := range t.node.Fields {
		names = append(names, t.node.Fields[i].Name)
	}
	return names
}

// member returns the type of a field or of a map's entry, or nil.
func (t *avroType) member(name string) *avroType {
	if t.kind() == "map" {
		return t.item
	}
	return t.fields[name]
}

func (t *avroType) branchNames() (names []string) {
	for _, branch := range t.choices() {
		names = append(names, branch.name)
	}
	return names
}

// bits returns the size of a number.
func (t *avroType) bits() int {
	if t.kind() == "int" || t.kind() == "float" {
		return 32
	}
	return 64
}
