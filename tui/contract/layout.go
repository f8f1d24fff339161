package contract

import (
	"kdrill/admin/contexts"
	"kdrill/tui/widgets/ui"
)

// Layout is how the user has arranged a screen. The console restores it the next time.
type Layout = contexts.Layout

// Arranged is a screen with its own layout.
type Arranged interface {
	Layout() Layout
	// Arrange restores a layout before the screen is opened for the first time.
	Arrange(Layout)
}

// Tabular is a screen whose layout is the order of its tables.
type Tabular interface {
	Tables() []*ui.Table
}

// LayoutOf returns the layout of a screen, and false for a screen without one.
func LayoutOf(s Screen) (l Layout, ok bool) {
	switch s := s.(type) {
	case Arranged:
		return s.Layout(), true
	case Tabular:
		for _, t := range s.Tables() {
			l.Sort = append(l.Sort, t.Order())
		}
		return l, true
	}
	return l, false
}

// Arrange restores the layout of a new screen.
func Arrange(s Screen, l Layout) {
	switch s := s.(type) {
	case Arranged:
		s.Arrange(l)
	case Tabular:
		for i, t := range s.Tables() {
			if i < len(l.Sort) {
				t.SortAs(l.Sort[i])
			}
		}
	}
}
