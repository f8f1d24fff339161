package strict

import (
	"fmt"

	"go.yaml.in/yaml/v3"
)

// formatKey is the key for the format of a file. A file of a newer release is thus reported as newer, not as wrong. Without the key the format
// is 1.
const formatKey = "format"

// newestFormat is the latest format of every kind of file that kdrill reads.
const newestFormat = 1

// Format returns an error if a newer release wrote a file. It ignores all other mistakes.
func Format(file string, text []byte) error {
	var root yaml.Node
	if yaml.Unmarshal(text, &root) != nil || len(root.Content) == 0 {
		return nil
	}
	_, err := takeFormat(file, root.Content[0])
	return err
}

// takeFormat removes the format from the keys of a file and checks it.
func takeFormat(file string, n *yaml.Node) (format int, err error) {
	if n.Kind != yaml.MappingNode {
		return newestFormat, nil
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value != formatKey {
			continue
		}
		value := n.Content[i+1]
		n.Content = append(n.Content[:i:i], n.Content[i+2:]...)
		switch err := value.Decode(&format); {
		case err != nil || format < 1:
			return 0, &Error{file, value.Line, fmt.Sprintf("format: %q is not a positive number", value.Value)}
		case format > newestFormat:
			return 0, &Error{file, value.Line, fmt.Sprintf("a newer kdrill wrote this file, in format %d; this one reads format %d: use the newer one", format, newestFormat)}
		}
		return format, nil
	}
	return newestFormat, nil
}
