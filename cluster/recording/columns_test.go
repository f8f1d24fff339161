package recording

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "add the new columns to testdata/columns.txt")

// A column is named after the path and the kind of its field in Go. After a rename, all recordings would read as zero there.
func TestColumnsKeepTheirNames(t *testing.T) {
	const path = "testdata/columns.txt"
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	pinned := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	columns := codec().Columns()
	if *update {
		pinned = slices.Compact(slices.Sorted(slices.Values(slices.Concat(pinned, columns))))
		if err := os.WriteFile(path, []byte(strings.Join(pinned, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	for _, name := range pinned {
		if !slices.Contains(columns, name) {
			t.Errorf("recordings have the column %q: keep its field, or delete its line in %s if nothing needs its values", name, path)
		}
	}
	for _, name := range columns {
		if !slices.Contains(pinned, name) {
			t.Errorf("the column %q is new: add it with go test ./cluster/recording -run Columns -update", name)
		}
	}
}
