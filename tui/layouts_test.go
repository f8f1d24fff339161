package tui

import (
	"strings"
	"testing"
	"testing/synctest"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/contexts"
	"kdrill/admin/operate"
	"kdrill/tui/contract"
)

// remembering opens a console on the cluster with the layouts in dir.
func remembering(t *testing.T, dir, cluster string) *console {
	layouts, err := contexts.LoadLayouts(dir)
	if err != nil {
		t.Fatal(err)
	}
	c := open(t, func(cfg *Config) { cfg.Layouts, cfg.Cluster = layouts, cluster })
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
		c.run(c.model.goTo(place{"topic", "orders"}))
		c.keys("s", "s")
		c.sees("broker-1 ↑")
		c.run(c.model.goTo(place{"records", "orders/0"}))
		c.keys("/")
		c.typed("fraud")
		if text := c.screen(); !strings.Contains(text, "/fraud") {
			t.Errorf("no filter:\n%s", text)
		}
		c.keys("enter")
		c.run(c.model.goTo(place{"log-dirs", ""}))
		c.settle()
		c.keys("s")
	})
	synctest.Test(t, func(t *testing.T) {
		c := remembering(t, dir, "prod")
		for _, tt := range []struct {
			place
			sees string
		}{
			{place{"topics", ""}, "partitions ↓"},
			{place{"topic", "orders"}, "broker-1 ↑"},
			{place{"records", "orders"}, "This filter is from last time. Press esc to show all records."},
			{place{"log-dirs", ""}, "broker ↑"},
		} {
			c.run(c.model.goTo(tt.place))
			c.settle()
			c.sees(tt.sees)
		}
		c.run(c.model.goTo(place{"topic", "payments"}))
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
