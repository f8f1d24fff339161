package records

import (
	"bytes"
	"encoding/json"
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
	return appendFields(nil, "", gjson.ParseBytes(data), fieldDepth)
}

var identifier = lazy.Regexp(`^[A-Za-z_]\w*$`)

func appendFields(all []Field, parent string, object gjson.Result, depth int) []Field {
	object.ForEach(func(name, value gjson.Result) bool {
		path := parent + PathStep(name.Str)
		if value.IsObject() && depth > 1 {
			all = appendFields(all, path, value, depth-1)
		} else {
			all = append(all, fieldOf(path, value))
		}
		return len(all) < mostFields
	})
	return all
}

// PathStep returns the part of a path in jq that selects a member.
func PathStep(name string) string {
	if identifier().MatchString(name) {
		return "." + name
	}
	return "." + Literal(name)
}

func fieldOf(path string, value gjson.Result) Field {
	if value.Type == gjson.String {
		return Field{Path: path, Text: value.Str}
	}
	return Field{Path: path, Text: string(Readable([]byte(value.Raw))), IsNumber: value.Type == gjson.Number}
}

// Literal returns a result of an expression as a constant in a filter.
func Literal(value any) string {
	text, err := json.Marshal(value)
	if err != nil { // NaN, which jq also prints as null
		return "null"
	}
	// The parser of filters counts quotes to find the end of a condition.
	return strings.NewReplacer(`\\`, `\\`, `\"`, `\u0022`).Replace(string(Readable(text)))
}

// IsObject reports whether data is a JSON object.
func IsObject(data []byte) bool {
	return bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) && IsJSON(data)
}

// IsJSON is a faster [json.Valid]. gjson does not limit its recursion, so it only gets data that is too short to be too deep.
func IsJSON(data []byte) bool {
	const depthLimit = 10_000
	if len(data) > 2*depthLimit && bytes.Count(data, []byte("["))+bytes.Count(data, []byte("{")) > depthLimit {
		return json.Valid(data)
	}
	return gjson.ValidBytes(data)
}
