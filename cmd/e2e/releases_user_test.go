package e2e

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"
)

// takeOverUser lets an older release store test clients and the layouts of its console. This release must continue with all of them.
func takeOverUser(t *testing.T, program string) {
	old := oldCluster{prepare(t), t, program}
	old.run("up --wait --brokers 1 --coordinators 1")
	for _, topic := range []string{"shop.orders", "shop.bills", "audit"} {
		old.run("topic create " + topic)
	}
	old.run("client add shop.orders --writer --count 20 --yes")
	old.run("client add shop.bills --writer --count 5 --value bill-{{counter}} --yes")
	old.run("client add shop.orders --from-beginning --rate 50/s")
	old.rememberTree("shop")
	bills := func() int { return strings.Count(old.Run("tail", "shop.bills", "--values"), "bill-") }
	eventually(t, "the sample is written", func() bool { return bills() == 5 })

	console := (&localCluster{old.Cluster}).openTerminalConsole("--command", "topics")
	console.waitFor("[Tree]")
	console.waitFor("/shop")

	old.Run("heal") // a writer that has reached its count stays ended
	eventually(t, "the consumer has read all records", func() bool {
		return strings.Contains(old.Run("groups", "-o", "json"), `"lag":0`)
	})
	verdict, _, _ := old.Try("client", "stop") // a sample makes it inconclusive
	for _, want := range []string{"their loss is unknown: 5", "sent 25, acknowledged 25", "lost 0, duplicated 0, reordered 0"} {
		if !strings.Contains(verdict, want) {
			t.Errorf("client stop prints %q, want %q", verdict, want)
		}
	}
	if got := bills(); got != 5 {
		t.Errorf("got %d records of the sample, want 5", got)
	}
}

// rememberTree leaves the older program's list of topics as a tree with a filter.
func (c oldCluster) rememberTree(filter string) {
	c.t.Run("in the older console", func(t *testing.T) { // the console ends with this test, and then saves its layouts
		command := exec.Command(c.program, "--command", "topics")
		command.Env = append(slices.Clone(c.Env), "TERM=xterm-256color")
		console := startInTerminal(t, command)
		console.waitFor("audit")
		console.press("v")
		console.waitFor("[Tree]")
		console.press("/" + filter + "\r")
		console.waitFor("/" + filter)
	})
}

// takeOverFaults lets an older release measure an ended and an open fault. This release must show the same figures, heal the open
// fault, and judge the clients that have run through both.
func takeOverFaults(t *testing.T, program string) {
	old := oldCluster{prepare(t), t, program}
	old.up("")
	old.run("topic create bills --partitions 2 --replication-factor 2")
	old.run("client start bills")
	old.awaitRecording(2 * time.Second)
	old.run("kill broker-2")
	old.awaitRecording(4 * time.Second) // longer than a broker's session
	old.run("heal")
	eventually(t, "the cluster has recovered", func() bool { return !strings.Contains(old.run("faults -o json"), `"state":"open"`) })
	old.awaitRecording(6 * time.Second) // a supervisor revises an answer for five seconds
	old.run("kill broker-1")
	eventually(t, "the writer has waited for both faults", func() bool {
		return strings.Count(old.run("faults -o json"), "writer-1 could not write for") >= 2
	})
	old.awaitRecording(6 * time.Second)
	old.save("faults.json", old.run("faults -o json"))

	checkAnswer[[]faultFigures](storedHome{old.Cluster, t}, "faults.json", "faults")
	old.Run("heal")
	eventually(t, "both faults are over", func() bool {
		return strings.Count(old.Run("faults", "-o", "json"), `"state":"recovered"`) == 2
	})
	if verdict, errText, _ := old.Try("client", "stop"); !strings.Contains(verdict, "lost 0, duplicated 0, reordered 0") {
		t.Errorf("client stop prints %q and %q", verdict, errText)
	}
}

// takeOverDemo removes the demo of an older release. A topic without the demo's mark belongs to the user, and must stay.
func takeOverDemo(t *testing.T, program string) {
	old := oldCluster{prepare(t), t, program}
	old.run("up --wait --brokers 1 --coordinators 1")
	old.run("demo")
	old.run("topic alter shop.shipments --delete-config segment.jitter.ms --yes")

	old.Run("demo", "stop")
	if got := old.Run("topics", "-o", "name"); got != "shop.shipments\n" {
		t.Errorf("got the topics %q, want only shop.shipments", got)
	}
}
