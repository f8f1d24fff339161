package schemas

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
	"kdrill/internal/lazy"
)

// layout is the way in which one key or value is encoded, if that is not Confluent's.
type layout struct {
	name string // order.proto, Protobuf shop.Order
	codecs.Codec
	prefix int           // number of bytes before the data of the codec
	err    error         // why there is no codec
	ask    *program      // replaces the codec if it is not nil
	glue   *glueRegistry // has the codecs if it is not nil

	registered *schema // only for Apicurio
}

// read decodes a key or value, of which cut bytes are missing.
func (l *layout) read(ctx context.Context, p part, cut int64) (as records.Decoded) {
	if *p.data == nil {
		return as
	}
	as.Schema = l.name
	var err error
	switch {
	case l.err != nil:
		err = l.err
	case cut > 0:
		err = errors.New("it is too large to be decoded here")
	case l.ask != nil:
		as.JSON, err = l.ask.decode(ctx, p.record)
	default:
		data := (*p.data)[l.prefix:]
		if as.JSON, _, err = l.Decode(data); err != nil {
			err = fmt.Errorf("it does not fit %s: %w", l.name, err)
		} else {
			as.Typed = typedForm(l.Codec, data)
			as.Display = displayOf(l.Codec, "", data)
		}
	}
	if err != nil {
		as.JSON, as.Problem = nil, err.Error()
	}
	return as
}

func (l *layout) isReadOnly() bool {
	content := l.Codec
	if glue, ok := content.(glueCodec); ok {
		content = glue.content
	}
	_, byNumbers := content.(protobuf.NumbersCodec)
	return byNumbers || l.ask != nil
}

const copyAdvice = "use kdrill copy, or kdrill tail --output json | kdrill produce --input json"

var hexLine = lazy.Regexp(`^0x([0-9a-f]{2})+$`)

// checkEncoded returns an error unless a key or value that is not JSON is encoded already. The lines that tail --values
// prints instead of JSON are refused first, because they may be valid Protobuf or Avro by chance.
func (l *layout) checkEncoded(ctx context.Context, p part) error {
	switch {
	case p.as.FromLine && len(bytes.TrimSpace(*p.data)) == 0:
		return errors.New("it is empty, as kdrill tail --values prints a tombstone: remove the line, or write a tombstone with " +
			"--null-marker; to copy tombstones, " + copyAdvice)
	case p.as.FromLine && hexLine().Match(*p.data):
		return errors.New("it is hex, as kdrill tail --values prints a value that does not fit its schema: to copy such values, " +
			copyAdvice + " --schema none")
	case l.read(ctx, p, 0).JSON == nil:
		return fmt.Errorf("it is not JSON: write JSON that fits %s, or send the bytes with %s none", l.name, p.schemaFlag())
	}
	return nil
}

// write encodes the JSON of a key or value. One that was printed with its bytes keeps them unless it was edited.
func (l *layout) write(ctx context.Context, p part) error {
	old, text := *p.data, p.as.Of(*p.data)
	readOnly := l.isReadOnly()
	switch {
	case text == nil, p.as.JSON == nil && (readOnly || p.as.Problem != ""): // a tombstone, or bytes
		return nil
	case l.err != nil:
		return l.err
	case p.as.JSON == nil:
		if !records.IsJSON(text) {
			return l.checkEncoded(ctx, p)
		}
	case len(old) > 0:
		was := beforeEdit(l.Codec, old[l.prefix:], l.read(ctx, p, 0).JSON, text)
		if was != nil && equal(was, text) {
			return nil
		}
		if was != nil && !readOnly {
			if again, err := l.Encode(was, ""); err != nil || !l.Same(old[l.prefix:], again) {
				return errIncomplete
			}
		}
	}
	if readOnly {
		return errors.New("kdrill can only read this format: name a schema file with --schema to change it")
	}
	data, err := l.Encode(text, "")
	if err == nil && !p.as.SkipsValidation {
		err = validate(l.Codec, text)
	}
	if err != nil {
		return fmt.Errorf("it does not fit %s: %w", l.name, err)
	}
	*p.data = append(append([]byte{}, old[:l.prefix]...), data...) // an empty message is not a tombstone
	return nil
}

// messageLayout returns the layout of one message of a schema, without an index in front.
func messageLayout(schema string, of protobuf.ProtobufCodec, message string) (*layout, error) {
	c, err := of.MessageCodec(message)
	if err != nil {
		return nil, err
	}
	return &layout{name: schema + " " + c.Name, Codec: c}, nil
}
