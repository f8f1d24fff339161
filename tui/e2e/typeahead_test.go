package e2e

import (
	"errors"
	"slices"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/form"
)

func (c *console) did(actions ...string) {
	c.t.Helper()
	if !slices.Equal(c.fake.actions, actions) {
		c.t.Fatalf("the actions are %q, want %q:\n%s", c.fake.actions, actions, c.screen())
	}
}

func TestAYesCountsAtAnySpeed(t *testing.T) {
	for _, gap := range []time.Duration{0, 100 * time.Millisecond, 300 * time.Millisecond, time.Second} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(uitest.Healthy())
			for _, key := range []string{"K", "y", "enter"} {
				c.keys(key)
				c.pass(gap)
			}
			c.did("kill broker-1 by console")
		})
	}
}

func TestAnAnswerBeforeThePreview(t *testing.T) {
	for name, test := range map[string]struct {
		isAttached  bool
		err         error
		early, late []string
		actions     int
		shown       string
	}{
		"waits on a local cluster":      {early: []string{"y", "enter"}, actions: 1},
		"is asked again elsewhere":      {isAttached: true, early: []string{"y", "enter"}, shown: "Not confirmed yet"},
		"never becomes Cancel":          {isAttached: true, early: []string{"y"}, late: []string{"enter"}, shown: "Not confirmed yet"},
		"can be repeated":               {isAttached: true, early: []string{"y", "enter"}, late: []string{"y", "enter"}, actions: 1},
		"does not reach a refused form": {err: errors.New("no such offset"), early: []string{"y", "enter"}, shown: "such offset"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := open(t, nil)
				d := uitest.Healthy()
				if test.isAttached {
					d.Status = nil
				}
				c.data(d)
				c.run(c.model.GoTo(screens.Place{Screen: "group", Arg: "reports"}))
				c.fake.planning = make(chan struct{})
				c.fake.fail = test.err

				c.keys("e", "ctrl+s")
				c.keys(test.early...)
				close(c.fake.planning)
				c.pass(time.Second)
				c.keys(test.late...)

				c.sees(test.shown)
				if len(c.fake.actions) != test.actions {
					t.Errorf("the actions are %q, want %d", c.fake.actions, test.actions)
				}
			})
		})
	}
}

func TestAHeldEnterDoesNotConfirm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.choose("measure waits") // its question preselects Start
		c.pass(600 * time.Millisecond)
		for range 40 {
			c.keys("enter")
			c.pass(50 * time.Millisecond)
		}
		c.did()

		c.keys("y", "enter")
		c.did("start clients on orders")
	})
}

func TestKeysAfterACreationWaitForTheTopic(t *testing.T) {
	for name, test := range map[string]struct {
		takes time.Duration
		err   error
		shown string
	}{
		"created":  {takes: time.Second, shown: "Produce one record into refunds"},
		"refused":  {takes: time.Second, err: errors.New("too few brokers"), shown: "few brokers"},
		"too slow": {takes: 2 * keyWait, shown: "Topics > refunds"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := open(t, nil)
				c.data(uitest.Healthy())
				c.fake.doing = make(chan struct{})
				c.fake.fail = test.err

				c.typed("nrefunds")
				c.keys("ctrl+s", "p")
				c.pass(test.takes)
				close(c.fake.doing)
				c.settle()
				c.sees(test.shown)
			})
		})
	}
}

func TestASlowFaultDelaysNoLaterQuestion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.fake.doing = make(chan struct{})
		defer close(c.fake.doing)

		c.keys("R", "y", "enter")
		c.pass(keyWait)
		c.keys("K")
		c.sees("Kill broker-1")
	})
}

func TestKeysWaitForAScreenThatLoads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		unread := uitest.Healthy()
		unread.Snapshot.Groups = nil
		unread.Snapshot.GroupsAt = time.Time{}
		c.data(unread)

		c.keys("4", "enter")
		c.pass(time.Second)
		c.data(uitest.Healthy())
		c.sees("Groups > ")
	})
}

func TestAKeyRightAfterEscapeIsNotLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.keys("?")
		c.send(tea.KeyPressMsg{Code: 'k', Mod: tea.ModAlt | tea.ModShift})
		c.sees("Kill broker-1")
	})
}

func TestNewTextReplacesAFilterAndASpaceContinuesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())

		c.keys("3", "/", "o", "enter", "/", "r", "enter")
		c.sees("(/r)")
		c.keys("/")
		c.send(tea.KeyPressMsg{Code: tea.KeySpace, Text: " "})
		c.keys("d", "enter")
		c.sees("(/r d)")
	})
}

func TestTextAfterASlashInTheMenuIsNoAction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())

		c.keys("3", "x", "/", "n", "t", "enter")
		c.sees("/nt", "No action matches.")
		c.did()
	})
}

func TestAChoiceMovesFromItsFirstValueBeforeTheDefaultIsRead(t *testing.T) {
	choice := form.New(form.Form{Fields: []form.Field{{Name: "cleanup", Choices: []string{"delete", "compact", "both"}}}})
	choice.Field("cleanup").Set("", false)
	choice.Press(tea.KeyPressMsg{Code: tea.KeyRight})
	if got := choice.Field("cleanup").Text(); got != "compact" {
		t.Errorf("right has chosen %q", got)
	}
}
