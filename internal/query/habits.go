package query

import (
	"regexp"
	"strings"

	"kdrill/internal/lazy"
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
	// foreignInPattern matches the signs of lists and of regular expressions.
	foreignInPattern = lazy.Regexp(`[|,;&{}()^$~%+]`)
	// foreignOperator matches the words with which other languages join two others.
	foreignOperator = lazy.Regexp(`^(?i:except|without|but|minus|xor|nor|like|contains|matches|between|in|is|[gl][te]|eq|ne|-v|-)$`)
	// restOfNumber matches a word that continues the number before it.
	restOfNumber = lazy.Regexp(`^(?i:\d{3}|[kmgt]i?b?|bytes?|ago|old|thousand|million)$`)
)

const patternAdvice = "for a pattern, write name=%s"

// explainRegexp returns the error for a word that is no regular expression.
func explainRegexp(word token) error {
	switch {
	case strings.Count(word.text, "(") != strings.Count(word.text, ")"):
		return word.errorf("%q is not a regular expression, and a filter has no brackets: \"and\" binds tighter than \"or\"", word.text)
	case likePattern().MatchString(word.text):
		return word.errorf("%q is not a regular expression: "+patternAdvice, word.text, word.text)
	}
	return word.errorf("%q is not a regular expression: put it in quotes to search for this text", word.text)
}

func checkRegexp(word token, expression *regexp.Regexp, followsWord bool) error {
	foreign := foreignInRegexp().FindString(regexpParts().ReplaceAllString(word.text, ""))
	isInSlashes := len(word.text) > 2 && word.text[0] == '/' && strings.HasSuffix(word.text, "/")
	matchesAll := expression.MatchString("") && expression.MatchString("\x00") && word.text != ".*"
	switch {
	case foreign != "":
		return word.errorf("%q has no meaning in a filter: write a|b for either word, or put a text with it in quotes", foreign)
	case isInSlashes:
		return word.errorf("write a regular expression without slashes, or put a text with them in quotes")
	case likePattern().MatchString(word.text):
		return word.errorf("%q looks like a pattern, but a word is a regular expression: "+patternAdvice, word.text, word.text)
	case matchesAll:
		return word.errorf("%q matches every name (is a variable unset?); for either of two terms, write \"or\"", word.text)
	case followsWord && foreignOperator().MatchString(word.text):
		return word.errorf("%q is no operator: use and, or, not, =, < and >, or put it in quotes to search for it", word.text)
	}
	return nil
}

func checkPattern(value token) error {
	if foreign := foreignInPattern().FindString(regexpParts().ReplaceAllString(value.text, "")); foreign != "" {
		return value.errorf("%q has no meaning in a pattern: compare once for each value, or put a value with it in quotes", foreign)
	}
	return nil
}

func checkAfterNumber(word token) error {
	if restOfNumber().MatchString(word.text) {
		return word.errorf("%q is no part of a value such as 10k, 2GB or 30d: to search for it, put it in quotes", word.text)
	}
	return nil
}
