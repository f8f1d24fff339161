// Package yamltext finds the mistakes in YAML that come from an editor, a web page or a chat: tabs, invisible spaces and the fences of
// Markdown. The parser reports them with other words and in other lines, or takes them for a part of a name.
//
// Every reader of a YAML file calls [Check] before it parses the file. The package shares no state.
package yamltext

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	"kdrill/internal/lazy"

	"go.yaml.in/yaml/v3"
)

// Mistake is a character or a line that does not belong in a file. It quotes no value, because one may be a password.
type Mistake struct {
	Line int
	Text string
}

func (m *Mistake) Error() string { return fmt.Sprintf("line %d: %s", m.Line, m.Text) }

// Check returns the first mistake, or nil. It leaves all other errors to the parser, and accepts tabs, spaces and fences inside a text.
func Check(data []byte) *Mistake {
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	documents, err := parse(data)
	if err != nil {
		return findInLines(string(data))
	}
	return findInNodes(documents, false)
}

func parse(data []byte) (documents []*yaml.Node, err error) {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for {
		document := new(yaml.Node)
		if err := decoder.Decode(document); errors.Is(err, io.EOF) {
			return documents, nil
		} else if err != nil {
			return nil, err
		}
		documents = append(documents, document)
	}
}

// findInLines returns the first mistake in a file that the parser refuses. A tab or a fence after spaces may belong to a text, so the
// parser's error describes those.
func findInLines(text string) *Mistake {
	for i, line := range strings.Split(text, "\n") {
		switch content := strings.Trim(line, " \r"); {
		case strings.HasPrefix(line, "```"), strings.HasPrefix(line, "~~~"):
			return &Mistake{i + 1, line[:3] + " is a Markdown fence, not YAML: remove the fences and all text outside them"}
		case strings.HasPrefix(line, "\t"):
			return &Mistake{i + 1, "the line is indented with a tab: YAML needs spaces"}
		case hasStraySpace(content, false):
			return &Mistake{i + 1, describeSpace(content)}
		}
	}
	return nil
}

// entryStart matches the beginning of an entry in a mapping or a list.
var entryStart = lazy.Regexp(`^(-|[\w.-]+:)`)

// isOddSpace reports whether a character looks like a space or like nothing, but is a part of a word for YAML.
func isOddSpace(r rune) bool { return r != ' ' && unicode.Is(unicode.Zs, r) || hasNoWidth(r) }

func hasNoWidth(r rune) bool { return r == '\u200b' || r == '\u2060' || r == '\ufeff' }

// describeSpace describes the first odd space in a text.
func describeSpace(text string) string {
	r := []rune(text[strings.IndexFunc(text, isOddSpace):])[0]
	switch {
	case hasNoWidth(r):
		return fmt.Sprintf("the line has a zero-width space (%U): remove it", r)
	case r == '\u00a0', r == '\u2007', r == '\u202f':
		return fmt.Sprintf("the line has a no-break space (%U): replace it with a plain space", r)
	}
	return fmt.Sprintf("the line has a special space (%U): replace it with a plain space", r)
}

// findInNodes returns the first odd space that has become a part of a name or a word. The nodes of a mapping are its keys and values.
func findInNodes(nodes []*yaml.Node, ofMapping bool) *Mistake {
	for i, n := range nodes {
		followsKey := ofMapping && i%2 == 1 && nodes[i-1].Line == n.Line
		isUnquoted := n.Kind == yaml.ScalarNode && n.Style == 0
		if isUnquoted && hasStraySpace(n.Value, followsKey) {
			return &Mistake{n.Line, describeSpace(n.Value)}
		}
		if mistake := findInNodes(n.Content, n.Kind == yaml.MappingNode); mistake != nil {
			return mistake
		}
	}
	return nil
}

// hasStraySpace reports whether an odd space was meant as a separator. A sentence may have such spaces.
func hasStraySpace(text string, followsKey bool) bool {
	trimmed := strings.TrimFunc(text, func(r rune) bool { return r == ' ' || isOddSpace(r) })
	if trimmed != text && (!followsKey || !strings.Contains(trimmed, " ")) {
		return true
	}
	start := entryStart().FindString(text)
	return !followsKey && start != "" && strings.IndexFunc(text, isOddSpace) == len(start)
}
