package avro

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/human"
)

type avroExample struct {
	codecs.ExampleBudget[*avroType]
}

// of returns an example of a type, or "" if there is none.
func (e *avroExample) of(t *avroType) string {
	if t.isScalar() {
		e.Steps++
		_, text := t.describeScalar()
		return text
	}
	if !e.Enter(t) {
		return ""
	}
	defer e.Leave()

	switch t.kind() {
	case "union":
		return e.ofUnion(t)
	case "array":
		return "[" + e.optional(t.item) + "]"
	case "map":
		if value := e.optional(t.item); value != "" {
			return codecs.Object(codecs.Member("key", value))
		}
		return codecs.Object()
	}
	return e.ofRecord(t)
}

func (e *avroExample) optional(t *avroType) string {
	if !e.AllowsOptional() {
		return ""
	}
	return e.of(t)
}

func (e *avroExample) ofRecord(t *avroType, members ...string) string {
	for _, name := range t.fieldNames() {
		value := e.of(t.fields[name])
		if value == "" {
			return ""
		}
		members = append(members, codecs.Member(name, value))
	}
	return codecs.Object(members...)
}

func (e *avroExample) ofUnion(union *avroType) string {
	choices := union.choices()
	isNullable := len(choices) < len(union.branches)
	for _, branch := range choices {
		if isNullable && !e.AllowsOptional() {
			break
		}
		text := e.of(branch)
		if text == "" {
			continue
		}
		if union.hasTwinRecord(branch) {
			return codecs.Object(strings.TrimSuffix(codecs.Member(typeKey, codecs.JSONText(branch.name))+","+text[1:len(text)-1], ","))
		}
		return text
	}
	if isNullable {
		return "null"
	}
	return ""
}

// isScalar reports whether JSON has a single value for the type.
func (t *avroType) isScalar() bool {
	return t.isVariableScale || (t.fields == nil && t.item == nil && t.kind() != "union")
}

// describeScalar returns the values of a type in words, and one of them.
func (t *avroType) describeScalar() (words, example string) {
	if words, example = t.describeLogical(); example != "" && t.accepts(example) {
		return words + ", such as " + example, example
	}
	switch t.kind() {
	case "null":
		return "null", "null"
	case "boolean":
		return "true or false", "true"
	case "int":
		return "a whole number of 32 bits", "1"
	case "long":
		return "a whole number", "1"
	case "float", "double":
		return "a number", "1.5"
	case "string":
		return "a text in quotes", codecs.ExampleText
	case "bytes":
		return `a text in quotes, or hex such as "0x1f"`, codecs.ExampleText
	case "fixed":
		const maxExampleBytes = 1 << 10
		if t.node.Size <= maxExampleBytes {
			example = `"0x` + strings.Repeat("00", t.node.Size) + `"`
		}
		return human.Plural(t.node.Size, "byte") + ` as text, or as hex after "0x"`, example
	case "enum":
		if len(t.node.Symbols) > 0 {
			return codecs.Alternatives(t.node.Symbols), codecs.JSONText(t.node.Symbols[0])
		}
	}
	return t.name, ""
}

// describeLogical returns empty texts for a type without a logical type.
func (t *avroType) describeLogical() (words, example string) {
	switch logical := t.node.LogicalType; {
	case t.isVariableScale, logical == "big-decimal":
		return "a decimal", "12.50"
	case logical == "decimal":
		return describeDecimal(t.node.Precision, t.node.Scale)
	case logical == "uuid":
		return "a UUID", codecs.ExampleUUID
	case logical == "date":
		return "a date", codecs.ExampleDate
	case logical == "duration":
		return "a duration", `{"Months":0,"Days":1,"Milliseconds":0}`
	case strings.HasPrefix(logical, "time-"):
		return "a time of day", `"08:30:00"`
	case strings.HasPrefix(logical, "timestamp-"):
		return "a time", codecs.ExampleTime
	case strings.HasPrefix(logical, "local-timestamp-"):
		return "a time without a zone", `"2026-01-31T12:00:00"`
	}
	return "", ""
}

func describeDecimal(precision, scale int) (words, example string) {
	before := precision - scale
	example = []string{"0", "1", "12"}[max(0, min(before, 2))]
	if scale > 0 {
		example += ".50"[:1+min(scale, 2)]
	}
	if precision == mostDigits {
		return fmt.Sprintf("a decimal with at most %s after the point", human.Plural(scale, "digit")), example
	}
	return fmt.Sprintf("a decimal with at most %s before the point and %d after it", human.Plural(before, "digit"), scale), example
}

func (t *avroType) accepts(text string) bool { return new(avroWriter).scalar(t, gjson.Parse(text)) }

// describe returns the values of any type in words.
func (t *avroType) describe() string {
	switch {
	case t.isScalar():
		words, _ := t.describeScalar()
		return words
	case t.kind() == "array":
		return "a list in [ ]"
	case t.kind() != "union":
		return "an object in { }"
	}

	var words []string
	for _, branch := range t.branches {
		if branch.kind() == "enum" {
			words = append(words, branch.node.Symbols...)
		} else {
			words = append(words, branch.describe())
		}
	}
	return codecs.Alternatives(slices.Compact(words))
}
