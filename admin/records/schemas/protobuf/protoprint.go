package protobuf

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/records/schemas/codecs"
)

// protoPrinter converts Protobuf's wire format straight to JSON. With protojson, printing or searching takes seven times as long. It
// uses no faster parser such as hyperpb, because records are untrusted input that should not meet unsafe code.
//
// Its JSON is that of protobuf.dev/programming-guides/json, with default values and the names of the schema. But members are sorted,
// integers of 64 bits are numbers, and unknown fields are shown. The methods report whether they succeeded, and set err otherwise.
type protoPrinter struct {
	printedMessage
	types   *protoTypes
	values  []wireValue // of the open messages: the first one of each field, then the further ones
	isInAny bool        // required fields may be missing there
	err     error
}

type printedMessage struct {
	text            []byte
	misfit          error // the bytes are probably those of another message
	hasChangedValue bool  // a google.protobuf.Value was empty, NaN or infinite, which its JSON cannot express
}

// wireValue is one occurrence of a field.
type wireValue struct {
	bits       uint64
	content    []byte
	next, last int32 // the indexes of the field's next value and, in its first, of its last one; 0 for none
	isSet      bool
	isPacked   bool
}

var protoPrinters = sync.Pool{New: func() any { return new(protoPrinter) }}

// maxPooledBytes keeps the buffer of a large value out of the pool.
const maxPooledBytes = 1 << 20

func (c ProtobufCodec) print(kind protoreflect.MessageDescriptor, data []byte) (printed printedMessage, err error) {
	p := protoPrinters.Get().(*protoPrinter)
	*p = protoPrinter{types: c.types, printedMessage: printedMessage{text: p.text[:0]}, values: p.values[:0]}
	if p.message(c.types.of(kind), data, 0) {
		printed = p.printedMessage
		printed.text = slices.Clone(p.text)
	}

	err = p.err
	if max(cap(p.text), len(data)) <= maxPooledBytes {
		protoPrinters.Put(p)
	}
	return printed, err
}

func (p *protoPrinter) fail(err error) bool {
	p.err = err
	return false
}

// split appends the values of a message, and returns the index for its first field. A field with another type than in the schema is
// unknown, too. No newer producer causes that, so it is also a mismatch.
func (p *protoPrinter) split(t *protoType, data []byte) (first int, unknown []byte, mismatch error, ok bool) {
	first = len(p.values)
	p.values = append(p.values, make([]wireValue, len(t.fields))...)
	for len(data) > 0 {
		number, wireType, n := protowire.ConsumeTag(data)
		if n < 0 || number > protowire.MaxValidNumber {
			return first, nil, nil, p.fail(errNotProtobuf)
		}
		value := wireValue{isSet: true}
		size := value.read(data[n:], number, wireType)
		if size < 0 {
			return first, nil, nil, p.fail(errNotProtobuf)
		}

		f := t.fieldAt(number)
		if f != nil && (wireType == f.wireType || (wireType == protowire.BytesType && f.mayBePacked())) {
			value.isPacked = wireType != f.wireType
			p.add(first, f, &value)
		} else {
			unknown = append(unknown, data[:n+size]...)
			mismatch = cmp.Or(mismatch, f.mismatch())
		}
		data = data[n+size:]
	}
	return first, unknown, mismatch, true
}

func (f *protoField) mayBePacked() bool { return f.isList && f.kind != protoreflect.GroupKind }

// mismatch returns the error for a value of another type, or nil if the field is nil.
func (f *protoField) mismatch() error {
	if f == nil {
		return nil
	}
	return fmt.Errorf("its field %d does not have the type of %s", f.number, f.descriptor.Name())
}

func (t *protoType) fieldAt(number protowire.Number) *protoField {
	if i := int(number) - 1; i >= 0 && i < len(t.fields) && t.fields[i].number == number { // most are numbered without gaps
		return t.fields[i]
	}
	return t.byNumber[number]
}

// read returns the size of the value, or a negative number.
func (v *wireValue) read(data []byte, number protowire.Number, wireType protowire.Type) (size int) {
	switch wireType {
	case protowire.VarintType:
		v.bits, size = protowire.ConsumeVarint(data)
	case protowire.BytesType:
		v.content, size = protowire.ConsumeBytes(data)
	case protowire.StartGroupType:
		v.content, size = protowire.ConsumeGroup(number, data)
	case protowire.Fixed64Type:
		v.bits, size = protowire.ConsumeFixed64(data)
	case protowire.Fixed32Type:
		bits, n := protowire.ConsumeFixed32(data)
		v.bits, size = uint64(bits), n
	default:
		return -1
	}
	v.content = slices.Clip(v.content) // merging appends to it
	return size
}

// add notes a value. A list grows, a message is merged with the earlier one, and any other value replaces it.
func (p *protoPrinter) add(first int, f *protoField, value *wireValue) {
	for _, rival := range f.rivals {
		p.values[first+rival] = wireValue{}
	}

	switch head := &p.values[first+f.index]; {
	case head.isSet && (f.isList || f.isMap):
		p.values[head.last].next = int32(len(p.values))
		head.last = int32(len(p.values))
		p.values = append(p.values, *value)
	case head.isSet && f.message != nil:
		head.content = append(head.content, value.content...)
	default:
		*head = *value
		head.last = int32(first + f.index)
	}
}

func (p *protoPrinter) message(t *protoType, data []byte, depth int) bool {
	if depth >= codecs.Deepest {
		return p.fail(codecs.ErrTooDeep)
	}
	first, unknown, mismatch, ok := p.split(t, data)
	if !ok {
		return false
	}
	defer func() { p.values = p.values[:first] }()

	if t.ownForm != "" {
		if len(unknown) > 0 { // these types get no new fields
			p.misfit = fmt.Errorf("a field of the type %s has another type", t.ownForm)
		}
		return p.ownForm(t, first, data, depth)
	}

	p.text = append(p.text, '{')
	if len(unknown) > 0 {
		p.unknown(unknown, mismatch)
	}
	ok = p.fields(t, first, depth)
	p.text = codecs.CloseWith(p.text, '}')
	if depth == 0 && len(unknown) > 0 && !p.hasKnownField(t, first) {
		p.misfit = cmp.Or(p.misfit, errors.New("it has only fields that the message lacks; --schema protobuf shows them"))
	}
	return ok
}

// unknown prints the fields that the schema lacks, by their numbers.
func (p *protoPrinter) unknown(data []byte, mismatch error) {
	var shown any
	shown, err := byNumbers(data, MostNested)
	if err != nil {
		shown = hexText(data)
	}
	p.misfit = cmp.Or(err, mismatch, p.misfit)
	p.text = append(p.text, codecs.Member(unknownKey, codecs.JSONText(shown))+","...)
}

// hasKnownField reports whether anything suggests that the bytes belong to a message. A oneof does, because a new alternative may be
// the only content.
func (p *protoPrinter) hasKnownField(t *protoType, first int) bool {
	return slices.ContainsFunc(t.fields, func(f *protoField) bool {
		value := p.values[first+f.index]
		isDefault := value.bits == 0 && len(value.content) == 0 && !f.hasPresence && !f.isList && !f.isMap
		return groupOf(f.descriptor) >= 0 || (value.isSet && !isDefault)
	})
}

func (p *protoPrinter) fields(t *protoType, first, depth int) bool {
	for _, f := range t.sorted {
		value := p.values[first+f.index]
		if !value.isSet && f.isRequired && !p.isInAny {
			return p.fail(fmt.Errorf("the required field %s is missing", f.descriptor.FullName()))
		}
		if !value.isSet && (f.hasPresence || f.isExtension) {
			continue
		}

		p.text = append(p.text, f.key...)
		if !p.field(f, value, depth) {
			return false
		}
		p.text = append(p.text, ',')
	}
	return true
}

func (p *protoPrinter) field(f *protoField, value wireValue, depth int) bool {
	switch {
	case f.isList:
		return p.list(f, value, depth)
	case f.isMap:
		return p.entries(f, value, depth)
	}
	return p.value(f, value, depth)
}

func (p *protoPrinter) after(value wireValue) wireValue {
	if value.next == 0 {
		return wireValue{}
	}
	return p.values[value.next]
}

func (p *protoPrinter) list(f *protoField, value wireValue, depth int) bool {
	p.text = append(p.text, '[')
	for ; value.isSet; value = p.after(value) {
		if !value.isPacked && !p.item(f, value, depth) {
			return false
		}
		for packed := value.content; value.isPacked && len(packed) > 0; {
			var item wireValue
			size := item.read(packed, f.number, f.wireType)
			if size < 0 {
				return p.fail(errNotProtobuf)
			}
			if !p.item(f, item, depth) {
				return false
			}
			packed = packed[size:]
		}
	}
	p.text = codecs.CloseWith(p.text, ']')
	return true
}

func (p *protoPrinter) item(f *protoField, value wireValue, depth int) bool {
	ok := p.value(f, value, depth)
	p.text = append(p.text, ',')
	return ok
}

type mapEntry struct {
	key   []byte // as text
	value wireValue
}

// entries prints a map. Of a repeated key, the last value counts.
func (p *protoPrinter) entries(f *protoField, value wireValue, depth int) bool {
	all := make([]mapEntry, 0, 8)
	for ; value.isSet; value = p.after(value) {
		entry, ok := p.entry(f, value.content)
		if !ok {
			return false
		}
		all = append(all, entry)
	}
	slices.SortStableFunc(all, func(a, b mapEntry) int { return bytes.Compare(a.key, b.key) })

	p.text = append(p.text, '{')
	for i, entry := range all {
		if i+1 < len(all) && bytes.Equal(entry.key, all[i+1].key) {
			continue
		}
		if !p.string(f, entry.key) {
			return false
		}
		if p.text = append(p.text, ':'); !p.item(f.message.fields[1], entry.value, depth) {
			return false
		}
	}
	p.text = codecs.CloseWith(p.text, '}')
	return true
}

func (p *protoPrinter) entry(f *protoField, data []byte) (entry mapEntry, ok bool) {
	first, _, mismatch, ok := p.split(f.message, data)
	key, value := p.values[first], p.values[first+1]
	p.values = p.values[:first]
	if !ok || mismatch != nil {
		return entry, p.fail(cmp.Or(p.err, f.mismatch()))
	}

	keyField := f.message.fields[0]
	if keyField.kind == protoreflect.StringKind {
		return mapEntry{key.content, value}, true
	}
	text, ok := appendScalar(nil, keyField.kind, key.bits)
	return mapEntry{text, value}, ok || p.fail(keyField.outOfRange())
}

func (p *protoPrinter) string(f *protoField, text []byte) (ok bool) {
	p.text, ok = codecs.AppendQuoted(p.text, text)
	return ok || p.fail(fmt.Errorf("the text of %s is not UTF-8", f.descriptor.FullName()))
}

func (p *protoPrinter) value(f *protoField, value wireValue, depth int) (ok bool) {
	switch f.kind {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return p.message(f.message, value.content, depth+1)
	case protoreflect.StringKind:
		return p.string(f, value.content)
	case protoreflect.BytesKind:
		p.text = append(base64.StdEncoding.AppendEncode(append(p.text, '"'), value.content), '"')
		return true
	case protoreflect.EnumKind:
		if f.isNull && fits32Bits(value.bits) {
			p.text = append(p.text, "null"...)
			return true
		}
		if symbol := f.symbols.ByNumber(protoreflect.EnumNumber(value.bits)); symbol != nil && fits32Bits(value.bits) {
			p.text = append(append(append(p.text, '"'), symbol.Name()...), '"')
			return true
		}
	}
	p.text, ok = appendScalar(p.text, f.kind, value.bits)
	return ok || p.fail(f.outOfRange())
}

// outOfRange is the error after a producer has widened int32 to int64. It omits the value, because each different text is reported.
func (f *protoField) outOfRange() error {
	return fmt.Errorf("the value of %s is out of range for %s: use the producer's schema", f.descriptor.FullName(), f.kind)
}

// fits32Bits reports whether the upper half of a varint is zero, or only repeats the sign. Encoders differ in this: some write an int32
// of -1 in five bytes, or a large uint32 in ten. Parsers read the lower half, which then has the whole value.
func fits32Bits(varint uint64) bool {
	return int64(varint) >= math.MinInt32 && int64(varint) <= math.MaxUint32
}

// appendScalar reports whether the value is in the range of its kind.
func appendScalar(text []byte, kind protoreflect.Kind, bits uint64) (_ []byte, ok bool) {
	switch kind {
	case protoreflect.BoolKind:
		return strconv.AppendBool(text, bits != 0), true
	case protoreflect.Int32Kind, protoreflect.EnumKind:
		return strconv.AppendInt(text, int64(int32(bits)), 10), fits32Bits(bits)
	case protoreflect.Uint32Kind:
		return strconv.AppendUint(text, bits&math.MaxUint32, 10), fits32Bits(bits)
	case protoreflect.Sint32Kind:
		return strconv.AppendInt(text, protowire.DecodeZigZag(bits&math.MaxUint32), 10), fits32Bits(bits)
	case protoreflect.Sfixed32Kind:
		return strconv.AppendInt(text, int64(int32(bits)), 10), true
	case protoreflect.Int64Kind, protoreflect.Sfixed64Kind:
		return strconv.AppendInt(text, int64(bits), 10), true
	case protoreflect.Sint64Kind:
		return strconv.AppendInt(text, protowire.DecodeZigZag(bits), 10), true
	case protoreflect.FloatKind:
		return appendFloat(text, math.Float32frombits(uint32(bits)), 32), true
	case protoreflect.DoubleKind:
		return appendFloat(text, math.Float64frombits(bits), 64), true
	}
	return strconv.AppendUint(text, bits, 10), true
}

func appendFloat[F float32 | float64](text []byte, n F, bits int) []byte {
	switch size := max(n, -n); {
	case n == 0, size >= 1e-6 && size < 1e21: // JavaScript writes these without an exponent
		return strconv.AppendFloat(text, float64(n), 'f', -1, bits)
	case math.IsNaN(float64(n)):
		return append(text, `"NaN"`...)
	case math.IsInf(float64(n), 1):
		return append(text, `"Infinity"`...)
	case math.IsInf(float64(n), -1):
		return append(text, `"-Infinity"`...)
	}
	return append(text, codecs.JSONText(n)...)
}
