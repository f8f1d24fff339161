package compat

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// protobufCheck compares the messages of two files.
type protobufCheck struct {
	problems []mismatch
	seen     map[[2]protoreflect.FullName]bool
}

func protobufProblems(reader, writer protoreflect.FileDescriptor) []mismatch {
	if reader.Package() != writer.Package() {
		return problem("", "the reader has the package %q, the writer %q", reader.Package(), writer.Package())
	}
	c := protobufCheck{seen: map[[2]protoreflect.FullName]bool{}}
	c.messages(reader.Messages(), writer.Messages())
	return c.problems
}

func (c *protobufCheck) add(at protoreflect.Descriptor, format string, args ...any) {
	c.problems = append(c.problems, problem(string(at.FullName()), format, args...)...)
}

func (c *protobufCheck) messages(readers, writers protoreflect.MessageDescriptors) {
	for i := range writers.Len() {
		switch w, r := writers.Get(i), readers.ByName(writers.Get(i).Name()); {
		case w.IsMapEntry(): // compared with its field
		case r == nil:
			c.add(w, "the reader lacks this message")
		default:
			c.message(r, w)
		}
	}
}

func (c *protobufCheck) message(reader, writer protoreflect.MessageDescriptor) {
	pair := [2]protoreflect.FullName{reader.FullName(), writer.FullName()}
	if c.seen[pair] {
		return
	}
	c.seen[pair] = true
	for i := range reader.Fields().Len() {
		r := reader.Fields().Get(i)
		w := writer.Fields().ByNumber(r.Number())
		if isRequired(r) && (w == nil || oneofOf(w) != "") {
			c.add(r, "the reader requires this field, the writer does not")
		}
		if w != nil {
			c.field(r, w)
		}
	}
	remaining := map[protoreflect.Name]bool{} // the writer's oneofs of which the reader has the name or a field
	for i := range writer.Fields().Len() {
		if w := writer.Fields().Get(i); oneofOf(w) != "" && (reader.Fields().ByNumber(w.Number()) != nil || reader.Oneofs().ByName(oneofOf(w)) != nil) {
			remaining[oneofOf(w)] = true
		}
	}
	for i := range writer.Fields().Len() {
		switch w := writer.Fields().Get(i); {
		case reader.Fields().ByNumber(w.Number()) != nil:
			c.membership(reader.Fields().ByNumber(w.Number()), w)
		case isRequired(w):
			c.add(w, "the reader lacks this required field")
		case remaining[oneofOf(w)]:
			c.add(w, "the reader lacks this field of the oneof %s", oneofOf(w))
		}
	}
	for i := range reader.Oneofs().Len() {
		c.oneof(reader.Oneofs().Get(i), writer)
	}
	c.messages(reader.Messages(), writer.Messages())
}

// membership checks that a field does not leave a oneof that remains. That harms no record, but Confluent's registry refuses it.
func (c *protobufCheck) membership(reader, writer protoreflect.FieldDescriptor) {
	name := oneofOf(writer)
	remains := name != "" && reader.ContainingMessage().Oneofs().ByName(name) != nil
	if remains && oneofOf(reader) != name {
		c.add(reader, "only the writer has this field in the oneof %s", name)
	}
}

// labelsDiffer compares the labels of numbers. Confluent's registry allows any change from or to a field without a label.
func labelsDiffer(reader, writer protoreflect.FieldDescriptor) bool {
	return hasLabel(reader) && hasLabel(writer) && reader.Cardinality() != writer.Cardinality()
}

func hasLabel(f protoreflect.FieldDescriptor) bool {
	return f.Cardinality() != protoreflect.Optional || f.HasOptionalKeyword()
}

// oneof checks that the writer sets at most one field of a oneof of the reader.
func (c *protobufCheck) oneof(reader protoreflect.OneofDescriptor, writer protoreflect.MessageDescriptor) {
	var first protoreflect.FieldDescriptor
	for i := range reader.Fields().Len() {
		switch w := writer.Fields().ByNumber(reader.Fields().Get(i).Number()); {
		case w == nil:
		case first == nil:
			first = w
		case oneofOf(w) == "" || oneofOf(w) != oneofOf(first):
			c.add(reader, "the writer can set both %s and %s, but the reader keeps only one field of this oneof", first.Name(), w.Name())
			return
		}
	}
}

func (c *protobufCheck) field(reader, writer protoreflect.FieldDescriptor) {
	switch r, w := encodingOf(reader), encodingOf(writer); {
	case r != w:
		c.add(reader, "field %d has the type %s in the reader, and %s in the writer", reader.Number(), typeOf(reader), typeOf(writer))
	case reader.IsMap():
		c.field(reader.MapKey(), writer.MapKey())
		c.field(reader.MapValue(), writer.MapValue())
	case reader.Message() != nil:
		c.message(reader.Message(), writer.Message())
	case r != "bytes" && labelsDiffer(reader, writer):
		c.add(reader, "field %d is %s in the reader, and %s in the writer", reader.Number(), reader.Cardinality(), writer.Cardinality())
	}
}

// encodingOf returns the same text for types that can be read as each other.
func encodingOf(f protoreflect.FieldDescriptor) string {
	switch f.Kind() {
	case protoreflect.Int32Kind, protoreflect.Int64Kind, protoreflect.Uint32Kind, protoreflect.Uint64Kind, protoreflect.BoolKind, protoreflect.EnumKind:
		return "varint"
	case protoreflect.Sint32Kind, protoreflect.Sint64Kind:
		return "zigzag"
	case protoreflect.StringKind, protoreflect.BytesKind:
		return "bytes"
	case protoreflect.MessageKind, protoreflect.GroupKind:
		if f.IsMap() {
			return "map"
		}
		return f.Kind().String() + strings.TrimPrefix("."+string(f.Message().FullName()), strings.TrimSuffix("."+string(f.Message().ParentFile().Package()), "."))
	}
	return strings.TrimPrefix(f.Kind().String(), "s") // sfixed32 is fixed32
}

func typeOf(f protoreflect.FieldDescriptor) string {
	switch {
	case f.IsMap():
		return "map"
	case f.Message() != nil:
		return string(f.Message().FullName())
	}
	return f.Kind().String()
}

func isRequired(f protoreflect.FieldDescriptor) bool { return f.Cardinality() == protoreflect.Required }

// oneofOf returns the name of the oneof that contains a field, empty if there is none.
func oneofOf(f protoreflect.FieldDescriptor) protoreflect.Name {
	if o := f.ContainingOneof(); o != nil && !o.IsSynthetic() {
		return o.Name()
	}
	return ""
}
