package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestTwoKeysNeverClash(t *testing.T) {
	m := tui.New(tui.Config{})
	for _, clash := range ui.Clashes(m.State().Keys) {
		t.Errorf("console: %s", clash)
	}
	for _, p := range everyScreen {
		s := p.Row().Create(p.Arg, nil)
		s.Update(uitest.Healthy())
		for _, clash := range ui.Clashes(s.Keys()) {
			t.Errorf("%v: %s", p, clash)
		}
		for _, k := range s.Keys() {
			for name := range strings.FieldsSeq(k.Keys) {
				own, ok := ui.Find(m.State().Keys, name)
				// A screen may know better what to save, what its menu needs, and for which rows to predict, search or list faults.
				if ok && !slices.Contains([]string{"ctrl+s", "x", "I", "*", "!"}, name) {
					t.Errorf("%v takes %s (%s) from the console (%s)", p, name, k.Does, own.Does)
				}
			}
		}
	}
}

// asksWithMarks marks two rows, moves the cursor, and returns what the key at an index asks for.
func asksWithMarks(p screens.Place, at, down int) string {
	s := p.Row().Create(p.Arg, nil)
	s.Update(uitest.Healthy())
	press := func(name string) {
		k, _ := ui.Find(s.Keys(), name)
		k.Press()
	}
	press("space")
	press("space")
	for range down {
		press("k")
	}
	k := s.Keys()[at]
	var said strings.Builder
	for _, w := range k.Press() {
		if checked, ok := w.(contract.IfPermitted); ok {
			w = checked.Then
		}
		switch w := w.(type) {
		case ui.Open, contract.Selection, contract.Tail: // it only looks
		case ui.Ask:
			for _, line := range w.Overlay.Box(uitest.Frame(uitest.Healthy(), 120, 40).Area()).Lines {
				said.WriteString(line.String())
			}
		case ui.SaveList:
			said.WriteString(w.Table.CSV())
		case contract.Preview:
			said.WriteString(w.Title + w.Of.Line().String())
		default:
			fmt.Fprintf(&said, "%#v", w)
		}
	}
	return said.String()
}

// While rows are marked, a key acts on them or says why it does not. It never acts on the row under the cursor instead.
func TestNoVerbPassesOverMarks(t *testing.T) {
	marking := 0
	for _, p := range everyScreen {
		s := p.Row().Create(p.Arg, nil)
		s.Update(uitest.Healthy())
		k, ok := ui.Find(s.Keys(), "space")
		if _, marks := s.(contract.Marker); !ok || !marks || !strings.HasPrefix(k.Does, "mark") {
			continue
		}
		marking++
		for at, k := range s.Keys() {
			if first, second := asksWithMarks(p, at, 0), asksWithMarks(p, at, 1); first != second {
				t.Errorf("%v: %s (%s) goes by the cursor while rows are marked:\n%s\n%s", p, k.Shown(), k.Does, first, second)
			}
		}
	}
	if marking < 5 {
		t.Errorf("rows can be marked on %d screens only", marking)
	}
}

func TestNoKeyNearCtrlDDestroys(t *testing.T) {
	for _, p := range everyScreen {
		s := p.Row().Create(p.Arg, nil)
		s.Update(uitest.Healthy())
		for _, name := range []string{"ctrl+d", "ctrl+k"} {
			k, ok := ui.Find(s.Keys(), name)
			if !ok {
				continue
			}
			for _, w := range k.Press() {
				if _, action := w.(contract.Action); action {
					t.Errorf("%v: %s does %s", p, name, k.Does)
				}
			}
		}
	}
}

// Otherwise, help would list the key under the wrong task.
func TestWhatChangesSomethingIsNotForLooking(t *testing.T) {
	for _, p := range everyScreen {
		s := p.Row().Create(p.Arg, nil)
		d := uitest.Healthy()
		d.Access = contract.Access{NoWrites: "locked", NoFaults: "locked"}
		s.Update(d)
		for _, k := range s.Keys() {
			if changes := k.Task == ui.Changing || k.Task == ui.Rehearsing; k.Not == "locked" && !changes {
				t.Errorf("%v: %s (%s) is to %s", p, k.Shown(), k.Does, k.Task)
			}
		}
	}
}

func TestEveryScreenExplainsItsKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		for _, p := range everyScreen {
			c.run(c.model.GoTo(p))
			c.settle()
			for _, k := range c.model.State().Screen.Keys() {
				if k.Does == "" {
					t.Errorf("%v: key %s has no explanation", p, k.Keys)
				}
			}
			c.keys("?")
			c.sees("Help: " + string(p.Screen))
			c.keys("esc")
		}
	})
}

func TestEscapeReturnsFromAListToItsMenu(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.send(tea.WindowSizeMsg{Width: 120, Height: 36})
		c.keys("0", "j", "j", "enter")
		c.sees(" Log directories")
		c.keys("esc")
		c.sees(" More[", "Access rules")
	})
}

func TestHelpNamesTabForKRaft(t *testing.T) {
	m := tui.New(tui.Config{})
	for mode, want := range map[admin.Mode]string{admin.ModeKRaft: "KRaft", "": "ZooKeeper"} {
		m.Update(tui.SnapshotMsg{Snapshot: &admin.Snapshot{Mode: mode}})
		if k, _ := ui.Find(m.State().Keys, "7"); k.Does != want {
			t.Errorf("mode %q: the help calls the tab %q, want %q", mode, k.Does, want)
		}
	}
}
