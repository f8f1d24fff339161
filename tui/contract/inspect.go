package contract

import "kdrill/admin/inspect"

// Inspect reads a list; the answer is [Inspected].
type Inspect struct {
	Name string // of the screen that asks, for the answer
	Page inspect.Page
}

// Inspected is a list, or the reason why it cannot be read.
type Inspected struct {
	Name string
	List *inspect.List
	Err  error
}
