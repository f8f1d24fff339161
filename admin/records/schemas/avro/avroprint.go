package avro

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"kdrill/admin/records/schemas/codecs"
)

// avroPrinter converts Avro's binary encoding straight to JSON. With the library's maps, a search takes more than twice as long.
//
// The library decodes single values of floats, bytes and logical types. The methods report whether they succeeded, and set err otherwise.
type avroPrinter struct {
	data     []byte // not read yet
	text     []byte
	starts   []int // of the fields of the open records, in text
	maxBytes int   // of text; types that take no bytes can make it huge
	style    unionStyle
	err      error
}

// unionStyle is how JSON names the branch of a union.
type unionStyle int

const (
	plainUnions  unionStyle = iota // not at all
	markedUnions                   // only for twins, see [typeKey]
	taggedUnions                   // as {"TYPE": VALUE}, except null
)

var errEndsEarly = errors.New("it ends before the schema does")

// avroField is a field of a record, in the order of the schema.
type avroField struct {
	*avroType
	key []byte // its quoted name and a colon
}

// listFields prepares a linked record for printing and writing.
func (t *avroType) listFields() {
	all := t.node.Fields
	t.listed = make([]avroField, len(all))
	t.sorted = make([]int, len(all))
	t.positions = make(map[string]int, len(all))
	for i := range all {
		t.positions[all[i].Name] = i
		key, _ := json.Marshal(all[i].Name)
		t.listed[i] = avroField{t.fields[all[i].Name], append(key, ':')}
		t.sorted[i] = i
	}
	slices.SortFunc(t.sorted, func(a, b int) int { return cmp.Compare(all[a].Name, all[b].Name) })
}

// printAvro returns a value as JSON, with the members of each object sorted by name.
func printAvro(t *avroType, data []byte, style unionStyle) ([]byte, error) {
	p := avroPrinter{data: data, text: make([]byte, 0, 4*len(data)+64), starts: make([]int, 0, 32), style: style}
	p.maxBytes = 1<<20 + 1024*len(data)
	if !p.value(t, 0) {
		return nil, p.err
	}
	if len(p.data) > 0 {
		return nil, errors.New("there are more bytes than it describes")
	}
	return slices.Clone(p.text), nil // a record that is kept must not hold the spare room
}

func (p *avroPrinter) fail(err error) bool {
	p.err = err
	return false
}

func (p *avroPrinter) value(t *avroType, depth int) bool {
	switch kind := t.kind(); {
	case depth > maxAvroDepth:
		return p.fail(codecs.ErrTooDeep)
	case len(p.text) > p.maxBytes:
		return p.fail(errors.New("it has too many empty values"))
	case kind == "union":
		return p.union(t, depth)
	case kind == "array":
		return p.array(t, depth)
	case kind == "map":
		return p.entries(t, depth)
	case !t.isScalar():
		return p.record(t, depth)
	case t.node.LogicalType != "":
	case kind == "null":
		p.text = append(p.text, "null"...)
		return true
	case kind == "boolean":
		return p.boolean()
	case kind == "int", kind == "long":
		n, ok := p.varint(t.bits())
		p.text = strconv.AppendInt(p.text, n, 10)
		return ok
	case kind == "string":
		text, ok := p.string()
		p.text, _ = codecs.AppendQuoted(p.text, text)
		return ok
	case kind == "enum":
		return p.symbol(t)
	}
	return p.byLibrary(t)
}

func (p *avroPrinter) union(t *avroType, depth int) bool {
	i, ok := p.index(len(t.branches), "union")
	if !ok {
		return false
	}
	branch, begin := t.branches[i], len(p.text)
	if !p.value(branch, depth) {
		return false
	}

	switch {
	case p.style == taggedUnions && !branch.isNull():
		p.text = append(slices.Insert(p.text, begin, []byte("{"+codecs.Member(branch.name, ""))...), '}')
	case p.style == markedUnions && len(t.twinRecords) > 0 && t.hasTwinRecord(branch):
		mark := codecs.Member(typeKey, codecs.JSONText(branch.name))
		if len(branch.listed) > 0 {
			mark += ","
		}
		p.text = slices.Insert(p.text, begin+1, []byte(mark)...)
	}
	return true
}

func (p *avroPrinter) byLibrary(t *avroType) bool {
	alone, err := t.alone()
	if err != nil {
		return p.fail(err)
	}
	var value any
	if p.data, err = alone.read.Decode(p.data, &value); err != nil {
		return p.fail(err)
	}
	text, err := json.Marshal(codecs.Readable(value))
	p.text = append(p.text, text...)
	return err == nil || p.fail(err)
}

func (p *avroPrinter) varint(bits int) (n int64, ok bool) {
	n, size := binary.Varint(p.data)
	switch {
	case size == 0:
		return 0, p.fail(errEndsEarly)
	case size < 0, bits == 32 && n != int64(int32(n)):
		return 0, p.fail(fmt.Errorf("a number has more than %d bits", bits))
	}
	p.data = p.data[size:]
	return n, true
}

// index reads the number of a branch or of a symbol.
func (p *avroPrinter) index(count int, of string) (_ int, ok bool) {
	n, ok := p.varint(32)
	if ok && (n < 0 || n >= int64(count)) {
		return 0, p.fail(fmt.Errorf("it has a value that its %s lacks", of))
	}
	return int(n), ok
}

func (p *avroPrinter) symbol(t *avroType) bool {
	i, ok := p.index(len(t.node.Symbols), "enum")
	if ok {
		p.text, _ = codecs.AppendQuoted(p.text, []byte(t.node.Symbols[i]))
	}
	return ok
}

// boolean takes only 1 as true, like Java's BinaryDecoder.
func (p *avroPrinter) boolean() bool {
	if len(p.data) == 0 {
		return p.fail(errEndsEarly)
	}
	p.text = strconv.AppendBool(p.text, p.data[0] == 1)
	p.data = p.data[1:]
	return true
}

func (p *avroPrinter) string() (text []byte, ok bool) {
	length, ok := p.varint(64)
	switch {
	case length < 0:
		return nil, p.fail(errors.New("a text has a negative length"))
	case length > int64(len(p.data)):
		return nil, p.fail(errEndsEarly)
	}
	text, p.data = p.data[:length], p.data[length:]
	return text, ok
}

// blocks reads each item of an array or a map with a function. A block with a negative count also states its size.
func (p *avroPrinter) blocks(item func() bool) bool {
	for {
		count, ok := p.varint(32)
		if ok && count < 0 {
			_, ok = p.varint(64)
		}
		if !ok || count == 0 {
			return ok
		}
		for range max(count, -count) {
			if !item() {
				return false
			}
		}
	}
}

func (p *avroPrinter) array(t *avroType, depth int) bool {
	p.text = append(p.text, '[')
	ok := p.blocks(func() bool {
		ok := p.value(t.item, depth+1)
		p.text = append(p.text, ',')
		return ok
	})
	p.text = codecs.CloseWith(p.text, ']')
	return ok
}

// entries prints a map. Of a repeated key, the last value counts.
func (p *avroPrinter) entries(t *avroType, depth int) bool {
	begin, values := len(p.text), map[string][]byte{}
	ok := p.blocks(func() bool {
		key, ok := p.string()
		from := len(p.text)
		ok = ok && p.value(t.item, depth+1)
		values[string(key)] = p.text[from:]
		return ok
	})

	end := len(p.text)
	p.text = append(p.text, '{')
	for _, key := range slices.Sorted(maps.Keys(values)) {
		p.text, _ = codecs.AppendQuoted(p.text, []byte(key))
		p.text = append(append(append(p.text, ':'), values[key]...), ',')
	}
	p.text = append(p.text[:begin], codecs.CloseWith(p.text, '}')[end:]...)
	return ok
}

// markSymbol adds the mark of a field if its value is a twin symbol. data begins with that value, which is valid.
func (p *avroPrinter) markSymbol(field avroField, data []byte) {
	index, size := binary.Varint(data)
	branch := field.branches[index]
	if symbol, _ := binary.Varint(data[size:]); branch.kind() == "enum" && field.twinSymbols[branch.node.Symbols[symbol]] {
		name := field.key[:len(field.key)-len(`":`)]
		p.text = fmt.Appendf(p.text, `,%s%s":%s`, name, typeKey, codecs.JSONText(branch.name))
	}
}

// record prints the fields in the order of the data, and then sorts them by name.
func (p *avroPrinter) record(t *avroType, depth int) bool {
	begin, outer := len(p.text), len(p.starts)
	for _, field := range t.listed {
		p.starts = append(p.starts, len(p.text))
		p.text = append(p.text, field.key...)
		data := p.data
		if !p.value(field.avroType, depth+1) {
			return false
		}
		if p.style == markedUnions && len(field.twinSymbols) > 0 {
			p.markSymbol(field, data)
		}
	}
	end := len(p.text)
	p.starts = append(p.starts, end)
	p.text = append(p.text, '{')
	for n, i := range t.sorted {
		if n > 0 {
			p.text = append(p.text, ',')
		}
		p.text = append(p.text, p.text[p.starts[outer+i]:p.starts[outer+i+1]]...)
	}
	p.text = append(p.text, '}')
	p.text = append(p.text[:begin], p.text[end:]...)
	p.starts = p.starts[:outer]
	return true
}
