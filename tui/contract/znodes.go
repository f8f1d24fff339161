package contract

import "kdrill/admin/zookeeper/znodes"

// Browse reads the znodes that the screen shows. They arrive as [Znodes] whenever one changes, until [Unbrowse].
type Browse struct{ Spec znodes.Spec }

// Unbrowse stops [Browse].
type Unbrowse struct{}

// Znodes has the znodes that the screen shows.
type Znodes struct {
	View *znodes.View // nil after an error
	Err  error        // why znodes cannot be read
}
