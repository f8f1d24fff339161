// Package lazy delays work that would otherwise slow the start of every command and node.
package lazy

import (
	"regexp"
	"sync"
)

// Regexp compiles a pattern at its first use. Use it for every pattern in a variable of a package.
func Regexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}
