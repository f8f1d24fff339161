package human

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Unknown is shown for a value that was never read.
const Unknown = "?"

// AtMost precedes a figure that is an upper limit.
const AtMost = "<="

// Count formats a number with separated thousands; negative means unknown.
func Count(n int64) string {
	if n < 0 {
		return Unknown
	}
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// Records counts records in a sentence: 1 record, at most 1,204 records. A limit of 0 is exact.
func Records(n int64, isLimit bool) string {
	if isLimit && n > 0 {
		return "at most " + Counted(int(n), "record")
	}
	return Counted(int(n), "record")
}

// AtMostIf formats a count that may be an upper limit: <=1,204. A limit of 0 is exact.
func AtMostIf(n int64, isLimit bool) string {
	if isLimit && n > 0 {
		return AtMost + Count(n)
	}
	return Count(n)
}

// AtLeast formats a sum that may be incomplete: 1,204+, or ? if no part is known.
func AtLeast(sum int64, whole bool) string {
	switch {
	case whole:
		return Count(sum)
	case sum == 0:
		return Count(-1)
	}
	return Count(sum) + "+"
}

// Plural formats a number of things.
func Plural(n int, one string) string {
	if n == 1 {
		return "1 " + one
	}
	return strconv.Itoa(n) + " " + one + "s"
}

// Sentence returns a text, such as an error, as a sentence: with a capital letter and one full stop.
func Sentence(text string) string {
	first, n := utf8.DecodeRuneInString(text)
	if word, _, _ := strings.Cut(text, " "); !strings.Contains(word, ":") { // not an address
		first = unicode.ToUpper(first)
	}
	return string(first) + strings.TrimRight(text[n:], ".") + "."
}

// And joins names for a sentence. Long lists are shortened.
func And(names []string) string {
	const maxNames = 12
	return Some(names, maxNames)
}

// Some joins the first names for a sentence, and counts the others: "a, b and 5 more".
func Some(names []string, first int) string {
	names = Shorten(names, first)
	switch n := len(names); n {
	case 0:
		return "nothing"
	case 1:
		return names[0]
	default:
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
}

// Shorten returns the first items, followed by the number of the others. A single further item stays, because its count is no shorter.
func Shorten(items []string, first int) []string {
	if len(items) <= first+1 {
		return items
	}
	return append(items[:first:first], More(len(items)-first, ""))
}

// More counts what a list leaves out: "5 more", or with a noun "5 more partitions".
func More(n int, one string) string {
	if one == "" {
		return Count(int64(n)) + " more"
	}
	return Counted(n, "more "+one)
}

// Counted is [Plural] with the digits of [Count], for a text that stands beside such numbers.
func Counted(n int, one string) string {
	_, noun, _ := strings.Cut(Plural(n, one), " ")
	return Count(int64(n)) + " " + noun
}

// All names every one of n things: the only partition, both partitions, all 3 partitions.
func All(n int, one string) string {
	switch n {
	case 1:
		return "the only " + one
	case 2:
		return "both " + one + "s"
	}
	return "all " + Counted(n, one)
}

// Be returns "is" or "are" for a number of things.
func Be(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// FirstClauses returns the longest start of a text that fits and ends with a clause. It returns false if even the first clause is too long.
func FirstClauses(text string, fits func(string) bool) (string, bool) {
	for !fits(text) {
		end := max(strings.LastIndex(text, ": "), strings.LastIndex(text, "; "), strings.LastIndex(text, ", "))
		if end < 0 {
			return "", false
		}
		text = text[:end]
	}
	return text, true
}

// WithoutLastSentence returns all sentences of a text but the last, so "" for a single one.
func WithoutLastSentence(text string) string { return text[:strings.LastIndex(text, ". ")+1] }

// Capital begins a text with a capital letter.
func Capital(word string) string { return strings.ToUpper(word[:1]) + word[1:] }
