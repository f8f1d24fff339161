// Package stored reads and writes the files that outlive a release of kdrill.
//
// Each file has the number of its format. A release writes [Format], reads all lower numbers, and refuses higher ones. In YAML, which
// users edit, comments and unknown keys survive a rewrite.
//
// The package holds pure functions.
package stored

import "fmt"

// Format is the format of all files that this release writes. The first change of a stored file after a release raises it. A file
// without a number has format 1.
const Format = 12

const formatKey = "format"

// CheckFormat returns an error if a file has a higher format than newest.
func CheckFormat(format, newest int) error {
	if format <= newest {
		return nil
	}
	const text = "a newer version of kdrill wrote this file (format %d, this version reads %d): use the newer version"
	return fmt.Errorf(text, format, newest)
}
