package compat

import (
	"maps"
	"slices"
	"strings"
)

// avroCheck applies Avro's rules of schema resolution. Like Apache's library for Java, it ignores logical types.
type avroCheck struct {
	work *budget
	// known has the problems of pairs of named types. A pair has none while it is compared, which ends the recursion.
	known map[[2]*avroType][]mismatch
}

func avroProblems(work *budget, reader, writer *avroType) []mismatch {
	c := avroCheck{work: work, known: map[[2]*avroType][]mismatch{}}
	return c.compare(reader, writer, "#")
}

// promotions has the other types of a writer that a primitive type can read.
var promotions = map[string][]string{
	"long": {"int"}, "float": {"int", "long"}, "double": {"int", "long", "float"}, "bytes": {"string"}, "string": {"bytes"},
}

func (c *avroCheck) compare(reader, writer *avroType, at string) (problems []mismatch) {
	if !c.work.enter() {
		return nil
	}
	defer c.work.leave()
	switch {
	case writer.kind == "union":
		for _, branch := range writer.branches {
			problems = append(problems, c.compare(reader, branch, at)...)
		}
		return firstProblems(problems)
	case reader.kind == "union":
		return c.compareUnion(reader, writer, at)
	case slices.Contains(promotions[reader.kind], writer.kind):
		return nil
	case reader.kind != writer.kind || !namesMatch(reader, writer):
		return problem(at, "the reader has the type %s, the writer %s", reader, writer)
	case reader.element != nil:
		return c.compare(reader.element, writer.element, below(at, reader.kind))
	case reader.name != "":
		return c.compareNamed(reader, writer, at)
	}
	return nil
}

// namesMatch ignores namespaces, except in aliases.
func namesMatch(reader, writer *avroType) bool {
	return simpleName(reader.name) == simpleName(writer.name) || slices.Contains(reader.aliases, writer.name)
}

func (c *avroCheck) compareUnion(reader, writer *avroType, at string) []mismatch {
	closest := problem(at, "the writer has the type %s, which the reader's union lacks", writer)
	for _, branch := range reader.branches {
		if branch.name != "" && !namesMatch(branch, writer) {
			continue
		}
		problems := c.compare(branch, writer, at)
		if problems == nil {
			return nil
		}
		if branch.kind == writer.kind {
			closest = problems
		}
	}
	return closest
}

func (c *avroCheck) compareNamed(reader, writer *avroType, at string) []mismatch {
	pair := [2]*avroType{reader, writer}
	problems, found := c.known[pair]
	if found {
		return problems
	}
	c.known[pair] = nil
	c.work.spend(len(reader.fields) + len(reader.symbols) + len(writer.symbols))
	if reader.size != writer.size {
		problems = problem(at, "%s has %d bytes in the reader, and %d in the writer", reader, reader.size, writer.size)
	}
	if unknown := missing(writer.symbols, reader.symbols); len(unknown) > 0 && reader.fallback == "" {
		problems = problem(at, "the reader's enum %s has no default, and lacks %.200s", reader, strings.Join(unknown, ", "))
	}
	for _, field := range reader.fields {
		problems = firstProblems(append(problems, c.compareField(field, writer, below(at, field.name))...))
	}
	c.known[pair] = problems
	return problems
}

func (c *avroCheck) compareField(field *avroField, writer *avroType, at string) []mismatch {
	var sources []*avroField
	for _, name := range append([]string{field.name}, slices.Sorted(maps.Keys(setOf(field.aliases)))...) {
		if source := writer.byName[name]; source != nil {
			sources = append(sources, source)
		}
	}
	switch {
	case len(sources) > 1:
		return problem(at, "the name and the aliases of the reader's field match both %s and %s", sources[0].name, sources[1].name)
	case len(sources) == 1:
		return c.compare(field.of, sources[0].of, at)
	case !field.hasDefault:
		return problem(at, `the writer lacks this field, and the reader has no "default" for it`)
	}
	return nil
}
