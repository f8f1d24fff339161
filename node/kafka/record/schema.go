package record

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kbin"
)

// schema is the layout of a struct. It comes from the tags of the struct's fields:
//
//	`kafka:"since=2"`  the field exists since version 2
//	`kafka:"tag=0"`    a tagged field, which is left out if it is zero or empty
//	`kafka:"null"`     nil is another value than empty
type schema struct {
	of     reflect.Type
	newest int16
	plain  []field
	tagged []field // by tag, the order of their encoding
}

type field struct {
	index   int
	since   int16
	tag     uint32
	null    bool
	element *schema // of a struct, or of the structs in a slice
}

// schemas returns the schemas of records by their type. They are created on first use.
func schemas[R any](kind func(R) int16, all ...R) func() map[int16]*schema {
	return sync.OnceValue(func() map[int16]*schema {
		out := make(map[int16]*schema, len(all))
		for _, r := range all {
			out[kind(r)] = newSchema(reflect.TypeOf(r).Elem())
		}
		return out
	})
}

func newSchema(t reflect.Type) *schema {
	s := &schema{of: t}
	for i := range t.NumField() {
		f, tagged := field{index: i}, false
		for option := range strings.SplitSeq(t.Field(i).Tag.Get("kafka"), ",") {
			name, value, _ := strings.Cut(option, "=")
			number, _ := strconv.Atoi(value)
			switch name {
			case "since":
				f.since = int16(number)
			case "tag":
				f.tag, tagged = uint32(number), true
			case "null":
				f.null = true
			}
		}
		s.newest = max(s.newest, f.since)
		if element := elementOf(t.Field(i).Type); element != nil {
			f.element = newSchema(element)
			s.newest = max(s.newest, f.element.newest)
		}
		if tagged {
			s.tagged = append(s.tagged, f)
		} else {
			s.plain = append(s.plain, f)
		}
	}
	slices.SortFunc(s.tagged, func(a, b field) int { return cmp.Compare(a.tag, b.tag) })
	return s
}

// elementOf returns the struct type of a field with structs, or nil.
func elementOf(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() == reflect.Struct {
		return t
	}
	return nil
}

// append appends the fields of a struct.
func (s *schema) append(dst []byte, v reflect.Value, version int16) []byte {
	for i := range s.plain {
		if f := &s.plain[i]; f.since <= version {
			dst = f.append(dst, v.Field(f.index), version)
		}
	}
	tags := uint32(0)
	for i := range s.tagged {
		if s.tagged[i].present(v, version) {
			tags++
		}
	}
	dst = kbin.AppendUvarint(dst, tags)
	if tags == 0 {
		return dst
	}
	for i := range s.tagged {
		if f := &s.tagged[i]; f.present(v, version) {
			value := f.append(nil, v.Field(f.index), version)
			dst = kbin.AppendUvarint(dst, f.tag)
			dst = kbin.AppendUvarint(dst, uint32(len(value)))
			dst = append(dst, value...)
		}
	}
	return dst
}

// present reports whether a tagged field is written.
func (f *field) present(v reflect.Value, version int16) bool {
	v = v.Field(f.index)
	return f.since <= version && !v.IsZero() && (f.null || v.Kind() != reflect.Slice || v.Len() > 0)
}

// decode creates a struct from its encoded fields. It returns a pointer.
func (s *schema) decode(b []byte, version int16) (any, error) {
	if version < 0 || version > s.newest {
		return nil, fmt.Errorf("%s record of version %d; this release reads versions up to %d", s.of.Name(), version, s.newest)
	}
	in, v := reader{Reader: kbin.Reader{Src: b}}, reflect.New(s.of)
	s.read(&in, v.Elem(), version)
	switch {
	case in.invalid || !in.Ok():
		return nil, fmt.Errorf("malformed %s record of %d bytes", s.of.Name(), len(b))
	case len(in.Src) > 0:
		return nil, fmt.Errorf("%s record with %d more bytes than its fields", s.of.Name(), len(in.Src))
	}
	return v.Interface(), nil
}

// read reads the fields of a struct. Unknown tagged fields are skipped.
func (s *schema) read(in *reader, v reflect.Value, version int16) {
	for i := range s.plain {
		if f := &s.plain[i]; f.since <= version {
			f.read(in, v.Field(f.index), version)
		}
	}
	for n := in.Uvarint(); n > 0 && in.Ok(); n-- {
		tag, size := in.Uvarint(), in.Uvarint()
		value := in.Span(int(size))
		for i := range s.tagged {
			if f := &s.tagged[i]; f.tag == tag && f.since <= version {
				one := reader{Reader: kbin.Reader{Src: value}}
				f.read(&one, v.Field(f.index), version)
				in.invalid = in.invalid || one.invalid || !one.Ok() || len(one.Src) > 0
			}
		}
	}
}
