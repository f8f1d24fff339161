package compat

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
)

func (c *jsonCheck) compareProperties(reader, writer *jsonSchema, at string) (problems []mismatch) {
	names := slices.AppendSeq(slices.Collect(maps.Keys(reader.properties)), maps.Keys(writer.properties))
	slices.Sort(names)
	required := setOf(reader.required)
	written := setOf(writer.required)
	for _, name := range slices.Compact(names) {
		here := below(at, "properties/"+name)
		r := reader.properties[name]
		w := writer.properties[name]
		problems = append(problems, c.compareProperty(reader, writer, name, here)...)
		isUnchecked := r == nil || w == nil && writer.isOpen() || w != nil && written[name]
		if required[name] && !isUnchecked && !r.hasDefault {
			problems = append(problems, problem(below(at, "required"), "only the reader requires %s, which has no default", name)...)
		}
		problems = firstProblems(problems)
	}
	return problems
}

func (c *jsonCheck) compareProperty(reader, writer *jsonSchema, name, at string) []mismatch {
	r := reader.properties[name]
	w := writer.properties[name]
	if r != nil && w != nil {
		return c.compare(r, w, at)
	}
	lacking := reader
	if w == nil {
		lacking = writer
	}
	others, err := c.schemasOfOther(lacking, name)
	if err != nil {
		return cannotJudge(at, err.Error())
	}
	if r == nil {
		return c.compareRemoved(reader, others, w, at)
	}
	return c.compareAdded(r, writer, others, at)
}

// schemasOfOther returns the schemas for a property that an object does not declare.
func (c *jsonCheck) schemasOfOther(s *jsonSchema, name string) (all []*jsonSchema, err error) {
	for _, pattern := range slices.Sorted(maps.Keys(s.patterns)) {
		if !c.work.spend(len(pattern)) {
			break
		}
		matches, err := regexp.MatchString(pattern, name)
		if err != nil {
			return nil, fmt.Errorf("it cannot read the pattern %.80s", pattern)
		}
		if matches {
			all = append(all, s.patterns[pattern])
		}
	}
	if all == nil {
		all = s.restAsList()
	}
	return all, nil
}

func (s *jsonSchema) restAsList() []*jsonSchema {
	if rest := s.rest(); rest != nil {
		return []*jsonSchema{rest}
	}
	return nil
}

// compareRemoved checks a property or an item that only the writer declares. others has the reader's schemas for it.
func (c *jsonCheck) compareRemoved(reader *jsonSchema, others []*jsonSchema, removed *jsonSchema, at string) (problems []mismatch) {
	isForbidden := !reader.isOpen() && others == nil
	if isForbidden && removed.kind != falseKind {
		return problem(at, "only the writer declares this, and the reader allows nothing that it does not declare")
	}
	for _, other := range others {
		problems = append(problems, c.compare(other, removed, at)...)
	}
	return problems
}

// compareAdded checks a property or an item that only the reader declares. others has the writer's schemas for it.
func (c *jsonCheck) compareAdded(added, writer *jsonSchema, others []*jsonSchema, at string) (problems []mismatch) {
	if writer.isOpen() && added.kind != anyKind {
		if writer.kind == arrayKind {
			return problem(at, "only the reader declares this item, and the writer allows any value for it")
		}
		return problem(at, `only the reader has this property, and the writer allows any value for it, `+
			`because it lacks "additionalProperties": false`)
	}
	for _, other := range others {
		problems = append(problems, c.compare(added, other, at)...)
	}
	return problems
}

func (c *jsonCheck) compareDependencies(reader, writer *jsonSchema, at string) (problems []mismatch) {
	for _, name := range slices.Sorted(maps.Keys(reader.needsNames)) {
		if more := missing(reader.needsNames[name], writer.needsNames[name]); len(more) > 0 {
			problems = append(problems, problem(below(at, "dependencies/"+name), "only the reader also requires %s", more[0])...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(reader.needsSchemas)) {
		path := below(at, "dependencies/"+name)
		problems = append(problems, c.compareOptional(reader.needsSchemas[name], writer.needsSchemas[name], path)...)
	}
	return problems
}

// compareOptional compares the schemas of a keyword that the reader may drop, but not add.
func (c *jsonCheck) compareOptional(reader, writer *jsonSchema, at string) []mismatch {
	switch {
	case reader == nil:
		return nil
	case writer == nil:
		return problem(at, "only the reader has a schema here")
	}
	return c.compare(reader, writer, at)
}

func (c *jsonCheck) compareItems(reader, writer *jsonSchema, at string) []mismatch {
	problems := c.compareOptional(reader.items, writer.items, below(at, "items"))
	for i := range max(len(reader.tuple), len(writer.tuple)) {
		here := below(at, "items/"+strconv.Itoa(i))
		switch {
		case i >= len(reader.tuple):
			problems = append(problems, c.compareRemoved(reader, reader.restAsList(), writer.tuple[i], here)...)
		case i >= len(writer.tuple):
			problems = append(problems, c.compareAdded(reader.tuple[i], writer, writer.restAsList(), here)...)
		default:
			problems = append(problems, c.compare(reader.tuple[i], writer.tuple[i], here)...)
		}
	}
	return problems
}

// compareRest compares the keywords additional… and unevaluated…. what is Properties or Items.
func (c *jsonCheck) compareRest(reader, writer *jsonSchema, at, what string) (problems []mismatch) {
	here := below(at, "additional"+what)
	switch {
	case reader.closed && !writer.closed:
		problems = problem(here, "the writer allows them, the reader does not")
	case !writer.closed:
		problems = c.compareOptional(reader.additional, writer.additional, here)
	}
	return append(problems, c.compareOptional(reader.unevaluated, writer.unevaluated, below(at, "unevaluated"+what))...)
}
