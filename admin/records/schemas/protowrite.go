package schemas

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"math"
	"slices"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/internal/jsonscan"
)

// protoWriter is the [transcoder] for Protobuf. Its bytes are those of [protobufCodec.fromJSON].
type protoWriter struct {
	*transcoder
	codec *protobufCodec
}

func (c protobufCodec) write(head []byte, kind protoreflect.MessageDescriptor, text []byte) (data []byte, ok bool) {
	return transcode(head, text, func(t *transcoder) { protoWriter{t, &c}.message(c.linked.of(kind)) })
}

func (w protoWriter) message(t *protoType) {
	if t.ownForm != "" {
		data, err := w.codec.fromJSON(nil, t.descriptor, w.Value())
		w.Require(err == nil)
		w.data = append(w.data, data...)
		return
	}

	begin, first := len(w.data), w.openFields(len(t.fields))
	var oneofs uint64
	for w.More('}') {
		f := t.byName[string(w.Name())]
		if from := len(w.data); w.Require(f != nil && oneofs&f.oneof == 0) {
			oneofs |= f.oneof
			w.field(f)
			w.endField(first+f.index, from)
		}
	}
	for i, f := range t.fields {
		w.Require(!f.isRequired || w.spans[first+i].to > w.spans[first+i].from)
	}
	w.closeFields(first, begin)
}

func (w protoWriter) field(f *protoField) {
	isNullAValue := f.isNull || (f.message != nil && f.message.ownForm == "Value")
	switch from := len(w.data); {
	case !isNullAValue && w.Take("null"):
	case f.isMap:
		w.entries(f)
	case f.isPacked:
		w.packed(f)
	case f.isList:
		for w.Open('['); w.More(']'); {
			w.tagged(f)
		}
	default:
		if isZero := w.tagged(f); isZero && !f.hasPresence {
			w.data = w.data[:from]
		}
	}
}

func (w protoWriter) packed(f *protoField) {
	from := len(w.data)
	for w.Open('['); w.More(']'); {
		w.number(f)
	}
	if len(w.data) > from {
		w.enclose(f, from)
	}
}

// enclose puts the tag of a field and a length before the data from a position on.
func (w protoWriter) enclose(f *protoField, from int) {
	head := protowire.AppendTag(make([]byte, 0, 2*binary.MaxVarintLen64), f.number, protowire.BytesType)
	w.data = slices.Insert(w.data, from, protowire.AppendVarint(head, uint64(len(w.data)-from))...)
}

// entries writes a map in the order of its keys, which must be strings.
func (w protoWriter) entries(f *protoField) {
	type entry struct {
		key []byte
		span
	}
	var all []entry
	begin, key, value := len(w.data), f.message.fields[0], f.message.fields[1]
	for w.Open('{'); w.More('}') && w.Require(key.kind == protoreflect.StringKind); {
		from, name := len(w.data), w.Name()
		w.data = protowire.AppendBytes(protowire.AppendTag(w.data, key.number, key.wireType), name)
		w.tagged(value)
		w.enclose(f, from)
		all = append(all, entry{name, span{from, len(w.data), true}})
	}

	slices.SortFunc(all, func(a, b entry) int { return bytes.Compare(a.key, b.key) })
	first := len(w.spans)
	for i, e := range all {
		w.Require(i == 0 || !bytes.Equal(e.key, all[i-1].key))
		w.spans = append(w.spans, e.span)
	}
	w.closeFields(first, begin)
}

// tagged writes one value with its tag.
func (w protoWriter) tagged(f *protoField) (isZero bool) {
	if from := len(w.data); f.kind == protoreflect.MessageKind {
		w.message(f.message)
		w.enclose(f, from)
		return false
	}
	if w.data = protowire.AppendTag(w.data, f.number, f.wireType); f.wireType != protowire.BytesType {
		return w.number(f) == 0
	}

	content := w.Text()
	if f.kind == protoreflect.BytesKind {
		decoded, err := base64.StdEncoding.AppendDecode(nil, content)
		w.Require(err == nil && len(content)%4 == 0)
		content = decoded
	}
	w.data = protowire.AppendBytes(w.data, content)
	return len(content) == 0
}

func (w protoWriter) number(f *protoField) (bits uint64) {
	switch bits = w.bits(f); f.wireType {
	case protowire.Fixed32Type:
		w.data = protowire.AppendFixed32(w.data, uint32(bits))
	case protowire.Fixed64Type:
		w.data = protowire.AppendFixed64(w.data, bits)
	default:
		w.data = protowire.AppendVarint(w.data, bits)
	}
	return bits
}

func (w protoWriter) bits(f *protoField) uint64 {
	switch f.kind {
	case protoreflect.BoolKind:
		return uint64(w.Bit())
	case protoreflect.Int32Kind, protoreflect.Sfixed32Kind:
		return uint64(w.signed(w.digits(), 32))
	case protoreflect.Int64Kind, protoreflect.Sfixed64Kind:
		return uint64(w.signed(w.digits(), 64))
	case protoreflect.Sint32Kind:
		return protowire.EncodeZigZag(w.signed(w.digits(), 32))
	case protoreflect.Sint64Kind:
		return protowire.EncodeZigZag(w.signed(w.digits(), 64))
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return w.unsigned(32)
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return w.unsigned(64)
	case protoreflect.FloatKind:
		return uint64(math.Float32bits(float32(w.float(32))))
	case protoreflect.DoubleKind:
		return math.Float64bits(w.float(64))
	case protoreflect.EnumKind:
		if f.isNull && w.Take("null") {
			return 0
		}
		if w.Peek() != '"' {
			return uint64(w.signed(w.Number(), 32))
		}
		if symbol := f.symbols.ByName(protoreflect.Name(w.Text())); symbol != nil {
			return uint64(symbol.Number())
		}
	}
	w.Require(false)
	return 0
}

// digits reads a number that may be in quotes, as other programs write those with 64 bits.
func (w protoWriter) digits() []byte {
	if w.Peek() != '"' {
		return w.Number()
	}
	text := w.Text()
	quoted := jsonscan.New(text)
	w.Require(len(quoted.Number()) == len(text))
	return text
}

func (w protoWriter) unsigned(bits int) uint64 {
	n, err := strconv.ParseUint(string(w.digits()), 10, bits)
	w.Require(err == nil)
	return n
}
