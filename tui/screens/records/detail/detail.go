// Package detail shows one record of a tail: its key, its value, its headers and its position.
//
// The screen passes the selected record with each frame. A page lays it out in lines, and [Detail] caches them.
//
// Everything runs on the root model's goroutine.
package detail

import (
	"slices"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// Detail shows the selected record: in the preview, or open on the whole screen.
type Detail struct {
	open *openRecord // nil while none is open

	// These choices of the user also apply to the next record that is opened.
	isRaw, isUnfolded bool

	cached layout
}

// openRecord is the state of an open record.
type openRecord struct {
	scroll int // its first line
}

// Subject is what a frame shows.
type Subject struct {
	Record     *records.Record
	Filter     filter.List // its matches are marked
	FilterText string
	Groups     []ui.Line // the groups that have read the record, or have not
}

const columnGap = entry.ColumnGap

// layout caches the lines of an open record, because a screen is drawn many times a second.
type layout struct {
	of     layoutKey
	lines  []ui.Line
	folded int     // objects and arrays
	hidden int     // lines without room
	note   ui.Line // the size and the kind of a previewed value
}

type layoutKey struct {
	record        entry.ID
	raw, open     bool
	unfolded      bool
	width, height int
	filter        string
}

// IsOpen reports whether the selected record is open.
func (d *Detail) IsOpen() bool { return d.open != nil }

// Open opens the selected record at its first line.
func (d *Detail) Open() { d.open = &openRecord{} }

// Close returns to the preview.
func (d *Detail) Close() { d.open = nil }

// ScrollToTop shows the first line, because another record was selected.
func (d *Detail) ScrollToTop() {
	if d.open != nil {
		d.open.scroll = 0
	}
}

// Scroll moves the open record by lines.
func (d *Detail) Scroll(by int) {
	// G scrolls far beyond the end. Without this limit, k would have no visible effect afterwards.
	if d.cached.of.open {
		d.open.scroll = min(d.open.scroll, d.cached.hidden)
	}
	d.open.scroll = max(d.open.scroll+by, 0)
}

// Keys returns the keys that show the open record in another way.
func (d *Detail) Keys() []ui.Key {
	return []ui.Key{
		{Keys: "enter", Does: "unfold or fold objects and arrays", Label: "unfold or fold", Act: func() []ui.Request {
			d.isUnfolded = !d.isUnfolded
			return nil
		}},
		{Keys: "V", Does: "raw bytes or text", Hint: "bytes", Act: func() []ui.Request {
			d.isRaw = !d.isRaw
			return nil
		}},
	}
}

// Forget drops the cached lines, because the records are read again.
func (d *Detail) Forget() { d.cached = layout{} }

// ForgetRecord drops the cached lines if they are from a record that has changed.
func (d *Detail) ForgetRecord(id entry.ID) {
	if d.cached.of.record == id {
		d.Forget()
	}
}

func (d *Detail) lines(f contract.Frame, subject Subject, height int) []ui.Line {
	isOpen := d.IsOpen()
	p := page{record: subject.Record, raw: d.isRaw && isOpen, unfolded: d.isUnfolded && isOpen, width: f.Width - ui.Margin}
	p.filters = subject.Filter
	of := layoutKey{entry.IDOf(p.record), p.raw, isOpen, p.unfolded, p.width, height, subject.FilterText}
	switch {
	case d.cached.lines != nil && d.cached.of == of:
	case isOpen:
		d.cached = p.whole(f.Data, height)
	default:
		d.cached = p.preview(height)
	}
	d.cached.of = of
	return d.cached.lines
}

// DrawOpen draws the open record into a pane.
func (d *Detail) DrawOpen(f contract.Frame, pane ui.Pane, subject Subject) string {
	const roomForGroups = 4 // further ones scroll, so that the value need not fold for them
	lines := d.lines(f, subject, f.Area().Inside().Height-roomForGroups)
	if len(subject.Groups) > 0 {
		lines = slices.Concat(lines, []ui.Line{nil}, subject.Groups)
	}

	beyond := max(len(lines)-f.Area().Inside().Height, 0)
	d.cached.hidden = beyond
	if d.open.scroll < beyond {
		pane.Footer = ui.Hint("j", human.More(beyond-d.open.scroll, "line"))
	}
	if d.cached.folded > 0 {
		pane.Footer = append(ui.Hint("enter", "unfolds").Gap(min(len(pane.Footer), 1)*columnGap), pane.Footer...)
	}
	return pane.Lines(f.Area(), lines[min(d.open.scroll, beyond):]...)
}

// DrawPreview draws as much of a record as fits into a pane. A pane without a note gets the size and the kind of the value.
func (d *Detail) DrawPreview(f contract.Frame, pane ui.Pane, subject Subject) string {
	groups, height := subject.Groups, f.Area().Inside().Height
	if len(groups) > 0 && height > 12 {
		groups = slices.Insert(groups, 0, nil)
	}
	lines := slices.Concat(d.lines(f, subject, max(height-len(groups), 1)), groups)

	if pane.Note == nil {
		pane.Note = d.cached.note
	}
	if more := d.cached.hidden; more > 0 {
		pane.Footer = ui.Hint("enter", human.More(more, "line"))
	} else if d.cached.folded > 0 {
		pane.Footer = ui.Hint("enter", "shows more")
	}
	return pane.Lines(f.Area(), lines...)
}
