// Package spelling finds the names that a user may have meant.
package spelling

import "strings"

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
		if d := distance(strings.ToLower(word), strings.ToLower(name), letters); d <= letters && (nearest == "" || d < letters) {
			nearest, letters = name, d
		}
	}
	return nearest
}

// distance returns the number of letters to insert, delete or replace to turn a into b. If it exceeds most, the result
// is any number above most.
func distance(a, b string, most int) int {
	if max(len(a), len(b))-min(len(a), len(b)) > most {
		return most + 1
	}
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			same := diagonal
			if a[i] != b[j] {
				same++
			}
			diagonal = row[j+1]
			row[j+1] = min(same, row[j]+1, diagonal+1)
		}
	}
	return row[len(b)]
}
