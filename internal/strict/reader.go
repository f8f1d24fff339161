package strict

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/human"
	"kdrill/internal/lazy"
	"kdrill/internal/spelling"

	"go.yaml.in/yaml/v3"
)

// Reader reads the nodes of a file and keeps the first mistake. After a mistake it continues, but its values are not used.
type Reader struct {
	file    string
	mistake *Error
}

// Wrong records a mistake in the line of a node.
func (r *Reader) Wrong(n *yaml.Node, format string, args ...any) {
	if r.mistake == nil || n.Line < r.mistake.Line {
		r.mistake = &Error{r.file, n.Line, fmt.Sprintf(format, args...)}
	}
}

var (
	linePrefix = lazy.Regexp(`^yaml: (?:line (\d+): )?`)
	// reportsLineBefore matches errors of the YAML library that name the line before the mistake.
	reportsLineBefore = lazy.Regexp(`did not find expected (['<]|key|node)`)
	// reportsBlockStart matches errors that name the beginning of the list or the mapping with the mistake.
	reportsBlockStart = lazy.Regexp(`did not find expected ('-' indicator|key)`)
)

// syntax turns an error of the YAML library into an [Error].
func (r *Reader) syntax(text []byte, err error, hint string) error {
	if errors.Is(err, io.EOF) {
		return &Error{r.file, 1, "the file is empty: " + hint}
	}
	if strings.Contains(err.Error(), "UTF-8") {
		return &Error{r.file, 1, "the file is not in UTF-8: save it in that encoding"}
	}
	line := 1
	if m := linePrefix().FindStringSubmatch(err.Error()); m != nil && m[1] != "" {
		line, _ = strconv.Atoi(m[1])
		if reportsLineBefore().MatchString(err.Error()) {
			line++
		}
	}
	problem := "invalid YAML: " + linePrefix().ReplaceAllString(err.Error(), "")
	if reportsBlockStart().MatchString(problem) {
		line = cmp.Or(firstFailingLine(text, err), line)
		problem += ": check the indentation and the quotes of this line"
	}
	return &Error{r.file, line, problem}
}

// firstFailingLine returns the last line of the shortest beginning of text that fails like the whole, or 0 if there is none.
func firstFailingLine(text []byte, failure error) int {
	lines := bytes.SplitAfter(text, []byte("\n"))
	index := sort.Search(len(lines), func(last int) bool {
		err := yaml.Unmarshal(bytes.Join(lines[:last+1], nil), new(yaml.Node))
		return err != nil && err.Error() == failure.Error()
	})
	if index == len(lines) {
		return 0
	}
	return index + 1
}

// Pairs calls each for the keys of a mapping, in the order of the file. A repeated key is a mistake, since only one of its values would count.
// YAML's merge key << adds the keys of other mappings, unless the mapping or an earlier one has them.
func (r *Reader) Pairs(n *yaml.Node, of string, each func(key string, at, value *yaml.Node)) {
	r.pairs(n, of, map[string]bool{}, map[*yaml.Node]bool{}, each)
}

// pairs skips the keys in taken, and the mappings in merged, because a mapping can merge itself.
func (r *Reader) pairs(n *yaml.Node, of string, taken map[string]bool, merged map[*yaml.Node]bool, each func(key string, at, value *yaml.Node)) {
	n = Resolve(n)
	if n.Kind != yaml.MappingNode {
		r.Wrong(n, "%s: write it as NAME: VALUE, one a line or in {}", of)
		return
	}
	if merged[n] {
		return
	}
	merged[n] = true
	own := map[string]bool{}
	for i := 0; i < len(n.Content); i += 2 {
		key := n.Content[i].Value
		own[key], taken[key] = own[key] || !taken[key], true
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if key.Kind != yaml.ScalarNode || key.Value == "" {
			r.Wrong(key, "%s: a name is missing", of)
			continue
		}
		if seen[key.Value] {
			r.Wrong(key, "%s: %q appears twice", of, key.Value)
		}
		seen[key.Value] = true
		switch {
		case key.ShortTag() == "!!merge" && value.Kind == yaml.SequenceNode:
			for _, other := range value.Content {
				r.pairs(other, of, taken, merged, each)
			}
		case key.ShortTag() == "!!merge":
			r.pairs(value, of, taken, merged, each)
		case own[key.Value]:
			each(key.Value, key, value)
		}
	}
}

// Field is a known key and the function that reads its value.
type Field struct {
	name string
	read func(*yaml.Node)
}

func Key(name string, read func(*yaml.Node)) Field { return Field{name, read} }

// Fields reads a mapping with known keys. Other keys are mistakes, unless other is not nil and accepts them.
func (r *Reader) Fields(n *yaml.Node, of string, known []Field, other func(key string, value *yaml.Node) bool) {
	r.Pairs(n, of, func(key string, at, value *yaml.Node) {
		if i := slices.IndexFunc(known, func(f Field) bool { return f.name == key }); i >= 0 {
			known[i].read(value)
			return
		}
		if other == nil || !other(key, value) {
			names := make([]string, len(known))
			for i, f := range known {
				names[i] = f.name
			}
			r.Wrong(at, "%s has no %q: %s", of, key, spelling.Meant(key, names))
		}
	})
}

// Resolve returns the target of an alias, and any other node unchanged.
func Resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// Text reads one word or sentence.
func (r *Reader) Text(n *yaml.Node, of string) string {
	n = Resolve(n)
	switch {
	case n.Kind == yaml.MappingNode && n.Style != yaml.FlowStyle:
		r.Wrong(n, "%s: YAML takes the text before the colon for a name: remove the colon, or put the whole value in quotes", of)
	case n.Kind != yaml.ScalarNode:
		r.Wrong(n, "%s: write one word", of)
	case n.Value == "":
		r.Wrong(n, "%s: the value is missing: add it, or remove the entry", of)
	}
	return n.Value
}

// List reads a word, or several in [].
func (r *Reader) List(n *yaml.Node, of string) (words []string) {
	n = Resolve(n)
	if n.Kind != yaml.SequenceNode {
		return []string{r.Text(n, of)}
	}
	for _, item := range n.Content {
		words = append(words, r.Text(item, of))
	}
	return words
}

// Flag reads true or false.
func (r *Reader) Flag(n *yaml.Node, of string) bool {
	value := r.Text(n, of)
	if value != "true" && value != "false" {
		r.Wrong(n, "%s: %q is neither true nor false", of, value)
	}
	return value == "true"
}

// Number reads a whole number from least to most.
func (r *Reader) Number(n *yaml.Node, of string, least, most int) int {
	value := r.Text(n, of)
	number, err := strconv.Atoi(value)
	if err != nil || number < least || number > most {
		r.Wrong(n, "%s: %q is not a number from %d to %d", of, value, least, most)
	}
	return number
}

// Time reads a duration with its unit.
func (r *Reader) Time(n *yaml.Node, of string) time.Duration { return r.Duration(n, of, r.Text(n, of)) }

// maxDuration is the longest duration that a file may have.
const maxDuration = 24 * time.Hour

// Duration parses a duration. It requires a unit, since a bare number is ambiguous.
func (r *Reader) Duration(n *yaml.Node, of, value string) time.Duration {
	d, err := human.ParseDuration(value)
	_, bare := strconv.ParseFloat(value, 64)
	switch {
	case bare == nil:
		r.Wrong(n, "%s: %s has no unit: write %[2]ss for seconds, or %[2]sms", of, value)
	case err != nil || d < 0 || d > maxDuration:
		r.Wrong(n, "%s: %q is not a duration: write one such as 10s, 500ms or 2m", of, value)
	}
	return d
}
