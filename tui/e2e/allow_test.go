package e2e

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin/contexts"
	"kdrill/admin/operate"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
)

// savedConsole shows the topics of a read-only context.
type savedConsole struct {
	*console
	file *contexts.File
}

func openSaved(t *testing.T, isProduction bool) savedConsole {
	t.Helper()
	dir := t.TempDir()
	saved := contexts.Context{Bootstrap: []string{"kafka1:9092"}, Production: isProduction}
	file, err := contexts.Load(dir)
	if err == nil {
		err = file.Update(func() error { return file.Take("shop", contexts.Found{Context: saved}) })
	}
	if err != nil {
		t.Fatal(err)
	}

	c := open(t, func(cfg *tui.Config) {
		cfg.Cluster, cfg.Address, cfg.Nodes = "shop", "kafka1:9092", nil
		cfg.Guard = contexts.GuardOf(dir, "shop", &saved)
	})
	c.data(fixture("healthy"))
	c.keys("3")
	return savedConsole{c, file}
}

// inShell reads the context again, lets change edit it, and reports whether it allows changes.
func (c savedConsole) inShell(change func(*contexts.Context)) (isAllowed bool) {
	c.t.Helper()
	err := c.file.Update(func() error {
		change(c.file.Contexts["shop"])
		return nil
	})
	if err != nil {
		c.t.Fatal(err)
	}
	return !c.file.Contexts["shop"].Locked()
}

// slowly waits after each key, as a user who reads the screen.
func (c savedConsole) slowly(keys ...string) {
	for _, key := range keys {
		c.keys(key)
		c.pass(700 * time.Millisecond)
	}
}

func (c savedConsole) isIdle() {
	c.t.Helper()
	if len(c.fake.actions) > 0 || c.model.State().Dialog() != nil {
		c.t.Errorf("got the actions %q, want none and no dialog:\n%s", c.fake.actions, c.screen())
	}
}

func TestARefusedKeyOffersToAllowChanges(t *testing.T) {
	for choice, always := range map[string]bool{"right": false, "right right": true} {
		synctest.Test(t, func(t *testing.T) {
			c := openSaved(t, false)
			c.slowly("D")
			c.sees("Allow changes on shop?", "kafka1:9092", "[ Cancel ]", "Until the console closes", "Always for shop")
			c.slowly(strings.Fields(choice + " enter")...)
			c.sees("Changes are allowed. Press D again.", "changes allowed")
			c.isIdle()
			if got := c.inShell(func(*contexts.Context) {}); got != always {
				t.Errorf("the context allows changes: %v, want %v", got, always)
			}

			c.slowly("D")
			c.sees("Delete")
			c.slowly("esc", "ctrl+o")
			if always {
				c.sees("Make shop read-only")
				c.slowly("y", "enter")
			}
			c.sees("shop  read-only")
			if c.inShell(func(*contexts.Context) {}) {
				t.Error("the context still allows changes")
			}
		})
	}
}

func TestKeysForARefusedActionAllowNothing(t *testing.T) {
	for keys, isSlow := range map[string]bool{
		"D y enter D y enter":       false,
		"D right enter":             false,
		"p h e l l o enter":         true,
		"n p a y d a y enter":       true,
		"n y e s t e r d a y enter": true,
	} {
		synctest.Test(t, func(t *testing.T) {
			c := openSaved(t, false)
			if isSlow {
				c.slowly(strings.Fields(keys)...)
			} else {
				c.keys(strings.Fields(keys)...)
			}
			c.pass(time.Second)
			c.closeDialogs()
			c.sees("shop  read-only")
			c.isIdle()
		})
	}
}

func TestKeysBehindTheAnswerAreDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openSaved(t, false)
		c.keys("ctrl+o", "y", "enter", "n", "a", "ctrl+s")
		c.pass(time.Second)
		c.sees("changes allowed")
		c.isIdle()
	})
}

func TestProductionAllowsChangesOnlyAfterItsName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openSaved(t, true)
		c.command("read-only")
		c.slowly("y", "enter", "enter", "s", "h", "o", "enter")
		c.sees("read-only", `Type "shop"`)
		c.slowly("p", "enter")
		c.sees("production  changes allowed")
	})
}

func TestAKeyWithAnotherObstacleOffersNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openSaved(t, false)
		c.keys("/")
		c.typed("no-such-topic")
		c.keys("enter", "D")
		c.sees("D: no topic")
		c.keys("2", "K")
		c.sees("cannot cause faults")
		c.isIdle()

		c.choose("allow changes")
		c.sees("Allow changes on shop?")
	})
}

func TestAConsoleFollowsItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openSaved(t, false)
		c.keys("D")
		c.inShell(func(saved *contexts.Context) { saved.ReadOnly = new(false) })
		c.pass(2 * time.Second)
		c.sees("changes allowed", "shop has changed")
		c.isIdle()

		// The screens still allow the change, so only the backend can refuse it.
		c.inShell(func(saved *contexts.Context) { saved.ReadOnly = new(true) })
		c.run(c.model.Do(operate.DeleteTopics{Topics: []string{"orders"}}))
		c.settle()
		c.sees("cluster shop is read-only")
		c.isIdle()
		c.pass(2 * time.Second)
		c.sees("shop  read-only")
	})
}

func TestAConsoleOpenedByAddressAsksForTheNameOfTheProductionContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		guard := contexts.NewGuard("broker1:9092", true) // --read-only=false
		guard.Protect(contexts.Protection{
			Dir: t.TempDir(), ClusterID: func() string { return "id" },
			Find: func() (string, *contexts.Context, error) { return "shop", &contexts.Context{Production: true}, nil },
		})
		c := savedConsole{console: open(t, func(cfg *tui.Config) { cfg.Cluster, cfg.Nodes, cfg.Guard = "broker1:9092", nil, guard })}
		c.data(fixture("healthy"))
		c.pass(2 * time.Second)
		c.sees("production  read-only", "This is the saved cluster shop")

		c.slowly("ctrl+o", "y", "enter", "enter")
		c.sees("Allow changes on shop?", "This cluster is in production.", "read-only")
		c.slowly("s", "h", "o", "p", "enter")
		c.sees("production  changes allowed")
	})
}
