package tui

import (
	"strings"
	"testing"
	"testing/synctest"

	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// A read-only console refuses at once. It opens no form, question or editor first.
func TestAReadOnlyConsoleAsksNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *Config) { cfg.ReadOnly = true })
		c.data(fixture("troubled"))
		check := func(what string) {
			c.settle()
			switch c.model.dialogs.top().(type) {
			case *form.Form, *ui.Confirm:
				t.Errorf("%s opens\n%s", what, c.screen())
			}
			if c.model.terminal.released {
				t.Fatalf("%s opens an editor", what)
			}
			c.model.dialogs.stack = nil
		}
		for _, p := range everyScreen {
			c.run(c.model.goTo(p))
			c.settle()
			for _, k := range c.model.router.screen().Keys() {
				onlyRecords := strings.HasPrefix(k.Does, "record a fault")
				if !onlyRecords && (k.Task == ui.Changing || k.Task == ui.Rehearsing) {
					c.run(c.model.handle(k.Press()))
					check(string(p.screen) + ": " + k.Does)
				}
			}
		}
		for _, command := range []string{"elect", "demo", "measure orders", "kill broker-1", "heal"} {
			c.run(c.model.request(c.model.commands.run(command)))
			check(":" + command)
		}
	})
}
