package contexts

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"kdrill/internal/stored"
)

var layoutsMigrations = []stored.Migration[layoutsFile]{
	{To: 12, Apply: (*layoutsFile).renameColumns},
	{To: 12, Apply: (*layoutsFile).renameMutes},
	{To: 14, Apply: (*layoutsFile).rewriteFilters},
}

// renamedColumns has the former and the present titles by screen.
var renamedColumns = map[string]map[string]string{
	"nodes":    {"rss": "mem", "on disk": "size"},
	"topics":   {"size": "replica size"},
	"groups":   {"reading": "read rate"},
	"group":    {"reading": "read rate"},
	"timeline": {"recovered after": "fault lasted", "longest wait": "client's wait"},
	"topic":    {"read by": "consumer", "end": "watermark", "start": "first offset", "reading": "read rate"},
}

func (f *layoutsFile) renameColumns() {
	for _, layout := range f.Layouts {
		for table, order := range layout.Sort {
			title := strings.TrimPrefix(order, "-")
			isOfReaders := title == "read by" && table > 0 // only the table of partitions has renamed it
			if renamed, ok := renamedColumns[layout.Screen][title]; ok && !isOfReaders {
				layout.Sort[table] = strings.TrimSuffix(order, title) + renamed
			}
		}
	}
}

// renameMutes gives a broker's full disk its own kind.
func (f *layoutsFile) renameMutes() {
	for _, layout := range f.Layouts {
		for i, pattern := range layout.Muted {
			if rest, isOfDisk := strings.CutPrefix(pattern, "skewed:broker"); isOfDisk {
				layout.Muted[i] = "full:broker" + rest
			}
		}
	}
}

// destinationsName is the file that had the destinations before format 12. The next change of a context deletes it.
const destinationsName = "destinations.yaml"

func (f *File) migrateDestinations() error {
	path := filepath.Join(f.dir, destinationsName)
	data, err := readOptional(path)
	if err != nil {
		return err
	}

	var old struct{ Contexts map[string]Destination }
	if _, err := stored.DecodeYAML(data, &old); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	for name, c := range f.Contexts {
		c.Destination = cmp.Or(c.Destination, old.Contexts[name])
	}
	return nil
}
