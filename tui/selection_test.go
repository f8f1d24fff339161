package tui

import (
	"strings"
	"testing"
	"testing/synctest"
)

func TestTheSelectionGoesWithTheUser(t *testing.T) {
	orders := place{"topic", "orders"}
	for _, test := range []struct {
		data        string
		from        place
		keys, shown string
	}{
		{"healthy", orders, "p", `into orders ━`},
		{"healthy", orders, "down p", `into orders/1 `},
		{"dying", orders, "p", `into orders/0 `},
		{"dying", orders, "t p", `into orders/0 `},
		{"healthy", orders, "n", `Create a topic`},
		{"healthy", orders, "down t K", `the leader of orders/1`},
		{"healthy", orders, "down 5 K", `the leader of orders/1`},
		{"healthy", orders, "down enter K", `the leader of orders/1`},
		{"healthy", orders, "left t P", `broker-3 as a follower of orders/0`},
		{"healthy", orders, "right l", `Nodes > broker-2`},
		{"healthy", orders, "right 2", `> +broker-2`},
		{"healthy", orders, "right I", `without broker-2`},
		{"healthy", orders, "down t l", `Nodes > broker-2`},
		{"healthy", orders, "down t 2", `> +broker-2`},
		{"healthy", orders, "t 3", `> +orders`},
		{"healthy", orders, "down v v enter", `> +orders/1`},
		{"healthy", place{"partitions", ""}, "/ o r d e r s / 2 enter enter p", `into orders/2 `},
		{"healthy", place{"placement", ""}, "/ o r d e r s enter down enter p", `into orders/1 `},
		{"healthy", place{"group", "billing"}, "/ s / 2 enter enter p", `into orders/2 `},
		{"healthy", place{"group", "billing"}, "/ s / 2 enter t K", `the leader of orders/2`},
		{"healthy", place{"overview", ""}, "right enter", `> +broker-2`},
		{"healthy", place{"overview", ""}, "right l", `Nodes > broker-2`},
		{"healthy", place{"nodes", ""}, "down l", `Nodes > broker-2`},
		{"healthy", place{"nodes", ""}, "down I", `without broker-2`},
		{"failed", place{"overview", ""}, "< l", `(?s)Nodes > broker-2.*:\d\d\.\d+  is before the loaded lines`},
		{"failed", place{"timeline", ""}, "down down l", `(?s)Nodes > broker-3.*:\d\d\.\d+  is before the loaded lines`},
	} {
		t.Run(string(test.from.screen)+" "+test.keys, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := open(t, nil)
				c.data(fixture(test.data))
				c.run(c.model.goTo(test.from))
				c.settle()
				c.keys(strings.Fields(test.keys)...)
				c.seesLines(test.shown)
			})
		})
	}
}
