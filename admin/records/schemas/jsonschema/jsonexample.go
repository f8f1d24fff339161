package jsonschema

import (
	"cmp"
	"iter"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"kdrill/admin/records/schemas/codecs"
)

var formatExamples = map[string]string{
	"date-time": codecs.ExampleTime, "date": codecs.ExampleDate, "time": `"12:00:00Z"`, "duration": `"P1D"`, "uuid": codecs.ExampleUUID,
	"email": `"ann@example.com"`, "hostname": `"example.com"`, "uri": `"https://example.com/"`, "iri": `"https://example.com/"`,
	"ipv4": `"192.0.2.1"`, "ipv6": `"2001:db8::1"`, "json-pointer": `"/text"`,
}

func (c JSONCodec) Example() string {
	if c.schema == nil || c.Unchecked() != nil {
		return ""
	}
	s, _ := c.schema.compiled()
	text, _ := new(jsonExample).of(s)
	return text
}

// jsonExample guesses values from the types, the required fields and the simple limits, and lets the validator choose among them. No
// general way exists: a pattern or a negation may leave a value that the user has to correct.
type jsonExample struct {
	codecs.ExampleBudget[*jsonschema.Schema]
}

// conjunction has schemas that all apply to one value.
type conjunction []*jsonschema.Schema

// with adds schemas, and those that they include.
func (all conjunction) with(schemas ...*jsonschema.Schema) conjunction {
	for _, s := range schemas {
		if s != nil && !slices.Contains(all, s) {
			all = append(slices.Clip(all), s).with(s.Ref).with(s.AllOf...)
		}
	}
	return all
}

func (all conjunction) accepts(text string) bool {
	value, err := codecs.Parse([]byte(text))
	return err == nil && !slices.ContainsFunc(all, func(s *jsonschema.Schema) bool { return s.Validate(value) != nil })
}

// of returns a value for all of some schemas. If none is valid, it returns the first guess, which may be "".
func (e *jsonExample) of(schemas ...*jsonschema.Schema) (text string, isValid bool) {
	if len(schemas) == 0 {
		return codecs.ExampleText, true
	}
	if !e.Enter(schemas[0]) {
		return "", false
	}
	defer e.Leave()

	all := conjunction{}.with(schemas...)
	for guess := range e.guesses(all, 0) {
		if guess != "" && all.accepts(guess) {
			return guess, true
		}
		if text = cmp.Or(text, guess); e.Steps > codecs.MaxSteps {
			break
		}
	}
	return text, false
}

// guesses yields values for each way to choose among the alternatives of the schemas from an index on.
func (e *jsonExample) guesses(all conjunction, from int) iter.Seq[string] {
	next := slices.IndexFunc(all[from:], func(s *jsonschema.Schema) bool { return len(s.AnyOf)+len(s.OneOf) > 0 })
	if next < 0 {
		return e.plainGuesses(all)
	}
	choices := slices.Concat(all[from+next].OneOf, all[from+next].AnyOf)
	isNull := func(s *jsonschema.Schema) bool { return slices.Equal(conjunction{s}.types(), []string{"null"}) }
	if i := slices.IndexFunc(choices, isNull); i >= 0 && e.AllowsOptional() { // null would hide the fields of the others
		choices = slices.Concat(choices[:i], choices[i+1:], choices[i:i+1])
	}
	return func(yield func(string) bool) {
		for _, choice := range choices {
			for guess := range e.guesses(all.with(choice), from+next+1) {
				if e.Steps++; !yield(guess) {
					return
				}
			}
		}
	}
}

func (e *jsonExample) plainGuesses(all conjunction) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, value := range all.listed() {
			if !yield(codecs.JSONText(value)) {
				return
			}
		}
		for _, name := range all.types() {
			for _, guess := range e.ofType(all, name) {
				if !yield(guess) {
					return
				}
			}
		}
		yield("")
	}
}

// listed returns the values that the schemas name.
func (all conjunction) listed() (values []any) {
	for _, s := range all {
		if s.Const != nil {
			values = append(values, *s.Const)
		}
		values = append(values, s.Examples...)
		if s.Default != nil && *s.Default != nil {
			values = append(values, *s.Default)
		}
		if s.Enum != nil {
			values = append(values, s.Enum.Values...)
		}
	}
	return values
}

// types returns the types that may fit, with null last.
func (all conjunction) types() []string {
	types := []string{"string", "number", "integer", "boolean", "object", "array", "null"}
	if slices.ContainsFunc(all, func(s *jsonschema.Schema) bool { return len(s.Properties)+len(s.Required) > 0 }) {
		types = []string{"object", "string", "number", "integer", "boolean", "array", "null"}
	}
	for _, s := range all {
		if s.Types == nil {
			continue
		}
		allowed := s.Types.ToStrings()
		types = slices.DeleteFunc(types, func(name string) bool {
			return !slices.Contains(allowed, name) && (name != "integer" || !slices.Contains(allowed, "number"))
		})
	}
	return types
}

func (e *jsonExample) ofType(all conjunction, name string) []string {
	switch name {
	case "object":
		return e.objects(all)
	case "array":
		return e.arrays(all)
	case "string":
		return all.texts()
	case "number":
		return append([]string{"1.5"}, all.numbers()...)
	case "integer":
		return all.numbers()
	case "boolean":
		return []string{"true", "false"}
	}
	return []string{"null"}
}

func (all conjunction) texts() (guesses []string) {
	const maxExampleLength = 1 << 10
	for _, s := range all {
		if s.Format != nil {
			guesses = append(guesses, formatExamples[s.Format.Name])
		}
	}
	guesses = append(guesses, codecs.ExampleText)
	for _, s := range all {
		if length := cmp.Or(s.MinLength, s.MaxLength); length != nil && *length <= maxExampleLength {
			guesses = append(guesses, codecs.JSONText(strings.Repeat("x", *length)))
		}
	}
	return guesses
}

// numbers returns 1, the limits, and their neighbours.
func (all conjunction) numbers() []string {
	guesses := []string{"1", "0"}
	for _, s := range all {
		for _, limit := range []*big.Rat{s.Minimum, s.Maximum, s.ExclusiveMinimum, s.ExclusiveMaximum, s.MultipleOf} {
			for _, step := range []*big.Rat{new(big.Rat), big.NewRat(1, 1), big.NewRat(-1, 1), big.NewRat(1, 100)} {
				if limit != nil {
					guesses = append(guesses, codecs.JSONText(codecs.Readable(step.Add(step, limit))))
				}
			}
		}
	}
	return guesses
}

// objects returns one with all valid properties, and one with only the required ones.
func (e *jsonExample) objects(all conjunction) []string {
	var required, optional []string
	schemas := map[string][]*jsonschema.Schema{}
	for _, s := range all {
		required = append(required, s.Required...)
		for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
			optional = append(optional, name)
			schemas[name] = append(schemas[name], s.Properties[name])
		}
	}

	var members []string
	isDone := map[string]bool{}
	needed := 0
	for i, name := range slices.Concat(required, optional) {
		isRequired := i < len(required)
		if isDone[name] || !isRequired && !e.AllowsOptional() {
			continue
		}
		isDone[name] = true
		value, isValid := e.of(schemas[name]...)
		if isRequired && value == "" {
			return nil
		}
		if isRequired {
			needed++
		}
		if isRequired || isValid {
			members = append(members, codecs.Member(name, value))
		}
	}
	return []string{codecs.Object(members...), codecs.Object(members[:needed]...)}
}

// arrays returns one with items, and an empty one.
func (e *jsonExample) arrays(all conjunction) []string {
	const maxExampleItems = 16
	var tuple, each []*jsonschema.Schema
	count := 0
	if e.AllowsOptional() {
		count = 1
	}
	for _, s := range all {
		if listed, isTuple := s.Items.([]*jsonschema.Schema); isTuple || s.PrefixItems != nil {
			tuple = slices.Concat(listed, s.PrefixItems)
		} else if item, _ := s.Items.(*jsonschema.Schema); item != nil || s.Items2020 != nil {
			each = append(each, cmp.Or(item, s.Items2020))
		}
		if s.MinItems != nil {
			count = max(count, min(*s.MinItems, maxExampleItems))
		}
	}

	var items []string
	for i := range max(count, len(tuple)) {
		schemas := each
		if i < len(tuple) {
			schemas = tuple[i : i+1]
		}
		item, _ := e.of(schemas...)
		if item == "" {
			return []string{"[]"}
		}
		items = append(items, item)
	}
	return []string{"[" + strings.Join(items, ",") + "]", "[]"}
}
