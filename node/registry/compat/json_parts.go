package compat

import (
	"fmt"
	"slices"
)

// compareParts compares allOf, anyOf and oneOf. Each part of the shorter list needs a compatible part of its own in the other list.
func (c *jsonCheck) compareParts(reader, writer *jsonSchema, at string) []mismatch {
	if !mayReplace(reader, writer) {
		return problem(at, "the reader has %s, the writer %s", reader, writer)
	}
	readers := c.distinct(reader.parts)
	writers := c.distinct(writer.parts)
	switch {
	case len(readers) > len(writers) && reader.kind == allOfKind:
		return problem(at, "the reader has %d conditions (%s), the writer %d", len(readers), reader, len(writers))
	case len(readers) < len(writers) && writer.offersChoice():
		return problem(at, "the writer has %d alternatives, the reader %d", len(writers), len(readers))
	}
	m := matching{fits: make([][]int, len(writers)), owners: map[int]int{}, work: c.work}
	details := make([][]mismatch, len(writers))
	for i, w := range writers {
		m.fits[i], details[i] = c.findFits(readers, w, at)
	}
	var problems []mismatch
	for i, w := range writers {
		if w.kind == refKind {
			w = w.target // "$ref" would explain nothing
		}
		if !m.assign(i, map[int]bool{}) && len(problems) < mostProblems {
			unmatched := problem(at, "the reader (%s) has no part of its own for %s of the writer", reader, w)
			problems = slices.Concat(problems, details[i], unmatched)
		}
	}
	if len(m.owners) == min(len(readers), len(writers)) {
		return nil
	}
	return problems
}

// findFits returns the positions of the reader's parts that fit a part of the writer. If there are none, it also returns the problems
// of the closest one.
func (c *jsonCheck) findFits(readers []*jsonSchema, writer *jsonSchema, at string) (fits []int, closest []mismatch) {
	deepest := depthOf(problem(at, ""))
	for i, reader := range readers {
		if c.work.exhausted {
			break
		}
		problems := c.compare(reader, writer, at)
		if problems == nil {
			fits = append(fits, i)
		} else if depthOf(problems) > deepest {
			closest = problems
			deepest = depthOf(problems)
		}
	}
	if fits != nil {
		return fits, nil
	}
	return nil, closest
}

// mayReplace reports whether the reader's way to combine parts may follow the writer's.
func mayReplace(reader, writer *jsonSchema) bool {
	switch {
	case reader.kind == writer.kind, reader.kind == anyOfKind:
		return true
	case len(writer.parts) == 1 && reader.kind == oneOfKind:
		return true
	}
	return len(reader.parts) == 1 && (len(writer.parts) == 1 || writer.kind == allOfKind)
}

// distinct removes repeated parts.
func (c *jsonCheck) distinct(parts []*jsonSchema) []*jsonSchema {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(parts), func(part *jsonSchema) bool {
		text := part.fingerprint()
		c.work.spend(len(text) / 100)
		repeated := seen[text]
		seen[text] = true
		return repeated
	})
}

// fingerprint returns the same text for parts that are written in the same way.
func (s *jsonSchema) fingerprint() string {
	if s.source != nil {
		return asJSON(s.source)
	}
	isPlain := s.kind == nullKind || s.kind == booleanKind || s.kind == numberKind || s.kind == stringKind || s.values != nil
	if !isPlain || s.pattern != nil {
		return fmt.Sprintf("%p", s)
	}
	if name := s.typeName(); name != "" && s.limits == nil {
		return fmt.Sprintf(`{"type":%q}`, name)
	}
	return fmt.Sprint(s.kind, s.integer, s.limits, s.values)
}

func (s *jsonSchema) typeName() string {
	for name, kind := range kindOfType {
		if kind == s.kind && s.integer == (name == "integer") {
			return name
		}
	}
	return ""
}

// matching assigns different parts of a reader to as many parts of a writer as possible.
type matching struct {
	fits   [][]int     // for each part of the writer, the possible parts of the reader
	owners map[int]int // the part of the writer that has each part of the reader
	work   *budget
}

// assign finds a part for one of the writer's, and moves earlier ones to other parts if necessary.
func (m *matching) assign(writer int, tried map[int]bool) bool {
	for _, reader := range m.fits[writer] {
		if _, taken := m.owners[reader]; !taken {
			m.owners[reader] = writer
			return true
		}
	}
	for _, reader := range m.fits[writer] {
		if tried[reader] || !m.work.spend(1) {
			continue
		}
		tried[reader] = true
		if m.assign(m.owners[reader], tried) {
			m.owners[reader] = writer
			return true
		}
	}
	return false
}
