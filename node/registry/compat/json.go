package compat

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// jsonCheck proves that a reader's JSON Schema accepts every value of a writer's. Like Confluent's registry, it makes three exceptions: oneOf counts
// as anyOf, format is ignored, and a property with a default may become required.
type jsonCheck struct {
	// assumed has the pairs that are proven or being compared. The second kind ends the recursion of schemas that refer to themselves.
	assumed map[[2]nodeKey]bool
	order   [][2]nodeKey
	work    int
	depth   int
}

// mostWork limits a comparison, in subschemas and properties. Alternatives could otherwise take exponential time.
const mostWork = 300_000

func jsonProblems(reader, writer jsonNode) []string {
	c := jsonCheck{assumed: map[[2]nodeKey]bool{}}
	problems := c.accepts(reader, writer, "#")
	if c.work > mostWork {
		return cannotJudge("#", "the schemas are too complex")
	}
	return problems
}

func problem(at, format string, args ...any) []string {
	return []string{at + ": " + fmt.Sprintf(format, args...)}
}

func cannotJudge(at, why string) []string {
	return problem(at, "kdrill cannot judge this change, because %s", why)
}

// accepts returns why the reader does not accept all values of the writer.
func (c *jsonCheck) accepts(reader, writer jsonNode, at string) (problems []string) {
	pair := [2]nodeKey{reader.key(), writer.key()}
	if c.depth++; c.depth > 5*mostDepth {
		c.work += mostWork
	}
	defer func() { c.depth-- }()
	if c.work++; c.work > mostWork || writer.never || c.assumed[pair] || len(reader.keywords) == 0 && !reader.never {
		return nil
	}
	before := len(c.order)
	c.assumed[pair], c.order = true, append(c.order, pair)
	if problems = c.allParts(reader, writer, at); problems != nil { // the later pairs may depend on this one
		for _, p := range c.order[before:] {
			delete(c.assumed, p)
		}
		c.order = c.order[:before]
	}
	return problems[:min(len(problems), mostProblems)]
}

// allParts checks that each part of the reader accepts one of the writer's parts.
func (c *jsonCheck) allParts(reader, writer jsonNode, at string) (problems []string) {
	readers, err := reader.parts(nil, map[nodeKey]bool{})
	if err != nil {
		return cannotJudge(at, err.Error())
	}
	writers, err := writer.parts(nil, map[nodeKey]bool{})
	if err != nil {
		return cannotJudge(at, err.Error())
	}
	if c.work += len(readers) * len(writers); c.work > mostWork {
		return nil
	}
	for _, r := range readers {
		problems = append(problems, oneOf(writers, func(w jsonNode) []string { return c.part(r, w, at) })...)
	}
	return problems
}

// oneOf returns nothing if one of the nodes has no problems. Otherwise it returns the problems of the node that fits best, which are the deepest.
func oneOf(nodes []jsonNode, check func(jsonNode) []string) (best []string) {
	depth := func(problems []string) int {
		at, _, _ := strings.Cut(problems[0], ": ")
		return strings.Count(at, "/")
	}
	for _, n := range nodes {
		problems := check(n)
		if problems == nil {
			return nil
		}
		if best == nil || depth(problems) > depth(best) {
			best = problems
		}
	}
	return best
}

func (c *jsonCheck) part(reader, writer jsonNode, at string) (problems []string) {
	if writer.never {
		return nil
	}
	if branches := writer.branches(); branches != nil || writer.part != ownKeywords {
		for _, w := range branches {
			if problems = c.accepts(reader, w, at); problems != nil {
				break
			}
		}
		return problems
	}
	branches := reader.branches()
	switch {
	case reader.part != ownKeywords && branches != nil:
		return oneOf(branches, func(r jsonNode) []string { return c.accepts(r, writer, at) })
	case reader.part != ownKeywords, reader.never:
		return problem(at, "the writer allows a value here, the reader does not")
	}
	for _, t := range writer.types() { // one at most
		if !reader.allows(t) {
			return problem(at, "the writer allows the type %s, the reader does not", t)
		}
		problems = append(c.keywords(reader, writer, t, at), c.values(reader, writer, t, at)...)
	}
	return problems
}

func (c *jsonCheck) values(reader, writer jsonNode, t, at string) []string {
	allowed, limited := reader.values()
	written, listed := writer.values()
	if !limited {
		return nil
	}
	if !listed && t != "null" {
		return problem(at, "the reader allows only certain values, the writer any %s", t)
	}
	if !listed {
		written = []any{nil}
	}
	c.work += (len(allowed) + len(written)) / 10
	known := map[string]bool{}
	for _, value := range allowed {
		known[asJSON(value)] = true
	}
	for _, value := range written {
		if typeOfValue(value) == t && !known[asJSON(value)] {
			return problem(at, "the writer allows the value %s, the reader does not", asJSON(value))
		}
	}
	return nil
}

func asJSON(value any) string {
	text, _ := json.Marshal(value) // it was decoded from JSON
	return string(text)
}

// limits has the keywords that limit the values of a type, besides those for properties and items.
var limits = map[string][]string{
	"string":  {"maxLength", "minLength", "pattern"},
	"integer": {"maximum", "minimum", "exclusiveMaximum", "exclusiveMinimum", "multipleOf"},
	"number":  {"maximum", "minimum", "exclusiveMaximum", "exclusiveMinimum", "multipleOf"},
	"array":   {"maxItems", "minItems", "uniqueItems", "maxContains", "minContains"},
	"object":  {"maxProperties", "minProperties"},
}

// unjudged has the keywords that a reader must have in the same way as the writer, with the keywords on which their meaning depends.
var unjudged = map[string][]string{
	"if": {"then", "else"}, "contains": nil, "propertyNames": nil, "$dynamicRef": nil, "$recursiveRef": nil,
	"unevaluatedProperties": {"$ref", "allOf", "anyOf", "oneOf", "if", "then", "else", "dependentSchemas", "properties", "patternProperties", "additionalProperties"},
	"unevaluatedItems":      {"$ref", "allOf", "anyOf", "oneOf", "if", "then", "else", "contains", "items", "prefixItems", "additionalItems"},
}

// keywords compares the keywords for values of one type.
func (c *jsonCheck) keywords(reader, writer jsonNode, t, at string) (problems []string) {
	for _, keyword := range limits[t] {
		if r, w := reader.keywords[keyword], writer.keywords[keyword]; r != nil && r != false && !within(keyword, r, w) {
			problems = append(problems, problem(at+"/"+keyword, "the reader has %s, the writer %s", asJSON(r), strings.Replace(asJSON(w), "null", "no limit", 1))...)
		}
	}
	for _, keyword := range slices.Sorted(maps.Keys(unjudged)) {
		if value := reader.keywords[keyword]; value == nil || value == true && strings.HasPrefix(keyword, "unevaluated") {
			continue
		}
		for _, k := range append([]string{keyword}, unjudged[keyword]...) {
			text := asJSON(map[string]any{k: reader.keywords[k]})
			c.work += len(text) / 100
			if !reflect.DeepEqual(reader.keywords[k], writer.keywords[k]) || refers.MatchString(text) {
				return cannotJudge(at+"/"+keyword, "it has no rules for the keyword "+keyword)
			}
		}
	}
	if r, w := reader.keywords["not"], writer.keywords["not"]; r != nil && (w == nil || c.accepts(writer.file.node(w), reader.file.node(r), at) != nil) {
		problems = append(problems, problem(at+"/not", "the reader excludes values that the writer allows")...)
	}
	switch t {
	case "object":
		problems = slices.Concat(problems, c.properties(reader, writer, at), c.required(reader, writer, at))
	case "array":
		problems = append(problems, c.items(reader, writer, at)...)
	}
	return problems
}

// refers matches JSON with a reference. Its target may differ although its text is the same.
var refers = regexp.MustCompile(`"\$(ref|dynamicRef|recursiveRef)":"`)

// within reports whether the writer's limit is at least as strict as the reader's.
func within(keyword string, reader, writer any) bool {
	r, isNumber := reader.(float64)
	w, alsoNumber := writer.(float64)
	switch {
	case !isNumber || !alsoNumber:
		return reflect.DeepEqual(reader, writer)
	case keyword == "multipleOf":
		return r != 0 && new(big.Rat).Quo(decimal(w), decimal(r)).IsInt()
	case strings.Contains(strings.ToLower(keyword), "max"):
		return w <= r
	}
	return w >= r
}

// decimal returns a number as it was written, so that 0.3 is a multiple of 0.1.
func decimal(f float64) *big.Rat {
	r, _ := new(big.Rat).SetString(strconv.FormatFloat(f, 'g', -1, 64))
	return r
}

func (c *jsonCheck) properties(reader, writer jsonNode, at string) (problems []string) {
	names := map[string]any{}
	maps.Copy(names, objectOf(reader.keywords["properties"]))
	maps.Copy(names, objectOf(writer.keywords["properties"]))
	for _, name := range slices.Sorted(maps.Keys(names)) {
		here := at + "/properties/" + name
		readers, err := c.schemasOf(reader, name)
		if err != nil {
			return cannotJudge(here, err.Error())
		}
		writers, err := c.schemasOf(writer, name)
		if err != nil {
			return cannotJudge(here, err.Error())
		}
		for _, r := range readers {
			found := oneOf(writers, func(w jsonNode) []string { return c.accepts(r, w, here) })
			if _, has := objectOf(writer.keywords["properties"])[name]; found != nil && !has && writers[0].keywords == nil {
				found = problem(here, `only the reader has this property, and the writer allows any value for it, because it lacks "additionalProperties": false`)
			}
			problems = append(problems, found...)
		}
	}
	rest := func(n jsonNode) jsonNode { return n.file.node(n.keywords["additionalProperties"]) }
	readers, writers := objectOf(reader.keywords["patternProperties"]), objectOf(writer.keywords["patternProperties"])
	for _, pattern := range slices.Sorted(maps.Keys(readers)) {
		r, here := reader.file.node(readers[pattern]), at+"/patternProperties/"+pattern
		if w, ok := writers[pattern]; ok {
			problems = append(problems, c.accepts(r, writer.file.node(w), here)...)
			continue
		}
		problems = append(problems, c.accepts(r, rest(writer), here)...)
		for _, w := range writers { // any of them may overlap with the new pattern
			if c.accepts(r, writer.file.node(w), here) != nil || c.work > mostWork {
				return cannotJudge(here, "it cannot compare patterns")
			}
		}
	}
	for _, pattern := range slices.Sorted(maps.Keys(writers)) {
		if _, ok := readers[pattern]; !ok {
			problems = append(problems, c.accepts(rest(reader), writer.file.node(writers[pattern]), at+"/patternProperties/"+pattern)...)
		}
	}
	return append(problems, c.accepts(rest(reader), rest(writer), at+"/additionalProperties")...)
}

// schemasOf returns the schemas for a property of an object: at least one.
func (c *jsonCheck) schemasOf(n jsonNode, name string) (all []jsonNode, err error) {
	if own, ok := objectOf(n.keywords["properties"])[name]; ok {
		all = append(all, n.file.node(own))
	}
	for pattern, schema := range objectOf(n.keywords["patternProperties"]) {
		if c.work += len(pattern); c.work > mostWork {
			break
		}
		matches, err := regexp.MatchString(pattern, name)
		if err != nil {
			return nil, fmt.Errorf("it cannot read the pattern %s", pattern)
		}
		if matches {
			all = append(all, n.file.node(schema))
		}
	}
	if all == nil {
		all = append(all, n.file.node(n.keywords["additionalProperties"]))
	}
	return all, nil
}

// required compares the properties that an object must have: always, or together with another one.
func (c *jsonCheck) required(reader, writer jsonNode, at string) (problems []string) {
	for _, name := range missing(reader.keywords["required"], writer.keywords["required"]) {
		if _, ok := objectOf(objectOf(reader.keywords["properties"])[name])["default"]; !ok {
			problems = append(problems, problem(at+"/required", "the reader requires %s, which has no default, and the writer does not", name)...)
		}
	}
	for _, keyword := range []string{"dependencies", "dependentRequired", "dependentSchemas"} {
		readers, writers := objectOf(reader.keywords[keyword]), objectOf(writer.keywords[keyword])
		for _, name := range slices.Sorted(maps.Keys(readers)) {
			here := at + "/" + keyword + "/" + name
			if _, isList := readers[name].([]any); !isList {
				problems = append(problems, c.accepts(reader.file.node(readers[name]), writer.file.node(writers[name]), here)...)
			} else if more := missing(readers[name], writers[name]); more != nil {
				problems = append(problems, problem(here, "the reader also requires %s, the writer does not", more[0])...)
			}
		}
	}
	return problems
}

// missing returns the names that only the first list has.
func missing(wanted, has any) (names []string) {
	known := map[string]bool{}
	for _, name := range listOf(has) {
		known[fmt.Sprint(name)] = true
	}
	for _, name := range listOf(wanted) {
		if !known[fmt.Sprint(name)] {
			names = append(names, fmt.Sprint(name))
		}
	}
	return names
}

func (c *jsonCheck) items(reader, writer jsonNode, at string) (problems []string) {
	// tuple returns the schemas of the first items, and the one of all others. The keywords changed in draft 2020-12.
	tuple := func(n jsonNode) ([]any, any) {
		if first, ok := n.keywords["items"].([]any); ok {
			return first, n.keywords["additionalItems"]
		}
		return listOf(n.keywords["prefixItems"]), n.keywords["items"]
	}
	item := func(n jsonNode, i int) jsonNode {
		first, rest := tuple(n)
		if i < len(first) {
			return n.file.node(first[i])
		}
		return n.file.node(rest)
	}
	readers, _ := tuple(reader)
	writers, _ := tuple(writer)
	length := max(len(readers), len(writers))
	for i := range length {
		problems = append(problems, c.accepts(item(reader, i), item(writer, i), fmt.Sprintf("%s/items/%d", at, i))...)
	}
	if length == 0 { // the keyword has no effect then, but Confluent's registry compares it
		problems = c.accepts(reader.file.node(reader.keywords["additionalItems"]), writer.file.node(writer.keywords["additionalItems"]), at+"/additionalItems")
	}
	return append(problems, c.accepts(item(reader, length), item(writer, length), at+"/items")...)
}
