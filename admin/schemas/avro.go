package schemas

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/avro"
)

// avroCodec has two versions of a schema: the one for writing accepts values in the form that plain returns.
type avroCodec struct {
	read, write *avro.Schema
	// bare reports whether a value consists only of bytes. Confluent's serializers write those without a length.
	bare bool
}

func newAvroCodec(text string, references []Reference) (c avroCodec, err error) {
	if c.read, err = ParseAvro(text, references, false); err != nil {
		return c, err
	}
	c.bare = c.read.Root().Type == "bytes"
	writes := avro.WithCustomType(avro.CustomType{Encode: unplain, Decode: native})
	if c.write, err = ParseAvro(text, references, true, writes); err != nil {
		c.write, err = ParseAvro(text, references, false, writes)
	}
	return c, err
}

func (c avroCodec) decode(data []byte) ([]byte, string, error) {
	value, err := c.value(data)
	if err != nil {
		return nil, "", err
	}
	out, err := json.Marshal(readable(value))
	return out, "", err
}

func (c avroCodec) value(data []byte, opts ...avro.Opt) (value any, err error) {
	if c.bare {
		data = append(binary.AppendVarint(nil, int64(len(data))), data...)
	}
	rest, err := c.read.Decode(data, &value, opts...)
	if err == nil && len(rest) > 0 {
		err = errors.New("there are more bytes than it describes")
	}
	return value, err
}

func (c avroCodec) encode(text []byte, _ string) ([]byte, error) {
	value, err := parse(text)
	if err != nil {
		return nil, err
	}
	data, err := c.write.Encode(value)
	if err != nil {
		return nil, err
	}
	if c.bare {
		_, length := binary.Varint(data)
		data = data[length:]
	}
	written, err := c.value(data, avro.TaggedUnions())
	if err != nil {
		return nil, err
	}
	if field := lost(value, written); field != "" {
		return nil, fmt.Errorf("it has no field %s; if it has several types to choose from, write {\"TYPE\": VALUE}", field)
	}
	return data, nil
}

// lost returns a field of a value that is missing after encoding. The library silently drops fields that are not in the
// schema, while Java refuses them. In the encoded value, a union's value is nested below the name of its type, which
// the input may omit.
func lost(value, written any) string {
	switch v := value.(type) {
	case []any:
		w, _ := written.([]any)
		for i := range min(len(v), len(w)) {
			if field := lost(v[i], w[i]); field != "" {
				return field
			}
		}
	case map[string]any:
		w, ok := written.(map[string]any)
		if !ok {
			return ""
		}
		for name, part := range v {
			if within, ok := w[name]; !ok {
				return lostInUnion(name, v, w)
			} else if field := lost(part, within); field != "" {
				return field
			}
		}
	}
	return ""
}

func lostInUnion(name string, value, written map[string]any) string {
	for kind, within := range written {
		if _, isField := value[kind]; isField || len(written) > 1 {
			break
		}
		if len(value) == 1 && (strings.HasSuffix(kind, "."+name) || strings.HasPrefix(name, kind+".")) {
			return lost(value[name], within)
		}
		if fields, ok := within.(map[string]any); ok {
			return lost(value, fields)
		}
	}
	return name
}

// same also distinguishes the branches of unions, which JSON does not.
func (c avroCodec) same(a, b []byte) bool {
	one, err := c.value(a, avro.TaggedUnions(), avro.TagLogicalTypes())
	two, failed := c.value(b, avro.TaggedUnions(), avro.TagLogicalTypes())
	return err == nil && failed == nil && reflect.DeepEqual(one, two)
}

// unplain reverses plain, for types that the library does not convert itself.
func unplain(value any, node *avro.SchemaNode) (any, error) {
	if parts, ok := value.(map[string]any); ok && node.LogicalType == "duration" {
		text, err := json.Marshal(parts)
		var duration avro.Duration
		return duration, errors.Join(err, json.Unmarshal(text, &duration))
	}
	text, ok := value.(string)
	if !ok {
		return nil, avro.ErrSkipCustomType
	}
	digits, isHex := strings.CutPrefix(text, "0x")
	switch {
	case node.LogicalType == "" && isHex && (node.Type == "bytes" || node.Type == "fixed"):
		return hex.DecodeString(digits)
	case strings.HasPrefix(node.LogicalType, "time-"):
		return time.ParseDuration(text)
	case node.LogicalType == "date" || strings.Contains(node.LogicalType, "timestamp-"):
		return parseTime(text)
	case node.Type == "float" || node.Type == "double":
		return strconv.ParseFloat(text, 64)
	}
	return nil, avro.ErrSkipCustomType
}

// parseTime also accepts years with more than four digits, because many producers write microseconds instead of
// milliseconds.
func parseTime(text string) (time.Time, error) {
	end := strings.IndexByte(text[min(1, len(text)):], '-') + 1
	year, err := strconv.Atoi(text[:end])
	if err != nil || year >= 0 && year <= 9999 {
		return time.Parse(time.RFC3339Nano, text)
	}
	const cycle = 400 // years after which the calendar repeats
	like := 2000 + year%cycle
	t, err := time.Parse(time.RFC3339Nano, strconv.Itoa(like)+text[end:])
	return t.AddDate(year-like, 0, 0), err
}

func native(any, *avro.SchemaNode) (any, error) { return nil, avro.ErrSkipCustomType }

// binaryRune reports whether a rune never occurs in text.
func binaryRune(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }

// readable converts a decoded value for JSON, with readable times and decimals.
func readable(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key := range v {
			v[key] = readable(v[key])
		}
	case []any:
		for i := range v {
			v[i] = readable(v[i])
		}
	case time.Time:
		return v.Format(time.RFC3339Nano)
	case time.Duration:
		return v.String()
	case [16]byte: // a UUID
		return fmt.Sprintf("%x-%x-%x-%x-%x", v[:4], v[4:6], v[6:8], v[8:10], v[10:])
	case *big.Rat:
		if digits, exact := v.FloatPrec(); exact {
			return json.Number(v.FloatString(digits))
		}
		return v.String()
	case []byte:
		if !utf8.Valid(v) || bytes.HasPrefix(v, []byte("0x")) || bytes.ContainsFunc(v, binaryRune) {
			return "0x" + hex.EncodeToString(v)
		}
		return string(v)
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return fmt.Sprint(v)
		}
	}
	return value
}
