package stored

import (
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"kdrill/internal/commented"
	"kdrill/internal/yamltext"
)

// DecodeYAML reads a file into target, migrates it, and returns the keys that it ignored. A misspelt key is an error, since the
// user relies on it. Errors quote no values, because one may be a password.
func DecodeYAML[T any](data []byte, target *T, migrations ...Migration[T]) ([]UnknownKey, error) {
	if mistake := yamltext.Check(data); mistake != nil {
		return nil, mistake
	}
	root, err := parse(data)
	if root == nil {
		return nil, err
	}
	format, err := declaredFormat(root)
	if err != nil {
		return nil, err
	}
	if err := Check(format); err != nil {
		return nil, err
	}
	if err := root.Decode(target); err != nil {
		return nil, WithoutValues(err)
	}
	unknown := findUnknown(root, reflect.TypeOf(target))
	for _, key := range unknown {
		if key.meant != "" {
			return nil, fmt.Errorf("line %d: field %s not found: did you mean %s?", key.Line, key.Name, key.meant)
		}
	}
	Migrate(format, target, migrations...)
	return unknown, nil
}

// UpdateYAML returns the struct value as the next content of the file old. It keeps comments and unknown keys, and sets the format.
func UpdateYAML[T any](old []byte, value *T) ([]byte, error) {
	var next yaml.Node
	if err := next.Encode(value); err != nil {
		return nil, err
	}
	if root, _ := parse(old); root != nil { // a damaged file has nothing to keep
		format, _ := declaredFormat(root)
		if err := Check(format); err != nil {
			return nil, err
		}
		if root.Decode(new(T)) == nil {
			keepUnknown(root, &next, reflect.TypeFor[T]())
		}
	}

	number := &yaml.Node{Kind: yaml.ScalarNode, Value: strconv.Itoa(Format)}
	next.Content = append([]*yaml.Node{keyNode(formatKey), number}, next.Content...)
	next.Style = 0 // an empty struct is encoded as {}
	return commented.Update(old, &next)
}

// parse returns the top of a file, nil if the file is empty or invalid.
func parse(data []byte) (*yaml.Node, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(data, &document); err != nil {
		return nil, WithoutValues(err)
	}
	if len(document.Content) == 0 {
		return nil, nil
	}
	return document.Content[0], nil
}

// declaredFormat returns the number in a file, 0 if it has none.
func declaredFormat(root *yaml.Node) (int, error) {
	value, ok := entries(root)[formatKey]
	if !ok {
		return 0, nil
	}
	var format int
	if value.Decode(&format) != nil || format < 0 {
		return 0, fmt.Errorf("line %d: format: must be a positive number", value.Line)
	}
	return format, nil
}

// WithoutValues returns an error of the YAML parser without the quoted values, because one may be a password.
func WithoutValues(err error) error {
	typed, ok := errors.AsType[*yaml.TypeError](err)
	if !ok {
		return errors.New(strings.TrimPrefix(err.Error(), "yaml: "))
	}
	var lines []string
	for _, text := range typed.Errors {
		if before, _, quotes := strings.Cut(text, " `"); quotes {
			text = before + " a value of the wrong type"
		}
		lines = append(lines, text)
	}
	return errors.New(strings.Join(lines, "; "))
}
