package schemas

import (
	"bytes"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/protobuf"
)

// part is the key or the value of a record.
type part struct {
	record *records.Record
	data   *[]byte
	as     *records.Decoded
	header string // header that names the schema, if the id is not at the beginning of the data
	kind   string // key or value, the suffix of subjects
}

func keyOf(r *records.Record) part { return part{r, &r.Key, &r.KeyAs, "__key_schema_id", "key"} }
func valueOf(r *records.Record) part {
	return part{r, &r.Value, &r.ValueAs, "__value_schema_id", "value"}
}

// inHeader returns the last header that names the schema. As in Java's clients, it takes precedence over an id in the
// data.
func (p part) inHeader() (at int, from origin, index []byte) {
	for at, h := range slices.Backward(p.record.Headers) {
		if h.Key != p.header {
			continue
		}
		if id, guid, index, err := new(sr.ConfluentHeader).DecodeIDOrGUID(h.Value); err == nil {
			return at, origin{id: id, guid: guid, subject: p.subject()}, index
		}
		break // an unrelated header with the same name
	}
	return -1, origin{}, nil
}

// unwrap returns the schema and the data for its codec, which for Protobuf begins with the index of a message.
func (p part) unwrap() (from origin, data []byte, ok bool) {
	if at, from, index := p.inHeader(); at >= 0 {
		return from, slices.Concat(index, *p.data), true
	}
	id, data, err := new(sr.ConfluentHeader).DecodeID(*p.data)
	if err != nil || id == 0 { // ids begin at 1; small numbers written by Java would look like id 0
		return origin{}, nil, false
	}
	return origin{id: id, subject: p.subject()}, data, true
}

// wrap writes the output of a codec. A schema named in a header stays there.
func (p part) wrap(s *schema, data []byte) (err error) {
	var header sr.ConfluentHeader
	at, was, _ := p.inHeader()
	if at < 0 {
		head, err := header.AppendEncode(nil, s.id, nil)
		if data = append(head, data...); p.kind == "key" && !bytes.Equal(*p.data, data) {
			p.record.FormerKey = *p.data
		}
		*p.data = data
		return err
	}
	var index []int
	if _, ok := s.Codec.(protobuf.ProtobufCodec); ok {
		if index, data, err = header.DecodeIndex(data, protobuf.MostNested); err != nil {
			return err
		}
	}
	var name []byte
	if s.guid != "" && (was.guid != "" || was.id != s.id) {
		name, err = header.AppendEncodeGUID(nil, s.guid, index)
	} else {
		name, err = header.AppendEncode(nil, s.id, index)
	}
	p.record.Headers = slices.Clone(p.record.Headers) // the record may be shared
	p.record.Headers[at].Value = name
	*p.data = append([]byte{}, data...) // an empty message is not a tombstone
	return err
}

// schemaFlag returns the flag that names the schema of this part.
func (p part) schemaFlag() string { return p.flag("schema") }

// flag returns a flag for values, or its twin for keys.
func (p part) flag(name string) string {
	if p.kind == "key" {
		return "--key-" + name
	}
	return "--" + name
}

// subject returns a serializer's default subject for the schemas of this topic.
func (p part) subject() string {
	if p.record.Topic == "" {
		return ""
	}
	return p.record.Topic + "-" + p.kind
}
