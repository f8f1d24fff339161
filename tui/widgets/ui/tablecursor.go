package ui

import "slices"

// Move moves the cursor by n rows.
func (t *Table) Move(n int) {
	if len(t.shown) == 0 {
		t.at = 0
		return
	}
	t.at = max(0, min(t.at+n, len(t.shown)-1))
	t.cursor = t.rows[t.shown[t.at]].ID
}

// Select moves the cursor to a row, if it is visible.
func (t *Table) Select(id string) {
	if i := slices.IndexFunc(t.shown, func(i int) bool { return t.rows[i].ID == id }); i >= 0 {
		t.at, t.cursor, t.moved, t.expected = i, id, true, ""
	}
}

// Expect moves the cursor to a row as soon as it exists, unless the user moves the cursor before.
func (t *Table) Expect(id string) {
	t.expected = id
	t.Select(id)
}

// WasMoved reports whether the user has chosen a row.
func (t *Table) WasMoved() bool { return t.moved }

// Position returns the place of the cursor among the visible rows.
func (t *Table) Position() int { return t.at }

// Selection returns the ID of the selected row, empty if there is none.
func (t *Table) Selection() string {
	if len(t.shown) == 0 {
		return ""
	}
	return t.rows[t.shown[t.at]].ID
}

// SelectedRow returns the row under the cursor.
func (t *Table) SelectedRow() (_ Row, exists bool) {
	if len(t.shown) == 0 {
		return Row{}, false
	}
	return t.rows[t.shown[t.at]], true
}

// rearrange orders new rows. In a ranked table, the selected row keeps its place, unless rows have just come or gone. New
// rows often pass through other ranks, and a pin would keep that order.
func (t *Table) rearrange() {
	id, at, count := t.cursor, t.at, len(t.shown)
	pins := t.Ranked && t.mayPin && t.sort < 0 && t.expected == ""
	t.arrange()
	if t.mayPin && len(t.shown) > count {
		t.pinsFrom = t.set.Add(rememberFor)
	}
	t.mayPin = true
	if !pins || len(t.shown) != count || t.set.Before(t.pinsFrom) {
		return
	}
	rank := slices.IndexFunc(t.shown, func(i int) bool { return t.rows[i].ID == id })
	if rank < 0 || rank == at {
		return
	}
	row := t.shown[rank]
	t.shown = slices.Insert(slices.Delete(t.shown, rank, rank+1), at, row)
	t.at, t.cursor, t.isPinned = at, id, true
}

// step moves the cursor for a key. The row that it leaves then takes its rank.
func (t *Table) step(n int) {
	t.moved, t.expected = true, ""
	if toEnd := max(n, -n) >= len(t.shown); toEnd && t.isPinned {
		t.arrange()
	}
	t.Move(n)
	if t.isPinned {
		t.arrange()
	}
}

// Unpin lets the selected row of a ranked table take its rank, now and with the next rows. It is for a screen that the user leaves.
func (t *Table) Unpin() {
	t.arrange()
	t.mayPin = false
}
