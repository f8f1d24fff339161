// Package panes arranges a screen: a [List] with the [Detail] of its selection, and the facts, events and charts on a [Sheet].
//
// Like the screens, it runs on the root model's goroutine, and draws only from a [parts.Frame].
package panes
