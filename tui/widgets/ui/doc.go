// Package ui has the console's widgets: lines of styled text, table, form, input, menu, pager and lanes. They know nothing of clusters.
//
// A widget is a struct. A screen owns it, sends it keys, and lets it draw itself in an [Area]. A key returns a [Request] for the root model.
//
// Everything here runs on the root model's goroutine, and neither blocks nor reads a clock.
package ui
