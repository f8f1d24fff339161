package tui

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"kdrill/tui/shared/ask"
)

func TestAMissingPermissionOpensNoForm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("troubled"))
		c.fake.refusal = errors.New("ann may not do this")
		for _, step := range []struct {
			at  place
			key string
		}{
			{place{"users", ""}, "n"},
			{place{"acls", ""}, "n"},
			{place{"quotas", ""}, "n"},
			{place{"broker", "broker-1"}, "n"},
			{place{"topic", "orders"}, "p"},
			{place{"topic", "orders"}, "add partitions"},
			{place{"group", "reports"}, "e"},
		} {
			c.run(c.model.goTo(step.at))
			c.settle()
			c.model.notice = notice{}
			if len(step.key) == 1 {
				c.keys(step.key)
			} else {
				c.choose(step.key)
			}
			if c.model.dialogs.top() != nil || !strings.Contains(c.screen(), "ann may not do this") {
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
		c.run(c.model.handle(ask.NewRecord(c.model.feed.data, "orders")))
		c.typed("quick")
		c.pass(permissionTimeout)
		c.sees("Produce one record into orders", "quick")
	})
}

func TestTheFormForBrokerConfigsMasksSecrets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.run(c.model.goTo(place{"broker", "broker-1"}))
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
