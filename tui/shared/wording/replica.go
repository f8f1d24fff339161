package wording

import (
	"slices"

	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Signs has the glyphs of the replicas on a screen.
type Signs map[string]bool

// Add notes the glyph of a state.
func (signs Signs) Add(state contract.ReplicaState) { signs[state.Glyph().Text] = true }

// Legend explains the glyphs that are on the screen, except those of some states.
func (signs Signs) Legend(except ...contract.ReplicaState) (line ui.Line) {
	for _, s := range []contract.ReplicaState{
		contract.Leads, contract.LeadsSinceFailover, contract.InSync, contract.CatchingUp, contract.Observer, contract.Out,
	} {
		if signs[s.Glyph().Text] && !slices.Contains(except, s) {
			meaning := s.String()
			if s == contract.Out {
				meaning = "out of sync"
			}
			line = append(line.Gap(2*min(len(line), 1)), s.Glyph()).Dim(" " + meaning)
		}
	}
	return line
}
