// Package persistent contains a map whose versions share what they have in common.
//
// A changed [Map] is a new one, and the old one stays as it is. So a version is kept without a copy, and [Diff] finds
// the differences of two versions without looking at what they share. A map is a treap: a search tree by key, and a heap
// by the hash of the key. Equal keys therefore always form the same tree, whatever the order of the changes.
//
// All functions are safe for concurrent use, except those that get the same [Edit].
package persistent

import (
	"hash/maphash"
	"iter"
)

// Map is an ordered map. Its zero value must get an order first, see [New].
type Map[K, V comparable] struct {
	compare func(K, K) int
	root    *node[K, V]
	size    int
}

type node[K, V comparable] struct {
	key         K
	value       V
	heat        uint64 // at least that of both children
	left, right *node[K, V]
	edit        *Edit
}

// Edit is one change that consists of many. Nodes that it created are modified in place, since no other map has them
// yet. Drop it when its last map is published. A nil Edit copies always.
type Edit struct{ _ byte }

var seed = maphash.MakeSeed()

// New returns an empty map.
func New[K, V comparable](compare func(K, K) int) Map[K, V] { return Map[K, V]{compare: compare} }

// Len returns the number of keys.
func (m Map[K, V]) Len() int { return m.size }

// Get returns the value of a key, or the zero value.
func (m Map[K, V]) Get(key K) V {
	v, _ := m.Find(key)
	return v
}

// Find returns the value of a key, if it exists.
func (m Map[K, V]) Find(key K) (value V, ok bool) {
	for n := m.root; n != nil; {
		switch c := m.compare(key, n.key); {
		case c < 0:
			n = n.left
		case c > 0:
			n = n.right
		default:
			return n.value, true
		}
	}
	return value, false
}

// All yields the keys in their order.
func (m Map[K, V]) All() iter.Seq2[K, V] {
	return func(yield func(K, V) bool) { m.root.all(yield) }
}

func (n *node[K, V]) all(yield func(K, V) bool) bool {
	return n == nil || n.left.all(yield) && yield(n.key, n.value) && n.right.all(yield)
}

// From yields the keys that are not before a key, in their order.
func (m Map[K, V]) From(key K) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) { m.from(m.root, key, yield) }
}

func (m Map[K, V]) from(n *node[K, V], key K, yield func(K, V) bool) bool {
	if n == nil {
		return true
	}
	if m.compare(n.key, key) < 0 {
		return m.from(n.right, key, yield)
	}
	return m.from(n.left, key, yield) && yield(n.key, n.value) && n.right.all(yield)
}

// Set returns the map with a value.
func (m Map[K, V]) Set(e *Edit, key K, value V) Map[K, V] {
	fresh := &node[K, V]{key: key, value: value, heat: maphash.Comparable(seed, key), edit: e}
	if _, ok := m.Find(key); !ok {
		m.size++
	}
	m.root = m.set(e, m.root, fresh)
	return m
}

func (m Map[K, V]) set(e *Edit, n, fresh *node[K, V]) *node[K, V] {
	if n == nil {
		return fresh
	}
	c := m.compare(fresh.key, n.key)
	switch {
	case c == 0:
		n = n.own(e)
		n.value = fresh.value
	case fresh.heat > n.heat: // the key is nowhere below, since it would be as hot there
		fresh.left, fresh.right, _ = m.split(e, n, fresh.key)
		return fresh
	case c < 0:
		n = n.own(e)
		n.left = m.set(e, n.left, fresh)
	default:
		n = n.own(e)
		n.right = m.set(e, n.right, fresh)
	}
	return n
}

// own returns a node that e may modify.
func (n *node[K, V]) own(e *Edit) *node[K, V] {
	if e != nil && n.edit == e {
		return n
	}
	c := *n
	c.edit = e
	return &c
}

// split returns the trees of the keys before and after a key, and the node with the key.
func (m Map[K, V]) split(e *Edit, n *node[K, V], key K) (before, after, at *node[K, V]) {
	if n == nil {
		return nil, nil, nil
	}
	switch c := m.compare(key, n.key); {
	case c < 0:
		n = n.own(e)
		before, n.left, at = m.split(e, n.left, key)
		return before, n, at
	case c > 0:
		n = n.own(e)
		n.right, after, at = m.split(e, n.right, key)
		return n, after, at
	}
	return n.left, n.right, n
}

// Delete returns the map without a key.
func (m Map[K, V]) Delete(e *Edit, key K) Map[K, V] {
	if _, ok := m.Find(key); ok {
		m.size--
		m.root = m.remove(e, m.root, key)
	}
	return m
}

func (m Map[K, V]) remove(e *Edit, n *node[K, V], key K) *node[K, V] {
	c := m.compare(key, n.key)
	if c == 0 {
		return join(e, n.left, n.right)
	}
	n = n.own(e)
	if c < 0 {
		n.left = m.remove(e, n.left, key)
	} else {
		n.right = m.remove(e, n.right, key)
	}
	return n
}

// join merges two trees. All keys of the first are before those of the second.
func join[K, V comparable](e *Edit, a, b *node[K, V]) *node[K, V] {
	switch {
	case a == nil:
		return b
	case b == nil:
		return a
	case a.heat > b.heat:
		a = a.own(e)
		a.right = join(e, a.right, b)
		return a
	}
	b = b.own(e)
	b.left = join(e, a, b.left)
	return b
}

// Change is a key whose value differs between two maps.
type Change[K, V comparable] struct {
	Key             K
	Old, New        V
	Existed, Exists bool
}

// Diff yields the keys whose values differ between two maps, in their order. Values are compared with ==, so that those
// of a pointer type differ if they were replaced.
func Diff[K, V comparable](from, to Map[K, V]) iter.Seq[Change[K, V]] {
	m := from
	if m.compare == nil {
		m = to
	}
	return func(yield func(Change[K, V]) bool) { m.diff(from.root, to.root, yield) }
}

func (m Map[K, V]) diff(from, to *node[K, V], yield func(Change[K, V]) bool) bool {
	switch {
	case from == to:
		return true
	case to == nil:
		return from.all(func(k K, v V) bool { return yield(Change[K, V]{Key: k, Old: v, Existed: true}) })
	case from == nil:
		return to.all(func(k K, v V) bool { return yield(Change[K, V]{Key: k, New: v, Exists: true}) })
	}
	// Both are split at the hotter key. Usually that is the root of both, and nothing is copied.
	top := to
	if from.heat > to.heat {
		top = from
	}
	fromLeft, fromRight, was := m.split(nil, from, top.key)
	toLeft, toRight, is := m.split(nil, to, top.key)
	if !m.diff(fromLeft, toLeft, yield) {
		return false
	}
	c := Change[K, V]{Key: top.key, Existed: was != nil, Exists: is != nil}
	if was != nil {
		c.Old = was.value
	}
	if is != nil {
		c.New = is.value
	}
	if (c.Existed != c.Exists || c.Old != c.New) && !yield(c) {
		return false
	}
	return m.diff(fromRight, toRight, yield)
}
