package abbrev

import (
	"slices"
	"strings"
)

// twinsOf returns the names of a sorted family that differ from a name in one word, such as the same topic in another stage.
func twinsOf(name string, family []string) (twins []string) {
	const maxAlike = 4 // thousands may differ in the same word, and must leave room for a twin that differs in another one
	found := map[int]int{}
	add := func(i int) {
		if i < 0 || i >= len(family) {
			return
		}
		if at, isTwin := differsInOneWord(name, family[i]); isTwin && found[at] < maxAlike {
			found[at]++
			twins = append(twins, family[i])
		}
	}

	own, _ := slices.BinarySearch(family, name)
	for distance := range len(family) { // the nearest ones are the most alike
		add(own + distance)
		add(own - distance - 1)
	}
	return twins
}

// differsInOneWord also returns where that word begins. One of the names may lack it.
func differsInOneWord(a, b string) (at int, isTwin bool) {
	shorter := min(len(a), len(b))
	head, tail := 0, 0
	for head < shorter && a[head] == b[head] {
		head++
	}
	for head+tail < shorter && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}

	own, other := a[head:len(a)-tail], b[head:len(b)-tail]
	if own == other {
		return 0, false
	}
	allowed := 0
	if own == "" || other == "" { // an added word brings its separator
		allowed = 1
	}
	ends := separators
	if strings.IndexByte(a, '.') >= 0 { // eu-west-1 is one word between dots
		ends = partEnds
	}
	if hasMore(own, ends, allowed) || hasMore(other, ends, allowed) {
		return 0, false
	}
	return strings.LastIndexAny(a[:head], ends) + 1, true
}

// hasMore reports whether a text has more than some of the signs.
func hasMore(text, signs string, allowed int) bool {
	for i := range len(text) {
		if strings.IndexByte(signs, text[i]) >= 0 {
			if allowed--; allowed < 0 {
				return true
			}
		}
	}
	return false
}
