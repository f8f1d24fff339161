package compat

import (
	"context"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/bufbuild/protocompile/ast"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"kdrill/admin/schemas"
)

func (s *Schema) parseProtobuf(ctx context.Context, references []schemas.Reference) (err error) {
	if nesting(s.Text) > mostDepth {
		return fmt.Errorf("it is nested more than %d levels deep", mostDepth)
	}
	if s.proto, err = schemas.CompileProto(ctx, s.Text, references); err != nil {
		return err
	}
	file := protodesc.ToFileDescriptorProto(s.proto)
	file.Name, file.SourceCodeInfo = nil, nil
	clearJSONNames(file.MessageType)
	form, err := proto.MarshalOptions{Deterministic: true}.Marshal(file)
	s.form, s.options = string(form), optionsOf(s.Text)
	return err
}

// nesting returns the greatest number of open braces.
func nesting(text string) (most int) {
	open := 0
	for _, c := range []byte(text) {
		switch c {
		case '{':
			open++
			most = max(most, open)
		case '}':
			open = max(0, open-1)
		}
	}
	return most
}

// clearJSONNames removes the names that only some compilers add to a descriptor.
func clearJSONNames(messages []*descriptorpb.DescriptorProto) {
	for _, m := range messages {
		for _, f := range m.Field {
			f.JsonName = nil
		}
		clearJSONNames(m.NestedType)
	}
}

// optionsOf returns the options in the text of a schema. The result is empty only if the text is a serialized descriptor.
func optionsOf(text string) string {
	file, err := parser.Parse("", strings.NewReader(text), reporter.NewHandler(nil))
	if err != nil {
		return ""
	}
	options := []string{"options"}
	_ = ast.Walk(file, &ast.SimpleVisitor{DoVisitOptionNode: func(n *ast.OptionNode) error { // the visitor returns no error
		options = append(options, strings.Join(strings.Fields(file.NodeInfo(n).RawText()), ""))
		return nil
	}})
	return strings.Join(options, " ")
}

// Serialized returns the descriptor of a Protobuf schema in base64, which clients without a parser ask for. It returns other schemas as text.
func (s *Schema) Serialized() (string, error) {
	if s.proto == nil || s.options == "" {
		return s.Text, nil
	}
	file := protodesc.ToFileDescriptorProto(s.proto)
	file.Name = new("default") // as in Confluent's registry
	data, err := proto.Marshal(file)
	return base64.StdEncoding.EncodeToString(data), err
}

// protobufCheck compares the messages of two files.
type protobufCheck struct {
	problems []string
	seen     map[[2]protoreflect.FullName]bool
}

func protobufProblems(reader, writer protoreflect.FileDescriptor) []string {
	if reader.Package() != writer.Package() {
		return []string{fmt.Sprintf("the reader has the package %q, the writer %q", reader.Package(), writer.Package())}
	}
	c := protobufCheck{seen: map[[2]protoreflect.FullName]bool{}}
	c.messages(reader.Messages(), writer.Messages())
	return c.problems
}

func (c *protobufCheck) add(at protoreflect.Descriptor, format string, args ...any) {
	c.problems = append(c.problems, string(at.FullName())+": "+fmt.Sprintf(format, args...))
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
		if isRequired(r) && (w == nil || !isRequired(w)) {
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
	case r != "bytes" && reader.IsList() != writer.IsList(): // repeated numbers may be packed
		c.add(reader, "field %d is repeated in only one of the schemas", reader.Number())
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
