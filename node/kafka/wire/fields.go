package wire

import (
	_ "embed"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Frames are checked before they are decoded, because kmsg trusts the counts in a frame. It loops over the number of
// tags even when no data is left, and allocates as many elements as there are bytes left, however large the elements
// are. So a frame of a few bytes could keep it busy for minutes, and a larger one could use up the memory. A frame is
// rejected if a count or length exceeds its end, or if decoding would need much more memory than the size of the frame.

//go:embed requests.txt
var requestsText string

// field is one field of a request, as described in requests.txt.
type field struct {
	kind     byte // 'f' fixed size, 's' string, 'b' bytes, '{' struct, '?' nullable struct
	array    bool
	size     int
	from, to int16 // versions
	tag      int   // -1: not tagged
	fields   []field
	memory   int // maximum decoded size of one element, without the content of strings and arrays
}

// layouts returns the fields of the requests by key. For a request itself, from is its first flexible version.
var layouts = sync.OnceValue(func() map[int16]field {
	all := map[int16]field{}
	var path []*[]field // destination for fields of each depth
	var key int16
	var root field
	for line := range strings.Lines(requestsText + "\n") {
		line = strings.TrimRight(line, "\n")
		depth := len(line) - len(strings.TrimLeft(line, " "))
		switch text := strings.TrimLeft(line, " "); {
		case text == "" || text[0] == '#':
		case depth == 0:
			finish(all, key, &root)
			words := strings.Fields(text)
			n, err1 := strconv.ParseInt(words[0], 10, 16)
			flexible, err2 := strconv.ParseInt(strings.Replace(words[1], "-", "32767", 1), 10, 16)
			if err1 != nil || err2 != nil {
				panic("wire: requests.txt: " + line)
			}
			key, root = int16(n), field{kind: '{', from: int16(flexible), to: math.MaxInt16, tag: -1}
			path = []*[]field{&root.fields}
		default:
			f, err := parseField(text)
			if err != nil || depth > len(path) {
				panic(fmt.Sprintf("wire: requests.txt: %q: %v", line, err))
			}
			list := path[depth-1]
			*list = append(*list, f)
			path = append(path[:depth], &(*list)[len(*list)-1].fields)
		}
	}
	finish(all, key, &root)
	return all
})

func finish(all map[int16]field, key int16, root *field) {
	if root.kind != 0 {
		root.measure()
		all[key] = *root
	}
}

// measure computes the memory of a field and its subfields. Numbers count as eight bytes.
func (f *field) measure() {
	const header = 24 // size of a slice, or of a nullable string with its pointer
	switch f.kind {
	case 'f':
		f.memory = f.size
		return
	case 's', 'b':
		f.memory = header
		return
	}
	f.memory = 8 // tags
	for i := range f.fields {
		part := &f.fields[i]
		if part.measure(); part.array {
			f.memory += header
		} else {
			f.memory += max(part.memory, 8)
		}
	}
}

func parseField(text string) (field, error) {
	f := field{to: math.MaxInt16, tag: -1}
	text, tag, tagged := strings.Cut(text, "#")
	text, versions, limited := strings.Cut(text, "@")
	var err error
	number := func(text string, fallback int) int {
		if text == "" {
			return fallback
		}
		n, e := strconv.Atoi(text)
		if e != nil {
			err = e
		}
		return n
	}
	if tagged {
		f.tag = number(tag, -1)
	}
	if limited {
		low, high, _ := strings.Cut(versions, "-")
		f.from, f.to = int16(number(low, 0)), int16(number(high, math.MaxInt16))
	}
	text, f.array = strings.CutPrefix(text, "a")
	switch text {
	case "s", "b":
		f.kind = text[0]
	case "[":
		f.kind, f.array = '{', true
	case "{", "?":
		f.kind = text[0]
	default:
		f.kind, f.size = 'f', number(text, 0)
	}
	return f, err
}

// checkSize checks that no count or length in the body of a request exceeds its end, and that decoding it does not need
// too much memory.
func checkSize(key, version int16, body []byte) error {
	root, ok := layouts()[key]
	if !ok {
		return malformed("%s: its fields are unknown", kmsg.NameForKey(key))
	}
	w := walk{rest: body, version: version, flexible: version >= root.from, memory: root.memory}
	w.value(&root)
	switch most := maxMemory(key, len(body)); {
	case w.exceeded:
		return malformed("%s v%d: a count or length goes beyond the frame", kmsg.NameForKey(key), version)
	case w.memory > most:
		return malformed("%s v%d: %d bytes would need %d bytes of memory; the limit is %d", kmsg.NameForKey(key), version, len(body), w.memory, most)
	}
	return nil
}

// maxMemory returns the limit for the memory to decode a request of the given size. Lists of short names need about
// eight times their size. Records need none.
func maxMemory(key int16, size int) int {
	const always = 128 << 10
	if key == keyProduce {
		return always + 2*size
	}
	return always + 10*size
}

// walk is a position in a body.
type walk struct {
	rest     []byte
	version  int16
	flexible bool
	memory   int  // memory for decoding the body up to here
	exceeded bool // a count or length exceeds the body
}

func (w *walk) skip(n int) {
	if n > len(w.rest) {
		w.rest, w.exceeded = nil, true
		return
	}
	w.rest = w.rest[n:]
}

// number reads an unsigned varint. Valid ones never exceed an int32.
func (w *walk) number() int {
	n, size := binary.Uvarint(w.rest)
	if size <= 0 || n > math.MaxUint32 {
		w.rest, w.exceeded = nil, true
		return 0
	}
	w.rest = w.rest[size:]
	return int(n)
}

// length reads the length of an array, a string or bytes; null has length 0. Before flexible versions the length has a
// fixed size.
func (w *walk) length(size int) int {
	if w.flexible {
		return max(w.number()-1, 0) // encoded as length+1; 0 is null
	}
	head := w.rest
	if w.skip(size); w.exceeded {
		return 0
	}
	if size == 2 {
		return max(int(int16(binary.BigEndian.Uint16(head))), 0)
	}
	return max(int(int32(binary.BigEndian.Uint32(head))), 0)
}

func (w *walk) field(f *field) {
	if !f.array {
		w.value(f)
		return
	}
	n := w.length(4)
	if n > len(w.rest) {
		w.rest, w.exceeded = nil, true
		return
	}
	w.memory += n * f.memory
	for range n {
		if w.value(f); w.exceeded {
			return
		}
	}
}

func (w *walk) value(f *field) {
	switch f.kind {
	case 'f':
		w.skip(f.size)
		return
	case 's':
		n := w.length(2)
		w.memory += n
		w.skip(n)
		return
	case 'b': // not copied by the decoder
		w.skip(w.length(4))
		return
	case '?':
		null := len(w.rest) > 0 && int8(w.rest[0]) < 0
		if w.skip(1); null {
			return
		}
		w.memory += f.memory
	}
	for i := range f.fields {
		if f := &f.fields[i]; f.tag < 0 && f.from <= w.version && w.version <= f.to && !w.exceeded {
			w.field(f)
		}
	}
	if w.flexible {
		w.tags(f)
	}
}

// tags checks the tagged fields at the end of a struct. It checks all known ones, regardless of the version.
func (w *walk) tags(f *field) {
	const first, each = 320, 64 // memory of a map
	n := w.number()
	if n > 0 {
		w.memory += first
	}
	for ; n > 0 && !w.exceeded; n-- {
		tag, size := w.number(), w.number()
		if size > len(w.rest) {
			w.rest, w.exceeded = nil, true
			return
		}
		w.memory += each
		for i := range f.fields {
			if known := &f.fields[i]; known.tag == tag {
				inner := walk{rest: w.rest[:size], version: max(w.version, known.from), flexible: true}
				inner.field(known)
				w.exceeded, w.memory = w.exceeded || inner.exceeded, w.memory+inner.memory
			}
		}
		w.skip(size)
	}
}
