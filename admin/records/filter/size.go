package filter

import (
	"fmt"

	"github.com/itchyny/gojq"

	"kdrill/internal/human"
	"kdrill/internal/lazy"
)

// SizeVariable has the bytes of a record's key, value and headers.
const SizeVariable = "$size"

var (
	// sizeWithUnit matches $size > 1MB. It also matches strings, so that their contents stay as they are.
	sizeWithUnit = lazy.Regexp(`"(?:[^"\\]|\\.)*"|(\$size\s*[<>=!]=?\s*)([\d.]+ ?(?i:[kmgt]b?|b))\b`)
	// sizeAsText matches the way in which a list is filtered by its sizes. Records may contain that text, as in <size>1</size>.
	sizeAsText = lazy.Regexp(`^size\s*([<>]=?|!=|==?)\s*([\d.]+ ?(?i:[kmgt]b?|b)?)$`)
)

// parseQuery parses jq in which a size may have a unit.
func parseQuery(text string) (*gojq.Query, error) {
	return gojq.Parse(sizeWithUnit().ReplaceAllStringFunc(text, func(match string) string {
		parts := sizeWithUnit().FindStringSubmatch(match)
		bytes, err := human.ParseBytes(parts[2])
		if err != nil {
			return match
		}
		return fmt.Sprint(parts[1], bytes)
	}))
}

// correctSize returns the filter that compares sizes, for a text such as size>1MB, or "".
func correctSize(text string) string {
	parts := sizeAsText().FindStringSubmatch(text)
	if parts == nil {
		return ""
	}
	if parts[1] == "=" {
		parts[1] = "=="
	}
	return SizeVariable + " " + parts[1] + " " + parts[2]
}
