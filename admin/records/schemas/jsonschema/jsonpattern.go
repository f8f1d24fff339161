package jsonschema

import (
	"regexp"
	"slices"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// uncheckedPattern is a pattern that Go cannot compile, such as one that looks ahead.
type uncheckedPattern string

func (p uncheckedPattern) String() string        { return string(p) }
func (uncheckedPattern) MatchString(string) bool { return true }

func compilePattern(pattern string) (jsonschema.Regexp, error) {
	if compiled, err := regexp.Compile(pattern); err == nil {
		return compiled, nil
	}
	return uncheckedPattern(pattern), nil
}

// relaxPatterns removes the rules that could refuse a valid value because of an [uncheckedPattern], and returns these patterns.
//
// Such a pattern matches everything, so its schema accepts too much, and so do the schemas around it. That is harmless, except below
// the keywords for which a match can be a reason to refuse: not, if, oneOf, maxContains and patternProperties.
func relaxPatterns(root *jsonschema.Schema) (patterns []string) {
	parents := parentsOf(root)
	isUncertain := map[*jsonschema.Schema]bool{}
	var pending []*jsonschema.Schema
	for s := range parents {
		if own := relaxOwnPatterns(s); len(own) > 0 {
			patterns = append(patterns, own...)
			pending = append(pending, s)
		}
	}

	for i := 0; i < len(pending); i++ {
		if s := pending[i]; !isUncertain[s] {
			isUncertain[s] = true
			pending = append(pending, parents[s]...)
		}
	}
	for s := range isUncertain {
		relaxKeywords(s, isUncertain)
	}
	slices.Sort(patterns)
	return patterns
}

// parentsOf returns all subschemas, each with those that use it.
func parentsOf(root *jsonschema.Schema) map[*jsonschema.Schema][]*jsonschema.Schema {
	parents := map[*jsonschema.Schema][]*jsonschema.Schema{root: nil}
	pending := []*jsonschema.Schema{root}
	for i := 0; i < len(pending); i++ {
		for _, child := range slices.Concat(forSameValue(pending[i]), forMembers(pending[i])) {
			if child == nil {
				continue
			}
			if _, isSeen := parents[child]; !isSeen {
				pending = append(pending, child)
			}
			parents[child] = append(parents[child], pending[i])
		}
	}
	return parents
}

func relaxOwnPatterns(s *jsonschema.Schema) (patterns []string) {
	if _, isUnchecked := s.Pattern.(uncheckedPattern); isUnchecked {
		patterns = append(patterns, s.Pattern.String())
	}
	for pattern := range s.PatternProperties {
		if _, isUnchecked := pattern.(uncheckedPattern); isUnchecked {
			patterns = append(patterns, pattern.String())
			s.PatternProperties[pattern] = &jsonschema.Schema{Bool: new(true)}
		}
	}
	return patterns
}

func relaxKeywords(s *jsonschema.Schema, isUncertain map[*jsonschema.Schema]bool) {
	hasUncertain := func(all []*jsonschema.Schema) bool {
		return slices.ContainsFunc(all, func(one *jsonschema.Schema) bool { return isUncertain[one] })
	}
	if hasUncertain(forSameValue(s)) { // a removed keyword evaluates no member
		s.UnevaluatedItems, s.UnevaluatedProperties = nil, nil
	}
	if isUncertain[s.Not] {
		s.Not = nil
	}
	if isUncertain[s.If] {
		s.If, s.Then, s.Else = nil, nil, nil
	}
	if isUncertain[s.Contains] {
		s.MaxContains = nil
	}
	if hasUncertain(s.OneOf) {
		if s.AnyOf == nil {
			s.AnyOf = s.OneOf
		}
		s.OneOf = nil
	}
}
