package schemas

import (
	"bytes"
	"compress/zlib"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
)

// The serializers of the AWS Glue Schema Registry write 3, a byte for the compression, and the UUID of the schema's
// version. Protobuf begins with the index of its message as a varint, which is compressed together with the message.
const (
	glueVersion      = 3
	glueUncompressed = 0
	glueZlib         = 5
	glueHeaderBytes  = 2 + 16
)

// glueFrame is a key or value with Glue's header.
type glueFrame struct {
	id         [16]byte
	compressed bool
	content    []byte
}

func parseGlueHeader(data []byte) (_ glueFrame, ok bool) {
	if len(data) < glueHeaderBytes || data[0] != glueVersion {
		return glueFrame{}, false
	}
	f := glueFrame{id: [16]byte(data[2:glueHeaderBytes]), compressed: data[1] == glueZlib, content: data[glueHeaderBytes:]}
	return f, f.compressed || data[1] == glueUncompressed
}

// hasRandomID reports whether the id is a UUID of version 4, which few other bytes are.
func (f glueFrame) hasRandomID() bool { return f.id[6]>>4 == 4 && f.id[8]>>6 == 2 }

// localLayout returns the layout of the frame for the user's schema.
func (f glueFrame) localLayout(plain *layout) *layout {
	framed := f.layoutWith(plain.name, plain.Codec)
	message, isMessage := plain.Codec.(protobuf.MessageCodec)
	if !isMessage || framed.err != nil {
		return framed
	}
	data, _ := glueCodec{compressed: f.compressed}.unpack(f.content) // layoutWith has checked the data and its index
	index, n := protowire.ConsumeVarint(data)
	return framed.unless(message.CheckGlueIndex(index, data[n:]))
}

// layoutWith returns the layout of the frame for a schema. It skips the index of a Protobuf message.
func (f glueFrame) layoutWith(name string, content codecs.Codec) *layout {
	c := glueCodec{content: content, compressed: f.compressed}
	switch content.(type) {
	case protobuf.MessageCodec, protobuf.NumbersCodec:
		index, err := f.messageIndex()
		if err != nil {
			return &layout{name: name, err: err}
		}
		c.index = protowire.AppendVarint(nil, index)
	}
	return &layout{name: name, Codec: c, prefix: glueHeaderBytes}
}

func (f glueFrame) messageIndex() (uint64, error) {
	data, err := glueCodec{compressed: f.compressed}.unpack(f.content)
	if err != nil {
		return 0, err
	}
	index, n := protowire.ConsumeVarint(data)
	if n < 0 {
		return 0, errors.New("it names no message after Glue's header")
	}
	return index, nil
}

// glueLayout returns the layout of a key or value whose schema is in Glue, or nil if it lacks Glue's header.
func glueLayout(ctx context.Context, registry *glueRegistry, data []byte) *layout {
	f, ok := parseGlueHeader(data)
	if !ok {
		return nil
	}
	s := registry.schema(ctx, codecs.UUIDText(f.id))
	if s.err != nil {
		return &layout{name: s.name, err: s.err}
	}
	file, isProtobuf := s.Codec.(protobuf.ProtobufCodec)
	if !isProtobuf {
		return f.layoutWith(s.name, s.Codec)
	}
	index, err := f.messageIndex()
	if err != nil {
		return &layout{name: s.name, err: err}
	}
	names := protobuf.MessageNames(file.Messages())
	slices.SortFunc(names, strings.Compare)
	if index >= uint64(len(names)) {
		return &layout{name: s.name, err: fmt.Errorf("%s has no message with the index %d", s.name, index)}
	}
	message, err := messageLayout(s.name, file, names[index])
	if err != nil {
		return &layout{name: s.name, err: fmt.Errorf("%s %w", s.name, err)}
	}
	return f.layoutWith(message.name, message.Codec)
}

// glueCodec is the codec of the data after Glue's header.
type glueCodec struct {
	content    codecs.Codec
	compressed bool
	index      []byte // of a Protobuf message
}

func (c glueCodec) unpack(data []byte) ([]byte, error) {
	if c.compressed {
		reader, err := zlib.NewReader(bytes.NewReader(data))
		if err == nil {
			data, err = avro.ReadUnpacked(reader)
		}
		if err != nil {
			return nil, fmt.Errorf("the compressed data after Glue's header: %w", err)
		}
	}
	return bytes.TrimPrefix(data, c.index), nil
}

func (c glueCodec) Decode(data []byte) ([]byte, string, error) {
	data, err := c.unpack(data)
	if err != nil {
		return nil, "", err
	}
	return c.content.Decode(data)
}

func (c glueCodec) Encode(text []byte, message string) ([]byte, error) {
	data, err := c.content.Encode(text, message)
	data = slices.Concat(c.index, data)
	if err != nil || !c.compressed {
		return data, err
	}
	var packed bytes.Buffer
	writer := zlib.NewWriter(&packed)
	_, err = writer.Write(data)
	err = errors.Join(err, writer.Close())
	return packed.Bytes(), err
}

func (c glueCodec) Same(a, b []byte) bool {
	one, err := c.unpack(a)
	two, failed := c.unpack(b)
	return err == nil && failed == nil && c.content.Same(one, two)
}

// Typed implements [codecs.TypedCodec].
func (c glueCodec) Typed(data []byte) (text []byte, ambiguous string) {
	content, isTyped := c.content.(codecs.TypedCodec)
	if !isTyped {
		return nil, ""
	}
	if data, err := c.unpack(data); err == nil {
		return content.Typed(data)
	}
	return nil, ""
}
