package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"syscall"
	"time"

	"kdrill/internal/background"
)

// causeTrouble plays one spell of trouble, with up to three faults at once. It leaves the last faults open.
func (d *day) causeTrouble(random *rand.Rand) {
	d.journal.add("day", "trouble begins")
	d.isCalm.Store(false)
	if d.has(balance) {
		move := pick(random, "--balance", "--off=1", "orders --replication-factor=2", "orders --replication-factor=3", "orders --to=3,1,2")
		background.Go(func() { d.move(move) })
	}
	if d.has(rolls) {
		d.startRoll()
	}
	if d.has(followers) {
		d.truth.noteWrong(theNodes)
		target := pick(d.pauseRandom, "follower:orders/0", "follower:orders/1", "broker-1", "broker-3", "controller")
		d.own("fault", "pause", target, "--replication", "--yes", "--timeout=10s")
	}
	length := between(random, 30*time.Second, 50*time.Second)
	if d.has(longFaults) && random.IntN(3) > 0 {
		length = 2 * time.Minute
	}
	count := 1 + random.IntN(3)
	for i := range count {
		if d.has(faults) {
			args := strings.Fields(d.chooseFault(random, i) + " --yes --timeout=10s")
			d.truth.noteWrong(theNodes)
			d.own("fault", args...)
		}
		d.pause(between(random, 0, 6*time.Second))
	}
	end := time.Now().Add(length)
	if d.has(suspendedSupervisor) {
		d.suspendSupervisor(between(random, time.Second, 20*time.Second))
	}
	if d.has(suspendedConsole) {
		d.suspendConsole(between(random, time.Second, 20*time.Second))
	}
	d.pause(time.Until(end))
	d.rolling.Lock() // a roll must not reach into the calm phase
	defer d.rolling.Unlock()
}

// chooseFault returns the command line of the nth fault of a spell. Most faults hit brokers, and those of a spell mostly different ones.
func (d *day) chooseFault(random *rand.Rand, n int) string {
	voter := "coordinator"
	if d.has(kraft) {
		voter = "controller"
	}
	broker := fmt.Sprint("broker-", 1+(int(d.seed%3)+n)%3)
	targets := []string{
		broker, broker, broker, broker, "controller", "leader:orders/0", "group-coordinator:billing", "host:2",
		fmt.Sprint(voter, "-", 1+random.IntN(3)), voter + "-leader", "coordinator-majority",
	}
	if d.has(racks) {
		targets = append(targets, "rack:b")
	}
	verbs := []string{"kill %s", "kill %s", "kill %s", "stop %s", "pause %s", "hang %s", "restart %s", "starve %s 10%%", "fill %s"}
	if d.has(links) {
		verbs = append(verbs, "cut %s", "cut %s --one-way", "slow %s 300ms", "throttle %s 10kB", "reset %s")
	}
	return fmt.Sprintf(pick(random, verbs...), pick(random, targets...))
}

// move runs a plan of moves. It may wait for a broker until the next repair.
func (d *day) move(flags string) {
	if !d.moving.TryLock() {
		return
	}
	defer d.moving.Unlock()
	d.truth.noteWrong(theNodes)
	d.runFor(moveTimeout, "move", strings.Fields("--cluster "+clusterName+" topic move --yes --throttle=1MB "+flags)...)
}

// startRoll begins a rolling restart with a change, at a random moment among the faults. The repair undoes one that has failed.
func (d *day) startRoll() {
	nodes := pick(d.rollRandom, "brokers", "brokers", "broker-2", "controller")
	change := pick(d.rollRandom, "--set=message.max.bytes=2000000", "--set=message.max.bytes=3000000", "--set=log.retention.hours=100",
		"--unset=message.max.bytes", "--set=replica.fetch.wait.max.ms=999999") // no broker starts with the last one
	delay := between(d.rollRandom, 0, 8*time.Second)
	d.rolling.Lock()
	background.Go(func() {
		defer d.rolling.Unlock()
		if d.pause(delay) {
			d.truth.noteWrong(theNodes)
			d.runFor(recoveryTimeout, "roll", "--cluster", clusterName, "restart", nodes, change, "--yes", "--timeout=10s")
		}
	})
}

const moveTimeout = 15 * time.Minute

func (d *day) suspendSupervisor(length time.Duration) {
	status, err := readSupervisor()
	if err != nil || status.PID == 0 {
		return
	}
	if supervisor, err := os.FindProcess(status.PID); err == nil {
		d.suspend("the supervisor", supervisor, length)
	}
}

func (d *day) suspendConsole(length time.Duration) {
	d.keyboard.Lock()
	defer d.keyboard.Unlock()
	if c := d.console.Load(); c != nil {
		c.isSuspended.Store(true)
		d.suspend("the console", c.command.Process, length)
		d.awaitAnswer(c)
		c.isSuspended.Store(false)
	}
}

func (d *day) suspend(name string, p *os.Process, length time.Duration) {
	d.journal.add("fault", "suspends %s for %s", name, length.Round(time.Second))
	if p.Signal(syscall.SIGSTOP) == nil { // otherwise it has ended
		d.pause(length)
		_ = p.Signal(syscall.SIGCONT)
	}
}

const recoveryTimeout = 3 * time.Minute

// repair undoes all faults, and waits until their findings must have ended. A busy computer may prevent that: then the summary of the
// day counts one calm phase less.
func (d *day) repair() {
	d.journal.add("day", "the repair begins")
	d.keyboard.Lock() // the user finishes the last step
	d.isCalm.Store(true)
	d.keyboard.Unlock()
	d.heal()
	if d.truth.isChanged() {
		d.tidyUp()
	}
	isSettled := func() bool {
		for _, g := range d.groups() {
			if !d.isSick(g) && !d.truth.isChanged() && !d.truth.isSettled(g.name) {
				return false
			}
		}
		return d.truth.isSettled(theNodes)
	}
	for end := time.Now().Add(2 * grace); !isSettled() && time.Now().Before(end) && d.pause(time.Second); {
	}
}

// heal returns when the cluster is whole. After changes of the user, such as an empty disk, it may never be.
func (d *day) heal() {
	const again = 20 * time.Second
	for waited := time.Duration(0); d.ctx.Err() == nil; waited += again {
		if d.truth.isChanged() {
			d.own("repair", "up", "--wait=false")
		}
		d.own("repair", "heal", "--yes") // an unclean election by a random key leaves a copy that heal would keep
		for watch := newStopwatch(nodePIDs()...); watch.read() < again && d.pause(500*time.Millisecond); {
			if d.isWhole.Load() {
				return
			}
		}
		if d.truth.isChanged() && waited > 0 {
			return
		}
		if waited >= recoveryTimeout {
			d.check(errors.New(`the cluster does not recover after "kdrill heal"`))
		}
	}
}

// tidyUp ends what the user has started, and creates the topics that the user has deleted.
func (d *day) tidyUp() {
	entries, err := os.ReadDir(stateFolder)
	d.check(err)
	for _, e := range entries {
		spec, err := os.ReadFile(stateFolder + "/" + e.Name() + "/cluster.yaml")
		if err == nil && e.Name() != clusterName && !strings.Contains(string(spec), "attached") {
			d.run("repair", "down", "--cluster", e.Name())
		}
	}
	d.own("repair", "client", "stop")
	for _, t := range d.topics() {
		d.own("repair", t.createArgs()...)
	}
}
