package jsonschema

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/human"
)

// firstViolation reduces a tree of errors to one. Among alternatives, the one that fails deepest in the value was most likely meant.
func firstViolation(e *jsonschema.ValidationError) *codecs.Misfit {
	_, isAnyOf := e.ErrorKind.(*kind.AnyOf)
	_, isOneOf := e.ErrorKind.(*kind.OneOf)
	_, isAboutNames := e.ErrorKind.(*kind.PropertyNames)
	if len(e.Causes) == 0 || isAboutNames {
		m := describeViolation(e.ErrorKind)
		m.Path = slices.Concat(e.InstanceLocation, m.Path)
		return m
	}

	var all []*codecs.Misfit
	var types []string
	for _, cause := range e.Causes {
		all = append(all, firstViolation(cause))
		if wrong, isType := cause.ErrorKind.(*kind.Type); isType && len(cause.InstanceLocation) == len(e.InstanceLocation) {
			types = append(types, typeWords(wrong.Want))
		}
	}
	// the library visits members in any order
	slices.SortStableFunc(all, func(a, b *codecs.Misfit) int { return slices.Compare(a.Path, b.Path) })
	switch {
	case !isAnyOf && !isOneOf:
		return all[0]
	case len(types) == len(all):
		return &codecs.Misfit{Path: e.InstanceLocation, Problem: "must be " + codecs.Alternatives(types)}
	}
	isOtherType := func(m *codecs.Misfit) int {
		if slices.Contains(types, strings.TrimPrefix(m.Problem, "must be ")) {
			return 1
		}
		return 0
	}
	return slices.MaxFunc(all, func(a, b *codecs.Misfit) int { return cmp.Or(len(a.Path)-len(b.Path), isOtherType(b)-isOtherType(a)) })
}

func typeWords(types []string) string {
	known := map[string]string{
		"boolean": "true or false", "integer": "a whole number", "number": "a number", "string": "a text in quotes",
		"array": "a list in [ ]", "object": "an object in { }",
	}
	var words []string
	for _, name := range types {
		words = append(words, cmp.Or(known[name], name))
	}
	return codecs.Alternatives(words)
}

func describeViolation(violation jsonschema.ErrorKind) *codecs.Misfit {
	number := func(r *big.Rat) any { return codecs.Readable(r) }
	switch v := violation.(type) {
	case *kind.Type:
		return codecs.Misfitf("must be %s", typeWords(v.Want))
	case *kind.Required:
		return codecs.MissingField(v.Missing[0])
	case *kind.AdditionalProperties:
		return codecs.UnknownField(slices.Min(v.Properties), nil)
	case *kind.FalseSchema:
		return codecs.Misfitf("is not allowed: remove it")
	case *kind.Const:
		return codecs.Misfitf("must be %s", codecs.JSONText(v.Want))
	case *kind.Enum:
		var values []string
		for _, value := range v.Want {
			values = append(values, codecs.JSONText(value))
		}
		return codecs.Misfitf("must be %s", codecs.Alternatives(values))
	case *kind.Format:
		if text, isKnown := formatExamples[v.Want]; isKnown {
			return codecs.Misfitf("must have the format %s, such as %s", v.Want, text)
		}
		return codecs.Misfitf("must have the format %s", v.Want)
	case *kind.Pattern:
		return codecs.Misfitf("must match %s", v.Want)
	case *kind.Minimum:
		return codecs.Misfitf("must be at least %v", number(v.Want))
	case *kind.Maximum:
		return codecs.Misfitf("must be at most %v", number(v.Want))
	case *kind.ExclusiveMinimum:
		return codecs.Misfitf("must be more than %v", number(v.Want))
	case *kind.ExclusiveMaximum:
		return codecs.Misfitf("must be less than %v", number(v.Want))
	case *kind.MinLength:
		return codecs.Misfitf("must have at least %s", human.Plural(v.Want, "character"))
	case *kind.MaxLength:
		return codecs.Misfitf("must have at most %s", human.Plural(v.Want, "character"))
	case *kind.MinItems:
		return codecs.Misfitf("must have at least %s", human.Plural(v.Want, "item"))
	case *kind.MaxItems:
		return codecs.Misfitf("must have at most %s", human.Plural(v.Want, "item"))
	}
	return codecs.Misfitf("breaks a rule: %s", violation.LocalizedString(message.NewPrinter(language.English)))
}
