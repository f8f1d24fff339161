package records

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Filter selects matching records. A record must match all filters of a tail.
type Filter struct {
	field   string // key, value, header, or empty for any of them
	pattern *regexp.Regexp
	inverse bool
	literal bool  // the text is no regular expression
	expr    *Expr // used instead of a pattern

	// Only patterns that look like copied hex or indented JSON are applied to these forms. Otherwise, 42 would match most binary data.
	seeksHex, seeksIndented bool
}

// expression matches the beginning of an expression: .name, ."name", .[, . |, $name or select(. All other input is
// text.
var expression = regexp.MustCompile(`^(\.[\pL_"\[]|\.\s*\||\$[A-Za-z_]|select\(\s*[.$])`)

// isExpression reports whether a condition is jq. After a !, it must also compare or call something: !.log is a pattern.
func isExpression(text string) bool {
	if rest, inverse := strings.CutPrefix(text, "!"); inverse {
		return expression.MatchString(strings.TrimLeft(rest, "( ")) && strings.ContainsAny(rest, "=<>(")
	}
	return expression.MatchString(text)
}

const conjunction = " && "

// ParseFilter parses a filter typed in the console or on the command line. Several conditions are joined by " && ".
//
//	입금 완료              a regular expression for key, value or a header, including its spaces
//	!timeout|refused       inverted
//	key:^kr-  value:입금   only in the key or the value
//	header:source=web      in a header, as name=value
//	.amount > 900          jq, for a value that is JSON or can be decoded
func ParseFilter(text string) ([]Filter, error) {
	var all []Filter
	parts := strings.Split(text, conjunction)
	for i := 0; i < len(parts); i++ {
		part := strings.TrimSpace(parts[i])
		for isExpression(part) && strings.Count(part, `"`)%2 == 1 && i+1 < len(parts) { // the && is part of a string in the expression
			i++
			part += conjunction + strings.TrimRight(parts[i], " ")
		}
		if part == "" {
			continue
		}
		f, err := parseCondition(part)
		if err != nil {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}

func parseCondition(text string) (f Filter, err error) {
	positive, inverse := strings.CutPrefix(text, "!")
	if isExpression(text) {
		f.inverse = inverse
		if f.expr, err = ParseExpr(positive); err != nil {
			if corrected := correctQuotes(positive); corrected != "" {
				err = fmt.Errorf("%w; try %s", err, strings.Replace(text, positive, corrected, 1))
			}
			return f, err
		}
		return f, checkFilterExpr(positive)
	}
	for _, field := range []string{"key", "value", "header"} {
		if rest, ok := strings.CutPrefix(positive, field+":"); ok {
			f, err = ParsePattern(field, rest)
			f.inverse = f.inverse != inverse
			return f, err
		}
	}
	return ParsePattern("", text)
}

// ParsePattern parses a regular expression for the key, the value or a header, or for any of them if field is empty. A
// leading ! inverts it. Text that is no regular expression, such as +49, matches itself.
func ParsePattern(field, text string) (f Filter, err error) {
	f.field = field
	text, f.inverse = strings.CutPrefix(text, "!")
	f.seeksHex = strings.Contains(text, "0x")
	f.seeksIndented = strings.Contains(text, `": `)
	if f.pattern, err = regexp.Compile(text); err != nil {
		f.literal = true
		f.pattern, err = regexp.Compile(regexp.QuoteMeta(text))
	}
	if err != nil {
		return f, fmt.Errorf("filter %q: %w", text, err)
	}
	return f, nil
}

// Quick reports whether the filter only compares text, without running an expression.
func (f Filter) Quick() bool { return f.expr == nil }

// Match reports whether the record passes the filter.
func (f Filter) Match(r *Record) bool {
	if f.expr != nil {
		return f.expr.Holds(r) != f.inverse
	}
	return f.found(r) != f.inverse
}

func (f Filter) found(r *Record) bool {
	switch f.field {
	case "key":
		return f.inPart(r.KeyAs, r.Key)
	case "value":
		return f.inPart(r.ValueAs, r.Value)
	case "header":
		return f.inHeaders(r)
	}
	return f.inPart(r.KeyAs, r.Key) || f.inPart(r.ValueAs, r.Value) || f.inHeaders(r)
}

func (f Filter) inPart(as Decoded, data []byte) bool {
	text := as.searched(data)
	if f.finds(text) {
		return true
	}
	if f.seeksIndented && isJSON(text) && f.finds([]byte(spaceAfterNames.Replace(string(text)))) {
		return true
	}
	isHex := f.seeksHex && (as.Problem != "" || !utf8.Valid(text))
	return isHex && f.pattern.MatchString(as.Text(data))
}

var spaceAfterNames = strings.NewReplacer(`\"`, `\"`, `": `, `": `, `":`, `": `)

// finds reports whether the pattern matches data as it is stored, or as it is displayed.
func (f Filter) finds(data []byte) bool {
	if f.pattern.Match(data) {
		return true
	}
	if !hasEscapes(data) {
		return false
	}
	readable := Readable(data)
	return f.pattern.Match(readable) || hasEscapes(readable) && f.pattern.Match(unescaped(readable))
}

// Places returns the start and the end of each match in a displayed key, value or header. For an expression, these are its strings
// and the names of its fields.
func (f Filter) Places(field, text string) [][]int {
	switch {
	case f.inverse || f.field != "" && f.field != field:
		return nil
	case f.expr == nil:
		return f.pattern.FindAllStringIndex(text, -1)
	}
	var places [][]int
	for _, word := range f.expr.words {
		if at := strings.Index(text, word); at >= 0 {
			places = append(places, []int{at, at + len(word)})
		}
	}
	return places
}

func (f Filter) inHeaders(r *Record) bool {
	for _, h := range r.Headers {
		if f.pattern.MatchString(h.Key + "=" + string(h.Value)) {
			return true
		}
		_, isNumber := h.number()
		isHex := f.seeksHex && (isNumber || !utf8.Valid(h.Value))
		if isHex && f.pattern.MatchString(fmt.Sprintf("%s=%#x", h.Key, h.Value)) {
			return true
		}
		if (isNumber || hasEscapes(h.Value)) && f.pattern.MatchString(h.Key+"="+h.Text()) {
			return true
		}
	}
	return false
}

func matchAll(filters []Filter, r *Record) bool {
	for _, f := range filters {
		if !f.Match(r) {
			return false
		}
	}
	return true
}

// whyBlind returns why the filters may have skipped a record although it matches, or "".
func whyBlind(filters []Filter, r *Record) string {
	for _, f := range filters {
		if f.expr == nil {
			continue
		}
		if why := f.expr.wasBlind(r); why != "" {
			return why
		}
	}
	if r.Cut != (Cut{}) && slices.ContainsFunc(filters, func(f Filter) bool { return f.field != "key" || r.Cut.Key > 0 }) {
		return fmt.Sprintf("some records are too large to be searched whole, such as record %d in %s/%d", r.Offset, r.Topic, r.Partition)
	}
	return ""
}

// KeyFilter returns the text of a filter for the records with exactly the key of r.
func KeyFilter(r *Record) string {
	key := r.KeyAs.searched(r.Key)
	if !utf8.Valid(key) || bytes.ContainsRune(key, utf8.RuneError) { // a pattern cannot tell such bytes apart
		quoted, _ := json.Marshal(Text(r.Key))
		return "$key == " + strings.ReplaceAll(string(quoted), `\"`, `\u0022`)
	}
	var pattern strings.Builder
	for _, c := range string(key) {
		switch {
		case c == '&' || !unicode.IsPrint(c) || unicode.IsMark(c):
			fmt.Fprintf(&pattern, `\x{%x}`, c)
		default:
			pattern.WriteString(regexp.QuoteMeta(string(c)))
		}
	}
	exact := strings.NewReplacer("0x", "0[x]", `": `, `":[ ]`) // other keys may be displayed like this one
	return "key:^" + exact.Replace(pattern.String()) + "$"
}
