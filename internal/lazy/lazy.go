// Package lazy delays work that would otherwise slow the start of every command and node.
package lazy

import (
	"regexp"
	"sync"
)

// Regexp compiles a pattern at its first use. It is for costly patterns: those with Unicode classes, many alternatives, or counts such as {1,249}.
func Regexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}
