package delta

import (
	"math"
	"reflect"
	"time"
)

// number is any value that can be written as an integer. Its column has the differences.
type number struct {
	column int
	to     func(reflect.Value) int64
	from   func(reflect.Value, int64)
}

func (f number) same(before, now reflect.Value) bool { return f.to(before) == f.to(now) }

func (f number) write(w *writer, before, now reflect.Value) { w.int(f.column, f.to(now)-f.to(before)) }

func (f number) read(r *reader, v reflect.Value) {
	if n := r.int(f.column); n != 0 {
		f.from(v, f.to(v)+n)
	}
}

func boolToInt(v reflect.Value) int64 {
	if v.Bool() {
		return 1
	}
	return 0
}

func boolFromInt(v reflect.Value, n int64) { v.SetBool(n != 0) }

// dropped is how many bits of a floating-point number are left out. The rest is in the order of the numbers, so similar numbers have small differences.
const dropped = 44

func floatToInt(v reflect.Value) int64 {
	return int64(math.Float64bits(v.Float())+1<<(dropped-1)) >> dropped
}

func floatFromInt(v reflect.Value, n int64) { v.SetFloat(math.Float64frombits(uint64(n) << dropped)) }

// timeToInt returns 0 for the zero time, and otherwise milliseconds since 1970.
func timeToInt(v reflect.Value) int64 {
	at := v.Addr().Interface().(*time.Time)
	if at.IsZero() {
		return 0
	}
	return at.UnixMilli()
}

func timeFromInt(v reflect.Value, n int64) {
	at := time.Time{}
	if n != 0 {
		at = time.UnixMilli(n)
	}
	*v.Addr().Interface().(*time.Time) = at
}

// text is a string or a slice of bytes. Its column has 0, or the length plus 1 and the bytes.
type text struct{ column int }

func textOf(v reflect.Value) string {
	if v.Kind() == reflect.String {
		return v.String()
	}
	return string(v.Bytes())
}

func (f text) same(before, now reflect.Value) bool { return textOf(before) == textOf(now) }

func (f text) write(w *writer, before, now reflect.Value) {
	if f.same(before, now) {
		w.int(f.column, 0)
		return
	}
	value := textOf(now)
	w.int(f.column, int64(len(value))+1)
	w.columns[f.column] = append(w.columns[f.column], value...)
}

func (f text) read(r *reader, v reflect.Value) {
	n := r.int(f.column)
	if n == 0 {
		return
	}
	if n < 0 || n > math.MaxInt32 {
		r.fail("a text is wrong")
		return
	}
	value := r.take(f.column, int(n-1))
	if v.Kind() == reflect.String {
		v.SetString(string(value))
	} else {
		v.SetBytes(append([]byte(nil), value...))
	}
}

// member is a field of a struct.
type member struct {
	at int
	field
}

// structure writes its fields and has no column itself.
type structure []member

func (s structure) same(before, now reflect.Value) bool {
	for _, m := range s {
		if !m.same(before.Field(m.at), now.Field(m.at)) {
			return false
		}
	}
	return true
}

func (s structure) write(w *writer, before, now reflect.Value) {
	for _, m := range s {
		m.write(w, before.Field(m.at), now.Field(m.at))
	}
}

func (s structure) read(r *reader, v reflect.Value) {
	for _, m := range s {
		m.read(r, v.Field(m.at))
	}
}

// optional is a pointer. Its column has 1 where there is a value.
type optional struct {
	column int
	of     field
	elem   reflect.Type
}

func (f optional) same(before, now reflect.Value) bool {
	if before.IsNil() || now.IsNil() || before.Pointer() == now.Pointer() {
		return before.IsNil() == now.IsNil()
	}
	return f.of.same(before.Elem(), now.Elem())
}

func (f optional) write(w *writer, before, now reflect.Value) {
	if now.IsNil() {
		w.int(f.column, 0)
		return
	}
	w.int(f.column, 1)
	was := reflect.New(f.elem)
	if !before.IsNil() {
		was = before
	}
	f.of.write(w, was.Elem(), now.Elem())
}

func (f optional) read(r *reader, v reflect.Value) {
	if r.int(f.column) == 0 {
		v.SetZero()
		return
	}
	if v.IsNil() {
		if !r.create(1, f.elem.Size()) {
			return
		}
		v.Set(reflect.New(f.elem))
	}
	f.of.read(r, v.Elem())
}
