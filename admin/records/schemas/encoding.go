package schemas

import (
	"bytes"
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
)

// Encoding has all that is needed to encode keys or values like those of a topic. So another process can write them without the
// registry and its credentials, also while the registry is down.
type Encoding struct {
	Name string `json:"name"` // orders-value v3, Avro

	// It has the schema of a registry, the path of a schema's file, or the size of Java's number.
	Type        sr.SchemaType      `json:"type,omitempty"`
	Schema      string             `json:"schema,omitempty"`
	References  []codecs.Reference `json:"references,omitempty"`
	File        string             `json:"file,omitempty"`
	NumberBytes int                `json:"number_bytes,omitempty"`

	Message string `json:"message,omitempty"` // of Protobuf
	Prefix  []byte `json:"prefix,omitempty"`  // such as the id of the schema
}

func (s *schema) encoding(message string) *Encoding {
	return &Encoding{Type: s.kind, Schema: s.source, References: s.references, Message: message}
}

// encoding returns nil if the schema is neither in a registry nor in the file of the format.
func (l *layout) encoding(f Format) *Encoding {
	if l.registered != nil {
		message, _ := l.Codec.(protobuf.MessageCodec)
		return l.registered.encoding(message.Name)
	}
	if f.IsFile() {
		return &Encoding{File: f.Schema, Message: f.Message}
	}
	return nil
}

// Encoding returns the encoding that turns a typed text into data, which a [Writer] has made from that text. The prefix is what the
// writer has put before the output of the codec. It returns nil for other frames, such as compressed ones.
func (t Template) Encoding(ctx context.Context, typed, data []byte) (*Encoding, error) {
	if t.encoding == nil {
		return nil, nil
	}
	e := *t.encoding
	e.Name = t.Name
	if t.IsBinary {
		return &e, nil
	}

	c, err := e.compile(ctx)
	if err != nil {
		return nil, err
	}
	_, own, err := encodeTyped(c, "", typed, false)
	if err != nil {
		return nil, err
	}
	prefix := len(data) - len(own)
	if prefix < 0 {
		return nil, nil
	}
	if !bytes.Equal(data[prefix:], own) && !c.Same(data[prefix:], own) { // the entries of a map have no order
		return nil, nil
	}
	e.Prefix = data[:prefix]
	return &e, nil
}

// compile returns a codec that writes no index of a message, because that belongs to the prefix.
func (e Encoding) compile(ctx context.Context) (codecs.Codec, error) {
	if e.File != "" {
		l, err := loadFile(ctx, e.File, e.Message, "--message")
		if err != nil {
			return nil, err
		}
		return l.Codec, nil
	}

	c, err := newCodec(ctx, sr.Schema{Schema: e.Schema, Type: e.Type}, e.References)
	file, isProtobuf := c.(protobuf.ProtobufCodec)
	if err != nil || !isProtobuf {
		return c, err
	}
	kind, _ := file.Find(file.Messages(), e.Message)
	if kind == nil {
		return nil, fmt.Errorf("%s has no message %s", e.Name, e.Message)
	}
	l, err := messageLayout(e.Name, file, string(kind.FullName()))
	if err != nil {
		return nil, err
	}
	return l.Codec, nil
}

// Encoder returns a function that encodes typed texts. It sends no request.
func (e Encoding) Encoder(ctx context.Context) (func(typed []byte) ([]byte, error), error) {
	switch e.NumberBytes {
	case 0:
	case longBytes, longBytes / 2:
		return javaNumber(e.NumberBytes).encode, nil
	default:
		return nil, fmt.Errorf("no number of Java has %d bytes", e.NumberBytes)
	}

	c, err := e.compile(ctx)
	if err != nil {
		return nil, err
	}
	return func(typed []byte) ([]byte, error) {
		_, data, err := encodeTyped(c, "", typed, false)
		if err != nil {
			return nil, fmt.Errorf("it does not fit %s: %w", e.Name, err)
		}
		return append(append([]byte{}, e.Prefix...), data...), nil // an empty message is not a tombstone
	}, nil
}
