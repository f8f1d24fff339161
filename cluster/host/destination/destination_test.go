package destination

import (
	"testing"

	"kdrill/admin/contexts"
)

func TestAContextMustNotFollowTheCurrentContextOfKubectl(t *testing.T) {
	for name, test := range map[string]struct {
		change    func(*Choice)
		isRefused bool
	}{
		"a port forward":       {func(*Choice) {}, true},
		"no context":           {func(c *Choice) { c.Context = nil }, false},
		"no kubectl":           {func(c *Choice) { c.Context.Route.PortForward = "" }, false},
		"a context of kubectl": {func(c *Choice) { c.Route.Kube.Context = "staging" }, false},
		"before the first use": {func(c *Choice) { c.Context.Destination.Pending = true }, false},
	} {
		c := Choice{Name: "shop", Context: &contexts.Context{}}
		c.Context.Route.PortForward = "svc/kafka"
		test.change(&c)
		if err := c.CheckBound(); (err != nil) != test.isRefused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
