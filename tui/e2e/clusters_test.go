package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/contexts"
	"kdrill/admin/doctor"
	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/testkit/uitest"
)

func twoClusters() []tui.Choice {
	return []tui.Choice{
		{Name: "default", Kind: clusters.Local, State: "running", Address: "127.0.0.1:9092", Folder: "/state/default"},
		{Name: "other", Kind: clusters.Saved, State: "read-only", Address: "kafka1:9092"},
	}
}

// No command runs between the keys, and the cluster is newer than the console.
func TestANameSwitchesWithoutAPause(t *testing.T) {
	all := []tui.Choice{{Name: "default"}, {Name: "a-b"}, {Name: "abc"}, {Name: "ab"}}
	m := tui.New(tui.Config{Cluster: "default", Contexts: all[:1], ReadContexts: func(context.Context) []tui.Choice { return all }})
	m.Update(tea.WindowSizeMsg{Width: 80, Height: 24})
	for _, letter := range "Cab" {
		m.Update(tea.KeyPressMsg{Code: letter, Text: string(letter)})
	}
	m.Update(tea.KeyPressMsg{Code: tea.KeyEnter})
	if m.State().Outcome.Context != "ab" {
		t.Errorf("switches to %q, want ab", m.State().Outcome.Context)
	}
}

func TestAStoppedClusterOffersItsStart(t *testing.T) {
	for _, keys := range []string{"U", "2 R"} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			d := uitest.Healthy()
			spec := cluster.NewKRaftSpec("default", 3, 3, cluster.Brisk)
			d.Status = new(cluster.Describe(&spec, "/state/default", nil))
			d.Status.Problem = "cluster is down: default"
			c.data(d)
			c.sees("All nodes are stopped")
			c.keys(strings.Fields(keys)...)
			c.sees("Start cluster default")
			c.keys("enter")
			if !slices.Equal(c.fake.actions, []string{"up default "}) || !c.quit {
				t.Errorf("%s: got %q, opens again: %v; want one start", keys, c.fake.actions, c.quit)
			}
		})
	}
}

// slowConnector needs a second for each check. Its name is taken.
type slowConnector struct {
	failure      error
	checks, kept int
}

func (s *slowConnector) Check(context.Context, clusters.Attempt) error {
	s.checks++
	time.Sleep(time.Second) // of the bubble
	return s.failure
}

func (s *slowConnector) Keep(a clusters.Attempt) (string, error) {
	if !a.MayReplace {
		return "", contexts.ErrExists
	}
	s.kept++
	return a.Name, nil
}

// fillConnectForm types an address, PLAIN with a user and a password, and the name o.
func fillConnectForm(t *testing.T, s *slowConnector) *console {
	c := open(t, func(cfg *tui.Config) { cfg.Connector = s })
	c.data(uitest.Healthy())
	c.keys(strings.Fields("C down down enter h : 1 tab tab tab p tab u tab s tab tab o")...)
	return c
}

func TestARefusedLoginIsSentOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &slowConnector{failure: doctor.Finding{Step: "login", Wrong: "h:1 rejects the login", Cause: doctor.LoginRefused}}
		c := fillConnectForm(t, s)
		c.keys("ctrl+s", "ctrl+s")
		c.pass(2 * time.Second)
		c.sees("> password")
		c.keys("ctrl+s")
		c.sees("not sent again")
		if s.checks != 1 {
			t.Errorf("got %d logins, want 1", s.checks)
		}
	})
}

func TestASavedClusterIsOnlyReplacedAfterAYes(t *testing.T) {
	for _, want := range []struct {
		meanwhile, answer string
		kept              int
	}{{"", "y enter", 1}, {"", "enter", 0}, {"esc", "y enter", 0}} {
		synctest.Test(t, func(t *testing.T) {
			s := &slowConnector{}
			c := fillConnectForm(t, s)
			c.keys(strings.Fields("ctrl+s " + want.meanwhile)...)
			c.pass(2 * time.Second)
			c.keys(strings.Fields(want.answer)...)
			if s.kept != want.kept || c.quit != (want.kept == 1) {
				t.Errorf("saved %d times, switched: %v; want %+v", s.kept, c.quit, want)
			}
		})
	}
}

// A console whose cluster was deleted and created again connects to the new one. A cluster that grows or is down stays the
// same. After a cluster was deleted, that of somebody else can use its ports.
func TestNewClusterIsNoticed(t *testing.T) {
	for name, want := range map[string]bool{"grown": false, "down": false, "deleted": false, "other ports": true, "other id": true} {
		synctest.Test(t, func(t *testing.T) {
			recreated := false
			c := open(t, func(cfg *tui.Config) { cfg.Recreated = func() bool { return recreated } })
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
			if c.quit != want || want && c.model.State().Outcome != (tui.Outcome{Context: "default", Anew: true}) {
				t.Errorf("%s: left %v with %+v, want %v", name, c.quit, c.model.State().Outcome, want)
			}
		})
	}
}

// The user may look at the console much later than its start.
func TestNoticeOfTheStartStaysUntilAKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const text = "Cluster default was deleted and created again."
		c := open(t, func(cfg *tui.Config) { cfg.Notice = text })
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
		m := tui.New(tui.Config{Command: command, ReadContexts: func(context.Context) []tui.Choice {
			isRead = true
			return []tui.Choice{{Name: "other"}}
		}})
		m.Init()
		if m.State().Outcome.Context != want || isRead != (want != "") {
			t.Errorf("%s: switches to %q, has read the clusters: %v", command, m.State().Outcome.Context, isRead)
		}
	}
}
