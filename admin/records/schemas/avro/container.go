package avro

import (
	"bytes"
	"compress/bzip2"
	"compress/flate"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/twmb/avro/ocf"

	"kdrill/admin/records/schemas/codecs"
)

// An Avro container file has its schema inside. Numbers are zigzag varints, and bytes have their length in front:
//
//	"Obj" 1 | map of bytes: avro.schema, avro.codec | 16 bytes of sync marker
//	then for each block: number of objects | compressed objects as bytes | sync marker
//
// The library's reader is not used: it would compile the schema for each record, refuse schemas that Java accepts, and
// not limit the size of the decoded objects.
const (
	ContainerMagic = "Obj\x01"
	SyncBytes      = 16

	MostUnpacked        = 8 << 20  // bytes of a compressed key or value
	mostContainerSchema = 1 << 20  // bytes
	mostContainerCost   = 32 << 20 // about the bytes of the decoded objects
	mostContainerBlocks = 1000     // each needs a new decompressor
	mostCachedSchemas   = 16
)

var (
	errDamaged  = errors.New("it is damaged or incomplete")
	errUnpacked = fmt.Errorf("it unpacks to more than %d MB", MostUnpacked>>20)
	errExpands  = fmt.Errorf("it would need more than %d MB to be shown", mostContainerCost>>20)
)

// avroScanner reads Avro's binary encoding. After an error it reads nothing more.
type avroScanner struct {
	data []byte
	cost int // of the skipped values
	err  error
}

func (s *avroScanner) fail(err error) {
	if s.err == nil {
		s.err = err
	}
	s.data = nil
}

func (s *avroScanner) long() int64 {
	number, n := binary.Varint(s.data)
	if n <= 0 {
		s.fail(errDamaged)
		return 0
	}
	s.data = s.data[n:]
	return number
}

func (s *avroScanner) fixed(size int64) []byte {
	if size < 0 || size > int64(len(s.data)) {
		s.fail(errDamaged)
		return nil
	}
	content := s.data[:size]
	s.data = s.data[size:]
	return content
}

func (s *avroScanner) bytes() []byte { return s.fixed(s.long()) }

// eachItem calls read for each item of an array or a map.
func (s *avroScanner) eachItem(read func()) {
	for count := s.long(); count != 0; count = s.long() {
		if count < 0 { // the size of the block follows
			count = -count
			s.long()
		}
		for ; count > 0 && s.err == nil; count-- {
			read()
		}
	}
}

// skip passes over a value and adds its cost. Nulls, names and symbols take no bytes, so that a hostile schema can turn
// a few bytes into gigabytes.
func (s *avroScanner) skip(t *avroType, depth int) {
	const valueCost, objectCost, mostDepth = 32, 256, 1000
	s.cost += valueCost
	if s.cost > mostContainerCost || depth > mostDepth {
		s.fail(errExpands)
	}
	if s.err != nil {
		return
	}
	switch t.kind() {
	case "boolean":
		s.fixed(1)
	case "int", "long":
		s.long()
	case "float":
		s.fixed(4)
	case "double":
		s.fixed(8)
	case "fixed":
		s.cost += costOfBytes(t, s.fixed(int64(t.node.Size)))
	case "bytes", "string":
		s.cost += costOfBytes(t, s.bytes())
	case "enum":
		if i := s.index(len(t.node.Symbols)); s.err == nil {
			s.cost += len(t.node.Symbols[i])
		}
	case "union":
		if i := s.index(len(t.branches)); s.err == nil {
			s.skip(t.branches[i], depth+1)
		}
	case "array":
		s.eachItem(func() { s.skip(t.item, depth+1) })
	case "map":
		s.cost += objectCost
		s.eachItem(func() {
			s.cost += len(s.bytes())
			s.skip(t.item, depth+1)
		})
	case "record":
		s.cost += objectCost
		for i := range t.node.Fields {
			name := t.node.Fields[i].Name
			s.cost += len(name)
			s.skip(t.fields[name], depth+1)
		}
	}
}

// costOfBytes returns the cost of a string, bytes or a decimal. The time to print a decimal grows with the square of its digits.
func costOfBytes(t *avroType, content []byte) int {
	scale := t.node.Scale
	switch t.node.LogicalType {
	case "big-decimal":
		s := avroScanner{data: content}
		s.bytes()
		scale = int(s.long())
	case "decimal":
	default:
		return len(content)
	}
	const mostScale = 1 << 20
	scale = min(max(scale, -mostScale), mostScale)
	digits := 3*len(content) + max(scale, -scale)
	return digits + digits*digits/256
}

func (s *avroScanner) index(count int) int {
	i := s.long()
	if i < 0 || i >= int64(count) {
		s.fail(errDamaged)
	}
	return int(i)
}

// containerCodec reads the container files that have one header. A file with one object is shown as that object, and
// any other file as an array.
type containerCodec struct {
	header      []byte // up to and including the sync marker
	compression string
	objects     avroCodec
	isArray     bool // the JSON to write is an array of objects
}

// ContainerSchemas caches compiled schemas by their text, because the records of a topic repeat a few of them.
type ContainerSchemas struct {
	mu     sync.Mutex
	codecs map[string]codecs.Codec
}

func compileContainerSchema(c *ContainerSchemas, text []byte) (avroCodec, error) {
	if len(text) > mostContainerSchema {
		return avroCodec{}, fmt.Errorf("it is larger than %d MB", mostContainerSchema>>20)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if cached, ok := c.codecs[string(text)].(avroCodec); ok {
		return cached, nil
	}
	compiled, err := newAvroCodec(string(text), nil)
	if err != nil {
		return compiled, err
	}
	compiled.bare = false
	if c.codecs == nil || len(c.codecs) == mostCachedSchemas {
		c.codecs = map[string]codecs.Codec{}
	}
	c.codecs[string(text)] = compiled
	return compiled, nil
}

// Container is the codec of a container file.
type Container interface {
	codecs.Codec

	// Objects returns the codec of the file's objects.
	Objects() AvroCodec
}

// CodecOf returns the codec of a container file, also beside an error. It returns nil for other data.
func (c *ContainerSchemas) CodecOf(data []byte) (_ Container, err error) {
	rest, ok := bytes.CutPrefix(data, []byte(ContainerMagic))
	if !ok {
		return nil, nil
	}
	codec := containerCodec{compression: "null"}
	var schema []byte
	s := avroScanner{data: rest}
	s.eachItem(func() {
		key := s.bytes()
		value := s.bytes()
		switch string(key) {
		case "avro.schema":
			schema = value
		case "avro.codec":
			codec.compression = string(value)
		}
	})
	s.fixed(SyncBytes)
	codec.header = data[:len(data)-len(s.data)]
	if s.err != nil {
		err = fmt.Errorf("the header of its Avro container file: %w", s.err)
	} else if codec.objects, err = compileContainerSchema(c, schema); err != nil {
		err = fmt.Errorf("the schema of its Avro container file: %w", err)
	}
	count, _, _ := codec.eachBlock(data, func([]byte) ([]byte, error) { return nil, nil })
	codec.isArray = count != 1
	return codec, err
}

func (c containerCodec) Objects() AvroCodec { return c.objects }

func (c containerCodec) sync() []byte { return c.header[max(len(c.header)-SyncBytes, 0):] }

// eachBlock returns the number of objects in a file, and the concatenated results of unpack for its blocks.
func (c containerCodec) eachBlock(file []byte, unpack func([]byte) ([]byte, error)) (count int, objects []byte, err error) {
	s := avroScanner{data: file[len(c.header):]}
	for blocks := 0; len(s.data) > 0; blocks++ {
		if blocks == mostContainerBlocks {
			return 0, nil, fmt.Errorf("it has more than %d blocks", mostContainerBlocks)
		}
		inBlock := s.index(mostContainerCost)
		block := s.bytes()
		if !bytes.Equal(s.fixed(SyncBytes), c.sync()) {
			return 0, nil, errDamaged
		}
		if block, err = unpack(block); err != nil {
			return 0, nil, err
		}
		count += inBlock
		objects = append(objects, block...)
		if len(objects) > MostUnpacked {
			return 0, nil, errUnpacked
		}
	}
	return count, objects, nil
}

// split returns the bytes of each object in a file.
func (c containerCodec) split(file []byte) ([][]byte, error) {
	packer, err := newPacker(c.compression)
	if err != nil {
		return nil, err
	}
	defer packer.close()
	count, data, err := c.eachBlock(file, packer.unpack)
	s := avroScanner{data: data, err: err}
	var objects [][]byte
	for len(objects) < count && s.err == nil {
		before := s.data
		s.skip(c.objects.root, 0)
		objects = append(objects, before[:len(before)-len(s.data)])
	}
	if len(s.data) > 0 {
		s.fail(errDamaged)
	}
	return objects, s.err
}

func (c containerCodec) Decode(file []byte) ([]byte, string, error) {
	objects, err := c.split(file)
	if err != nil {
		return nil, "", err
	}
	texts := make([][]byte, len(objects))
	size := 0
	for i := range objects {
		if texts[i], _, err = c.objects.Decode(objects[i]); err != nil {
			return nil, "", err
		}
		if size += len(texts[i]); size > mostContainerCost {
			return nil, "", errExpands
		}
	}
	if len(texts) == 1 {
		return texts[0], "", nil
	}
	return slices.Concat([]byte("["), bytes.Join(texts, []byte(",")), []byte("]")), "", nil
}

func (c containerCodec) Encode(text []byte, _ string) ([]byte, error) {
	texts := []json.RawMessage{text}
	if c.isArray {
		texts = nil
		if json.Unmarshal(text, &texts) != nil {
			return nil, errors.New("write an array of its objects")
		}
	}
	if len(texts) == 0 {
		return c.header, nil
	}
	var block []byte
	for _, text := range texts {
		object, err := c.objects.Encode(text, "")
		if err != nil {
			return nil, err
		}
		block = append(block, object...)
	}
	packer, err := newPacker(c.compression)
	if err != nil {
		return nil, err
	}
	defer packer.close()
	if block, err = packer.pack(block); err != nil {
		return nil, err
	}
	counts := binary.AppendVarint(binary.AppendVarint(nil, int64(len(texts))), int64(len(block)))
	return slices.Concat(c.header, counts, block, c.sync()), nil
}

// Typed implements [codecs.TypedCodec] for a file with one object.
func (c containerCodec) Typed(file []byte) (text []byte, ambiguous string) {
	if !c.objects.hasChoice || c.isArray {
		return nil, ""
	}
	if objects, err := c.split(file); err == nil {
		return c.objects.Typed(objects[0])
	}
	return nil, ""
}

func (c containerCodec) Same(a, b []byte) bool {
	one, err := c.split(a)
	two, failed := c.split(b)
	return err == nil && failed == nil && slices.EqualFunc(one, two, c.objects.Same)
}

// packer compresses and decompresses the blocks of a container file.
type packer struct {
	pack, unpack func([]byte) ([]byte, error)
	close        func()
}

func newPacker(compression string) (packer, error) {
	var codec ocf.Codec
	switch compression {
	case "null":
		keep := func(block []byte) ([]byte, error) { return block, nil }
		return packer{keep, keep, func() {}}, nil
	case "bzip2":
		refuse := func([]byte) ([]byte, error) { return nil, errors.New("kdrill can only read bzip2") }
		unpack := func(block []byte) ([]byte, error) { return ReadUnpacked(bzip2.NewReader(bytes.NewReader(block))) }
		return packer{refuse, unpack, func() {}}, nil
	case "deflate":
		codec = ocf.DeflateCodec(flate.DefaultCompression)
	case "snappy":
		codec = ocf.SnappyCodec()
	case "zstandard":
		codec = ocf.MustZstdCodec(nil, nil)
	default:
		return packer{}, fmt.Errorf("kdrill cannot read its compression %.20q: use --decoder", compression)
	}
	unpack := func(block []byte) ([]byte, error) {
		objects, err := codec.(ocf.BoundedDecompressor).DecompressBounded(block, MostUnpacked)
		if err != nil {
			return nil, fmt.Errorf("it is damaged, or %w (%w)", errUnpacked, err)
		}
		return objects, nil
	}
	return packer{codec.Compress, unpack, func() { codec.Close() }}, nil
}

// ReadUnpacked reads a decompressor, up to the limit.
func ReadUnpacked(from io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(from, MostUnpacked+1))
	if len(data) > MostUnpacked {
		return nil, errUnpacked
	}
	return data, err
}
