package operate

import (
	"maps"
	"slices"

	"kdrill/internal/shell"
)

func withConfigs(line shell.Line, configs map[string]string) shell.Line {
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		line = line.With("--config", name+"="+configs[name])
	}
	return line
}
