package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/internal/testkit/need"
)

// A rolling restart takes the next broker only after the previous one is in sync. If that does not happen, it stops.
func TestRollingRestartWaitsForISR(t *testing.T) {
	need.Long(t, "a restart that waits")
	t.Parallel()
	c := startLocal(t, "--brokers", "2", "--coordinators", "1")
	c.Run("topic", "create", "orders", "--partitions", "4", "--replication-factor", "2")
	c.Run("restart", "broker-1", "broker-2")
	// A leader can only hand over to a replica that is in sync. The controller reports the handover.
	handedOver := regexp.MustCompile(`leaders moved.* broker=2 partitions=[0-9]+ remaining=0`)
	if log := c.Run("logs", "-n", "-1"); len(handedOver.FindAllString(log, -1)) != 1 {
		t.Errorf("broker-2 was restarted before broker-1 was in sync everywhere:\n%s", log)
	}
	// A broker that is down is restarted first, even if the cluster has not noticed yet that it is down.
	c.Run("kill", "broker-1")
	if out := c.Run("restart", "broker-2", "broker-1"); !regexp.MustCompile(`^broker-1 restarted .*\nbroker-2 restarted .*\n$`).MatchString(out) {
		t.Errorf("wrong order:\n%s", out)
	}
	if log := c.Run("logs", "-n", "-1"); len(handedOver.FindAllString(log, -1)) != 2 {
		t.Errorf("broker-2 was restarted before broker-1 was in sync again:\n%s", log)
	}
}

func TestBlockedRollKeepsItsChangeInTheAdvice(t *testing.T) {
	need.Long(t, "a restart that waits")
	t.Parallel()
	c := startLocal(t, "--brokers", "3", "--coordinators", "1")
	c.Run("topic", "create", "orders", "--replication-factor", "3", "--config", "min.insync.replicas=2")
	c.Run("kill", "broker-3")
	_, errText, _ := c.Try("restart", "broker-1", "broker-2", "--set", "num.partitions=4", "--timeout", "3s")
	if !strings.Contains(errText, "restart it anyway with kdrill restart broker-1 --set num.partitions=4") {
		t.Errorf("the advice lacks the change: %s", errText)
	}
}

func TestBlockedRollingRestartReportsReason(t *testing.T) {
	need.Long(t, "a restart that waits")
	t.Parallel()
	c := startLocal(t, "--brokers", "2", "--coordinators", "1")
	c.Run("topic", "create", "orders", "--partitions", "1", "--replication-factor", "2")
	waitForEvent := func(what string, is func(admin.Event) bool) {
		t.Helper()
		eventually(t, what, func() bool { return slices.ContainsFunc(c.Events(time.Time{}), is) })
	}
	// Only broker-2 has the newest records, and it is down.
	c.Run("kill", "broker-1")
	waitForEvent("broker-1 is out of sync", func(e admin.Event) bool {
		return e.Kind() == "isr" && strings.HasPrefix(e.Words().Note, "broker-1 is out")
	})
	_, errText, err := c.Try("restart", "broker-2", "coordinator-1", "--timeout", "3s")
	want := "kdrill: broker-2, coordinator-1 were not restarted: broker-2 is still needed after 3s, for orders/0: see kdrill ps and kdrill topics, or restart it anyway with kdrill restart broker-2"
	if err == nil || !strings.Contains(errText, want) || !strings.Contains(errText, "broker-2 is needed, waiting to restart it: orders/0") {
		t.Errorf("%v: %s", err, errText)
	}
	c.Run("kill", "broker-2")
	c.Run("start", "broker-1")
	waitForEvent("orders/0 is offline", func(e admin.Event) bool { return e.Kind() == "offline" && e.Subject == "orders/0" })
	before := c.Status()
	_, errText, err = c.Try("restart", "broker-1", "coordinator-1", "--timeout", "15s")
	want = "kdrill: coordinator-1 was not restarted: broker-1 has not caught up after 15s, it is not in sync in orders/0: see kdrill logs broker-1; continue when kdrill topics shows no under-replicated partitions"
	if err == nil || !strings.Contains(errText, want) || !strings.Contains(errText, "waiting for broker-1 to catch up: orders/0") {
		t.Errorf("%v: %s", err, errText)
	}
	after := c.Status()
	was, _ := before.Node("coordinator-1")
	if is, _ := after.Node("coordinator-1"); is.PID != was.PID {
		t.Error("coordinator-1 was restarted")
	}
}
