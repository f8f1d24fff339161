package e2e

import (
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

// The list has a fault of the timeline, and enter opens its report.
func TestFaultsInTheConsole(t *testing.T) {
	t.Chdir(t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		c := remembers(t, nil)
		c.keys("6", "!")
		c.sees("Faults", "broker-2 killed")
		c.keys("enter")
		c.sees("Fault  broker-2 killed", "writes stopped for 2.1 s on all 9 partitions")
		c.keys("d")
		c.sees("Cause", "Events")
		c.keys("esc")
		c.keys("w")
		c.sees("fault-f1.html")
		c.keys("o")
		c.sees("Leaders and ISR", "PAST 12:04:21", "PAST 12:04:21")
		c.keys("[")
		c.keys("<") // nothing had happened yet at the first moment
		c.keys(":")
		c.typed("at 12:00")
		c.keys("enter")
		c.sees("There is no fault f1 at this time")
	})
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.pass(time.Second)
		c.keys(":")
		c.typed("faults")
		c.keys("enter")
		c.sees("Timeline[", "faults unknown: this cluster is not recorded")
	})
}
