// Package commented changes values in YAML files and keeps the comments of their users.
//
// It holds pure functions.
package commented

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Update returns value as YAML. It keeps the comments, the order of the keys and the style of old, which is the current
// content of the file.
func Update(old []byte, value any) ([]byte, error) {
	fresh, err := yaml.Marshal(value)
	if err != nil {
		return nil, err
	}
	var document, next yaml.Node
	if err := yaml.Unmarshal(fresh, &next); err != nil {
		return nil, err
	}
	decoder := yaml.NewDecoder(bytes.NewReader(old))
	switch err := decoder.Decode(&document); {
	case errors.Is(err, io.EOF): // only comments
		return append(comments(old), fresh...), nil
	case err != nil:
		return fresh, nil
	}
	if len(document.Content) != 1 || len(next.Content) != 1 {
		return append(comments(old), fresh...), nil
	}
	merge(document.Content[0], next.Content[0], true)
	return yaml.Marshal(&document)
}

// comments returns the comment lines of a file.
func comments(data []byte) (all []byte) {
	for line := range bytes.Lines(data) {
		if bytes.HasPrefix(bytes.TrimSpace(line), []byte("#")) {
			all = append(append(all, bytes.TrimRight(line, "\r\n")...), '\n')
		}
	}
	return all
}

// merge replaces the value of old by next. whole is set for the top of the file: the comment above its first key
// describes the file, so it stays if that key is removed.
func merge(old, next *yaml.Node, whole bool) {
	switch {
	case old.Kind != next.Kind || old.Anchor != "":
		comment := *old
		*old = *next
		old.HeadComment, old.LineComment, old.FootComment = comment.HeadComment, comment.LineComment, comment.FootComment
	case old.Kind == yaml.MappingNode:
		mergeKeys(old, next, whole)
	case old.Kind == yaml.SequenceNode:
		items := make([]*yaml.Node, len(next.Content))
		for i, item := range next.Content {
			if at := slices.IndexFunc(old.Content, func(o *yaml.Node) bool { return same(o, item) }); at >= 0 {
				merge(old.Content[at], item, false)
				item = old.Content[at]
				old.Content = slices.Delete(old.Content, at, at+1)
			}
			items[i] = item
		}
		old.Content = items
	case old.Value != next.Value || old.ShortTag() != next.ShortTag():
		old.Value, old.Tag, old.Style = next.Value, next.Tag, next.Style
	}
}

func mergeKeys(old, next *yaml.Node, whole bool) {
	var pairs []*yaml.Node
	above := ""
	for i := 0; i+1 < len(old.Content); i += 2 {
		key := old.Content[i]
		at := index(next, key.Value)
		if at < 0 || index(&yaml.Node{Content: pairs}, key.Value) >= 0 {
			if whole && i == 0 {
				above = key.HeadComment
			}
			continue
		}
		if above != "" {
			key.HeadComment, above = strings.TrimRight(above+"\n\n"+key.HeadComment, "\n"), ""
		}
		merge(old.Content[i+1], next.Content[at+1], false)
		pairs = append(pairs, key, old.Content[i+1])
	}
	for i := 0; i+1 < len(next.Content); i += 2 {
		if index(old, next.Content[i].Value) < 0 {
			key := next.Content[i]
			key.HeadComment, above = above, ""
			pairs = append(pairs, key, next.Content[i+1])
		}
	}
	if above != "" {
		old.HeadComment = above
	}
	if len(old.Content) == 0 || len(pairs) == 0 {
		old.Style = next.Style
	}
	old.Content = pairs
}

// index returns the position of a key in a mapping, or -1.
func index(mapping *yaml.Node, key string) int {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return i
		}
	}
	return -1
}

// same reports whether two items of a list correspond. They do if they have the same text or the same name.
func same(a, b *yaml.Node) bool {
	if a.Kind != b.Kind {
		return false
	}
	if a.Kind == yaml.MappingNode {
		i, j := index(a, "name"), index(b, "name")
		return i >= 0 && j >= 0 && a.Content[i+1].Value == b.Content[j+1].Value
	}
	return a.Kind == yaml.ScalarNode && a.Value == b.Value
}
