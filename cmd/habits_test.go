package cmd

import (
	"errors"
	"strings"
	"testing"

	"kdrill/cmd/habits"
)

func TestAMisspeltLineIsCorrectedOnlyIfThatIsHarmless(t *testing.T) {
	for typed, test := range map[string]struct {
		corrected string
		want      bool
	}{
		"descirbe topic orders": {"kdrill topic describe orders", true},
		"prodcue orders":        {"kdrill produce orders", true},
		"topic delte orders":    {"kdrill topic delete orders", false},
		"upp --brokers 5":       {"kdrill up --brokers 5", false},
	} {
		advice := habits.Advise(Commands, strings.Fields(typed), false, errors.New("there is no such command"))
		if strings.Contains(advice.Error(), test.corrected) != test.want {
			t.Errorf("%s: got %v", typed, advice)
		}
	}
}
