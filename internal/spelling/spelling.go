// Package spelling finds the names that a user may have meant.
package spelling

import (
	"strings"

	"github.com/agnivade/levenshtein"
)

// Meant asks about the most similar of the known words, or lists all of them if none is similar.
func Meant[S ~string](word string, known []S) string {
	words := make([]string, len(known))
	for i, w := range known {
		words[i] = string(w)
	}
	if best := Nearest(word, words, len(word)/2); best != "" {
		return "did you mean " + best + "?"
	}
	last := len(words) - 1
	if last <= 0 {
		return "write " + strings.Join(words, "")
	}
	return "use " + strings.Join(words[:last], ", ") + " or " + words[last]
}

// Nearest returns the name most similar to a word, or "" if all differ by more than some letters. It ignores case.
func Nearest(word string, names []string, letters int) (nearest string) {
	for _, name := range names {
		if len(word) > len(name)+letters { // the word may be a whole file
			continue
		}
		if d := levenshtein.ComputeDistance(strings.ToLower(word), strings.ToLower(name)); d <= letters && (nearest == "" || d < letters) {
			nearest, letters = name, d
		}
	}
	return nearest
}
