package delta

import "reflect"

// rows is a slice of structs. Its column has the length, and then the origin of each element: an element of the list before, or none.
type rows struct {
	column     int
	of         structure
	id         structure // the fields that identify an element; without any, its index does
	elem, list reflect.Type
	pointers   bool
}

// The origin of an element. Greater numbers also say how many elements of the list before were removed in front of it.
const (
	keeps   = 0 // the next element of the list before
	changes = 1 // the same with changes
	created = 2
	skips   = 3
)

// mostSkipped is how many removed elements are recognised between two others.
const mostSkipped = 100

func (f rows) at(list reflect.Value, i int) reflect.Value {
	if f.pointers {
		return list.Index(i).Elem()
	}
	return list.Index(i)
}

// sameElement reports whether an element is unchanged. Snapshots share unchanged topics, so their pointers are often equal.
func (f rows) sameElement(before, now reflect.Value) bool {
	return before.Addr().Pointer() == now.Addr().Pointer() || f.of.same(before, now)
}

func (f rows) same(before, now reflect.Value) bool {
	if before.Len() != now.Len() || before.IsNil() != now.IsNil() {
		return false
	}
	for i := range now.Len() {
		if !f.sameElement(f.at(before, i), f.at(now, i)) {
			return false
		}
	}
	return true
}

// origin returns the index of an element in the list before, at or after next. It returns -1 for a new element.
func (f rows) origin(before, element reflect.Value, next int) int {
	for i := next; i < min(before.Len(), next+mostSkipped); i++ {
		if f.id.same(f.at(before, i), element) {
			return i
		}
	}
	return -1
}

func (f rows) write(w *writer, before, now reflect.Value) {
	if now.IsNil() {
		w.int(f.column, none)
		return
	}
	w.int(f.column, counted+int64(now.Len()))
	next := 0
	for i := range now.Len() {
		element := f.at(now, i)
		from := f.origin(before, element, next)
		if from < 0 {
			w.int(f.column, created)
			f.of.write(w, reflect.New(f.elem).Elem(), element)
			continue
		}
		was := f.at(before, from)
		change := int64(keeps)
		if !f.sameElement(was, element) {
			change = changes
		}
		if removed := int64(from - next); removed > 0 {
			w.int(f.column, skips+2*(removed-1)+change)
		} else {
			w.int(f.column, change)
		}
		if change == changes {
			f.of.write(w, was, element)
		}
		next = from + 1
	}
}

func (f rows) read(r *reader, v reflect.Value) {
	n, ok := r.length(f.column, v)
	if !ok || !r.create(max(0, n-v.Len()), f.elem.Size()) {
		return
	}
	before, next := v.Slice(0, v.Len()), 0
	now := before
	fresh := n != v.Len() || v.IsNil() // otherwise elements change in place, as long as each keeps its place
	if fresh {
		now = reflect.MakeSlice(f.list, n, n)
	}
	for i := 0; i < n && r.err == nil; i++ {
		op := r.int(f.column)
		if op > changes && !fresh {
			now, fresh = reflect.MakeSlice(f.list, n, n), true
			reflect.Copy(now, before.Slice(0, i))
		}
		if op == created && r.err == nil {
			element := now.Index(i)
			if f.pointers {
				element.Set(reflect.New(f.elem))
			}
			f.of.read(r, f.at(now, i))
			continue
		}
		change := op
		if op >= skips {
			next, change = next+int(min((op-skips)/2, mostSkipped))+1, (op-skips)%2
		}
		if r.err != nil || op < 0 || next >= before.Len() {
			r.fail("an element has no origin")
			return
		}
		if fresh {
			now.Index(i).Set(before.Index(next))
		}
		if change == changes {
			f.of.read(r, f.at(now, i))
		}
		next++
	}
	v.Set(now)
}
