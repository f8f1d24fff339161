package e2e

import (
	"testing"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
)

// Keys that are typed while the changes are worked out must not act on the screen below.
func TestFormStaysUntilChangesAreChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		planning := make(chan struct{})
		c := open(t, func(cfg *tui.Config) { cfg.Kafka.(fakeKafka).planning = planning })
		c.data(uitest.Healthy())
		c.run(c.model.GoTo(screens.Place{Screen: "group", Arg: "reports"}))
		c.settle()
		c.keys("e", "ctrl+s", "2", "D", "q")
		c.sees("Set the offsets of reports", "Checking the changes.")
		c.keys("esc", "esc")
		if c.model.State().Dialog() != nil || c.model.State().Place.Screen != "group" {
			t.Fatalf("esc has not cancelled:\n%s", c.screen())
		}
		c.keys("e", "ctrl+s")
		close(planning)
		c.settle()
		c.sees("Reset the offsets of reports")
		if n := len(c.model.State().Dialogs); n != 1 {
			t.Errorf("%d dialogs are open: the cancelled check has opened one, too", n)
		}
	})
}
