// Package eventtest lets tests vary an event.
package eventtest

import "kdrill/admin"

// Edit changes the detail of an event. A detail of another type is replaced.
func Edit[T admin.Detail](e *admin.Event, change func(*T)) {
	d, _ := e.Detail.(T)
	change(&d)
	e.Detail = d
}
