package protobuf

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/userfile"
)

// LoadMessage returns the codec of a message in a .proto file or a descriptor set.
func LoadMessage(ctx context.Context, path, message, messageFlag string) (MessageCodec, error) {
	load := loadDescriptors
	if strings.EqualFold(filepath.Ext(path), ".proto") {
		load = loadProto
	}
	files, types, err := load(ctx, path)
	if err != nil {
		return MessageCodec{}, err
	}
	kind, err := ChooseMessage(files, message, messageFlag)
	if err != nil {
		return MessageCodec{}, fmt.Errorf("%s %w", path, err)
	}
	return ProtobufCodec{kind.ParentFile(), types}.MessageCodec(string(kind.FullName()))
}

// MessageCodec returns the codec of one message of the schema.
func (c ProtobufCodec) MessageCodec(message string) (MessageCodec, error) {
	kind, err := ChooseMessage([]protoreflect.FileDescriptor{c.FileDescriptor}, message, "--message")
	if err != nil {
		return MessageCodec{}, err
	}
	name := string(kind.FullName())
	_, index := c.Find(c.Messages(), name)
	head, err := new(sr.ConfluentHeader).AppendEncode(nil, 0, index)
	if err != nil {
		return MessageCodec{}, err
	}
	return MessageCodec{ProtobufCodec: c, kind: kind, Name: name, index: slices.Clip(head[codecs.IDBytes:])}, nil
}

// loadProto compiles a file. Imports are relative to a root that the file does not name, so they are searched in its folder and those above.
func loadProto(ctx context.Context, path string) ([]protoreflect.FileDescriptor, *protoTypes, error) {
	full, err := filepath.Abs(path)
	if err != nil {
		return nil, nil, err
	}
	text, err := userfile.Text(path)
	if err != nil {
		return nil, nil, err
	}
	var builtIn protoFiles
	onDisk := protocompile.ResolverFunc(func(name string) (protocompile.SearchResult, error) {
		if name == path {
			return parseProto(name, string(text))
		}
		for dir := filepath.Dir(full); filepath.IsLocal(name) && filepath.Ext(name) == ".proto"; dir = filepath.Dir(dir) {
			imported, err := userfile.Text(filepath.Join(dir, name))
			if err == nil {
				return parseProto(name, string(imported))
			} else if !errors.Is(err, fs.ErrNotExist) {
				return protocompile.SearchResult{}, err
			} else if dir == filepath.Dir(dir) {
				break
			}
		}
		return builtIn.FindFileByPath(name)
	})
	compiled, err := compileProtoFile(ctx, path, onDisk)
	if err != nil {
		if builtIn.missing != nil {
			err = fmt.Errorf("%w; put the import %s into the folder of the file or one above it", err, strings.Join(builtIn.missing, ", "))
		}
		return nil, nil, err
	}
	return []protoreflect.FileDescriptor{compiled}, typesOf(compiled), nil
}

func loadDescriptors(_ context.Context, path string) (all []protoreflect.FileDescriptor, _ *protoTypes, _ error) {
	data, err := userfile.Bytes(path)
	if err != nil {
		return nil, nil, err
	}
	var set descriptorpb.FileDescriptorSet
	if proto.Unmarshal(data, &set) != nil || len(set.File) == 0 {
		return nil, nil, fmt.Errorf("%s is not a descriptor set: name a .proto file, an .avsc file, or the output of protoc --descriptor_set_out", path)
	}
	files, err := protodesc.NewFiles(&set)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w; write it with protoc --include_imports", path, err)
	}
	for _, f := range set.File {
		if file, err := files.FindFileByPath(f.GetName()); err == nil && file.Package().Parent() != "google" {
			all = append(all, file)
		}
	}
	return all, newProtoTypes(files), nil
}

// ChooseMessage returns the only message that a name can mean. Nested messages must be named.
func ChooseMessage(files []protoreflect.FileDescriptor, name, flag string) (protoreflect.MessageDescriptor, error) {
	var all, matching []string
	var exact, last protoreflect.MessageDescriptor
	var visit func(protoreflect.MessageDescriptors)
	visit = func(in protoreflect.MessageDescriptors) {
		for i := range in.Len() {
			kind := in.Get(i)
			full := string(kind.FullName())
			if kind.IsMapEntry() {
				continue
			}
			if all = append(all, full); full == name {
				exact = kind
			}
			if name == "" || strings.HasSuffix("."+full, "."+name) {
				matching, last = append(matching, full), kind
			}
			if name != "" {
				visit(kind.Messages())
			}
		}
	}
	for _, f := range files {
		visit(f.Messages())
	}
	switch {
	case exact != nil || len(matching) == 1:
		return cmp.Or(exact, last), nil
	case len(all) == 0:
		return nil, errors.New("has no messages: name the file that defines the message")
	case len(matching) == 0:
		return nil, fmt.Errorf("has no message %s: choose one of %s", name, strings.Join(all, ", "))
	}
	return nil, fmt.Errorf("has several messages: choose one of %s with %s", strings.Join(matching, ", "), flag)
}

// MessageCodec is the codec of one Protobuf message, whose values have no index in front.
type MessageCodec struct {
	ProtobufCodec
	kind  protoreflect.MessageDescriptor
	Name  string
	index []byte
}

// Decode refuses values that look like another message, because most of those would parse without an error.
func (c MessageCodec) Decode(data []byte) ([]byte, string, error) {
	printed, err := c.print(c.kind, data)
	if err := cmp.Or(err, printed.misfit); err != nil {
		return nil, "", err
	}
	return printed.text, "", nil
}

func (c MessageCodec) Encode(text []byte, _ string) ([]byte, error) {
	data, err := c.ProtobufCodec.Encode(text, c.Name)
	if err != nil {
		return nil, err
	}
	return data[len(c.index):], nil
}

// Typed implements [codecs.TypedCodec].
func (c MessageCodec) Typed(data []byte) (text []byte, ambiguous string) {
	return c.ProtobufCodec.Typed(append(c.index, data...))
}

func (c MessageCodec) Same(a, b []byte) bool {
	return c.ProtobufCodec.Same(append(c.index, a...), append(c.index, b...))
}
