package codecs

import (
	"encoding/json"
	"slices"
	"strings"
)

// An example is JSON that fits a schema, for a user to edit. It has the optional fields too, because they are easier to delete than to
// look up. A schema may contain itself, or name a type so often that a full example would be huge. So optional parts end where a
// type would repeat, and after fullSteps values; after maxSteps there is no example.
const (
	fullSteps = 300
	MaxSteps  = 20_000
)

// The same examples serve all kinds of schemas.
const (
	ExampleText = `"text"`
	ExampleDate = `"2026-01-31"`
	ExampleTime = `"2026-01-31T12:00:00Z"`
	ExampleUUID = `"123e4567-e89b-42d3-a456-426614174000"`
)

// ExampleBudget has the state of one example. T is the type of the schema's parts.
type ExampleBudget[T comparable] struct {
	Steps int
	open  []T // the types around the current value
}

// Enter reports whether a type may get a value here. If so, the caller must call leave.
func (b *ExampleBudget[T]) Enter(t T) bool {
	if b.Steps++; b.Steps > MaxSteps || len(b.open) >= Deepest || slices.Contains(b.open, t) {
		return false
	}
	b.open = append(b.open, t)
	return true
}

func (b *ExampleBudget[T]) Leave() { b.open = b.open[:len(b.open)-1] }

func (b *ExampleBudget[T]) AllowsOptional() bool { return b.Steps < fullSteps }

// JSONText returns JSON for a value that came from JSON or from a schema.
func JSONText(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}

func Member(name, value string) string { return JSONText(name) + ":" + value }

func Object(members ...string) string { return "{" + strings.Join(members, ",") + "}" }
