package filter

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/internal/lazy"
)

// Misses explains a search without a match by the records that it has skipped.
type Misses records.Skipped

// Correct returns the filter that the user probably meant by one without a match, or "".
func (s Misses) Correct(filter string) string {
	var fields []records.Field
	for i := range s.Sample {
		fields = append(fields, s.Sample[i].Fields()...)
	}
	conditions := strings.Split(filter, conjunction)
	for i, text := range conditions {
		if !strings.HasPrefix(text, "!") && !s.matches(text) {
			conditions[i] = s.correctCondition(text, fields)
		}
	}
	corrected := strings.Join(conditions, conjunction)
	if _, err := Parse(corrected); err != nil || corrected == filter || s.Count == 0 {
		return ""
	}
	return corrected
}

// matches reports whether a pattern matches the sample. It runs no expression, which could be slow.
func (s Misses) matches(condition string) bool {
	f, err := parseCondition(condition)
	return err == nil && f.Quick() && slices.ContainsFunc(s.Sample, func(r records.Record) bool { return f.Match(&r) })
}

var (
	comparison  = lazy.Regexp(`^\.?([\w.]+)\s*(==|!=|>=|<=|[=:<>])\s*("[^"]*"|'[^']*'|[^"'=<>|]+)$`)
	inElements  = lazy.Regexp(`^([\w.]*\w)(\[\][\w.]*)\s*(==|[=:])\s*([\w-]+)$`) // items[].sku=a1
	fieldPath   = lazy.Regexp(`\B(\.[A-Za-z_]\w*)+`)
	noValue     = lazy.Regexp(`(?i)^(value:)?(tombstones?|null|\.\s*==\s*null)$`)
	fieldPrefix = lazy.Regexp(`^(key|value|header):`)
)

// correctLabel returns the filter for a text that the console shows although no record contains it, or "".
func (s Misses) correctLabel(text string) string {
	isInCause := func(r records.Record) bool {
		letter, ok := r.DeadLetter()
		return ok && strings.Contains(letter.Cause(), text)
	}
	switch {
	case noValue().MatchString(text):
		return "$tombstone"
	case text != "" && slices.ContainsFunc(s.Sample, isInCause):
		return "$cause | contains(" + records.Literal(text) + ")"
	}
	return ""
}

func (s Misses) correctCondition(text string, fields []records.Field) string {
	if meant := s.correctLabel(text); meant != "" {
		return meant
	}
	prefix := fieldPrefix().FindString(text)
	if parts := comparison().FindStringSubmatch(text); parts != nil && prefix == "" {
		if field, ok := findField(fields, "."+parts[1]); ok {
			return correctComparison(field, parts[2], parts[3], fields)
		}
	}
	if meant := correctSize(text); meant != "" { // the values have no such field
		return meant
	}
	if parts := inElements().FindStringSubmatch(text); parts != nil && prefix == "" {
		if array, ok := findField(fields, "."+parts[1]); ok {
			element := records.Field{Path: array.Path + parts[2], IsNumber: json.Valid([]byte(parts[4]))}
			return correctComparison(element, parts[3], parts[4], nil)
		}
	}
	if isExpression(text) {
		return s.correctExpression(text, fields)
	}
	pattern := strings.Trim(text[len(prefix):], `'"`)
	literal := regexp.QuoteMeta(pattern)
	for _, candidate := range []string{pattern, literal, "(?i)" + pattern, "(?i)" + literal} {
		if s.matches(prefix + candidate) {
			return prefix + candidate
		}
	}
	if field, ok := findField(fields, "."+text); ok && strings.Contains(text, ".") {
		return field.Path
	}
	hasLetters := strings.ToLower(pattern) != strings.ToUpper(pattern)
	if isPartial := s.Count > int64(len(s.Sample)); isPartial && hasLetters && pattern == literal {
		return prefix + "(?i)" + pattern
	}
	return text
}

func (s Misses) correctExpression(text string, fields []records.Field) string {
	corrected := fieldPath().ReplaceAllStringFunc(text, func(path string) string {
		field, _ := findField(fields, path)
		return field.Path
	})
	if corrected != text {
		return corrected
	}
	return cmp.Or(s.textFilter(text), text)
}

// textFilter returns the filter that finds the text of an expression in the sample, or "" if no record contains it.
func (s Misses) textFilter(expression string) string {
	for _, field := range []string{"value:", "key:", "header:"} {
		if candidate := field + regexp.QuoteMeta(expression); s.matches(candidate) {
			return candidate
		}
	}
	return ""
}

// Misread returns a clause about the first condition that is read as jq although records contain its text, or "".
func (s Misses) Misread(filter string) string {
	for text := range strings.SplitSeq(filter, conjunction) {
		isPositiveJQ := !strings.HasPrefix(text, "!") && isExpression(text)
		if isPositiveJQ && s.textFilter(text) != "" {
			return text + " is read as jq, but records contain this text"
		}
	}
	return ""
}

// textAdvice returns a clause with the filter for the text of a failed expression, or "" if that is clearly meant as jq.
func textAdvice(expression string, inverse bool) string {
	if strings.ContainsAny(expression, `=<>|("'[ `) {
		return ""
	}
	filter := "value:" + regexp.QuoteMeta(expression)
	if inverse {
		filter = "!" + filter
	}
	return "; to search for the text, write '" + filter + "'"
}

// findField returns the field with a path, or else with that path in another letter case, inside another object or without .value.
func findField(fields []records.Field, path string) (records.Field, bool) {
	for _, fits := range []func(records.Field) bool{
		func(f records.Field) bool { return f.Path == path },
		func(f records.Field) bool { return strings.EqualFold(f.Path, path) },
		func(f records.Field) bool { return strings.HasSuffix(strings.ToLower(f.Path), strings.ToLower(path)) },
		func(f records.Field) bool { return strings.EqualFold(".value"+f.Path, path) },
	} {
		if i := slices.IndexFunc(fields, fits); i >= 0 {
			return fields[i], true
		}
	}
	return records.Field{Path: path}, false
}

func correctComparison(field records.Field, operator, typed string, fields []records.Field) string {
	if operator == "=" || operator == ":" {
		operator = "=="
	}
	value := strings.Trim(typed, `'"`)
	hasValue := func(f records.Field) bool { return f.Path == field.Path && strings.EqualFold(f.Text, value) }
	if i := slices.IndexFunc(fields, hasValue); i >= 0 {
		value = fields[i].Text
	}
	isNumber := json.Valid([]byte(value)) && (field.IsNumber || strings.ContainsAny(operator, "<>"))
	isConstant := slices.Contains([]string{"true", "false", "null"}, value)
	if !isNumber && !isConstant && !jqStart().MatchString(typed) {
		value = records.Literal(value)
	}
	return field.Path + " " + operator + " " + value
}

// correctQuotes returns a valid expression for one with single quotes or none around its text, or "".
func correctQuotes(text string) string {
	corrected := strings.ReplaceAll(text, "'", `"`)
	if parts := comparison().FindStringSubmatch(text); parts != nil {
		corrected = correctComparison(records.Field{Path: "." + parts[1]}, parts[2], parts[3], nil)
	}
	if _, err := ParseExpr(corrected); err != nil {
		return ""
	}
	return corrected
}
