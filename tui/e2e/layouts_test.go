package e2e

import (
	"fmt"
	"os"
	"path/filepath"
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

// The numbers are those that release 3a6b4da1 showed for the same cluster. Its 128 topics without a reader included 11 that hold the
// state of a service, which now count as read.
func TestAReleasedFilterSelectsTheSameRows(t *testing.T) {
	for _, tt := range []struct{ topics, topicRows, groups, groupRows string }{
		{"!changelog", "148", "classic Empty", "23"},
		{"!in sync", "90", "keeps up", "8"},
		{"under-replicated", "90", "unread", "1"},
		{"isr<3 refund", "10", "mem=0", "23"},
		{"replica >= 7 MB", "28", "inactive for > 2 days", "16"},
		{"last write<1 min", "8", "!inactive>2d", "6"},
		{"-f rfndv2", "6", "part>5 Empty", "23"},
		{"none", "117", "read>0", "8"},
		{"!none", "35", "broker-2", "7"},
	} {
		dir := t.TempDir()
		saved := fmt.Appendf(nil, `{"format": 13, "layouts": [{"cluster": "shop-prod", "screen": "topics", "filter": %q},
			{"cluster": "shop-prod", "screen": "groups", "filter": %q}]}`, tt.topics, tt.groups)
		if err := os.WriteFile(filepath.Join(dir, "layouts.json"), saved, 0o600); err != nil {
			t.Fatal(err)
		}
		synctest.Test(t, func(t *testing.T) {
			layouts, err := contexts.LoadLayouts(dir)
			if err != nil {
				t.Fatal(err)
			}
			c := openCompany(t, 200, 50, func(cfg *tui.Config) { cfg.Layouts = layouts })
			c.keys("3")
			c.kill()
			c.sees("[" + tt.topicRows + " of 152]")
			c.keys("4")
			c.watch(1)
			c.sees("[" + tt.groupRows + " of 31]")
		})
	}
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
