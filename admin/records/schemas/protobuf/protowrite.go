package protobuf

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/records/schemas/codecs"
)

// protoWriter converts JSON to Protobuf's wire format, as protobuf.dev/programming-guides/json defines it. Equal values get equal
// bytes. Its methods return the first part of a value that the type refuses.
type protoWriter struct {
	types   *protoTypes
	data    []byte
	depth   int
	isInAny bool // required fields may be missing there
}

func (w *protoWriter) message(t *protoType, v gjson.Result) *codecs.Misfit {
	w.depth++
	defer func() { w.depth-- }()
	switch {
	case w.depth > codecs.Deepest:
		return codecs.TooDeep()
	case t.ownForm != "":
		return w.ownForm(t, v)
	case !v.IsObject():
		return codecs.NotAnObject()
	}

	given := make([]jsonMember, len(t.fields))
	if wrong := t.assign(v, given); wrong != nil {
		return wrong
	}
	for i, f := range t.fields {
		if given[i].value.Exists() {
			if wrong := w.field(f, given[i].value); wrong != nil {
				return wrong.Within(given[i].name)
			}
		} else if f.isRequired && !w.isInAny {
			return codecs.MissingField(f.descriptor.TextName())
		}
	}
	return nil
}

type jsonMember struct {
	name  string
	value gjson.Result
}

// assign puts the members of an object at the indexes of their fields.
func (t *protoType) assign(v gjson.Result, given []jsonMember) *codecs.Misfit {
	for key, value := range v.ForEach {
		f := t.byName[key.Str]
		if f == nil {
			return t.unknownMember(key.Str)
		}
		if value.Type == gjson.Null && !f.hasNullValue() {
			continue
		}

		other := given[f.index].name
		for _, rival := range f.rivals {
			other = cmp.Or(other, given[rival].name)
		}
		if other != "" {
			return codecs.Misfitf("and %s exclude each other: remove one", other).Within(key.Str)
		}
		given[f.index] = jsonMember{key.Str, value}
	}
	return nil
}

func (t *protoType) unknownMember(name string) *codecs.Misfit {
	if name == unknownKey {
		return codecs.Misfitf("has fields that the schema lacks: use the producer's schema, or remove it").Within(strconv.Quote(name))
	}
	var known []string
	for _, f := range t.fields {
		known = append(known, f.descriptor.TextName())
	}
	return codecs.UnknownField(name, known)
}

// hasNullValue reports whether null is a value of the field. Otherwise it leaves the field unset.
func (f *protoField) hasNullValue() bool {
	return !f.isList && (f.isNull || (f.message != nil && f.message.ownForm == "Value"))
}

func (w *protoWriter) field(f *protoField, v gjson.Result) *codecs.Misfit {
	switch {
	case f.isMap:
		return w.entries(f, v)
	case f.isList:
		return w.list(f, v)
	}

	from := len(w.data)
	isZero, wrong := w.tagged(f, v)
	if isZero && !f.hasPresence {
		w.data = w.data[:from]
	}
	return wrong
}

func (w *protoWriter) list(f *protoField, v gjson.Result) (wrong *codecs.Misfit) {
	if !v.IsArray() {
		return codecs.Misfitf("must be a list in [ ]")
	}

	from := len(w.data)
	for key, item := range v.ForEach {
		if f.isPacked {
			_, wrong = w.number(f, item)
		} else {
			_, wrong = w.tagged(f, item)
		}
		if wrong != nil {
			return wrong.Within(codecs.StepOf(key))
		}
	}
	if f.isPacked && len(w.data) > from {
		w.enclose(f, from)
	}
	return nil
}

// enclose puts the tag of a field and a length before the data from a position on.
func (w *protoWriter) enclose(f *protoField, from int) {
	head := protowire.AppendTag(make([]byte, 0, 2*binary.MaxVarintLen64), f.number, protowire.BytesType)
	w.data = slices.Insert(w.data, from, protowire.AppendVarint(head, uint64(len(w.data)-from))...)
}

// entries writes a map in the order of its keys.
func (w *protoWriter) entries(f *protoField, v gjson.Result) *codecs.Misfit {
	if !v.IsObject() {
		return codecs.NotAnObject()
	}

	keyField, valueField := f.message.fields[0], f.message.fields[1]
	var all [][2]gjson.Result
	for key, value := range v.ForEach {
		switch {
		case keyField.kind == protoreflect.BoolKind:
			key.Raw = key.Str
		case keyField.kind != protoreflect.StringKind && codecs.IsNumber(key):
			key.Type, key.Raw = gjson.Number, key.Str
		}
		all = append(all, [2]gjson.Result{key, value})
	}
	slices.SortFunc(all, func(a, b [2]gjson.Result) int { return compareKeys(a[0], b[0]) })

	for i, entry := range all {
		key, from := entry[0], len(w.data)
		if _, wrong := w.tagged(keyField, key); wrong != nil {
			return codecs.Misfitf("is no key here: it %s", wrong.Problem).Within(key.Str)
		}
		if i > 0 && compareKeys(key, all[i-1][0]) == 0 {
			return codecs.Misfitf("is given twice: remove one").Within(key.Str)
		}
		if _, wrong := w.tagged(valueField, entry[1]); wrong != nil {
			return wrong.Within(key.Str)
		}
		w.enclose(f, from)
	}
	return nil
}

// compareKeys orders whole numbers of any size by their values, and other keys as texts.
func compareKeys(a, b gjson.Result) int {
	if a.Type != gjson.Number || b.Type != gjson.Number {
		return strings.Compare(a.Str, b.Str)
	}

	x, y := codecs.PlainDigits(a.Raw), codecs.PlainDigits(b.Raw)
	order := cmp.Or(len(x)-len(y), strings.Compare(x, y))
	switch xIsNegative, yIsNegative := x[0] == '-', y[0] == '-'; {
	case xIsNegative && yIsNegative:
		return -order
	case xIsNegative || yIsNegative:
		return strings.Compare(x, y) // the sign precedes all digits
	}
	return order
}

// tagged writes one value with its tag.
func (w *protoWriter) tagged(f *protoField, v gjson.Result) (isZero bool, wrong *codecs.Misfit) {
	from := len(w.data)
	switch f.kind {
	case protoreflect.MessageKind:
		wrong = w.message(f.message, v)
		w.enclose(f, from)
		return false, wrong
	case protoreflect.GroupKind:
		w.data = protowire.AppendTag(w.data, f.number, protowire.StartGroupType)
		wrong = w.message(f.message, v)
		w.data = protowire.AppendTag(w.data, f.number, protowire.EndGroupType)
		return false, wrong
	case protoreflect.StringKind:
		w.data = appendString(w.data, f, v.Str)
		return v.Str == "", f.misfitUnless(v.Type == gjson.String)
	case protoreflect.BytesKind:
		content, err := decodeBase64(v.Str)
		w.data = appendString(w.data, f, string(content))
		return len(content) == 0, f.misfitUnless(v.Type == gjson.String && err == nil)
	}
	w.data = protowire.AppendTag(w.data, f.number, f.wireType)
	return w.number(f, v)
}

func appendString(data []byte, f *protoField, text string) []byte {
	return protowire.AppendString(protowire.AppendTag(data, f.number, protowire.BytesType), text)
}

// decodeBase64 accepts both alphabets, with or without padding.
func decodeBase64(text string) ([]byte, error) {
	encoding := base64.StdEncoding
	if strings.ContainsAny(text, "-_") {
		encoding = base64.URLEncoding
	}
	if len(text)%4 != 0 {
		encoding = encoding.WithPadding(base64.NoPadding)
	}
	return encoding.DecodeString(text)
}

func (f *protoField) misfitUnless(fits bool) *codecs.Misfit {
	if fits {
		return nil
	}
	words, _ := describeProto(f.descriptor)
	return codecs.Misfitf("must be %s", words)
}

func (w *protoWriter) number(f *protoField, v gjson.Result) (isZero bool, wrong *codecs.Misfit) {
	bits, ok := f.bitsOf(v)
	switch f.wireType {
	case protowire.Fixed32Type:
		w.data = protowire.AppendFixed32(w.data, uint32(bits))
	case protowire.Fixed64Type:
		w.data = protowire.AppendFixed64(w.data, bits)
	default:
		w.data = protowire.AppendVarint(w.data, bits)
	}
	return bits == 0, f.misfitUnless(ok)
}

// bitsOf converts a number, a bool or a symbol. A number may be in quotes, as other programs write those with 64 bits.
func (f *protoField) bitsOf(v gjson.Result) (uint64, bool) {
	text, size := codecs.Unquoted(v), 64
	if strings.HasSuffix(f.kind.String(), "32") || f.kind == protoreflect.FloatKind {
		size = 32
	}

	switch f.kind {
	case protoreflect.BoolKind:
		return protowire.EncodeBool(v.Raw == "true"), v.Raw == "true" || v.Raw == "false"
	case protoreflect.EnumKind:
		return f.symbolOf(v)
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		bits, ok := codecs.FloatBits(text, size)
		return bits, ok && (codecs.IsNumber(v) || text == "NaN" || text == "Infinity" || text == "-Infinity")
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind, protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		n, err := strconv.ParseUint(codecs.PlainDigits(text), 10, size)
		return n, err == nil && codecs.IsNumber(v)
	}

	n, ok := codecs.ParseSigned(text, size)
	if f.kind == protoreflect.Sint32Kind || f.kind == protoreflect.Sint64Kind {
		return protowire.EncodeZigZag(n), ok && codecs.IsNumber(v)
	}
	return uint64(n), ok && codecs.IsNumber(v)
}

func (f *protoField) symbolOf(v gjson.Result) (uint64, bool) {
	if symbol := f.symbols.ByName(protoreflect.Name(v.Str)); symbol != nil {
		return uint64(symbol.Number()), true
	}
	n, ok := codecs.ParseSigned(v.Raw, 32)
	return uint64(n), ok || (f.isNull && v.Type == gjson.Null)
}
