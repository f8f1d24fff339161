package filter

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/internal/lazy"

	"github.com/tidwall/gjson"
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
	seeksLong               bool // the pattern has a number that may be too large to be displayed as one

	ambiguity  *ambiguity // nil if the text has only one plausible reading
	comparison []string   // the parts of an inverted pattern such as status=paid
	forWrite   bool       // a record must match without a doubt
}

// isExpression reports whether a condition is read as jq.
func isExpression(text string) bool { return syntaxOf(strings.CutPrefix(text, "!")).isJQ }

// hasOpenString reports whether a text may be the beginning of an expression, up to the middle of a string.
func hasOpenString(text string) bool {
	if strings.Count(text, `"`)%2 == 0 {
		return false
	}
	s := syntaxOf(strings.CutPrefix(text, "!"))
	return s.isJQ || s.isAmbiguous
}

const conjunction = " && "

// Parse parses a filter typed in the console or on the command line. Several conditions are joined by " && ".
//
//	입금 완료              a regular expression for key, value or a header, including its spaces
//	!timeout|refused       inverted
//	key:^kr-  value:입금   only in the key or the value
//	header:source=web      in a header, as name=value
//	.amount > 900          jq, for a value that is JSON or can be decoded
func Parse(text string) (List, error) {
	var all List
	parts := strings.Split(text, conjunction)
	for i := 0; i < len(parts); i++ {
		part := strings.TrimSpace(parts[i])
		for i+1 < len(parts) && hasOpenString(part) { // the && is part of a string in the expression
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
	read := syntaxOf(positive, inverse)
	if read.isJQ {
		f, err = parseExprCondition(positive, inverse)
	} else {
		f, err = parseTextCondition(positive, inverse)
	}
	if read.isAmbiguous {
		f.ambiguity = &ambiguity{read, text}
	}
	return f, err
}

func parseExprCondition(text string, inverse bool) (f Filter, err error) {
	f.inverse = inverse
	if f.expr, err = ParseExpr(text); err == nil {
		return f, checkFilterExpr(text)
	}
	corrected := correctQuotes(text)
	switch {
	case corrected == "":
		return f, fmt.Errorf("%w%s", err, textAdvice(text, inverse))
	case inverse:
		corrected = "!" + corrected
	}
	return f, fmt.Errorf("%w; try %s", err, corrected)
}

func parseTextCondition(text string, inverse bool) (f Filter, err error) {
	if prefix := fieldPrefix().FindString(text); prefix != "" {
		f, err = ParsePattern(strings.TrimSuffix(prefix, ":"), text[len(prefix):])
		f.inverse = f.inverse != inverse
		return f, err
	}
	if !inverse {
		return ParsePattern("", text)
	}
	f, err = ParsePattern("", "!"+text)
	f.comparison = comparison().FindStringSubmatch(text)
	return f, err
}

// ParsePattern parses a regular expression for the key, the value or a header, or for any of them if field is empty. A
// leading ! inverts it. Text that is no regular expression, such as +49, matches itself.
func ParsePattern(field, text string) (f Filter, err error) {
	f.field = field
	text, f.inverse = strings.CutPrefix(text, "!")
	f.seeksHex = strings.Contains(text, "0x")
	f.seeksLong = largeNumber().MatchString(text)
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

// isPlainText reports whether the filter seeks one fixed text.
func (f Filter) isPlainText() bool {
	if f.pattern == nil {
		return false
	}
	_, isComplete := f.pattern.LiteralPrefix()
	return isComplete
}

// Match reports whether the record passes the filter.
func (f Filter) Match(r *records.Record) bool {
	matches, _ := f.test(r)
	return matches
}

// test reports whether the record passes the filter, and why that may be wrong.
func (f Filter) test(r *records.Record) (matches bool, d doubt) {
	var found bool
	if f.expr != nil {
		found, d = f.expr.test(r)
	} else if found = f.found(r); !found {
		d = f.doubtOfMiss(r)
	}
	if f.forWrite && !found && d.kind != certain {
		return false, d
	}
	return found != f.inverse, d
}

func (f Filter) found(r *records.Record) bool {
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

func (f Filter) inPart(as records.Decoded, data []byte) bool {
	text := as.Searched(data)
	if f.finds(text) || f.seeksLong && f.findsLong(data) {
		return true
	}
	if content, isString := stringIn(as.JSON); isString && f.pattern.MatchString(content) {
		return true
	}
	if f.seeksIndented && records.IsJSON(text) && f.finds([]byte(spaceAfterNames.Replace(string(text)))) {
		return true
	}
	isHex := f.seeksHex && (as.Problem != "" || !utf8.Valid(text))
	return isHex && f.pattern.MatchString(as.Text(data))
}

// stringIn returns a decoded key or value without its quotes, if it is only a string.
func stringIn(text []byte) (content string, isString bool) {
	if len(text) == 0 || text[0] != '"' {
		return "", false
	}
	return gjson.ParseBytes(text).Str, true
}

var spaceAfterNames = strings.NewReplacer(`\"`, `\"`, `": `, `": `, `":`, `": `)

// finds reports whether the pattern matches data as it is stored, or as it is displayed.
func (f Filter) finds(data []byte) bool {
	if f.pattern.Match(data) {
		return true
	}
	if !records.HasEscapes(data) {
		return false
	}
	readable, unescaped := records.Spellings(data)
	return f.pattern.Match(readable) || f.pattern.Match(unescaped)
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

func (f Filter) inHeaders(r *records.Record) bool {
	for _, h := range r.Headers {
		if f.pattern.MatchString(h.Key + "=" + string(h.Value)) {
			return true
		}
		_, isNumber := h.Number()
		isHex := f.seeksHex && (isNumber || !utf8.Valid(h.Value))
		if isHex && f.pattern.MatchString(fmt.Sprintf("%s=%#x", h.Key, h.Value)) {
			return true
		}
		if (isNumber || records.HasEscapes(h.Value)) && f.pattern.MatchString(h.Key+"="+h.Text()) {
			return true
		}
	}
	return false
}

// ForKey returns the text of a filter for the records with exactly the key of r.
func ForKey(r *records.Record) string {
	key := r.KeyAs.Searched(r.Key)
	if !utf8.Valid(key) || bytes.ContainsRune(key, utf8.RuneError) { // a pattern cannot tell such bytes apart
		quoted, _ := json.Marshal(records.Text(r.Key))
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

// largeNumber matches the Longs that [records.Integer] may reject. The smallest is 16777216.
var largeNumber = lazy.Regexp(`\d{8}`)

// findsLong reports whether the pattern matches 8 bytes as a Long. The pattern must contain the whole number, because every text of
// 8 bytes is a Long, too.
func (f Filter) findsLong(data []byte) bool {
	if len(data) != 8 {
		return false
	}
	number := strconv.FormatInt(int64(binary.BigEndian.Uint64(data)), 10)
	return strings.Contains(f.pattern.String(), number) && f.pattern.MatchString(number)
}
