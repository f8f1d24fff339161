package ui

import (
	"strings"
)

// sortNext sorts by the next column. After the last column, it restores the original order.
func (t *Table) sortNext() {
	t.sort++
	if t.sort >= len(t.Columns) {
		t.sort = -1
	}
	t.descending = t.sort >= 0 && t.Columns[t.sort].Right // for numbers, the greatest come first
	t.arrange()
}

func (t *Table) SortBy(column int, down bool) {
	t.sort, t.descending = column, down
	t.arrange()
}

// With adds the table's keys to those of its screen. A free capital letter sorts by the column whose title begins with it.
func (t *Table) With(keys []Key) []Key {
	keys = append(keys, t.Keys()...)
	if t.Marks {
		keys = append(keys, Key{Keys: "space", Does: "mark or unmark the row", Task: Navigating, Act: func() []Request { t.mark(); return nil }})
	}
	return append(keys, t.sortKeys(keys)...)
}

// neverSorts has the letters that have the same meaning on several screens.
const neverSorts = "CFGS"

// sortKeys returns a key for each column whose first letter is free.
func (t *Table) sortKeys(taken []Key) []Key {
	letters := map[string]int{}
	free := func(letter string) bool {
		_, given := letters[letter]
		_, bound := Find(taken, letter)
		isReserved := MayChange(letter) || strings.Contains(neverSorts, letter)
		return !given && !bound && !isReserved
	}
	var keys []Key
	give := func(column int, letter string) {
		letters[letter] = column
		keys = append(keys, Key{Keys: letter, Does: "sort by " + t.Columns[column].Title, Task: Navigating, Act: func() []Request {
			t.sortColumn(column)
			return nil
		}})
	}
	for i, c := range t.Columns {
		if first := strings.ToUpper(c.Title[:min(1, len(c.Title))]); first >= "A" && first <= "Z" && free(first) {
			give(i, first)
		}
	}
	return keys
}

// sortColumn sorts by a column. If the rows are already sorted by it, it reverses the order.
func (t *Table) sortColumn(column int) {
	if t.sort == column {
		t.SortBy(column, !t.descending)
		return
	}
	t.SortBy(column, t.Columns[column].Right)
}

// Keys returns the keys that move and sort.
func (t *Table) Keys() []Key {
	move := func(n func() int) func() []Request {
		return func() []Request { t.moved, t.expected = true, ""; t.Move(n()); return nil }
	}
	page := func() int { return max(t.page-1, 1) }
	return []Key{
		{Keys: "j down", Does: "next row", Task: Navigating, Act: move(func() int { return 1 })},
		{Keys: "k up", Does: "previous row", Task: Navigating, Act: move(func() int { return -1 })},
		{Keys: "g home", Does: "first row", Task: Navigating, Act: move(func() int { return -len(t.shown) })},
		{Keys: "G end", Does: "last row", Task: Navigating, Act: move(func() int { return len(t.shown) })},
		{Keys: "ctrl+d", Does: "half a page down", Task: Navigating, Act: move(func() int { return max(page()/2, 1) })},
		{Keys: "ctrl+u", Does: "half a page up", Task: Navigating, Act: move(func() int { return -max(page()/2, 1) })},
		{Keys: "pgdown ctrl+f", Does: "a page down", Task: Navigating, Act: move(page)},
		{Keys: "pgup ctrl+b", Does: "a page up", Task: Navigating, Act: move(func() int { return -page() })},
		{
			Keys: "s", Was: t.formerSortKeys(), Does: "sort by the next column", Task: Navigating,
			Act: func() []Request { t.sortNext(); return nil },
		},
		{Keys: "S", Does: "reverse the order", Task: Navigating, Act: func() []Request {
			if t.sort < 0 {
				t.sort = 0
			}
			t.descending = !t.descending
			t.arrange()
			return nil
		}},
	}
}

// formerSortKeys returns the letters that sorted this table before they were reserved for changes.
func (t *Table) formerSortKeys() (letters string) {
	for _, c := range t.Columns {
		if strings.IndexAny(c.Title, "mnw") == 0 {
			letters += strings.ToUpper(c.Title[:1]) + " "
		}
	}
	return letters
}
