package cluster

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/internal/stored"
)

func TestEventsOfFormat5GetTheValuesOfTheirNotes(t *testing.T) {
	for line, want := range map[string]string{
		`{"kind":"isr","note":"broker-3 is no longer a replica, broker-2 is out of sync"}`: "3|",
		`{"kind":"isr","note":"broker-3, broker-12 are no longer a replica"}`:              "3,12|",
		`{"kind":"isr","note":"broker-3 is no longer a replica","removed":"4"}`:            "4|",
		`{"kind":"isr","note":"broker-2 is out of sync"}`:                                  "|",
		`{"kind":"group","note":"2 members -> 1 member: m2 left"}`:                         "|m2 left",
		`{"kind":"group","note":"rebalanced: a: b left","rebalance":"m2 left"}`:            "|m2 left",
		`{"kind":"group","note":"other: words","format":12}`:                               "|",
		`{"kind":"fault","note":"by hand: broker-3 is no longer a replica"}`:               "|",
	} {
		if e, err := EventLine(line).Event(); err != nil || e.JSON().Removed+"|"+e.JSON().Rebalance != want {
			t.Errorf("%s: got %+v, want %s: %v", line, e, want, err)
		}
	}
}

func TestAStallWithoutDetailsGetsItsWait(t *testing.T) {
	e, err := EventLine(`{"at":"2026-01-01T00:00:05Z","kind":"` + admin.KindReadStall + `","subject":"billing","new":"2s"}`).Event()
	if w := waits.Of(e); err != nil || w.Took() != 2*time.Second || w.From.Second() != 3 {
		t.Errorf("got %+v, %v, want 2 s from second 3 on", w, err)
	}
}

func TestARollWithoutItsNodesHasThoseOfItsRole(t *testing.T) {
	s := NewSpec("shop", 2, 2, Brisk)
	s.Nodes[0].Rollback, s.Nodes[1].Rollback = new(Rollback), &Rollback{Nodes: []string{s.Nodes[1].Name}}
	stored.Migrate(11, &s, specMigrations(t.TempDir())...)
	if unlisted, listed := s.RollOf(s.Nodes[0]), s.RollOf(s.Nodes[1]); len(unlisted) != 2 || len(listed) != 1 {
		t.Errorf("got the rolls %v and %v, want two nodes and one", unlisted, listed)
	}
}

func TestOnlyAStallWithoutAWaitGetsOne(t *testing.T) {
	for fields, want := range map[string]time.Duration{
		`"kind":"` + admin.KindWriteStall + `"`:                      2 * time.Second,
		`"kind":"` + admin.KindWriteStall + `","wait":{"seconds":7}`: 7 * time.Second,
	} {
		e, err := EventLine(`{"at":"2026-01-01T00:00:09Z","new":"2s",` + fields + `}`).Event()
		if got := waits.Of(e).Took(); err != nil || got != want {
			t.Errorf("%s: got %v, want %v: %v", fields, got, want, err)
		}
	}
	if e, err := EventLine(`{"kind":"fault","new":"2s"}`).Event(); err != nil || len(e.Waited().Wait) > 0 {
		t.Errorf("a fault has the wait %s: %v", e.Waited().Wait, err)
	}
}

func TestOnlyADemoWithoutMarksKeepsTheListOfItsTopics(t *testing.T) {
	for note, want := range map[string]string{"": "shop.orders", "topics\nproxy\n": ""} {
		dir := t.TempDir()
		if note != "" {
			if err := os.WriteFile(filepath.Join(dir, "demo"), []byte(note), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s := Spec{Settings: map[string]map[string]string{
			"checkout-1": {DemoSetting: "checkout", TwinsSetting: "shop.orders"},
			"writer-1":   {TwinsSetting: "orders.kdrill"},
		}}
		stored.Migrate(12, &s, specMigrations(dir)...)
		if demo, writer := s.Settings["checkout-1"][TwinsSetting], s.Settings["writer-1"][TwinsSetting]; demo != want || writer == "" {
			t.Errorf("with the note %q, the demo lists %q and the writer %q, want %q and its twin", note, demo, writer, want)
		}
	}
}
