// Package verbs has the keys that several screens offer, such as those for faults, with their menus and questions.
//
// They return requests and change nothing. Like the screens, they run on the root model's goroutine.
package verbs
