package wording

import (
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Legend explains the glyphs of some states.
func Legend(states ...contract.ReplicaState) (line ui.Line) {
	for _, s := range states {
		line = append(line.Gap(2*min(len(line), 1)), s.Glyph()).Dim(" " + s.String())
	}
	return line
}
