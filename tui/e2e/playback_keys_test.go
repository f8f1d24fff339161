package e2e

import (
	"strings"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

func TestEveryWayOutOfThePastEndsTheHold(t *testing.T) {
	for name, leave := range map[string]func(*console){
		"a step beyond the latest moment": func(c *console) { c.keys(">") },
		"the command":                     func(c *console) { c.command("at now") },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := remembers(t, nil)
			c.keys("3", "<")
			if !c.model.State().Data.IsPast {
				t.Fatalf("no recorded moment:\n%s", c.screen())
			}
			leave(c)
			if state := c.model.State(); state.IsHeld || state.Data.Access.NoWrites != "" {
				t.Errorf("after %s:\n%s", name, c.screen())
			}
		})
	}
}

func TestStepsCountWhileAMomentIsBeingRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := remembers(t, nil)
		c.keys("3")
		for key := range strings.FieldsSeq("< < < < >") {
			c.update(keyPress(t, key))
		}
		c.settle()
		if got := c.model.State().Data.Now.Sub(uitest.Now); got != 20*time.Second {
			t.Errorf("the moment is at %s, want the third from the end, at 20s", got)
		}
	})
}

func TestStepsLeaveAFaultAtItsEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := remembers(t, nil)
		c.data(uitest.Failed())
		c.keys(">")
		steps := c.model.State().Data.Story.Cursor.Of
		for step := 1; step <= steps; step++ {
			if cursor := c.model.State().Data.Story.Cursor; cursor == nil || cursor.Number != step {
				t.Fatalf("step %d of %d is %+v", step, steps, cursor)
			}
			c.keys(">")
		}
		if c.model.State().IsHeld {
			t.Fatalf("after the last step:\n%s", c.screen())
		}

		c.keys("<", "<")
		if !c.model.State().Data.IsPast {
			t.Errorf("before the first step, no recorded moment is shown:\n%s", c.screen())
		}
	})
}

func TestCancelledStepsDoNotReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := remembers(t, nil)
		c.keys("3", "<")
		for key := range strings.FieldsSeq("< < < esc") {
			c.update(keyPress(t, key))
		}
		c.settle()

		c.keys("<")
		if got := c.model.State().Data.Now.Sub(uitest.Now); got != 40*time.Second {
			t.Errorf("the moment is at %s, want the latest, at 40s", got)
		}
	})
}
