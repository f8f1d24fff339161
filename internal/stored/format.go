// Package stored reads and writes the files that outlive a release of kdrill.
//
// Each file has the number of its format. A release writes [Format], and refuses higher numbers. For lower ones, it applies the
// migrations of the file's type while it loads the file, so no other code knows of earlier releases. They are in the file migrate.go of
// the type's package.
//
// In YAML, which users edit, comments and unknown keys survive a rewrite.
//
// The package holds pure functions.
package stored

import "fmt"

// Format is the format of all files that this release writes. The first change of a stored file after a release raises it. A file
// without a number has format 1.
const Format = 14

const formatKey = "format"

// Migration gives a value that was stored before a format the form of that format.
//
// Up to format 11, kdrill wrote the lowest number that could hold the content. A migration to one of these formats, or to 12, must
// therefore leave a value unchanged that already has the new form.
type Migration[T any] struct {
	To    int
	Apply func(*T)
}

// NewerError is the error for a file of a later release.
type NewerError struct{ Format int }

func (e NewerError) Error() string {
	const text = "a newer version of kdrill wrote this file (format %d, this version reads %d): use the newer version"
	return fmt.Sprintf(text, e.Format, Format)
}

// Check returns a [NewerError] if this release cannot read a format.
func Check(format int) error {
	if format > Format {
		return NewerError{format}
	}
	return nil
}

// Migrate applies those migrations to a value that are newer than its format, in their order.
func Migrate[T any](format int, value *T, migrations ...Migration[T]) {
	for _, m := range migrations {
		if format < m.To {
			m.Apply(value)
		}
	}
}
