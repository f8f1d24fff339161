package record

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kbin"
)

// append appends the value of a field.
func (f *field) append(dst []byte, v reflect.Value, version int16) []byte {
	switch p := v.Addr().Interface().(type) {
	case *bool:
		return kbin.AppendBool(dst, *p)
	case *int8:
		return kbin.AppendInt8(dst, *p)
	case **int8:
		return kbin.AppendInt8(dst, **p)
	case *int16:
		return kbin.AppendInt16(dst, *p)
	case *uint16:
		return kbin.AppendUint16(dst, *p)
	case *int32:
		return kbin.AppendInt32(dst, *p)
	case **int32:
		return kbin.AppendInt32(dst, **p)
	case *int64:
		return kbin.AppendInt64(dst, *p)
	case *float64:
		return kbin.AppendFloat64(dst, *p)
	case *UUID:
		return append(dst, p[:]...)
	case *string:
		return kbin.AppendCompactString(dst, *p)
	case **string:
		return kbin.AppendCompactNullableString(dst, *p)
	case *[]byte:
		return kbin.AppendCompactBytes(dst, *p)
	case *[]int32:
		return appendAll(dst, *p, kbin.AppendInt32)
	case *[]UUID:
		return appendAll(dst, *p, kbin.AppendUuid)
	case *[]string:
		return appendAll(dst, *p, kbin.AppendCompactString)
	}
	if v.Kind() == reflect.Struct {
		return f.element.append(dst, v, version)
	}
	dst = kbin.AppendCompactArrayLen(dst, v.Len())
	for i := range v.Len() {
		dst = f.element.append(dst, v.Index(i), version)
	}
	return dst
}

func appendAll[T any](dst []byte, all []T, one func([]byte, T) []byte) []byte {
	dst = kbin.AppendCompactArrayLen(dst, len(all))
	for _, v := range all {
		dst = one(dst, v)
	}
	return dst
}

// reader reads encoded fields. An error makes all later reads return zero values.
type reader struct {
	kbin.Reader
	invalid bool // a length is wrong
}

// read sets a field to its encoded value.
func (f *field) read(in *reader, v reflect.Value, version int16) {
	switch p := v.Addr().Interface().(type) {
	case *bool:
		*p = in.Bool()
	case *int8:
		*p = in.Int8()
	case **int8:
		*p = new(in.Int8())
	case *int16:
		*p = in.Int16()
	case *uint16:
		*p = in.Uint16()
	case *int32:
		*p = in.Int32()
	case **int32:
		*p = new(in.Int32())
	case *int64:
		*p = in.Int64()
	case *float64:
		*p = in.Float64()
	case *UUID:
		*p = in.Uuid()
	case *string:
		*p = string(in.Span(in.length(1, false)))
	case **string:
		if n := in.length(1, true); n >= 0 {
			*p = new(string(in.Span(n)))
		}
	case *[]byte:
		*p = append([]byte(nil), in.Span(in.length(1, false))...)
	case *[]int32:
		*p = readAll(in, 4, f.null, in.Int32)
	case *[]UUID:
		*p = readAll(in, len(UUID{}), f.null, in.Uuid)
	case *[]string:
		*p = readAll(in, 1, f.null, func() string { return string(in.Span(in.length(1, false))) })
	default:
		f.readStructs(in, v, version)
	}
}

// readStructs reads a struct, or a slice of them. The slice grows with its elements, since they need more memory than
// their encoding.
func (f *field) readStructs(in *reader, v reflect.Value, version int16) {
	if v.Kind() == reflect.Struct {
		f.element.read(in, v, version)
		return
	}
	for i := range in.length(1, false) {
		if in.invalid || !in.Ok() {
			return
		}
		v.Grow(1)
		v.SetLen(i + 1)
		f.element.read(in, v.Index(i), version)
	}
}

// readAll reads an array whose elements have at least size bytes. An empty one is nil, unless nil is another value.
func readAll[T any](in *reader, size int, null bool, one func() T) []T {
	n := in.length(size, null)
	if n < 0 || n == 0 && !null {
		return nil
	}
	out := make([]T, n)
	for i := range out {
		out[i] = one()
	}
	return out
}

// length reads the length of a string or an array, -1 for null. It refuses lengths for which the rest is too short,
// before anything is allocated.
func (in *reader) length(size int, null bool) int {
	n := int64(in.Uvarint()) - 1
	if n*int64(size) > int64(len(in.Src)) || n < 0 && !null {
		in.invalid = true
		return 0
	}
	return int(n)
}
