package targets_test

import (
	"testing"

	"kdrill/admin/contexts"
	"kdrill/cluster/host/destination"
)

func TestAContextMustNotFollowTheCurrentContextOfKubectl(t *testing.T) {
	for name, test := range map[string]struct {
		change    func(*destination.Choice)
		isRefused bool
	}{
		"a port forward":       {func(*destination.Choice) {}, true},
		"no context":           {func(c *destination.Choice) { c.Context = nil }, false},
		"no kubectl":           {func(c *destination.Choice) { c.Context.Route.PortForward = "" }, false},
		"a context of kubectl": {func(c *destination.Choice) { c.Route.Kube.Context = "staging" }, false},
		"before the first use": {func(c *destination.Choice) { c.Context.Destination.Pending = true }, false},
	} {
		c := destination.Choice{Name: "shop", Context: &contexts.Context{}}
		c.Context.Route.PortForward = "svc/kafka"
		test.change(&c)
		if err := c.CheckBound(); (err != nil) != test.isRefused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
