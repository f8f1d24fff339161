package e2e

import (
	"errors"
	"strings"
	"testing"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/screens"
	"kdrill/tui/shared/ask"
	"kdrill/tui/widgets/ui"
)

func TestAMissingPermissionOpensNoForm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("troubled"))
		c.fake.refusal = errors.New("ann may not do this")
		for _, step := range []struct {
			at  screens.Place
			key string
		}{
			{screens.Place{Screen: "users", Arg: ""}, "n"},
			{screens.Place{Screen: "acls", Arg: ""}, "n"},
			{screens.Place{Screen: "quotas", Arg: ""}, "n"},
			{screens.Place{Screen: "broker", Arg: "broker-1"}, "n"},
			{screens.Place{Screen: "topic", Arg: "orders"}, "p"},
			{screens.Place{Screen: "topic", Arg: "orders"}, "add partitions"},
			{screens.Place{Screen: "group", Arg: "reports"}, "e"},
		} {
			c.run(c.model.GoTo(step.at))
			c.settle()
			c.send(ui.Toast{Text: "The next step."})
			if len(step.key) == 1 {
				c.keys(step.key)
			} else {
				c.choose(step.key)
			}
			if c.model.State().Dialog() != nil || !strings.Contains(c.screen(), "ann may not do this") {
				t.Fatalf("%v:\n%s", step, c.screen())
			}
		}
	})
}

func TestAFormOpensWithItsInputIfThePermissionStaysUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.fake.checking = make(chan struct{})
		defer close(c.fake.checking)
		c.run(c.model.Do(ask.NewRecord(*c.model.State().Data, "orders")))
		c.typed("quick")
		c.pass(permissionWait)
		c.sees("Produce one record into orders", "quick")
	})
}

func TestTheFormForBrokerConfigsMasksSecrets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.run(c.model.GoTo(screens.Place{Screen: "broker", Arg: "broker-1"}))
		c.settle()
		for name, visible := range map[string]bool{"listener.name.tls.ssl.key.password": false, "compression.type": true} {
			c.keys("n")
			c.typed(name)
			c.keys("tab")
			c.typed("hunter2")
			if strings.Contains(c.screen(), "hunter2") != visible {
				t.Errorf("%s:\n%s", name, c.screen())
			}
			c.keys("esc")
		}
	})
}
