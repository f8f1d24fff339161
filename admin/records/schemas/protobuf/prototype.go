package protobuf

import (
	"cmp"
	"slices"
	"sync"

	"github.com/bufbuild/protocompile/walk"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/fieldmaskpb"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/timestamppb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"kdrill/admin/records/schemas/codecs"
)

// protoType has what [protoPrinter] and [protoWriter] need of a message, because descriptors are slow to ask. It may contain itself.
type protoType struct {
	descriptor protoreflect.MessageDescriptor
	ownForm    protoreflect.Name // of a well-known type, see [ownForms]
	fields     []*protoField     // with its extensions, in the order in which Go's library writes them
	sorted     []*protoField     // by name
	byName     map[string]*protoField
	byNumber   map[protowire.Number]*protoField
}

type protoField struct {
	descriptor protoreflect.FieldDescriptor
	index      int // in the fields of its type
	number     protowire.Number
	kind       protoreflect.Kind
	wireType   protowire.Type
	key        string // its quoted name and a colon
	rivals     []int  // the indexes of the other fields of its oneof

	isList, isMap, isPacked, isRequired, hasPresence, isExtension bool

	message *protoType
	symbols protoreflect.EnumValueDescriptors
	isNull  bool // a google.protobuf.NullValue
}

// ownForms has the well-known types whose JSON is not an object of their fields. In an Any, it is below "value". They replace a
// schema's own messages with these names, so their fields are certain.
var ownForms = func() map[protoreflect.FullName]protoreflect.MessageType {
	all := map[protoreflect.FullName]protoreflect.MessageType{}
	for _, m := range []proto.Message{
		new(anypb.Any), new(timestamppb.Timestamp), new(durationpb.Duration), new(fieldmaskpb.FieldMask),
		new(structpb.Struct), new(structpb.Value), new(structpb.ListValue),
		new(wrapperspb.BoolValue), new(wrapperspb.BytesValue), new(wrapperspb.StringValue), new(wrapperspb.FloatValue),
		new(wrapperspb.DoubleValue), new(wrapperspb.Int32Value), new(wrapperspb.UInt32Value), new(wrapperspb.Int64Value),
		new(wrapperspb.UInt64Value),
	} {
		all[proto.MessageName(m)] = m.ProtoReflect().Type()
	}
	return all
}()

func hasOwnForm(kind protoreflect.MessageDescriptor) bool { return ownForms[kind.FullName()] != nil }

// protoTypes has the messages of a schema and its imports, and links them at their first use. It is safe for concurrent use.
type protoTypes struct {
	*dynamicpb.Types
	extensions    map[protoreflect.FullName][]protoreflect.FieldDescriptor // by the message that they extend
	mayHaveValues bool                                                     // of the type google.protobuf.Value

	mu    sync.Mutex
	known map[protoreflect.MessageDescriptor]*protoType
}

func typesOf(file protoreflect.FileDescriptor) *protoTypes {
	var files protoregistry.Files
	var add func(protoreflect.FileDescriptor)
	add = func(f protoreflect.FileDescriptor) {
		if _, err := files.FindFileByPath(f.Path()); err == nil {
			return
		}
		_ = files.RegisterFile(f) // if two have the same name, the first one applies
		for i := range f.Imports().Len() {
			add(f.Imports().Get(i).FileDescriptor)
		}
	}
	add(file)
	return newProtoTypes(&files)
}

func newProtoTypes(files *protoregistry.Files) *protoTypes {
	ts := &protoTypes{
		Types: dynamicpb.NewTypes(files), extensions: map[protoreflect.FullName][]protoreflect.FieldDescriptor{},
		known: map[protoreflect.MessageDescriptor]*protoType{},
	}
	for file := range files.RangeFiles {
		_ = walk.Descriptors(file, func(d protoreflect.Descriptor) error { // it returns only the function's errors
			if field, ok := d.(protoreflect.FieldDescriptor); ok && field.IsExtension() {
				extended := field.ContainingMessage().FullName()
				ts.extensions[extended] = append(ts.extensions[extended], field)
			}
			ts.mayHaveValues = ts.mayHaveValues || d.FullName() == "google.protobuf.Value" || d.FullName() == "google.protobuf.Any"
			return nil
		})
	}
	return ts
}

// inAny returns the message that the URL of an Any names, or nil. It may be one of the schema, its imports or Google's own files.
func (ts *protoTypes) inAny(url string) *protoType {
	found, err := ts.FindMessageByURL(url)
	if err != nil {
		found, err = protoregistry.GlobalTypes.FindMessageByURL(url)
	}
	if err != nil {
		return nil
	}
	return ts.of(found.Descriptor())
}

func (ts *protoTypes) of(descriptor protoreflect.MessageDescriptor) *protoType {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	return ts.link(descriptor)
}

func (ts *protoTypes) link(descriptor protoreflect.MessageDescriptor) *protoType {
	if t := ts.known[descriptor]; t != nil || descriptor == nil {
		return t
	}
	t := &protoType{descriptor: descriptor, byName: map[string]*protoField{}, byNumber: map[protowire.Number]*protoField{}}
	ts.known[descriptor] = t
	if own := ownForms[descriptor.FullName()]; own != nil {
		t.descriptor, t.ownForm = own.Descriptor(), descriptor.Name()
	}

	declared := t.descriptor.Fields()
	all := slices.Clone(ts.extensions[descriptor.FullName()])
	all = slices.DeleteFunc(all, func(f protoreflect.FieldDescriptor) bool { return !t.descriptor.ExtensionRanges().Has(f.Number()) })
	for i := range declared.Len() {
		all = append(all, declared.Get(i))
	}
	slices.SortFunc(all, func(a, b protoreflect.FieldDescriptor) int {
		return cmp.Or(groupOf(a)-groupOf(b), cmp.Compare(a.Number(), b.Number()))
	})
	for i, field := range all {
		t.fields = append(t.fields, ts.linkField(all, i))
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

// groupOf orders fields: first the extensions, then those without alternatives, and then each oneof, from 0 on.
func groupOf(field protoreflect.FieldDescriptor) int {
	switch oneof := field.ContainingOneof(); {
	case field.IsExtension():
		return -2
	case oneof == nil || oneof.IsSynthetic():
		return -1
	default:
		return oneof.Index()
	}
}

func (ts *protoTypes) linkField(all []protoreflect.FieldDescriptor, index int) *protoField {
	field := all[index]
	f := &protoField{
		descriptor: field, index: index, number: field.Number(), kind: field.Kind(), wireType: wireTypeOf(field.Kind()),
		key: codecs.JSONText(field.TextName()) + ":", isList: field.IsList(), isMap: field.IsMap(), isPacked: field.IsPacked(),
		hasPresence: field.HasPresence(), isExtension: field.IsExtension(), isRequired: field.Cardinality() == protoreflect.Required,
		message: ts.link(field.Message()),
	}
	for i := 0; groupOf(field) >= 0 && i < len(all); i++ {
		if i != index && groupOf(all[i]) == groupOf(field) {
			f.rivals = append(f.rivals, i)
		}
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
