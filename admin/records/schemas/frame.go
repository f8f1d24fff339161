package schemas

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
)

// Serializers put one of these headers before a key or value:
//
//	0 | id of 4 bytes                  Confluent, Apicurio 3; for Protobuf, the index or the name of the message follows
//	0 | id of 8 bytes                  Apicurio 2
//	C3 01 | fingerprint of 8 bytes     Avro's single-object encoding
//	3 | compression | UUID             AWS Glue
const (
	longIDBytes       = 1 + 8
	singleObjectMagic = "\xc3\x01"
	singleObjectBytes = 2 + 8
)

// framedLayout returns the layout of a key or value that has the user's schema and may have a header. It returns nil if
// the registry has to decode it.
func (d *Decoder) framedLayout(ctx context.Context, plain *layout, p part) *layout {
	data := *p.data
	if container := d.containerLayout(data); container != nil && container.err == nil {
		return container
	}
	c, isAvro := plain.Codec.(avro.AvroCodec)
	isSingleObject := isAvro && len(data) >= singleObjectBytes && bytes.HasPrefix(data, []byte(singleObjectMagic))
	if isSingleObject && bytes.Equal(data[2:singleObjectBytes], c.Fingerprint()) {
		return plain.after(singleObjectBytes)
	}
	glue, isGlue := parseGlueHeader(data)
	idLength := lengthOfID(data)
	mayHaveHeader := isSingleObject || isGlue || idLength > 0
	if !mayHaveHeader || plain.fits(data) { // Avro without a header may begin with any bytes
		return plain.checkRecordHeader(p)
	}
	switch {
	case isSingleObject:
		const text = "its writer's schema has the fingerprint %x, but %s has %x: name the writer's schema"
		return &layout{name: plain.name, err: fmt.Errorf(text, data[2:singleObjectBytes], plain.name, c.Fingerprint())}
	case isGlue:
		return glue.localLayout(plain)
	case idLength == codecs.IDBytes && d.registry != nil:
		return d.apicurio(ctx, p)
	case isAvro:
		return plain.after(idLength)
	}
	return plain.afterMessageName(data, idLength)
}

// checkRecordHeader returns l, unless a header of the record names another Protobuf message.
func (l *layout) checkRecordHeader(p part) *layout {
	message, isMessage := l.Codec.(protobuf.MessageCodec)
	_, _, index := p.inHeader()
	if !isMessage || len(index) == 0 {
		return l
	}
	return l.unless(message.CheckIndex(slices.Concat(index, *p.data)))
}

// afterMessageName returns the layout of Protobuf after an id and the name or the index of its message.
func (l *layout) afterMessageName(data []byte, idLength int) *layout {
	data = data[idLength:]
	framed := l.after(idLength + lengthOfMessageName(data, idLength))
	message, isMessage := l.Codec.(protobuf.MessageCodec)
	name, _ := typeReference(data)
	switch {
	case isMessage && name != "":
		return framed.unless(message.CheckName(name))
	case isMessage && idLength == codecs.IDBytes:
		return framed.unless(message.CheckIndex(data))
	}
	return framed
}

// unless returns l, or a layout that reports err.
func (l *layout) unless(err error) *layout {
	if err != nil {
		return &layout{name: l.name, err: err}
	}
	return l
}

// lengthOfID returns the length of the zero byte and the id at the beginning of data, or 0 if there are none.
func lengthOfID(data []byte) int {
	switch {
	case len(data) < codecs.IDBytes || data[0] != 0:
		return 0
	case binary.BigEndian.Uint32(data[1:]) != 0:
		return codecs.IDBytes
	case len(data) >= longIDBytes && binary.BigEndian.Uint64(data[1:]) != 0:
		return longIDBytes
	}
	return 0
}

// lengthOfMessageName returns the length of the name or the index of a Protobuf message after an id.
func lengthOfMessageName(data []byte, idLength int) int {
	if _, n := typeReference(data); n > 0 || idLength == longIDBytes {
		return n
	}
	if _, rest, err := new(sr.ConfluentHeader).DecodeIndex(data, protobuf.MostNested); err == nil {
		return len(data) - len(rest)
	}
	return 0
}

// after returns the same layout with a header in front.
func (l *layout) after(prefix int) *layout {
	return &layout{name: l.name, Codec: l.Codec, prefix: prefix}
}

func (l *layout) fits(data []byte) bool {
	_, _, err := l.Decode(data)
	return err == nil
}

// containerLayout returns the layout of an Avro container file, or nil for other data.
func (d *Decoder) containerLayout(data []byte) *layout {
	c, err := d.containers.CodecOf(data)
	if c == nil {
		return nil
	}
	return &layout{name: "Avro container file", Codec: c, err: err}
}
