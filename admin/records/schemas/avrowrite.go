package schemas

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"
)

// avroWriter is the [transcoder] for Avro. Its bytes are those of [avroCodec.unmarshal].
type avroWriter struct {
	*transcoder
	chooser *branchChooser
}

func writeAvro(root *avroType, text []byte) (data []byte, ok bool) {
	return transcode(nil, text, func(t *transcoder) { avroWriter{t, newBranchChooser(len(text))}.value(root) })
}

func (w avroWriter) value(t *avroType) {
	isNumber := w.Peek() != '"'
	isPlain := t.node.LogicalType == "" || (isNumber && strings.HasPrefix(t.node.LogicalType, "timestamp-"))
	switch kind := t.kind(); {
	case !isPlain || t.isVariableScale:
		w.byLibrary(t)
	case kind == "string":
		text := w.Text()
		w.varint(int64(len(text)))
		w.data = append(w.data, text...)
	case kind == "int":
		w.varint(w.signed(w.Number(), 32))
	case kind == "long":
		w.varint(w.signed(w.Number(), 64))
	case kind == "double" && isNumber:
		w.data = binary.LittleEndian.AppendUint64(w.data, math.Float64bits(w.float(64)))
	case kind == "boolean":
		w.data = append(w.data, w.Bit())
	case kind == "enum":
		w.index(slices.Index(t.node.Symbols, string(w.Text())))
	case kind == "union":
		w.union(t)
	case kind == "array":
		w.array(t)
	case kind == "record":
		w.record(t)
	default:
		w.byLibrary(t)
	}
}

func (w avroWriter) varint(n int64) { w.data = binary.AppendVarint(w.data, n) }

func (w avroWriter) index(i int) {
	w.Require(i >= 0)
	w.varint(int64(i))
}

func (w avroWriter) byLibrary(t *avroType) {
	c, err := t.alone()
	var value any
	switch {
	case err != nil:
	case w.Peek() == '"':
		value = string(w.Text())
	default:
		value, err = parse(w.Value())
	}

	if err == nil {
		value, err = w.chooser.tag(t, value)
	}
	if w.Require(err == nil) {
		data, err := c.write.Encode(value)
		w.Require(err == nil)
		w.data = append(w.data, data...)
	}
}

func (t *avroType) nullBranch() int {
	return slices.IndexFunc(t.branches, func(branch *avroType) bool { return branch.kind() == "null" })
}

func (w avroWriter) union(t *avroType) {
	switch null := t.nullBranch(); {
	case w.Take("null"):
		w.index(null)
	case null >= 0 && len(t.branches) == 2 && !w.mayNameBranch(t, t.branches[1-null]):
		w.index(1 - null)
		w.value(t.branches[1-null])
	default:
		w.byLibrary(t)
	}
}

// mayNameBranch reports whether the next value may have the form {"TYPE": VALUE}, or a mark.
func (w avroWriter) mayNameBranch(union, branch *avroType) bool {
	if w.Peek() != '{' {
		return false
	}
	ahead := w.Scanner
	ahead.Open('{')
	return branch.kind() != "record" || branch.fields[typeKey] != nil || union.branchNamed(string(ahead.Name())) != nil
}

func (w avroWriter) array(t *avroType) {
	from, count := len(w.data), int64(0)
	for w.Open('['); w.More(']'); count++ {
		w.value(t.item)
	}
	if count > 0 {
		w.Require(len(w.data) > from) // the library limits the number of empty items
		var head [binary.MaxVarintLen64]byte
		w.data = slices.Insert(w.data, from, binary.AppendVarint(head[:0], count)...)
	}
	w.varint(0)
}

func (w avroWriter) record(t *avroType) {
	begin, first := len(w.data), w.openFields(len(t.listed))
	for w.More('}') {
		i, isKnown := t.positions[string(w.Name())]
		if from := len(w.data); w.Require(isKnown) {
			w.value(t.listed[i].avroType)
			w.endField(first+i, from)
		}
	}

	for i := range t.listed {
		if from, field := len(w.data), &t.node.Fields[i]; !w.spans[first+i].isSet {
			w.Require(field.HasDefault && field.Default == nil)
			w.index(t.listed[i].nullBranch())
			w.endField(first+i, from)
		}
	}
	w.closeFields(first, begin)
}
