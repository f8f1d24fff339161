package schemas

import (
	"errors"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/runtime/protoiface"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// anyTypes finds the messages that a google.protobuf.Any may contain: those of the schema, its imports and Google's own
// files. An unknown message is shown as bytes, like a google.protobuf.BytesValue.
type anyTypes struct {
	*dynamicpb.Types
	left int // limit for the remaining bytes to decode: nested values are counted at every level

	hasReplaced bool // see [replaceInvalidValues]
}

// anyOf returns the types for a value of the given size.
func anyOf(types *dynamicpb.Types, size int) *anyTypes {
	return &anyTypes{Types: types, left: 1<<20 + deepest*size}
}

func typesOf(file protoreflect.FileDescriptor) *dynamicpb.Types {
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
	return dynamicpb.NewTypes(&files)
}

// FindMessageByURL implements [protoregistry.MessageTypeResolver].
func (t *anyTypes) FindMessageByURL(url string) (protoreflect.MessageType, error) {
	found, err := t.Types.FindMessageByURL(url)
	if err != nil {
		found, err = protoregistry.GlobalTypes.FindMessageByURL(url)
	}
	if err != nil {
		return anyType{(*wrapperspb.BytesValue)(nil).ProtoReflect().Type(), t, true}, nil
	}
	return anyType{found, t, false}, nil
}

// anyType is the type of a message in an Any.
type anyType struct {
	protoreflect.MessageType
	types  *anyTypes
	opaque bool // its bytes are shown unchanged as a BytesValue
}

func (t anyType) New() protoreflect.Message { return anyMessage{t.MessageType.New(), t} }

type anyMessage struct {
	protoreflect.Message
	kind anyType
}

func (m anyMessage) Interface() protoreflect.ProtoMessage { return m }
func (m anyMessage) ProtoReflect() protoreflect.Message   { return m }

// ProtoMethods implements [protoreflect.Message].
func (m anyMessage) ProtoMethods() *protoiface.Methods {
	whole, _ := m.Message.Interface().(*wrapperspb.BytesValue)
	return &protoiface.Methods{
		Flags: protoiface.SupportMarshalDeterministic,
		Unmarshal: func(in protoiface.UnmarshalInput) (out protoiface.UnmarshalOutput, err error) {
			if m.kind.types.left -= len(in.Buf); m.kind.types.left < 0 {
				return out, errors.New("it has too many messages within others")
			}
			if m.kind.opaque {
				whole.Value = in.Buf
			} else {
				err = m.unmarshal(in.Buf)
			}
			return out, err
		},
		Marshal: func(in protoiface.MarshalInput) (out protoiface.MarshalOutput, err error) {
			if m.kind.opaque {
				out.Buf = append(in.Buf, whole.Value...)
			} else {
				normalizeNaNs(m.Message)
				out.Buf, err = proto.MarshalOptions{AllowPartial: true, Deterministic: true}.MarshalAppend(in.Buf, m.Message.Interface())
			}
			return out, err
		},
	}
}

// unmarshal decodes the content of an Any for its conversion to JSON.
func (m anyMessage) unmarshal(data []byte) error {
	types := m.kind.types
	options := proto.UnmarshalOptions{Merge: true, AllowPartial: true, Resolver: types, RecursionLimit: deepest}
	if err := unmarshalUntrusted(options, data, m.Message.Interface()); err != nil {
		return err
	}
	if replaceInvalidValues(m.Message) {
		types.hasReplaced = true
	}
	return checkRanges(data, m.Descriptor(), types.Types)
}
