package record

import (
	"encoding/binary"
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kbin"
)

// A Layout encodes a struct for another log than that of the metadata. The encoding is the same, but begins with the
// version as int16. Only version 0 is known.
type Layout struct{ schema *schema }

// LayoutOf returns the layout of a struct, given a pointer to one.
func LayoutOf(example any) Layout { return Layout{newSchema(reflect.TypeOf(example).Elem())} }

// Encode encodes a struct, given a pointer to it.
func (l Layout) Encode(v any) []byte {
	return l.schema.append(kbin.AppendInt16(nil, 0), reflect.ValueOf(v).Elem(), 0)
}

// Decode returns a pointer to a new struct, which does not refer to b.
func (l Layout) Decode(b []byte) (any, error) {
	if len(b) < 2 {
		return nil, fmt.Errorf("%s record of %d bytes", l.schema.of.Name(), len(b))
	}
	return l.schema.decode(b[2:], int16(binary.BigEndian.Uint16(b)))
}
