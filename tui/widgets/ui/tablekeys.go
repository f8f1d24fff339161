package ui

import (
	"slices"
	"strings"
)

// sortNext sorts by the next column. After the last column, it restores the original order.
func (t *Table) sortNext() {
	t.sort++
	if t.sort >= len(t.Columns) {
		t.sort = -1
	}
	t.descending = t.sort >= 0 && t.Columns[t.sort].StartsDownwards()
	t.arrange()
}

func (t *Table) SortBy(column int, down bool) {
	t.sort, t.descending = column, down
	t.arrange()
}

// With adds the table's keys to those of its screen, whose own w stays.
func (t *Table) With(keys []Key) []Key {
	if !slices.ContainsFunc(keys, func(k Key) bool { return k.Has("w") }) {
		keys = append(keys, t.SaveKey())
	}
	keys = t.appendKeys(keys)
	if t.Marks {
		keys = append(keys, Key{Keys: "space", Does: "mark or unmark the row", Task: Navigating, Act: func() []Request { t.mark(); return nil }})
		keys = append(keys, MarkAllKey(t.MarkAll))
	}
	return keys
}

// appendSortKeys adds the orders by each column. They have no key: the command :sort finds them.
func (t *Table) appendSortKeys(keys []Key) []Key {
	for i, c := range t.Columns {
		if title := strings.TrimSpace(c.Title); title != "" {
			keys = append(keys, Key{Does: "sort by " + title, SortsBy: title, Task: Navigating, Act: func() []Request {
				t.sortColumn(i)
				t.step(-len(t.shown)) // the first rows are the answer
				return t.reportOrder()
			}})
		}
	}
	return keys
}

// MarkAllKey returns the key of every list with marks.
func MarkAllKey(markAll func()) Key {
	return Key{Keys: "ctrl+a", Does: "mark all rows that pass the filter, or unmark them", Task: Navigating, Act: func() []Request {
		markAll()
		return nil
	}}
}

func (t *Table) reportOrder() []Request {
	if t.OnSort == nil {
		return nil
	}
	return t.OnSort()
}

// sortColumn sorts by a column. If the rows are already sorted by it, it reverses the order.
func (t *Table) sortColumn(column int) {
	if t.sort == column {
		t.SortBy(column, !t.descending)
		return
	}
	t.SortBy(column, t.Columns[column].StartsDownwards())
}

// Keys returns the keys that move and sort.
func (t *Table) Keys() []Key { return t.appendKeys(nil) }

func (t *Table) appendKeys(keys []Key) []Key {
	const others = 16 // also those that callers add; each frame needs the list
	keys = slices.Grow(keys, len(t.Columns)+others)
	move := func(n func() int) func() []Request {
		return func() []Request { t.step(n()); return nil }
	}
	page := func() int { return max(t.page-1, 1) }
	return t.appendSortKeys(append(keys, []Key{
		{Keys: "j down", Does: "next row", Task: Navigating, Act: move(func() int { return 1 })},
		{Keys: "k up", Does: "previous row", Task: Navigating, Act: move(func() int { return -1 })},
		{Keys: "g home", Does: "first row", Task: Navigating, Act: move(func() int { return -len(t.shown) })},
		{Keys: "G end", Does: "last row", Task: Navigating, Act: move(func() int { return len(t.shown) })},
		{Keys: "ctrl+d", Does: "half a page down", Task: Navigating, Act: move(func() int { return max(page()/2, 1) })},
		{Keys: "ctrl+u", Does: "half a page up", Task: Navigating, Act: move(func() int { return -max(page()/2, 1) })},
		{Keys: "pgdown ctrl+f", Does: "a page down", Task: Navigating, Act: move(page)},
		{Keys: "pgup ctrl+b", Does: "a page up", Task: Navigating, Act: move(func() int { return -page() })},
		{
			Keys: "s", Does: "sort by the next column; :sort NAME picks one", Task: Navigating,
			Act: func() []Request { t.sortNext(); return t.reportOrder() },
		},
		{Keys: "S", Does: "reverse the order", Task: Navigating, Act: func() []Request {
			if t.sort < 0 {
				t.sort = 0
			}
			t.descending = !t.descending
			t.arrange()
			return nil
		}},
	}...))
}
