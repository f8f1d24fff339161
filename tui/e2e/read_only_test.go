package e2e

import (
	"strings"
	"testing"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// A read-only console refuses at once. It opens no form, question or editor first.
func TestAReadOnlyConsoleAsksNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opensEditor := false
		c := open(t, func(cfg *tui.Config) {
			cfg.ReadOnly = true
			cfg.LendKeyboard = func() func() {
				opensEditor = true
				return func() {}
			}
		})
		c.data(fixture("troubled"))
		check := func(what string) {
			c.settle()
			switch c.model.State().Dialog().(type) {
			case *form.Form, *ui.Confirm:
				t.Errorf("%s opens\n%s", what, c.screen())
			}
			if opensEditor {
				t.Fatalf("%s opens an editor", what)
			}
			c.closeDialogs()
		}
		for _, p := range everyScreen {
			c.run(c.model.GoTo(p))
			c.settle()
			for _, k := range c.model.State().Screen.Keys() {
				isAllowed := strings.HasPrefix(k.Does, "record a fault") || strings.HasPrefix(k.Does, "start the proxy")
				if !isAllowed && (k.Task == ui.Changing || k.Task == ui.Rehearsing) {
					c.run(c.model.Do(k.Press()))
					check(string(p.Screen) + ": " + k.Does)
				}
			}
		}
		for _, command := range []string{"elect", "demo", "measure orders", "kill broker-1", "heal"} {
			c.command(command)
			check(":" + command)
		}
	})
}
