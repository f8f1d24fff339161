package e2e

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kdrill/cluster"
	"kdrill/internal/background"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func containPanics(t *testing.T) {
	t.Setenv(background.ModeVariable, "contain")
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
}

// shows is [console.sees] for the frame that the terminal gets.
func (c *console) shows(fragment string) {
	c.t.Helper()
	if frame := ansi.Strip(c.model.View().Content); !strings.Contains(frame, fragment) {
		c.t.Fatalf("no %q in the frame:\n%s", fragment, frame)
	}
}

func (c *console) hasHealed() bool {
	return slices.ContainsFunc(c.fake.actions, func(action string) bool { return strings.Contains(action, "heal") })
}

// buggyScreen panics in one method.
type buggyScreen struct {
	contract.Screen
	method *string
}

func (b buggyScreen) fail(method string) {
	if method == *b.method {
		panic("in " + method)
	}
}

func (b buggyScreen) Update(msg any) []ui.Request {
	b.fail("Update")
	return b.Screen.Update(msg)
}

func (b buggyScreen) View(f contract.Frame) string {
	b.fail("View")
	return b.Screen.View(f)
}

func (b buggyScreen) Keys() []ui.Key {
	b.fail("Keys")
	return b.Screen.Keys()
}

func (b buggyScreen) Selection() string {
	b.fail("Selection")
	return ""
}

func TestAScreenThatPanicsCostsOnlyItself(t *testing.T) {
	containPanics(t)
	for _, method := range []string{"Update", "View", "Keys", "Selection"} {
		synctest.Test(t, func(t *testing.T) {
			buggy := ""
			overview := &screens.All[0]
			create := overview.Create
			overview.Create = func(subject string, log []contract.Done) contract.Screen {
				overview.Create = create // the second one has no bug
				return buggyScreen{create(subject, log), &buggy}
			}
			c := open(t, nil)
			buggy = method
			c.data(uitest.Failed())
			c.keys(cmp.Or(map[string]string{"Selection": "I"}[method], "c"))
			c.shows("(in " + method + ")")
			c.shows("The other screens and U work.")
			c.keys("U")
			if !c.hasHealed() {
				t.Errorf("%s: U did %q", method, c.fake.actions)
			}
			c.pass(7 * time.Second)
			c.shows("Leaders and ISR")
			c.keys("3")
			c.shows("orders")
		})
	}
}

func TestADialogThatPanicsIsClosed(t *testing.T) {
	containPanics(t)
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.run(c.model.Do(ui.Ask{Overlay: &ui.Pager{Lines: func(int) []ui.Line { panic("in a pager") }}}))
		c.shows("(in a pager)")
		c.keys("3")
		c.shows("orders")
	})
}

func TestAChangeThatPanicsEndsAndSaysWhatRemains(t *testing.T) {
	containPanics(t)
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.Nodes = struct{ backend.Nodes }{} })
		c.data(uitest.Failed())
		c.keys("U")
		if done := c.model.State().Actions; len(done) != 1 || !strings.Contains(done[0].Err.Error(), "kdrill heal ends them") {
			t.Errorf("the action log has %v", done)
		}
		c.shows("a bug in kdrill stopped the change")
	})
}

func TestAFailedAnalysisIsNotHealthy(t *testing.T) {
	containPanics(t)
	synctest.Test(t, func(t *testing.T) {
		bugs := make(chan []*background.Panic, 1)
		bugs <- []*background.Panic{background.Contain("the survey", func() { panic("of a test") }).(*background.Panic)}
		close(bugs)
		c := open(t, func(cfg *tui.Config) { cfg.NewBugs = func() []*background.Panic { return <-bugs } })
		d := uitest.Healthy()
		d.Snapshot.Bugs = []string{"a line"}
		c.data(d)
		c.sees("unknown: a bug in kdrill stopped some checks", "stopped the survey (of a test); the stack is in")
	})
}

func TestUndoNeedsNoClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		d := uitest.Healthy()
		d.Status.Nodes[1].Hurt = true
		c.data(d)
		c.keys("U")
		if !c.hasHealed() {
			t.Errorf("U did %q", c.fake.actions)
		}
	})
}

func TestUndoWorksInThePastAndReturnsToThePresent(t *testing.T) {
	for name, keys := range map[string][]string{"a step": {"<", ">"}, "a recorded moment": {"3", "<", "<", "<"}} {
		synctest.Test(t, func(t *testing.T) {
			c := remembers(t, nil)
			c.data(uitest.Failed())
			c.keys(keys...)
			if !c.model.State().IsHeld {
				t.Fatalf("%s: the console shows the present", name)
			}
			c.keys("U")
			if !c.hasHealed() || c.model.State().IsHeld {
				t.Errorf("%s: U did %q:\n%s", name, c.fake.actions, c.screen())
			}
		})
	}
}

func TestAClusterThatKdrillStartsIsStarting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		status := uitest.Status()
		status.At = time.Now()
		for i := range status.Nodes {
			n := &status.Nodes[i]
			n.State, n.Since, n.Started = cluster.Starting, status.At, status.At
		}
		unreachable := func() tui.SnapshotMsg {
			s := uitest.Snapshot()
			s.At, s.Problem = time.Now(), "no broker answers"
			return tui.SnapshotMsg{Snapshot: s}
		}
		c := open(t, func(cfg *tui.Config) { cfg.FirstStatus = status })
		c.send(unreachable())
		c.send(backend.StatusMsg(*status))
		c.sees(" starting ")
		if screen := c.screen(); strings.Contains(screen, "no broker answers") || strings.Contains(screen, "unreachable") {
			t.Error(screen)
		}
		time.Sleep(2 * time.Minute) // of the bubble
		c.send(unreachable())
		c.sees("unreachable")
	})
}

func TestAPanicInABatchOfTasksBecomesANotice(t *testing.T) {
	containPanics(t)
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Failed())
		calm := func() tea.Msg { return nil }
		buggy := func() tea.Msg { panic("in a member") }

		c.run(c.model.Do(tea.Batch(calm, tea.Batch(calm, buggy))))
		c.settle()
		c.shows("bug in kdrill")
	})
}
