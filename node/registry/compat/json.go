package compat

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// jsonCheck compares the structure of two JSON Schemas, as Confluent's registry does. That refuses some harmless changes, such as const
// to enum, and it overlooks some keywords, such as if.
type jsonCheck struct {
	work *budget

	// open has the writer's schemas that are being compared, with their readers. Meeting one again ends the recursion.
	open map[*jsonSchema]*jsonSchema
	// guesses counts how often the recursion ended at another reader. Such a result holds only in its place.
	guesses int

	// obstacle is set if Confluent's registry fails with an internal error in this comparison, whatever the alternatives are.
	obstacle []mismatch

	failed   map[jsonPair][]mismatch
	accepted map[jsonPair]bool
	order    []jsonPair // of accepted
}

type jsonPair struct{ reader, writer *jsonSchema }

func jsonProblems(work *budget, reader, writer *jsonSchema) []mismatch {
	c := jsonCheck{work: work, open: map[*jsonSchema]*jsonSchema{}, failed: map[jsonPair][]mismatch{}, accepted: map[jsonPair]bool{}}
	problems := c.compare(reader, writer, "#")
	if c.obstacle != nil {
		return c.obstacle
	}
	return problems
}

// compare returns why the reader's schema may not follow the writer's.
func (c *jsonCheck) compare(reader, writer *jsonSchema, at string) []mismatch {
	if reader.kind == refKind {
		reader = reader.target
	}
	if writer.kind == refKind {
		writer = writer.target
	}
	if reader.endless || writer.endless {
		c.obstacle = cannotJudge(at, "a $ref leads back to its own schema without a property or an item in between")
		return c.obstacle
	}
	pair := jsonPair{reader, writer}
	if !c.work.enter() {
		return nil
	}
	defer c.work.leave()
	if c.accepted[pair] || c.failed[pair] != nil {
		return c.failed[pair]
	}
	guesses := c.guesses
	earlier := len(c.order)
	problems := firstProblems(c.compareKinds(reader, writer, at))
	switch {
	case len(problems) > 0:
		for _, dependent := range c.order[earlier:] { // they may have assumed that this pair is compatible
			delete(c.accepted, dependent)
		}
		c.order = c.order[:earlier]
		if reader.source != nil && writer.source != nil {
			c.failed[pair] = problems
		}
		return problems
	case guesses == c.guesses:
		c.accepted[pair] = true
		c.order = append(c.order, pair)
	}
	return nil
}

func (c *jsonCheck) compareKinds(reader, writer *jsonSchema, at string) []mismatch {
	if reader.kind == writer.kind || reader.isCombined() && writer.isCombined() {
		return c.compareOnce(reader, writer, at)
	}
	closest := problem(at, "the reader has %s, the writer %s", reader, writer)
	for _, pair := range alternatives(reader, writer) {
		problems := c.compare(pair.reader, pair.writer, at)
		if problems == nil {
			return nil
		}
		if pair.reader.kind == pair.writer.kind || depthOf(problems) > depthOf(closest) {
			closest = problems
		}
	}
	isWider := writer.kind == falseKind || reader.kind == anyKind
	if isWider || reader.bytes && writer.bytes {
		return nil
	}
	return closest
}

func depthOf(problems []mismatch) int { return strings.Count(problems[0].at, "/") }

// alternatives returns the pairs of which one must be compatible, if only one of two schemas has parts.
func alternatives(reader, writer *jsonSchema) (pairs []jsonPair) {
	if reader.offersChoice() || len(reader.parts) == 1 {
		for _, part := range reader.parts {
			pairs = append(pairs, jsonPair{part, writer})
		}
	}
	if writer.kind == allOfKind || len(writer.parts) == 1 {
		for _, part := range writer.parts {
			pairs = append(pairs, jsonPair{reader, part})
		}
	}
	return pairs
}

// compareOnce compares schemas of one kind, unless the writer's is already being compared.
func (c *jsonCheck) compareOnce(reader, writer *jsonSchema, at string) []mismatch {
	if other := c.open[writer]; other != nil {
		if other != reader {
			c.guesses++
		}
		return nil
	}
	c.open[writer] = reader
	defer delete(c.open, writer)
	c.work.spend((len(reader.values) + len(writer.values) + len(reader.properties) + len(writer.properties)) / 4)
	problems := compareLimits(reader, writer, at)
	switch reader.kind {
	case allOfKind, anyOfKind, oneOfKind:
		return c.compareParts(reader, writer, at)
	case enumKind, constKind:
		if writer.kind == constKind && writer.values[0] == "null" {
			c.obstacle = cannotJudge(at, `Confluent's registry fails on "const": null; write "type": "null"`)
		}
		if lost := missing(writer.values, reader.values); len(lost) > 0 {
			return problem(below(at, string(reader.kind)), "the writer allows the value %.80s, the reader does not", lost[0])
		}
	case unknownKind:
		if reader.values[0] != writer.values[0] {
			return cannotJudge(at, "it cannot follow the $ref "+reader.values[0])
		}
	case notKind:
		if c.compare(writer.target, reader.target, at) != nil {
			return problem(below(at, "not"), "the reader excludes values that the writer allows")
		}
	case objectKind:
		return slices.Concat(problems, c.compareProperties(reader, writer, at), c.compareDependencies(reader, writer, at),
			c.compareRest(reader, writer, at, "Properties"))
	case arrayKind:
		return slices.Concat(problems, c.compareItems(reader, writer, at), c.compareRest(reader, writer, at, "Items"))
	}
	return problems
}

// compareLimits compares the keywords that contain no schemas.
func compareLimits(reader, writer *jsonSchema, at string) (problems []mismatch) {
	for _, keyword := range slices.Sorted(maps.Keys(reader.limits)) {
		limit := reader.limits[keyword]
		if written, ok := writer.limits[keyword]; !ok {
			problems = append(problems, problem(below(at, keyword), "the reader has %s, the writer no limit", limit)...)
		} else if !isWithin(keyword, limit, written) {
			problems = append(problems, problem(below(at, keyword), "the reader has %s, the writer %s", limit, written)...)
		}
	}
	if reader.integer && !writer.integer {
		problems = append(problems, problem(at, "the reader has the type integer, the writer number")...)
	}
	if reader.unique && !writer.unique {
		problems = append(problems, problem(below(at, "uniqueItems"), "only the reader requires unique items")...)
	}
	keepsPattern := reader.pattern == nil || writer.pattern != nil && *reader.pattern == *writer.pattern
	if !keepsPattern {
		problems = append(problems, problem(below(at, "pattern"), "the writer lacks the reader's pattern %.80s", *reader.pattern)...)
	}
	return problems
}

// isWithin reports whether the writer's limit is at least as strict as the reader's.
func isWithin(keyword string, reader, writer json.Number) bool {
	r, _ := reader.Float64()
	w, _ := writer.Float64()
	switch {
	case r == w:
		return true
	case keyword == "multipleOf": // Confluent's registry drops the fractions
		divisor := int32(r)
		multiple := int32(w)
		return divisor != 0 && multiple != 0 && multiple%divisor == 0 && divisor%multiple != 0
	case strings.Contains(strings.ToLower(keyword), "max"):
		return w < r
	}
	return w > r
}
