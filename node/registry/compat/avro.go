package compat

import (
	"slices"
	"strings"
)

var primitives = []string{"null", "boolean", "int", "long", "float", "double", "bytes", "string"}

// normalAvro rewrites a schema with full names and short primitive types. Libraries print the same schema in different ways, and look it up by
// their own text. Avro's canonical form is not enough, because it omits defaults, aliases and logical types.
func normalAvro(schema any, namespace string) any {
	switch s := schema.(type) {
	case string:
		if !slices.Contains(primitives, s) {
			return fullName(s, namespace)
		}
	case []any:
		for i := range s {
			s[i] = normalAvro(s[i], namespace)
		}
	case map[string]any:
		switch s["type"] {
		case "record", "error", "enum", "fixed":
			if own, ok := s["namespace"].(string); ok {
				namespace = own
			}
			name, _ := s["name"].(string)
			name = fullName(name, namespace)
			s["name"], namespace = name, name[:max(0, strings.LastIndexByte(name, '.'))]
			delete(s, "namespace")
			fields, _ := s["fields"].([]any)
			for _, f := range fields {
				if field, ok := f.(map[string]any); ok {
					field["type"] = normalAvro(field["type"], namespace)
				}
			}
		case "array":
			s["items"] = normalAvro(s["items"], namespace)
		case "map":
			s["values"] = normalAvro(s["values"], namespace)
		default:
			if len(s) == 1 {
				return normalAvro(s["type"], namespace)
			}
		}
	}
	return schema
}

func fullName(name, namespace string) string {
	if namespace == "" || strings.Contains(name, ".") {
		return name
	}
	return namespace + "." + name
}
