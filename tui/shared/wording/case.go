package wording

import (
	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
	"kdrill/themes"
)

// Verdict returns an outcome in the console's words. Files and commands call a passed case "held".
func Verdict[Outcome ~string](o Outcome) string {
	if measure.Outcome(o) == measure.Held {
		return "passed"
	}
	return string(o)
}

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
