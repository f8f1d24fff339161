package ui

import (
	"testing"

	tea "charm.land/bubbletea/v2"
)

func TestOnlySomeQuestionsReturnToTheirFormWithEveryCancel(t *testing.T) {
	form := Toast{Text: "the form"}
	for _, k := range []tea.KeyPressMsg{{Code: tea.KeyEscape}, {Code: tea.KeyEnter}, {Code: 'n', Text: "n"}, {Code: 'q', Text: "q"}} {
		cancels := Confirm{First: form, FirstOnEsc: true, Choices: []Choice{{Name: "Write"}}}
		if done, got := cancels.Press(k); !done || len(got) != 1 || got[0] != Request(form) {
			t.Errorf("%s beside Cancel: got %v", k, got)
		}

		leaves := Confirm{Cancel: "Leave", First: form}
		if _, got := leaves.Press(k); (len(got) > 0) != (k.Code == tea.KeyEnter) {
			t.Errorf("%s beside Leave: got %v", k, got)
		}
	}
}
