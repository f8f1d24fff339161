package query

import (
	"fmt"
	"strings"
	"unicode"

	"kdrill/internal/lazy"
)

// Error is a problem at a place in a filter.
type Error struct {
	At      int // in bytes
	Problem string
}

func (e *Error) Error() string { return e.Problem }

type tokenKind int

const (
	endToken tokenKind = iota
	wordToken
	quotedToken
	operatorToken
	andToken
	orToken
	notToken
)

type token struct {
	kind tokenKind
	text string // without its quotes
	at   int

	isNegated bool // a negation stands before it
}

// touches reports whether no space follows a token.
func (t token) touches(next token) bool { return t.at+len(t.text) == next.at }

func (t token) errorf(format string, args ...any) error {
	return &Error{At: t.at, Problem: fmt.Sprintf(format, args...)}
}

var keywords = map[string]tokenKind{"and": andToken, "&&": andToken, "or": orToken, "||": orToken, "not": notToken, "!": notToken}

func isWordOperator(t token) bool {
	return t.kind >= andToken && strings.ContainsFunc(t.text, unicode.IsLetter)
}

var (
	// sign matches the tokens that need no space around them.
	sign = lazy.Regexp(`^(&&|\|\||[<>=!]=|[<>=])`)
	// afterQuote matches what may follow a text in quotes.
	afterQuote = lazy.Regexp(`^($|\s|&&|\|\|)`)
)

// split returns the tokens of a filter. The last one is its end.
func split(filter string) (tokens []token, err error) {
	for rest := filter; ; {
		rest = strings.TrimLeftFunc(rest, unicode.IsSpace)
		t := token{kind: wordToken, at: len(filter) - len(rest)}
		switch found := sign().FindString(rest); {
		case rest == "":
			return append(tokens, token{at: t.at}), nil
		case found != "":
			t.kind, t.text, rest = operatorToken, found, rest[len(found):]
		case rest[0] == '!':
			t.text, rest = "!", rest[1:]
		case rest[0] == '"', rest[0] == '\'':
			if t, rest, err = cutQuoted(t, rest); err != nil {
				return nil, err
			}
		default:
			t.text, rest = cutWord(rest)
		}

		if kind, isKeyword := keywords[strings.ToLower(t.text)]; isKeyword && t.kind != quotedToken {
			t.kind = kind
		}
		t.isNegated = len(tokens) > 0 && tokens[len(tokens)-1].kind == notToken
		tokens = append(tokens, t)
	}
}

func cutQuoted(t token, text string) (_ token, rest string, _ error) {
	quoted, rest, isClosed := strings.Cut(text[1:], text[:1])
	switch {
	case !isClosed:
		return t, "", t.errorf("this quote has no end")
	case quoted == "":
		return t, "", t.errorf("the text in quotes is empty (is a variable unset?)")
	case !afterQuote().MatchString(rest):
		return t, "", t.errorf("a space is missing after the text in quotes")
	}
	t.kind, t.text = quotedToken, quoted
	return t, rest, nil
}

// cutWord returns the text before the next space or sign. A backslash keeps either one in the word, as in acks\=1.
func cutWord(text string) (word, rest string) {
	isEscaped := false
	for i, r := range text {
		if !isEscaped && (unicode.IsSpace(r) || sign().MatchString(text[i:])) {
			return text[:i], text[i:]
		}
		isEscaped = !isEscaped && r == '\\'
	}
	return text, ""
}
