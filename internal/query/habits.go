package query

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"kdrill/internal/glob"
	"kdrill/internal/lazy"
	"kdrill/internal/tabular"
)

// The syntax of other tools often fits the grammar, with another meaning. "!tmp,legacy" is a regular expression that no topic matches,
// so it would spare nothing. A script gets an error for such a text. Each error names a way to write the literal meaning.

var (
	// regexpParts matches the parts of a regular expression in which any character may stand: escapes, classes, counts and flags.
	regexpParts = lazy.Regexp(`\\[pP]\{\w+\}|\\.|\[\^?\]?(\[:\w+:\]|[^\]])*\]|\{\d+,?\d*\}|\(\?[a-zA-Z-]*:?`)
	// foreignInRegexp matches a character that is neither usual in a name, nor a part of the syntax.
	foreignInRegexp = lazy.Regexp(`[^\pL\pN._/^$*+?()|-]`)
	// likePattern matches a word such as ci-*, which as a regular expression matches pricing, too.
	likePattern = lazy.Regexp(`^[\w.*?/-]*[\w/-]\*[\w.*?/-]*$|^\*|\[!`)
	// foreignOperator matches the words with which other languages join two others.
	foreignOperator = lazy.Regexp(`^(?i:except|without|but|minus|xor|nor|like|contains|matches|between|in|is|[gl][te]|eq|ne|-v|-)$`)
	// restOfNumber matches a word that continues the number before it.
	restOfNumber = lazy.Regexp(`^(?i:\d{3}|[kmgt]i?b?|bytes?|ago|old|thousand|million)$`)
)

// advisePattern names no command if the word has further signs, because that command would be refused, too.
func advisePattern(word token) string {
	operator := "="
	if word.isNegated {
		operator = "!="
	}
	if glob.CheckSigns(word.text) != nil {
		return "a pattern follows name" + operator + ", and has only *, ? and brackets"
	}
	return "for a pattern, write name" + operator + word.text
}

// explainRegexp returns the error for a word that is no regular expression.
func explainRegexp(word token) error {
	switch {
	case strings.Count(word.text, "(") != strings.Count(word.text, ")"):
		return word.errorf("%q is not a regular expression, and a filter has no brackets: \"and\" binds tighter than \"or\"", word.text)
	case likePattern().MatchString(word.text):
		return word.errorf("%q is not a regular expression: %s", word.text, advisePattern(word))
	}
	return word.errorf("%q is not a regular expression: put it in quotes to search for this text", word.text)
}

func checkRegexp(word token, expression *regexp.Regexp, followsWord bool) error {
	foreign := foreignInRegexp().FindString(regexpParts().ReplaceAllString(word.text, ""))
	isInSlashes := len(word.text) > 2 && word.text[0] == '/' && strings.HasSuffix(word.text, "/")
	matchesAll := expression.MatchString("") && expression.MatchString("\x00") && word.text != ".*"
	switch {
	case foreign != "":
		return word.errorf("a word cannot have %q: write a|b for either of two words, or search for a text in quotes", foreign)
	case strings.Contains(word.text, `\|`):
		return word.errorf("write a|b without a backslash for either of two words, or [|] for this sign")
	case isInSlashes:
		return word.errorf("write a regular expression without slashes, or put a text with them in quotes")
	case likePattern().MatchString(word.text):
		return word.errorf("%q looks like a pattern, but a word is a regular expression: %s", word.text, advisePattern(word))
	case matchesAll:
		return word.errorf("%q matches every name (is a variable unset?); for either of two terms, write \"or\"", word.text)
	case followsWord && foreignOperator().MatchString(word.text):
		return word.errorf("%q is no operator: use and, or, not, =, < and >, or put it in quotes to search for it", word.text)
	case word.text[0] == '-' && !word.isNegated:
		return word.errorf("a dash leaves nothing out: write !%s for that, or search for %q in quotes", word.text[1:], word.text)
	}
	return nil
}

// checkText refuses !"env-prod*", which would search for a star, and so spare nothing.
func checkText(quoted token) error {
	if likePattern().MatchString(quoted.text) {
		return quoted.errorf("a text in quotes is no pattern: %s", advisePattern(quoted))
	}
	return nil
}

// checkNoValue refuses a word that is probably meant for another column than the name. !stable would spare no group that runs. A word
// in lower case without a negation, such as consumer, is more likely a part of a name.
func checkNoValue(word token, columns []tabular.Column) error {
	isMeant := func(value string) bool {
		return strings.EqualFold(value, word.text) && (word.isNegated || strings.ContainsFunc(word.text, unicode.IsUpper))
	}
	for _, c := range columns {
		if slices.ContainsFunc(strings.Fields(c.Values), isMeant) {
			const text = "a word searches only the name: compare %s with = or !=, or search the name for %q in quotes"
			return word.errorf(text, c.Title, word.text)
		}
	}
	return nil
}

func checkPattern(value token) error {
	switch err := glob.CheckSigns(value.text); {
	case value.kind == wordToken && err != nil:
		return value.errorf("%v: compare once for each value, or put the value in quotes", err)
	case value.kind == quotedToken && !strings.ContainsAny(value.text, `*?\`) && glob.HasWildcard(value.text):
		return value.errorf(`brackets make a pattern: leave out the quotes for that, or write \[ for a bracket in a name`)
	}
	return nil
}

func checkAfterNumber(word token) error {
	if restOfNumber().MatchString(word.text) {
		return word.errorf("%q is no part of a value such as 10k, 2GB or 30d: to search for it, put it in quotes", word.text)
	}
	return nil
}
