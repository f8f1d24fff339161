package schemas

import (
	"cmp"
	"slices"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// protoType has what [protoPrinter] and [protoWriter] need of a message, because descriptors are slow to ask. It may contain itself.
type protoType struct {
	descriptor protoreflect.MessageDescriptor
	ownForm    protoreflect.Name // of a well-known type, see [ownForms]
	fields     []*protoField     // in the order in which the library writes them
	sorted     []*protoField     // by name
	byName     map[string]*protoField
	byNumber   map[protowire.Number]*protoField
}

type protoField struct {
	index    int // in the fields of its type
	number   protowire.Number
	kind     protoreflect.Kind
	wireType protowire.Type
	key      string // its quoted name and a colon
	oneof    uint64 // a bit for its oneof, or 0; two may share one, which only costs speed

	isList, isMap, isPacked, isRequired, hasPresence bool

	message *protoType
	symbols protoreflect.EnumValueDescriptors
	isNull  bool // a google.protobuf.NullValue
}

// protoTypes creates the types of a schema at their first use. It is safe for concurrent use.
type protoTypes struct {
	mu    sync.Mutex
	known map[protoreflect.MessageDescriptor]*protoType
}

func (ts *protoTypes) of(descriptor protoreflect.MessageDescriptor) *protoType {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if ts.known == nil {
		ts.known = map[protoreflect.MessageDescriptor]*protoType{}
	}
	return ts.link(descriptor)
}

func (ts *protoTypes) link(descriptor protoreflect.MessageDescriptor) *protoType {
	if t := ts.known[descriptor]; t != nil || descriptor == nil {
		return t
	}
	t := &protoType{descriptor: descriptor, byName: map[string]*protoField{}, byNumber: map[protowire.Number]*protoField{}}
	ts.known[descriptor] = t
	if hasOwnForm(descriptor) {
		t.ownForm = descriptor.Name()
	}

	declared := descriptor.Fields()
	all := make([]protoreflect.FieldDescriptor, declared.Len())
	for i := range all {
		all[i] = declared.Get(i)
	}
	slices.SortFunc(all, func(a, b protoreflect.FieldDescriptor) int {
		return cmp.Or(oneofIndex(a)-oneofIndex(b), cmp.Compare(a.Number(), b.Number()))
	})
	for i, field := range all {
		t.fields = append(t.fields, ts.linkField(field, i))
		t.byNumber[field.Number()] = t.fields[i]
		t.byName[field.TextName()] = t.fields[i]
	}

	for _, field := range all { // a name for JSON comes first
		if named := declared.ByJSONName(field.JSONName()); named != nil {
			t.byName[field.JSONName()] = t.byNumber[named.Number()]
		}
	}
	t.sorted = slices.SortedFunc(slices.Values(t.fields), func(a, b *protoField) int { return cmp.Compare(a.key, b.key) })
	return t
}

// oneofIndex returns -1 for a field without alternatives.
func oneofIndex(field protoreflect.FieldDescriptor) int {
	if oneof := field.ContainingOneof(); oneof != nil && !oneof.IsSynthetic() {
		return oneof.Index()
	}
	return -1
}

func (ts *protoTypes) linkField(field protoreflect.FieldDescriptor, index int) *protoField {
	f := &protoField{
		index: index, number: field.Number(), kind: field.Kind(), wireType: wireTypeOf(field.Kind()), key: jsonText(field.TextName()) + ":",
		isList: field.IsList(), isMap: field.IsMap(), isPacked: field.IsPacked(), hasPresence: field.HasPresence(),
		isRequired: field.Cardinality() == protoreflect.Required, message: ts.link(field.Message()),
	}
	if i := oneofIndex(field); i >= 0 {
		f.oneof = 1 << (i % 64)
	}
	if enum := field.Enum(); enum != nil {
		f.symbols = enum.Values()
		f.isNull = enum.FullName() == "google.protobuf.NullValue"
	}
	return f
}

func wireTypeOf(kind protoreflect.Kind) protowire.Type {
	switch kind {
	case protoreflect.StringKind, protoreflect.BytesKind, protoreflect.MessageKind:
		return protowire.BytesType
	case protoreflect.FloatKind, protoreflect.Fixed32Kind, protoreflect.Sfixed32Kind:
		return protowire.Fixed32Type
	case protoreflect.DoubleKind, protoreflect.Fixed64Kind, protoreflect.Sfixed64Kind:
		return protowire.Fixed64Type
	case protoreflect.GroupKind:
		return protowire.StartGroupType
	}
	return protowire.VarintType
}
