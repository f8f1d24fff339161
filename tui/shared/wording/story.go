package wording

import (
	"kdrill/cluster/fault"
	"kdrill/themes"
)

// MoodRole returns the colour of a fact; plain is the one for ordinary facts.
func MoodRole(m fault.Mood, plain themes.Role) themes.Role {
	switch m {
	case fault.Bad:
		return themes.Bad
	case fault.Warn:
		return themes.Warn
	}
	return plain
}
