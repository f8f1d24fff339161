package protobuf

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strconv"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// NumbersCodec shows Protobuf without a schema, with the numbers of fields as their names. The data does not have the types: integers are
// shown as int64, floats by their bits, and bytes as text, a message or hex, whichever fits first.
type NumbersCodec struct{}

func (NumbersCodec) Decode(data []byte) ([]byte, string, error) {
	value, err := byNumbers(data, MostNested)
	if err != nil {
		return nil, "", err
	}
	text, err := json.Marshal(value)
	return text, "", err
}

func (NumbersCodec) Encode([]byte, string) ([]byte, error) { return nil, errors.ErrUnsupported }
func (NumbersCodec) Same(a, b []byte) bool                 { return bytes.Equal(a, b) }

var errNotProtobuf = errors.New("it is not Protobuf")

func byNumbers(data []byte, depth int) (map[string]any, error) {
	fields := map[string]any{}
	for len(data) > 0 {
		number, kind, n := protowire.ConsumeTag(data)
		if n < 0 || depth == 0 {
			return nil, errNotProtobuf
		}
		data = data[n:]
		var value any
		switch kind {
		case protowire.VarintType:
			var v uint64
			v, n = protowire.ConsumeVarint(data)
			value = int64(v)
		case protowire.Fixed32Type:
			value, n = protowire.ConsumeFixed32(data)
		case protowire.Fixed64Type:
			value, n = protowire.ConsumeFixed64(data)
		case protowire.BytesType:
			var content []byte
			content, n = protowire.ConsumeBytes(data)
			value = guess(content, depth-1)
		default: // groups are obsolete, and would make much text look like Protobuf
			n = -1
		}
		if n < 0 {
			return nil, errNotProtobuf
		}
		data = data[n:]
		name := strconv.Itoa(int(number))
		switch before := fields[name].(type) {
		case nil:
			fields[name] = value
		case []any:
			fields[name] = append(before, value)
		default:
			fields[name] = []any{before, value}
		}
	}
	return fields, nil
}

func guess(content []byte, depth int) any {
	text := utf8.Valid(content)
	if text && !bytes.ContainsFunc(content, func(r rune) bool { return r < ' ' }) {
		return string(content)
	}
	if message, err := byNumbers(content, depth); err == nil {
		return message
	}
	if text && !bytes.ContainsFunc(content, func(r rune) bool { return r < '\t' }) {
		return string(content)
	}
	return hexText(content)
}

func hexText(data []byte) string { return "0x" + hex.EncodeToString(data) }
