// Package jsonschema validates JSON against a JSON Schema, and creates examples that fit one.
package jsonschema

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"kdrill/admin/records/schemas/codecs"
)

// JSONCodec is the codec for JSON Schema, whose data is already JSON. Only new values are validated: see [JSONCodec.Validate].
type JSONCodec struct {
	schema *jsonSchema // nil if there is none
}

// jsonSchema is compiled at its first use, so reading never depends on it.
type jsonSchema struct {
	compiled func() (*jsonschema.Schema, error)
	warning  sync.Once

	uncheckedPatterns []string // valid after compiled
}

func NewJSONCodec(text string, references []codecs.Reference) JSONCodec {
	s := &jsonSchema{}
	s.compiled = sync.OnceValues(func() (*jsonschema.Schema, error) {
		compiled, err := compileJSONSchema(text, references)
		if err == nil {
			s.uncheckedPatterns = relaxPatterns(compiled)
		}
		return compiled, err
	})
	return JSONCodec{s}
}

func (JSONCodec) Decode(data []byte) ([]byte, string, error) {
	if !json.Valid(data) {
		return nil, "", errors.New("it is not JSON")
	}
	return data, "", nil
}

func (JSONCodec) Encode(text []byte, _ string) ([]byte, error) {
	var out bytes.Buffer
	err := json.Compact(&out, text)
	return out.Bytes(), err
}

func (JSONCodec) Same([]byte, []byte) bool { return true }

// rootURL stands for a schema without an $id. The library resolves the names of references against it.
const rootURL = "registry:///subject"

func compileJSONSchema(text string, references []codecs.Reference) (*jsonschema.Schema, error) {
	document, err := parseJSONSchema(text)
	if err != nil {
		return nil, err
	}
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft7) // as in Confluent's serializer for Java
	c.UseLoader(referenceLoader(references))
	c.UseRegexpEngine(compilePattern)
	if err := c.AddResource(rootURL, document); err != nil {
		return nil, err
	}

	s, err := c.Compile(rootURL)
	if missing, ok := errors.AsType[*jsonschema.LoadURLError](err); ok {
		name := strings.TrimPrefix(missing.URL, "registry:///")
		return nil, fmt.Errorf("it refers to %s, which is not among its references in the registry", name)
	}
	if err != nil {
		return nil, errors.New(strings.Join(strings.Fields(err.Error()), " "))
	}
	return s, checkCost(s)
}

// referenceLoader replaces the library's loader, which reads files. It only knows the schemas that the registry has returned.
type referenceLoader []codecs.Reference

// Load returns the reference with the $id or the name of a URL. A relative name matches its end, and the longest one applies.
func (l referenceLoader) Load(url string) (found any, _ error) {
	longest := 0
	for _, r := range l {
		document, err := parseJSONSchema(r.Text)
		members, _ := document.(map[string]any)
		id, _ := members["$id"].(string)
		name := strings.TrimSuffix(r.Name, "#")
		if err == nil && (name == url || strings.TrimSuffix(id, "#") == url) {
			return document, nil
		}
		if end := path.Clean("/" + name); err == nil && strings.HasSuffix(url, end) && len(end) > longest {
			found, longest = document, len(end)
		}
	}
	if longest == 0 {
		return nil, errors.New("it is no reference")
	}
	return found, nil
}

// checkCost refuses a schema that applies too many subschemas to one value. Twenty definitions that each name the next one twice
// already take a million steps.
func checkCost(root *jsonschema.Schema) error {
	const maxCost = 100_000
	costs := map[*jsonschema.Schema]int{}
	pending := []*jsonschema.Schema{root}
	var cost func(s *jsonschema.Schema) int
	cost = func(s *jsonschema.Schema) int {
		if known, isKnown := costs[s]; isKnown || s == nil { // the library refuses a cycle
			return known
		}
		costs[s] = 1
		sum := 1
		for _, other := range forSameValue(s) {
			sum = min(sum+cost(other), maxCost)
		}
		costs[s] = sum
		pending = append(pending, forMembers(s)...)
		return sum
	}

	for i := 0; i < len(pending); i++ {
		if cost(pending[i]) >= maxCost {
			return errors.New("it combines too many alternatives")
		}
	}
	return nil
}

// forSameValue returns the subschemas that apply to the value itself. Some are nil.
func forSameValue(s *jsonschema.Schema) []*jsonschema.Schema {
	all := slices.Concat([]*jsonschema.Schema{s.Ref, s.RecursiveRef, s.Not, s.If, s.Then, s.Else}, s.AllOf, s.AnyOf, s.OneOf)
	if s.DynamicRef != nil {
		all = append(all, s.DynamicRef.Ref)
	}
	for _, dependency := range s.Dependencies {
		all = append(all, subschemas(dependency)...)
	}
	return slices.AppendSeq(all, maps.Values(s.DependentSchemas))
}

// forMembers returns the subschemas for members and items. Some are nil.
func forMembers(s *jsonschema.Schema) []*jsonschema.Schema {
	single := []*jsonschema.Schema{s.Items2020, s.Contains, s.PropertyNames, s.UnevaluatedItems, s.UnevaluatedProperties}
	all := slices.Concat(single, s.PrefixItems, subschemas(s.Items), subschemas(s.AdditionalItems), subschemas(s.AdditionalProperties))
	return slices.AppendSeq(slices.AppendSeq(all, maps.Values(s.Properties)), maps.Values(s.PatternProperties))
}

// subschemas returns the schemas in a keyword that may also have other types.
func subschemas(keyword any) []*jsonschema.Schema {
	if one, isOne := keyword.(*jsonschema.Schema); isOne {
		return []*jsonschema.Schema{one}
	}
	several, _ := keyword.([]*jsonschema.Schema)
	return several
}

// Unchecked returns why the schema cannot validate values, nil if it can or if there is none.
func (c JSONCodec) Unchecked() error {
	if c.schema == nil {
		return nil
	}
	_, err := c.schema.compiled()
	return err
}

// Validate returns the misfit of JSON that breaks the schema, or the error that has prevented the check.
func (c JSONCodec) Validate(text []byte) (*codecs.Misfit, error) {
	if c.schema == nil || c.Unchecked() != nil {
		return nil, nil
	}
	value, err := codecs.Parse(text)
	if err != nil {
		return nil, err
	}
	s, _ := c.schema.compiled()
	err = s.Validate(value)
	if invalid, ok := errors.AsType[*jsonschema.ValidationError](err); ok {
		return firstViolation(invalid), nil
	}
	return nil, err
}

// WarnUnchecked warns once if the schema cannot validate values completely.
func (c JSONCodec) WarnUnchecked(name string, warn func(string)) {
	if c.schema == nil {
		return
	}
	c.schema.warning.Do(func() {
		if err := c.Unchecked(); err != nil {
			warn(fmt.Sprintf("values are not validated against %s: %v", name, err))
		} else if patterns := c.schema.uncheckedPatterns; len(patterns) > 0 {
			warn(fmt.Sprintf("some patterns of %s are not checked, because Go cannot compile them, such as %.80s", name, patterns[0]))
		}
	})
}
