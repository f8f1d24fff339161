package e2e

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/contexts"
	"kdrill/admin/operate"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
)

// remembering opens a console on the cluster with the layouts in dir.
func remembering(t *testing.T, dir, cluster string) *console {
	layouts, err := contexts.LoadLayouts(dir)
	if err != nil {
		t.Fatal(err)
	}
	c := open(t, func(cfg *tui.Config) { cfg.Layouts, cfg.Cluster = layouts, cluster })
	c.send(tea.WindowSizeMsg{Width: 120, Height: 40})
	c.data(fixture("healthy"))
	return c
}

func TestLayoutsLastLongerThanTheConsole(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := remembering(t, dir, "prod")
		c.keys("3", "s", "s")
		c.sees("partitions ↓")
		c.run(c.model.GoTo(screens.Place{Screen: "topic", Arg: "orders"}))
		c.keys("s", "s")
		c.sees("broker-1 ↑")
		c.run(c.model.GoTo(screens.Place{Screen: "records", Arg: "orders/0"}))
		c.keys("/")
		c.typed("fraud")
		if text := c.screen(); !strings.Contains(text, "/fraud") {
			t.Errorf("no filter:\n%s", text)
		}
		c.keys("enter")
		c.run(c.model.GoTo(screens.Place{Screen: "log-dirs", Arg: ""}))
		c.settle()
		c.keys("s")
	})
	synctest.Test(t, func(t *testing.T) {
		c := remembering(t, dir, "prod")
		for _, tt := range []struct {
			screens.Place
			sees string
		}{
			{screens.Place{Screen: "topics", Arg: ""}, "partitions ↓"},
			{screens.Place{Screen: "topic", Arg: "orders"}, "broker-1 ↑"},
			{screens.Place{Screen: "records", Arg: "orders"}, "This filter is from last time. Press esc to show all records."},
			{screens.Place{Screen: "log-dirs", Arg: ""}, "broker ↑"},
		} {
			c.run(c.model.GoTo(tt.Place))
			c.settle()
			c.sees(tt.sees)
		}
		c.run(c.model.GoTo(screens.Place{Screen: "topic", Arg: "payments"}))
		if strings.Contains(c.screen(), "broker-1 ↑") {
			t.Error("another topic has the same order")
		}
	})
	synctest.Test(t, func(t *testing.T) {
		c := remembering(t, dir, "test")
		c.keys("3")
		if strings.Contains(c.screen(), "partitions ↓") {
			t.Error("another cluster has the same order")
		}
	})
}

func TestNewTopicDoesNotInterruptAFilter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.keys("3", "/")
		c.typed("or")
		c.send(contract.Done{Action: operate.CreateTopic{Topic: "invoices"}, Result: "created invoices."})
		c.typed("d")
		c.sees("created invoices", "Topics(/ord)")
	})
}

func TestSeveralTopicsHaveOneLayoutWhateverTheirOrder(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := remembering(t, dir, "prod")
		c.run(c.model.GoTo(screens.Place{Screen: "records", Arg: "orders,payments"}))
		c.keys("/")
		c.typed("fraud")
		c.keys("enter")
		c.run(c.model.GoTo(screens.Place{Screen: "records", Arg: "payments,orders"}))
		c.settle()
		c.sees("This filter is from last time")
	})
}
