package avro

import (
	"encoding/binary"
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/lazy"
)

// avroWriter converts JSON to Avro's binary encoding. The library encodes single values of bytes and of logical types, and defaults.
type avroWriter struct {
	data  []byte
	depth int
	steps int // left: trying the branches of nested unions could take exponential time

	hasAmbiguousBytes bool // see [differsInStandard]
}

func newAvroWriter(size int) *avroWriter {
	return &avroWriter{data: make([]byte, 0, size), steps: 1<<16 + 16*size}
}

func writeAvro(root *avroType, text []byte) (*avroWriter, error) {
	value, err := codecs.ParseExact(text)
	if err != nil {
		return nil, err
	}

	w := newAvroWriter(len(text))
	wrong := w.value(root, value)
	if w.steps < 0 {
		return nil, errTooManyChoices
	}
	return w, wrong.Or(nil)
}

// value appends a value, or returns the first part of it that the type refuses.
func (w *avroWriter) value(t *avroType, v gjson.Result) *codecs.Misfit {
	const bytesInStep = 64
	if w.steps -= 1 + len(v.Raw)/bytesInStep; w.steps < 0 || w.depth > maxAvroDepth {
		return codecs.TooDeep()
	}

	switch {
	case t.isScalar():
		if !w.scalar(t, v) {
			return codecs.Misfitf("must be %s", t.describe())
		}
		return nil
	case t.kind() == "union":
		_, wrong := w.union(t, v)
		return wrong
	case !t.hasShapeOf(v):
		return codecs.Misfitf("must be %s", t.describe())
	}

	w.depth++
	defer func() { w.depth-- }()
	if t.item != nil {
		return w.items(t, v)
	}
	return w.record(t, v)
}

// hasShapeOf reports whether a value is a list for an array, or an object for a record or a map.
func (t *avroType) hasShapeOf(v gjson.Result) bool {
	if t.kind() == "array" {
		return v.IsArray()
	}
	return v.IsObject() && !t.isScalar()
}

func (w *avroWriter) varint(n int) { w.data = binary.AppendVarint(w.data, int64(n)) }

func (w *avroWriter) string(text string) {
	w.varint(len(text))
	w.data = append(w.data, text...)
}

var uuidForm = lazy.Regexp(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)

// scalar reports whether the type accepts the value.
func (w *avroWriter) scalar(t *avroType, v gjson.Result) bool {
	switch kind := t.kind(); {
	case kind == "null":
		return v.Type == gjson.Null
	case kind == "boolean":
		w.data = append(w.data, byte(v.Int()))
		return v.IsBool()
	case kind == "enum":
		i := slices.Index(t.node.Symbols, v.Str)
		w.varint(i)
		return v.Type == gjson.String && i >= 0
	case kind == "float", kind == "double":
		return w.float(t, v)
	case t.node.LogicalType == "uuid" && kind == "string" && !uuidForm().MatchString(v.Str): // the library takes any text
		return false
	case t.node.LogicalType != "":
	case kind == "string":
		w.string(v.Str)
		return v.Type == gjson.String
	case kind == "int", kind == "long":
		n, ok := codecs.ParseSigned(v.Raw, t.bits())
		w.data = binary.AppendVarint(w.data, n)
		return ok
	}
	return w.byLibrary(t, v)
}

// float also accepts a text, such as "NaN".
func (w *avroWriter) float(t *avroType, v gjson.Result) bool {
	bits, ok := codecs.FloatBits(codecs.Unquoted(v), t.bits())
	end := len(w.data) + t.bits()/8
	w.data = binary.LittleEndian.AppendUint64(w.data, bits)[:end]
	return ok
}

func (w *avroWriter) byLibrary(t *avroType, v gjson.Result) bool {
	if t.kind() == "bytes" && differsInStandard(v.Str) && !isStandardBytes(v.Str, t.node) {
		w.hasAmbiguousBytes = true
	}
	return w.native(t, parsed(v))
}

// parsed is [codecs.Parse] for a valid value.
func parsed(v gjson.Result) any {
	switch v.Type {
	case gjson.String:
		return v.Str
	case gjson.Number:
		return json.Number(v.Raw)
	}
	value, _ := codecs.Parse([]byte(v.Raw))
	return value
}

func (w *avroWriter) native(t *avroType, value any) bool {
	alone, err := t.alone()
	if err != nil {
		return false
	}
	data, err := alone.write.Encode(value)
	w.data = append(w.data, data...)
	return err == nil
}

// items writes an array or a map as one block.
func (w *avroWriter) items(t *avroType, v gjson.Result) *codecs.Misfit {
	from, count := len(w.data), 0
	for key, item := range v.ForEach {
		if t.kind() == "map" {
			w.string(key.Str)
		}
		if wrong := w.value(t.item, item); wrong != nil {
			return wrong.Within(codecs.StepOf(key))
		}
		count++
	}

	if count > 0 {
		var head [binary.MaxVarintLen64]byte
		w.data = slices.Insert(w.data, from, binary.AppendVarint(head[:0], int64(count))...)
	}
	w.varint(0)
	return nil
}

func (w *avroWriter) record(t *avroType, v gjson.Result) *codecs.Misfit {
	values := make([]gjson.Result, len(t.listed))
	var marks map[int]*avroType
	for key, value := range v.ForEach {
		if i, isField := t.positions[key.Str]; isField {
			values[i] = value
			continue
		}

		i, isMark := t.positions[strings.TrimSuffix(key.Str, typeKey)]
		if !isMark {
			return codecs.UnknownField(key.Str, t.fieldNames())
		}
		if marks == nil {
			marks = map[int]*avroType{}
		}
		if marks[i] = t.listed[i].branchNamed(value.Str); marks[i] == nil {
			return codecs.Misfitf("must name a branch of a union: %s", codecs.Alternatives(t.listed[i].branchNames())).Within(key.Str)
		}
	}

	for i, value := range values {
		if wrong := w.field(t, i, value, marks[i]); wrong != nil {
			return wrong.Within(t.node.Fields[i].Name)
		}
	}
	return nil
}

// field writes a field of a record, or its default. marked is the branch that a mark beside it names, or nil.
func (w *avroWriter) field(record *avroType, i int, v gjson.Result, marked *avroType) *codecs.Misfit {
	t, declared := record.listed[i].avroType, &record.node.Fields[i]
	switch {
	case marked != nil && v.Type != gjson.Null:
		return w.branch(t, marked, v)
	case v.Exists():
		return w.value(t, v)
	case declared.HasDefault && declared.Default == nil:
		return w.value(t, gjson.Parse("null"))
	case !declared.HasDefault || !w.native(t, declared.Default):
		return codecs.Misfitf("is missing")
	}
	return nil
}
