package e2e

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"kdrill/internal/testkit/need"
)

const (
	// suspendStep holds the supervisor up. A broker after it dies meanwhile, without kdrill.
	suspendStep = "suspend"
	gapInAnswer = "kdrill did not watch the whole fault"
)

// TestTheAnswersToAKillAgreeWithAClient is one short sequence of [TestSummariesAgreeWithAClient].
func TestTheAnswersToAKillAgreeWithAClient(t *testing.T) {
	need.NotShort(t)
	trial := newSummaryTrial(t, "zookeeper", "--links=false") // links need more loopback addresses than macOS has
	trial.attach()
	trial.playSequence([][]string{{"kill", "broker-2"}}, false)
	if trial.outages < 3 {
		t.Errorf("%d durations were compared, want those of two consoles and the list", trial.outages)
	}
}

// playWithIngredients may make the cluster unhealthy or roll it beforehand, and may suspend its supervisor.
func (r *summaryTrial) playWithIngredients(chance *rand.Rand, asDrill bool) {
	steps := r.chooseSequence(chance)
	if r.hasStrictDefault {
		r.setDefaultMinISR(1)
	}
	switch chance.IntN(4) {
	case 0:
		steps = slices.Insert(steps, 0, []string{"pause", "follower:pair/0", "--replication"})
	case 1:
		r.setDefaultMinISR(3)
	}

	if !asDrill && chance.IntN(3) == 0 {
		steps = append(steps, []string{suspendStep, r.brokers[chance.IntN(len(r.brokers))]}[:1+chance.IntN(2)])
	}
	r.playSequence(steps, asDrill)
}

// setDefaultMinISR restarts the brokers with a default, except in KRaft mode, where the controllers have it.
func (r *summaryTrial) setDefaultMinISR(n int) {
	setting := "min.insync.replicas=" + strconv.Itoa(n)
	r.hasStrictDefault = n > 1
	r.awaitCalm()
	r.T.Log("the default is now", setting)
	if r.Status().Mode == "kraft" {
		r.Run("broker", "alter", "--entity-default", "--config", setting, "--yes")
		return
	}
	r.Run("restart", "brokers", "--set", setting, "--yes")
}

func (r *summaryTrial) suspendSupervisor(victims []string) {
	signal := func(pid int, s syscall.Signal) {
		if err := syscall.Kill(pid, s); err != nil {
			r.T.Error(err)
		}
	}

	status := r.Status()
	signal(status.PID, syscall.SIGSTOP)
	for _, name := range victims {
		if n, _ := status.Node(name); n.PID > 0 {
			signal(n.PID, syscall.SIGKILL)
		}
	}
	r.observe(6 * time.Second)
	signal(status.PID, syscall.SIGCONT)
	r.observe(3 * time.Second)
}

func (r *summaryTrial) attach() {
	r.attached = r.openTerminalConsole("--bootstrap-server", strings.Join(r.addresses, ","))
	r.attached.resize(240, 70)
	r.attached.waitFor("broker-4")
}

// checkAttached requires that each range on the attached console contains a whole wait, and that no silence is longer than a wait.
func (r *summaryTrial) checkAttached() {
	if r.attached == nil {
		return
	}

	screen := r.attached.String()
	if !strings.Contains(screen, "went down") {
		return
	}
	seen, tolerance := r.witness.gaps(r.from, time.Now()), r.witness.tolerance(r.from)
	for _, o := range outagesIn(screen) {
		if strings.Contains(r.attachedBefore, o.text) {
			continue
		}

		// A client waits for at least the outage, so a lower limit needs little tolerance. A single figure hides the interval of the polls.
		least, most := o.limits()
		if o.kind == exactLength || o.kind == longestLength {
			least -= max(time.Second, o.length/10)
			most += o.length / 10
		}
		r.outages++
		isTrue := hasWaitOf(least-tolerance+2*shortestGap, most+tolerance, seen)
		r.claimTime(isTrue, "attached: %q, but the client saw %v\n%s", o.text, seen, screen)
	}
	for _, m := range silence.FindAllStringSubmatch(screen, -1) {
		isTrue := strings.Contains(r.attachedBefore, m[0]) || withGapOf(parseLength(m[2])-time.Second-tolerance, seen) > 0
		r.claimTime(isTrue, "attached: %q, but the client saw %v\n%s", m[0], seen, screen)
	}
	r.claim(!strings.Contains(screen, "stayed writable"), "attached: the beginning of the fault was not seen:\n%s", screen)
}
