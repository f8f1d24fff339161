package ask

import (
	"fmt"
	"strings"

	"kdrill/admin/records"
	"kdrill/internal/human"
)

// The headers of a record are typed as name=value; name=value. A name or a value may be in single or double quotes. Within them, the
// quote itself is doubled.
const headerSeparator = "; "

func readHeaders(text string) (headers []records.Header, _ error) {
	for text != "" {
		pair, rest, _ := strings.Cut(text, headerSeparator)
		if pair == "" {
			text = rest
			continue
		}

		name, rest, hasValue, err := cutQuoted(text, "=")
		if err != nil {
			return nil, err
		}
		if !hasValue || (!beginsWithQuote(text) && (name == "" || strings.Contains(name, headerSeparator))) {
			return nil, fmt.Errorf("%q is not name=value: if it belongs to a value, put that value in quotes", pair)
		}

		value, rest, _, err := cutQuoted(rest, headerSeparator)
		if err != nil {
			return nil, err
		}
		headers = append(headers, records.Header{Key: name, Value: []byte(value)})
		text = rest
	}
	return headers, nil
}

func beginsWithQuote(text string) bool { return strings.IndexAny(text, `"'`) == 0 }

// cutQuoted is [strings.Cut] for a text whose first part may be in quotes.
func cutQuoted(text, separator string) (word, rest string, found bool, _ error) {
	if !beginsWithQuote(text) {
		word, rest, found = strings.Cut(text, separator)
		return word, rest, found, nil
	}

	quote, rest := text[:1], text[1:]
	var parts []string
	for isDoubled := true; isDoubled; {
		part, after, isClosed := strings.Cut(rest, quote)
		if !isClosed {
			return "", "", false, fmt.Errorf("the quote in %s is not closed: add %s", text, quote)
		}
		parts = append(parts, part)
		rest, isDoubled = strings.CutPrefix(after, quote)
	}

	rest, found = strings.CutPrefix(rest, separator)
	if !found && rest != "" {
		return "", "", false, fmt.Errorf("%q must follow the closing quote in %s: double a quote that is part of the text", separator, text)
	}
	return strings.Join(parts, quote), rest, found, nil
}

// formatHeaders returns the text from which [readHeaders] reads the same headers.
func formatHeaders(headers []records.Header) string {
	protect := func(text string, isSpecial bool) string {
		if isSpecial || beginsWithQuote(text) || strings.Contains(text, headerSeparator) {
			return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
		}
		return text
	}

	var pairs []string
	for _, h := range headers {
		pairs = append(pairs, protect(h.Key, h.Key == "" || strings.Contains(h.Key, "="))+"="+protect(string(h.Value), false))
	}
	return strings.Join(pairs, headerSeparator)
}

// countHeaders returns "" if the text has no headers, or a mistake.
func countHeaders(text string) string {
	headers, _ := readHeaders(text)
	if len(headers) == 0 {
		return ""
	}
	return human.Plural(len(headers), "header")
}
