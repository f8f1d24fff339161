package feed

import (
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// hold keeps new data away from the screens. They show a frozen display, a recorded moment, or a step of a fault.
type hold struct {
	newest contract.Data
	znodes *contract.Znodes // the newest that have arrived during the hold, or nil
	moment moment           // nil for a frozen display, whose time still passes
}

// moment is an earlier time that the screens show: a [*recorded] or a [*study]. Nothing can be changed there.
type moment interface {
	// line describes the moment in the status line.
	line(f *Feed, width int) ui.Line
}

const notNow = "this is the past: esc returns to the present"

// Newest returns the data that new values belong to.
func (f *Feed) Newest() *contract.Data {
	if f.hold != nil {
		return &f.hold.newest
	}
	return &f.data
}

// IsHeld reports whether the screens show a frozen display or an earlier moment.
func (f *Feed) IsHeld() bool { return f.hold != nil }

// IsEarlier reports whether the screens show an earlier moment.
func (f *Feed) IsEarlier() bool { return f.moment() != nil }

// IsRecorded reports whether that moment comes from the recording.
func (f *Feed) IsRecorded() bool { return f.recorded() != nil }

// IsStep reports whether that moment is a step of a fault.
func (f *Feed) IsStep() bool { return f.study() != nil }

// EarlierLine describes that moment for the status line.
func (f *Feed) EarlierLine(width int) ui.Line { return f.moment().line(f, width) }

// HoldsBack keeps znodes until the end of a hold, and reports whether there is one.
func (f *Feed) HoldsBack(znodes contract.Znodes) bool {
	if f.hold != nil {
		f.hold.znodes = &znodes
	}
	return f.hold != nil
}

// moment returns the earlier time that the screens show, or nil.
func (f *Feed) moment() moment {
	if f.hold == nil {
		return nil
	}
	return f.hold.moment
}

// recorded returns the shown moment of the recording, or nil.
func (f *Feed) recorded() *recorded {
	r, _ := f.moment().(*recorded)
	return r
}

// study returns the fault that the user steps through, or nil.
func (f *Feed) study() *study {
	s, _ := f.moment().(*study)
	return s
}

// holdAt begins a hold, or changes its moment. A nil moment freezes the display.
func (f *Feed) holdAt(m moment) {
	if f.hold == nil {
		f.hold = &hold{newest: f.data}
	}
	f.hold.moment = m
}

// Release ends the hold. It returns the znodes that have arrived meanwhile, nil for none.
func (f *Feed) Release() *contract.Znodes {
	ended := f.hold
	ended.newest.Now = f.now
	ended.newest.Page = f.data.Page
	ended.newest.Columns = f.data.Columns
	f.data = ended.newest
	f.hold = nil
	return ended.znodes
}

// Change applies a change of the console's own state to the shown data, and to the data that waits.
func (f *Feed) Change(apply func(*contract.Data)) {
	apply(&f.data)
	if f.hold != nil {
		apply(&f.hold.newest)
	}
}
