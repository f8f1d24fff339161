package e2e

import (
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

func TestAQuestionThatIgnoresAKeySaysWhatItWaitsFor(t *testing.T) {
	for _, test := range []struct{ opens, ignored, next, want string }{
		{"K", "3", "y", "Answer first: y and enter, or esc."},
		{"q", "3", "tab", "Answer first: tab and enter, or esc."},
		{"3 D", "o r enter", "d", "Type the quoted text exactly, or press esc."},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(uitest.Healthy())
			c.keys(strings.Fields(test.opens)...)
			c.pass(time.Second)
			c.keys(strings.Fields(test.ignored)...)
			c.sees(test.want)
			c.keys(test.next)
			c.lacks(test.want)
			c.did()
		})
	}
}

func TestAHeldEnterOfTheKeypadConfirmsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Failed())
		c.keys("2", "j", "x", "R")
		for range 3 {
			c.send(tea.KeyPressMsg{Code: tea.KeyKpEnter, Mod: tea.ModNumLock})
		}
		c.sees("Start broker-2", "Not confirmed yet")
		c.did()
	})
}

func TestCtrlWorksInOtherLayouts(t *testing.T) {
	for name, k := range map[string]tea.KeyPressMsg{
		"Russian": {Code: 'с', Mod: tea.ModCtrl}, "Greek": {Code: 'ψ', Mod: tea.ModCtrl},
		"Hebrew": {Code: 'ב', BaseCode: 'c', Mod: tea.ModCtrl},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(uitest.Healthy())
			if c.send(k); !c.quit || !c.model.View().KeyboardEnhancements.ReportAlternateKeys {
				t.Errorf("%s: ctrl+c has not ended the console", name)
			}
		})
	}
}
