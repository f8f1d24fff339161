package userfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"kdrill/internal/lazy"
)

// stringOrComment also matches strings, so that the slashes of a URL begin no comment.
var stringOrComment = lazy.Regexp(`"(?:[^"\\\n]|\\.)*"|//[^\r\n]*|/\*(?s:.*?)\*/`)

// JSON returns a text without the comments that Avro's parser and many editors allow. The rest must be one JSON value.
func JSON(name string, text []byte) ([]byte, error) {
	if json.Valid(text) {
		return text, nil
	}
	text = stringOrComment().ReplaceAllFunc(text, func(found []byte) []byte {
		if found[0] == '"' {
			return found
		}
		return append(bytes.Repeat([]byte("\n"), bytes.Count(found, []byte("\n"))), ' ') // errors keep their lines
	})
	err := json.Unmarshal(text, new(json.RawMessage))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return nil, fmt.Errorf("%s:%d: the file is not JSON: %w", name, lineAt(text, max(int(syntax.Offset)-1, 0)), err)
	}
	return bytes.TrimSpace(text), err
}
