// Package protobuf compiles Protobuf schemas, and converts their messages to JSON and back.
package protobuf

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"kdrill/admin/records/schemas/codecs"
)

// MostNested limits the nesting of message types.
const MostNested = 32

// unknownKey marks the fields of a message that its schema lacks. No field can have this name.
const unknownKey = "@unknown"

// ProtobufCodec has the messages of a schema. Each value is preceded by the index of its message.
type ProtobufCodec struct {
	protoreflect.FileDescriptor
	types *protoTypes
}

func NewProtobufCodec(ctx context.Context, text string, references []codecs.Reference) (c ProtobufCodec, err error) {
	file, err := CompileProto(ctx, text, references)
	if err != nil {
		return c, err
	}
	return ProtobufCodec{file, typesOf(file)}, nil
}

func (c ProtobufCodec) messageAt(index []int) (kind protoreflect.MessageDescriptor, _ error) {
	messages := c.Messages()
	for _, i := range index {
		if i < 0 || i >= messages.Len() {
			return nil, errors.New("it has no such message")
		}
		kind = messages.Get(i)
		messages = kind.Messages()
	}
	if kind == nil {
		return nil, errors.New("it names no message")
	}
	return kind, nil
}

func (c ProtobufCodec) Decode(data []byte) ([]byte, string, error) {
	kind, content, err := c.split(data)
	if err != nil {
		return nil, "", err
	}
	name := "" // the first message needs no name
	if kind != c.Messages().Get(0) {
		name = string(kind.FullName())
	}
	printed, err := c.print(kind, content)
	return printed.text, name, err
}

// Typed implements [codecs.TypedCodec].
func (c ProtobufCodec) Typed(data []byte) (text []byte, ambiguous string) {
	if !c.types.mayHaveValues {
		return nil, ""
	}
	kind, content, err := c.split(data)
	if err != nil {
		return nil, ""
	}
	if printed, _ := c.print(kind, content); printed.hasChangedValue {
		return nil, "NaN or infinity in a Struct would be written back as text, and an empty Value as null"
	}
	return nil, ""
}

func (c ProtobufCodec) Encode(text []byte, name string) ([]byte, error) {
	kind, index := c.Find(c.Messages(), name)
	if kind == nil {
		return nil, fmt.Errorf("it has no message %s", name)
	}
	head, err := new(sr.ConfluentHeader).AppendEncode(nil, 0, index)
	if err != nil {
		return nil, err
	}
	value, err := codecs.ParseExact(text)
	if err != nil {
		return nil, err
	}

	w := protoWriter{types: c.types, data: slices.Grow(head[codecs.IDBytes:], len(text))}
	if wrong := w.message(c.types.of(kind), value); wrong != nil {
		return nil, wrong
	}
	return w.data, nil
}

// Find returns a message by its full name, and its position. An empty name means the first one.
func (c ProtobufCodec) Find(in protoreflect.MessageDescriptors, name string) (protoreflect.MessageDescriptor, []int) {
	for i := range in.Len() {
		kind := in.Get(i)
		if name == "" || string(kind.FullName()) == name {
			return kind, []int{i}
		}
		if found, index := c.Find(kind.Messages(), name); found != nil {
			return found, append([]int{i}, index...)
		}
	}
	return nil, nil
}

// Same also compares unknown fields.
func (c ProtobufCodec) Same(a, b []byte) bool {
	one, err := c.message(a)
	two, failed := c.message(b)
	return err == nil && failed == nil && proto.Equal(one, two)
}

// message decodes a value that begins with the index of its message.
func (c ProtobufCodec) message(data []byte) (_ *dynamicpb.Message, err error) {
	kind, content, err := c.split(data)
	if err != nil {
		return nil, err
	}

	defer func() {
		if recover() != nil { // the library panics if the entry of a map repeats its key with another wire type
			err = errNotProtobuf
		}
	}()
	message := dynamicpb.NewMessage(kind)
	return message, proto.UnmarshalOptions{Resolver: c.types, RecursionLimit: 2 * codecs.Deepest}.Unmarshal(content, message)
}

// WritableNames returns the messages in the order of the schema, each followed by those within it.
func (c ProtobufCodec) WritableNames(in protoreflect.MessageDescriptors) (names []string) {
	for i := range in.Len() {
		if kind := in.Get(i); !kind.IsMapEntry() {
			names = append(append(names, string(kind.FullName())), c.WritableNames(kind.Messages())...)
		}
	}
	return names
}

func (c ProtobufCodec) TopLevelNames() (names []string) {
	for i := range c.Messages().Len() {
		names = append(names, string(c.Messages().Get(i).FullName()))
	}
	return names
}
