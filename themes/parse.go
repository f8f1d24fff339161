package themes

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"charm.land/lipgloss/v2"
	"go.yaml.in/yaml/v3"

	"kdrill/internal/lazy"
	"kdrill/internal/spelling"
	"kdrill/internal/yamltext"
)

// scheme is the content of a theme's file.
type scheme struct {
	description string
	base        map[string]string // base00 to base0f
	colours     colours
	glyphs      map[rune]rune
}

var (
	baseKey   = lazy.Regexp(`^base0[0-9a-f]$`)
	hexColour = lazy.Regexp(`^#?[0-9a-fA-F]{6}$`)
)

// Parse reads a base16 scheme, with its colours at the top level or below "palette". The sections "colours" and "glyphs" replace
// single values. A file with all "colours" needs no base16 colours.
func Parse(name string, data []byte) (Theme, error) {
	s, err := parseScheme(data)
	if err != nil {
		return Theme{}, err
	}
	return build(name, s), nil
}

func parseScheme(data []byte) (scheme, error) {
	s := scheme{base: map[string]string{}, glyphs: map[rune]rune{}}
	if mistake := yamltext.Check(data); mistake != nil {
		return s, mistake
	}
	var document yaml.Node
	if err := yaml.Unmarshal(data, &document); err != nil {
		return s, syntaxError(data, err)
	}
	if len(document.Content) == 0 {
		return s, errors.New("line 1: the file is empty")
	}
	root := document.Content[0]
	if err := eachEntry(root, s.readSection); err != nil {
		return s, err
	}
	if err := s.complete(); err != nil {
		return s, fmt.Errorf("line %d: %w", root.Line, err)
	}
	return s, nil
}

// syntaxError adds the number of the first line, which the YAML library leaves out.
func syntaxError(data []byte, err error) error {
	text := strings.TrimPrefix(err.Error(), "yaml: ")
	first, _, _ := strings.Cut(string(data), "\n")
	if !strings.HasPrefix(text, "line ") && yaml.Unmarshal([]byte(first), new(yaml.Node)) != nil {
		text = "line 1: " + text
	}
	return errors.New(text)
}

// eachEntry calls read for the entries of a mapping, with keys in lower case.
func eachEntry(mapping *yaml.Node, read func(key string, value *yaml.Node) error) error {
	if mapping.Kind != yaml.MappingNode {
		return fmt.Errorf(`line %d: expected names with values, such as base00: "1c1e22"`, mapping.Line)
	}
	seen := map[string]bool{}
	for entry := range slices.Chunk(mapping.Content, 2) {
		key := strings.ToLower(entry[0].Value)
		if seen[key] {
			return fmt.Errorf("line %d: %q occurs twice", entry[0].Line, entry[0].Value)
		}
		seen[key] = true
		if err := read(key, cmp.Or(entry[1].Alias, entry[1])); err != nil {
			return err
		}
	}
	return nil
}

func (s *scheme) readSection(key string, value *yaml.Node) error {
	switch key {
	case "palette":
		return eachEntry(value, s.readBase)
	case "colours", "colors":
		return eachEntry(value, s.readColour)
	case "glyphs":
		return eachEntry(value, s.readGlyph)
	case "name", "scheme", "description":
		s.description = cmp.Or(s.description, value.Value)
		return nil
	}
	const mostWrongLetters = 2
	meant := spelling.Nearest(key, []string{"palette", "colours", "colors", "glyphs"}, mostWrongLetters)
	if meant != "" && value.Kind == yaml.MappingNode {
		return fmt.Errorf("line %d: this is in the unknown section %q: did you mean %s?", value.Line, key, meant)
	}
	return s.readBase(key, value)
}

// readBase ignores other keys, such as the author and the further colours of base24.
func (s *scheme) readBase(key string, value *yaml.Node) (err error) {
	if baseKey().MatchString(key) {
		s.base[key], err = parseColour(key, value)
	}
	return err
}

func (s *scheme) readColour(key string, value *yaml.Node) (err error) {
	named := s.colours.byName()
	if named[key] == nil {
		return fmt.Errorf("line %d: unknown colour %q: %s", value.Line, key, spelling.Meant(key, slices.Sorted(maps.Keys(named))))
	}
	*named[key], err = parseColour(key, value)
	return err
}

// parseColour uses the text of a value, because YAML takes 001100 and 1e1010 for numbers.
func parseColour(key string, value *yaml.Node) (string, error) {
	text := strings.TrimSpace(value.Value)
	if !hexColour().MatchString(text) {
		return "", fmt.Errorf(`line %d: %s: must be six hexadecimal digits in quotes, such as "#5ec4d6"`, value.Line, key)
	}
	return "#" + strings.ToLower(strings.TrimPrefix(text, "#")), nil
}

func (s *scheme) readGlyph(key string, value *yaml.Node) error {
	usual := []rune(namedGlyphs[key])
	if len(usual) == 0 {
		return fmt.Errorf("line %d: unknown glyph %q: %s", value.Line, key, spelling.Meant(key, slices.Sorted(maps.Keys(namedGlyphs))))
	}
	own := []rune(value.Value)
	breaksLayout := func(r rune) bool { return !unicode.IsPrint(r) || unicode.IsMark(r) || lipgloss.Width(string(r)) != 1 }
	if len(own) != len(usual) || slices.ContainsFunc(own, breaksLayout) {
		return fmt.Errorf("line %d: %s: must have as many characters as %q, each one cell wide", value.Line, key, string(usual))
	}
	for i, glyph := range usual {
		s.glyphs[glyph] = own[i]
	}
	return nil
}

// complete derives the colours that the file does not name.
func (s *scheme) complete() error {
	named := s.colours.byName()
	if len(s.base) > 0 || s.colours == (colours{}) {
		derived, err := fromBase16(s.base)
		if err != nil {
			return err
		}
		for name, colour := range derived.byName() {
			*named[name] = cmp.Or(*named[name], *colour)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(named)) {
		if *named[name] == "" && name != "background" {
			return fmt.Errorf("the colour %s is missing: add it, or the colours base00 to base0F", name)
		}
	}
	return nil
}
