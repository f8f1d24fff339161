package tui

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kdrill/tui/testkit/uitest"
)

// The command line suggests the clusters that exist when it is opened.
func TestChoicesAreRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := []Choice{{"default", "local, up"}}
		c := open(t, func(cfg *Config) { cfg.ReadContexts = func(context.Context) []Choice { return now } })
		c.data(uitest.Healthy())
		for _, all := range [][]Choice{{{"default", "local, up"}, {"added", "local, up"}}, {{"default", "local, up"}}} {
			now = all
			c.keys("C")
			if got := c.screen(); strings.Contains(got, "ctx added") != (len(all) == 2) || strings.Contains(got, "ctx other") {
				t.Errorf("of %v, the command line suggests:\n%s", all, got)
			}
			c.keys("esc")
		}
	})
}

// A console whose cluster was deleted and created again connects to the new one. A cluster that grows or is down stays the
// same. After a cluster was deleted, that of somebody else can use its ports.
func TestNewClusterIsNoticed(t *testing.T) {
	for name, want := range map[string]bool{"grown": false, "down": false, "deleted": false, "other ports": true, "other id": true} {
		synctest.Test(t, func(t *testing.T) {
			recreated := false
			c := open(t, func(cfg *Config) { cfg.Recreated = func() bool { return recreated } })
			d := uitest.Healthy()
			d.Status.Bootstrap = []string{"127.0.0.1:9092", "127.0.0.1:9093"}
			c.data(d)
			status, snapshot := *d.Status, *d.Snapshot
			d.Status, d.Snapshot = &status, &snapshot
			switch name {
			case "grown":
				status.Bootstrap = []string{"127.0.0.1:9092", "127.0.0.1:9093", "127.0.0.1:9094"}
			case "down":
				status.Bootstrap, status.Problem = nil, "cluster is down: default"
			case "other ports":
				status.Bootstrap = []string{"127.0.0.1:19092", "127.0.0.1:19093"}
			case "other id":
				recreated = true
			case "deleted":
				status.Problem = "there is no cluster default"
			}
			c.data(d)
			if shown := c.screen(); !c.quit && !strings.Contains(shown, "orders") {
				t.Errorf("%s: the console shows\n%s", name, shown)
			}
			c.data(d)
			if c.quit != want || want && c.model.outcome != (Outcome{Context: "default", Anew: true}) {
				t.Errorf("%s: left %v with %+v, want %v", name, c.quit, c.model.outcome, want)
			}
		})
	}
}

// The user may look at the console much later than its start.
func TestNoticeOfTheStartStaysUntilAKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const text = "Cluster default was deleted and created again."
		c := open(t, func(cfg *Config) { cfg.Notice = text })
		c.data(uitest.Healthy())
		shown := func() bool { return strings.Contains(c.screen(), text) }
		c.pass(time.Minute)
		if !shown() {
			t.Error("it has disappeared without a key")
		}
		c.keys("2")
		if !shown() {
			t.Error("it disappears with the key")
		}
		c.pass(10 * time.Second)
		if shown() {
			t.Error("it stays")
		}
	})
}

func TestOtherClustersAreReadOnlyWhenNeeded(t *testing.T) {
	for command, want := range map[string]string{"topics": "", "ctx other": "other"} {
		isRead := false
		m := New(Config{Command: command, ReadContexts: func(context.Context) []Choice {
			isRead = true
			return []Choice{{Name: "other"}}
		}})
		m.Init()
		if m.outcome.Context != want || isRead != (want != "") {
			t.Errorf("%s: switches to %q, has read the clusters: %v", command, m.outcome.Context, isRead)
		}
	}
}
