package wording

import (
	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
	"kdrill/themes"
)

// VerdictRole returns the colour of a verdict.
func VerdictRole(o measure.Outcome) themes.Role {
	switch o {
	case measure.Held:
		return themes.Good
	case measure.Broken:
		return themes.Bad
	case measure.Inconclusive:
		return themes.Warn
	case play.NotTested:
		return themes.Dim
	}
	return themes.Accent
}
