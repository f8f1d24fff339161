package contexts

import (
	"cmp"
	"fmt"
	"path/filepath"

	"kdrill/internal/route"
	"kdrill/internal/stored"
)

// Destination is where kubectl and docker led when a context was added. Their current contexts change, and a name must not follow them.
type Destination struct {
	Kube   route.Kube `yaml:"kubectl,omitempty"`
	Docker string     `yaml:"docker-context,omitempty"`
	// Pending is true if kubectl had no context yet. The first use then stores it.
	Pending bool `yaml:"pending,omitempty"`
}

// destinationsName is the file that had the destinations before format 12.
const destinationsName = "destinations.yaml"

type destinationsFile struct {
	Contexts map[string]Destination `yaml:"contexts,omitempty"`
}

// loadDestinations adds the destinations to the contexts.
func (f *File) loadDestinations() error {
	path := filepath.Join(f.dir, destinationsName)
	data, err := readOptional(path)
	if err != nil {
		return err
	}
	var all destinationsFile
	if _, err := stored.DecodeYAML(data, &all); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	for name, c := range f.Contexts {
		c.Destination = cmp.Or(c.Destination, all.Contexts[name])
	}
	return nil
}
