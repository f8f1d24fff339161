package records

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"kdrill/internal/lazy"
)

// Field is a part of a value that is a JSON object.
type Field struct {
	Path     string // in jq: .customer.name
	Text     string // without the quotes and escapes of a string
	IsNumber bool
}

const (
	mostFields = 200
	fieldDepth = 3 // deeper objects are one field, like arrays
)

// Fields returns the first fields of the value in their order, or nil if it is no object.
func (r *Record) Fields() []Field {
	data := r.ValueAs.Content(r.Value)
	if !IsObject(data) {
		return nil
	}
	fields := appendFields(nil, "", gjson.ParseBytes(data), fieldDepth)
	if r.ValueAs.Order != nil {
		sortFields(fields, r.ValueAs.Order())
	}
	return fields
}

// sortFields sorts by the first name of each path. Other names come last.
func sortFields(fields []Field, names []string) {
	ranks := make(map[string]int, len(names))
	for i, name := range names {
		ranks[name] = i - len(names)
	}
	rank := func(f Field) int {
		name, _, _ := strings.Cut(f.Path[1:], ".")
		return ranks[name]
	}
	slices.SortStableFunc(fields, func(a, b Field) int { return rank(a) - rank(b) })
}

var identifier = lazy.Regexp(`^[A-Za-z_]\w*$`)

func appendFields(all []Field, parent string, object gjson.Result, depth int) []Field {
	object.ForEach(func(name, value gjson.Result) bool {
		path := parent + "." + name.Str
		if !identifier().MatchString(name.Str) {
			path = parent + "." + Literal(name.Str)
		}
		switch {
		case value.IsObject() && depth > 1:
			all = appendFields(all, path, value, depth-1)
		case value.Type == gjson.String:
			all = append(all, Field{Path: path, Text: value.Str})
		default:
			text := string(Readable([]byte(value.Raw)))
			all = append(all, Field{Path: path, Text: text, IsNumber: value.Type == gjson.Number})
		}
		return len(all) < mostFields
	})
	return all
}

// Literal returns a result of an expression as a constant in a filter.
func Literal(value any) string {
	text, err := json.Marshal(value)
	if err != nil { // NaN, which jq also prints as null
		return "null"
	}
	// [ParseFilter] counts quotes to find the end of a condition.
	return strings.NewReplacer(`\\`, `\\`, `\"`, `\u0022`).Replace(string(Readable(text)))
}
