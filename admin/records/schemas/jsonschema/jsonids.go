package jsonschema

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"kdrill/admin/records/schemas/codecs"
)

// parseJSONSchema parses a schema, and makes its ids unique. A bundled schema repeats the $id of a fragment wherever it includes
// that, and the library refuses this. References to such an id lead to its first copy.
func parseJSONSchema(text string) (any, error) {
	document, err := codecs.Parse([]byte(text))
	idCounts{}.rename(document, &url.URL{Path: "/"})
	return document, err
}

// idCounts has the number of subschemas with each id.
type idCounts map[string]int

func (c idCounts) rename(schema any, base *url.URL) {
	switch s := schema.(type) {
	case []any:
		for _, item := range s {
			c.rename(item, base)
		}
	case map[string]any:
		base = c.renameOwn(s, base)
		for _, name := range slices.Sorted(maps.Keys(s)) {
			if isData := slices.Contains([]string{"const", "enum", "default", "examples"}, name); !isData {
				c.rename(s[name], base)
			}
		}
	}
}

// renameOwn returns the base of the ids within a schema.
func (c idCounts) renameOwn(schema map[string]any, base *url.URL) *url.URL {
	id, _ := schema["$id"].(string)
	resolved, err := base.Parse(id)
	if id == "" || err != nil {
		return base
	}

	c[resolved.String()]++
	switch count := c[resolved.String()]; {
	case count == 1:
	case strings.HasPrefix(id, "#"):
		delete(schema, "$id")
	default:
		resolved.RawQuery = fmt.Sprint("copy=", count) // relative references keep their meaning
		schema["$id"] = strings.TrimSuffix(id, "#") + "?" + resolved.RawQuery
	}
	return resolved
}
