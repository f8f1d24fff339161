package settings

import (
	_ "embed"
	"strings"
)

//go:embed used.tsv
var usedText string

// used returns the properties that have an effect here, with their documentation. The documentation is empty if a
// topic's configuration has it.
func used() map[string]string {
	docs := map[string]string{}
	for line := range strings.Lines(usedText) {
		if name, doc, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t"); !strings.HasPrefix(name, "#") {
			docs[name] = doc
		}
	}
	return docs
}
