package schemas

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

// mostNested limits the nesting of message types.
const mostNested = 32

// idBytes is the size of the id that the library writes before an index.
const idBytes = 1 + 4

// deepest limits the nesting of messages in a value, as in Java's clients.
const deepest = 100

// protobufCodec has the messages of a schema. Each value is preceded by the index of its message.
type protobufCodec struct {
	protoreflect.FileDescriptor
	types  *dynamicpb.Types
	linked *protoTypes

	mayHaveValues bool // of the type google.protobuf.Value
}

func codecOfFile(file protoreflect.FileDescriptor, types *dynamicpb.Types) protobufCodec {
	_, noValue := types.FindMessageByName(valueMessage)
	_, noAny := types.FindMessageByName("google.protobuf.Any")
	return protobufCodec{file, types, new(protoTypes), noValue == nil || noAny == nil}
}

func newProtobufCodec(ctx context.Context, text string, references []Reference) (c protobufCodec, err error) {
	file, err := CompileProto(ctx, text, references)
	if err != nil {
		return c, err
	}
	return codecOfFile(file, typesOf(file)), nil
}

// message decodes a value that begins with the index of its message.
func (c protobufCodec) message(data []byte) (*dynamicpb.Message, error) {
	kind, content, err := c.split(data)
	if err != nil {
		return nil, err
	}
	return c.unmarshal(kind, content, deepest)
}

func (c protobufCodec) unmarshal(kind protoreflect.MessageDescriptor, data []byte, maxDepth int) (*dynamicpb.Message, error) {
	message := dynamicpb.NewMessage(kind)
	if err := unmarshalUntrusted(proto.UnmarshalOptions{Resolver: c.types, RecursionLimit: maxDepth}, data, message); err != nil {
		return nil, err
	}
	return message, checkRanges(data, kind, c.types)
}

// unmarshalUntrusted returns an error where the library panics: for the entry of a map that repeats its key with another wire type.
func unmarshalUntrusted(options proto.UnmarshalOptions, data []byte, message proto.Message) (err error) {
	defer func() {
		if recover() != nil {
			err = errNotProtobuf
		}
	}()
	return options.Unmarshal(data, message)
}

func (c protobufCodec) messageAt(index []int) (kind protoreflect.MessageDescriptor, _ error) {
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

func (c protobufCodec) decode(data []byte) ([]byte, string, error) {
	kind, content, err := c.split(data)
	if err != nil {
		return nil, "", err
	}
	name := "" // the first message needs no name
	if kind != c.Messages().Get(0) {
		name = string(kind.FullName())
	}
	text, err := c.decodeAs(kind, content)
	return text, name, err
}

func (c protobufCodec) decodeAs(kind protoreflect.MessageDescriptor, content []byte) ([]byte, error) {
	if text, _ := c.print(kind, content); text != nil {
		return text, nil
	}
	message, err := c.unmarshal(kind, content, deepest)
	if err != nil {
		return nil, err
	}
	text, _, err := c.toJSON(message, len(content))
	return text, err
}

// toJSON converts a message of size bytes. misfit is not nil if the bytes are probably those of another message.
func (c protobufCodec) toJSON(message *dynamicpb.Message, size int) (text []byte, misfit, err error) {
	text, _, err = c.marshalJSON(message, size)
	if err != nil {
		return nil, nil, err
	}
	value, err := parse(text)
	if err != nil {
		return nil, nil, err
	}
	amender := jsonAmender{types: anyOf(c.types, size)}
	text, err = json.Marshal(amender.amendMessage(value, message))
	return text, amender.misfit, err
}

// marshalJSON returns the output of protojson, and reports whether [replaceInvalidValues] had to change the message.
func (c protobufCodec) marshalJSON(message *dynamicpb.Message, size int) (text []byte, replaced bool, err error) {
	types := anyOf(c.types, size)
	options := protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true, Resolver: types}
	text, err = options.Marshal(message)
	if err != nil && replaceInvalidValues(message) {
		options.Resolver = anyOf(c.types, size)
		text, err = options.Marshal(message)
		return text, true, err
	}
	return text, types.hasReplaced, err
}

// typed implements [typedCodec].
func (c protobufCodec) typed(data []byte) (text []byte, ambiguous string) {
	if !c.mayHaveValues {
		return nil, ""
	}
	kind, content, err := c.split(data)
	if err != nil {
		return nil, ""
	}
	if text, usedLibrary := c.print(kind, content); text != nil && !usedLibrary {
		return nil, ""
	}

	message, err := c.unmarshal(kind, content, deepest)
	if err != nil {
		return nil, ""
	}
	if _, replaced, _ := c.marshalJSON(message, len(data)); replaced {
		return nil, "NaN or infinity in a Struct would be written back as text, and an empty Value as null"
	}
	return nil, ""
}

func (c protobufCodec) encode(text []byte, name string) ([]byte, error) {
	kind, index := c.find(c.Messages(), name)
	if kind == nil {
		return nil, fmt.Errorf("it has no message %s", name)
	}
	head, err := new(sr.ConfluentHeader).AppendEncode(nil, 0, index)
	if err != nil {
		return nil, err
	}
	if data, ok := c.write(head[idBytes:], kind, text); ok {
		return data, nil
	}
	return c.fromJSON(head[idBytes:], kind, text)
}

// fromJSON appends the encoding of any JSON to head, or describes why it does not fit.
func (c protobufCodec) fromJSON(head []byte, kind protoreflect.MessageDescriptor, text []byte) ([]byte, error) {
	message := dynamicpb.NewMessage(kind)
	options := protojson.UnmarshalOptions{Resolver: anyOf(c.types, len(text)), RecursionLimit: deepest}
	if err := options.Unmarshal(text, message); err != nil {
		if strings.Contains(err.Error(), unknownKey) {
			return nil, errUnknownFields
		}
		value, _ := parse(text) // nil is a misfit, too
		options.Resolver = anyOf(c.types, len(text))
		return nil, protoChecker{options}.inMessage(kind, value).or(err)
	}
	normalizeNaNs(message)
	return proto.MarshalOptions{Deterministic: true}.MarshalAppend(head, message)
}

// find returns a message by its full name, and its position. An empty name means the first one.
func (c protobufCodec) find(in protoreflect.MessageDescriptors, name string) (protoreflect.MessageDescriptor, []int) {
	for i := range in.Len() {
		kind := in.Get(i)
		if name == "" || string(kind.FullName()) == name {
			return kind, []int{i}
		}
		if found, index := c.find(kind.Messages(), name); found != nil {
			return found, append([]int{i}, index...)
		}
	}
	return nil, nil
}

// same also compares unknown fields.
func (c protobufCodec) same(a, b []byte) bool {
	one, err := c.message(a)
	two, failed := c.message(b)
	return err == nil && failed == nil && proto.Equal(one, two)
}
