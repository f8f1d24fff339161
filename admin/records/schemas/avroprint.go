package schemas

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"
)

// avroPrinter converts Avro's binary encoding straight to JSON. Building maps and marshalling them would take most of the time of a search.
//
// Its text is that of [avroCodec.marshal]. It reads the structure and the plain scalars itself, and passes other types to the library.
// Its methods report whether they succeeded: the library gets each value that is invalid or extreme, and describes the error.
type avroPrinter struct {
	data     []byte // not read yet
	text     []byte
	starts   []int // of the fields of the open records, in text
	maxBytes int   // of text; types that take no bytes can make it huge
}

const maxPrintedDepth = 32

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

// printAvro returns a value as JSON.
func printAvro(t *avroType, data []byte) (text []byte, ok bool) {
	p := avroPrinter{data: data, text: make([]byte, 0, 4*len(data)+64), starts: make([]int, 0, 32), maxBytes: 64*len(data) + 64<<10}
	if !p.value(t, 0) || len(p.data) > 0 {
		return nil, false
	}
	return slices.Clone(p.text), true // a record that is kept must not hold the spare room
}

func (p *avroPrinter) value(t *avroType, depth int) bool {
	if depth > maxPrintedDepth || len(p.text) > p.maxBytes {
		return false
	}
	if t.node.LogicalType != "" {
		return p.byLibrary(t)
	}
	switch t.kind() {
	case "null":
		p.text = append(p.text, "null"...)
		return true
	case "boolean":
		return p.boolean()
	case "int", "long":
		n, ok := p.varint()
		p.text = strconv.AppendInt(p.text, n, 10)
		return ok && (t.kind() == "long" || n == int64(int32(n)))
	case "string":
		return p.string()
	case "enum":
		i, ok := p.below(len(t.node.Symbols))
		return ok && p.quote([]byte(t.node.Symbols[i]))
	case "union":
		return p.union(t, depth)
	case "array":
		return p.array(t, depth)
	case "record":
		return p.record(t, depth)
	}
	return p.byLibrary(t)
}

func (p *avroPrinter) union(t *avroType, depth int) bool {
	i, ok := p.below(len(t.branches))
	if !ok {
		return false
	}
	branch, begin := t.branches[i], len(p.text)
	if !p.value(branch, depth) {
		return false
	}
	if len(t.twinRecords) > 0 && t.hasTwinRecord(branch) {
		mark := member(typeKey, jsonText(branch.name))
		if len(branch.listed) > 0 {
			mark += ","
		}
		p.text = slices.Insert(p.text, begin+1, []byte(mark)...)
	}
	return true
}

func (p *avroPrinter) byLibrary(t *avroType) bool {
	c, err := t.alone()
	if err != nil {
		return false
	}
	var value any
	if p.data, err = c.read.Decode(p.data, &value); err != nil {
		return false
	}
	text, err := json.Marshal(readable(value))
	p.text = append(p.text, text...)
	return err == nil
}

// varint accepts only the shortest encoding of a number, which is the one that writers use.
func (p *avroPrinter) varint() (n int64, ok bool) {
	n, size := binary.Varint(p.data)
	if size <= 0 || size > 1 && p.data[size-1] == 0 {
		return 0, false
	}
	p.data = p.data[size:]
	return n, true
}

// below reads an index or a length.
func (p *avroPrinter) below(limit int) (_ int, ok bool) {
	n, ok := p.varint()
	return int(n), ok && n >= 0 && n < int64(limit)
}

func (p *avroPrinter) boolean() bool {
	if len(p.data) == 0 || p.data[0] > 1 {
		return false
	}
	p.text = strconv.AppendBool(p.text, p.data[0] == 1)
	p.data = p.data[1:]
	return true
}

func (p *avroPrinter) string() bool {
	length, ok := p.below(len(p.data))
	if !ok || length > len(p.data) {
		return false
	}
	text := p.data[:length]
	p.data = p.data[length:]
	return p.quote(text)
}

// needsNoEscape has the bytes that package json writes as they are.
var needsNoEscape = func() (table [256]bool) {
	for b := ' '; b <= '~'; b++ {
		table[b] = b != '"' && b != '\\' && b != '<' && b != '>' && b != '&'
	}
	return table
}()

func (p *avroPrinter) quote(text []byte) (ok bool) {
	p.text, ok = appendQuoted(p.text, text)
	return ok
}

// appendQuoted appends a string as package json does, and reports whether it is UTF-8.
func appendQuoted(out, text []byte) (_ []byte, ok bool) {
	for _, b := range text {
		if !needsNoEscape[b] {
			quoted, err := json.Marshal(string(text))
			return append(out, quoted...), err == nil && utf8.Valid(text)
		}
	}
	return append(append(append(out, '"'), text...), '"'), true
}

// array leaves blocks with a negative count to the library. They state their size, which few writers do.
func (p *avroPrinter) array(t *avroType, depth int) bool {
	p.text = append(p.text, '[')
	first := len(p.text)
	for {
		count, ok := p.below(len(p.data))
		if !ok || count == 0 {
			p.text = append(p.text, ']')
			return ok
		}
		for range count {
			if len(p.text) > first {
				p.text = append(p.text, ',')
			}
			if !p.value(t.item, depth+1) {
				return false
			}
		}
	}
}

// markSymbol adds the mark of a field if its value is a twin symbol. data begins with that value, which is valid.
func (p *avroPrinter) markSymbol(field avroField, data []byte) {
	index, size := binary.Varint(data)
	branch := field.branches[index]
	if symbol, _ := binary.Varint(data[size:]); branch.kind() == "enum" && field.twinSymbols[branch.node.Symbols[symbol]] {
		name := field.key[:len(field.key)-len(`":`)]
		p.text = fmt.Appendf(p.text, `,%s%s":%s`, name, typeKey, jsonText(branch.name))
	}
}

// record prints the fields in the order of the data, and then sorts them by name.
func (p *avroPrinter) record(t *avroType, depth int) bool {
	if t.isVariableScale {
		return p.byLibrary(t)
	}
	begin, outer := len(p.text), len(p.starts)
	for _, field := range t.listed {
		p.starts = append(p.starts, len(p.text))
		p.text = append(p.text, field.key...)
		data := p.data
		if !p.value(field.avroType, depth+1) {
			return false
		}
		if len(field.twinSymbols) > 0 {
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
