package reassign_test

import (
	"context"
	"flag"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
	"kdrill/internal/disk"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
	"kdrill/internal/testkit/synctest"
)

var seeds = flag.Int("seeds", need.Rounds(200, 5000), "number of runs of TestBadDays")

// TestBadDays runs the executor against a model of Kafka. A seed chooses the cluster, the wish and the events. sim_rules_test.go has
// what must hold.
func TestBadDays(t *testing.T) {
	simulate(t, seed.New(t), *seeds)
	for _, failed := range seed.Failed(1798924397839854507, 1798918763541714627) {
		simulate(t, failed, 1)
	}
}

func simulate(t *testing.T, first uint64, runs int) {
	t.Setenv(disk.NoSync, "1")
	folder := t.TempDir()
	failures := 0
	for n := range uint64(runs) {
		synctest.Test(t, func(*testing.T) {
			w := newWorld(first+n, folder)
			w.play()
			if len(w.faults) > 0 {
				failures++
				t.Errorf("KDRILL_SEED=%d with -run TestBadDays -seeds 1: %s\n%s", first+n, w.faults[0], w.shortHistory())
			}
		})
		if failures == 10 {
			t.FailNow()
		}
	}
}

func TestASeedRepeatsItsRun(t *testing.T) {
	t.Setenv(disk.NoSync, "1")
	folder := t.TempDir()
	for number := range uint64(20) {
		var histories [2][]string
		for i := range histories {
			synctest.Test(t, func(*testing.T) {
				w := newWorld(number, folder)
				w.play()
				histories[i] = w.history
			})
		}
		if !slices.Equal(histories[0], histories[1]) {
			t.Errorf("seed %d gives\n%s\nand\n%s", number, strings.Join(histories[0], "\n"), strings.Join(histories[1], "\n"))
		}
	}
}

func newWorld(number uint64, folder string) *world {
	w := &world{
		chance: rand.New(rand.NewPCG(number, 0)), began: time.Now(), advancedAt: time.Now(), staysDown: map[int32]bool{},
		atRequest: map[int][]func(){}, moves: map[admin.TopicPartition]startedMove{}, owners: map[string]string{},
	}
	newComputer := func(name string) *computer {
		c := &computer{name: name, folder: filepath.Join(folder, name), notes: map[int32]kclient.RetirementNote{}}
		if err := os.RemoveAll(c.folder); err != nil {
			w.fail("%v", err)
		}
		return c
	}
	w.operator = newComputer("operator")
	w.colleague = newComputer("colleague")
	return w
}

// shortHistory returns the cluster, and the lines before the first violation.
func (w *world) shortHistory() string {
	const lines = 60
	end := 1 + slices.IndexFunc(w.history, func(line string) bool { return strings.Contains(line, "WRONG") })
	return strings.Join(slices.Concat(w.history[:min(2, end)], w.history[max(min(2, end), end-lines):end]), "\n")
}

func (w *world) play() {
	w.mu.Lock()
	w.build()
	w.chooseWish()
	if w.oneIn(8) { // before the plan
		w.killBroker()
	}
	w.schedule()
	w.after(w.between(time.Millisecond, pick(w, time.Second, time.Second, time.Second, 20*time.Second)), func() { w.repeat(w.operator) })
	w.mu.Unlock()
	w.settle()
	w.tidyUp()
	w.running.Wait()
}

// settle lets time pass until all commands have ended, or all has been healthy and still for a while.
func (w *world) settle() {
	const stillFor = 50 * time.Second
	const maxDuration = 30 * time.Minute
	for {
		time.Sleep(time.Second)
		w.tick()
		w.mu.Lock()
		if w.pending > 0 || time.Now().Before(w.controllerBackAt) || time.Now().Before(w.flakyUntil) {
			w.disturbedAt = time.Now()
		}
		isStill := min(time.Since(w.advancedAt), time.Since(w.disturbedAt)) > stillFor
		isOver := w.pending == 0 && !slices.ContainsFunc(w.processes, func(p *process) bool { return !p.hasEnded })
		isEndless := time.Since(w.began) > maxDuration
		if isEndless {
			w.fail("the plan does not end")
		}
		w.mu.Unlock()
		if isStill || isOver || isEndless {
			return
		}
	}
}

// mayLast matches the reasons to wait that a healthy cluster can have.
var mayLast = regexp.MustCompile(`no room|unclean elections|(as|still) eligible|has replaced one|preview did not name|cordoned|` +
	`is leaving|other replicas than expected`)

// checkWaiting checks that a command that has not ended says what it waits for, and that this is true.
func (p *process) checkWaiting() {
	isAnyDown := slices.ContainsFunc(p.cluster.Brokers, func(b *model.Broker) bool {
		isReceiver := p.progress != nil && p.progress.Hold == admin.NodeName(b.ID)+" is down" && p.storedPlan().isRollback()
		return !b.IsUp && (isTroubled(p.cluster, b.ID) || isReceiver)
	})
	switch progress := p.progress; {
	case progress == nil && p.wish.retires: // it waits for a minute at most
	case progress == nil:
		p.fail("%s hangs without a word", p.name)
	case progress.State == reassign.PlanPaused, len(progress.Others) > 0 && isAnyDown:
	case progress.State == reassign.PlanDone && p.wish.retires:
	case progress.Hold == "":
		p.fail("%s waits without a reason: %s", p.name, progress)
	case !isAnyDown && !mayLast.MatchString(progress.Hold):
		p.fail("%s waits in a healthy cluster: %s", p.name, progress.Hold)
	case p.wish.retires && p.staysDown[p.wish.Off[0]] && strings.HasSuffix(progress.Hold, admin.NodeName(p.wish.Off[0])+" is down"):
		if !p.storedPlan().isRollback() {
			p.fail("the retirement waits for the leaving broker")
		}
	}
}

// tidyUp does what the errors advise. No throttle of kdrill may outlast that.
func (w *world) tidyUp() {
	w.mu.Lock()
	w.atRequest = nil
	w.flakyUntil = time.Time{}
	w.controllerBackAt = time.Time{}
	for _, p := range w.processes {
		if !p.hasEnded {
			p.checkWaiting()
			p.stop()
		}
	}
	w.log("all brokers start")
	for _, b := range w.cluster.Brokers {
		w.cluster.Start(b.ID)
	}
	w.mu.Unlock()
	w.settle()
	w.mu.Lock()
	w.spawn(w.operator, "--cancel, and --verify", func(ctx context.Context, p *process) (string, error) {
		_, _ = p.executor().Cancel(ctx, reassign.Cancellation{}) // a move may have to end instead
		if w.isDamaged {
			_ = os.RemoveAll(filepath.Join(p.computer.folder, "plans")) // --verify reports it otherwise
		}
		return p.executor().Verify(ctx, reassign.Verification{}, p.listener())
	}, func(p *process, _ string, err error) { p.checkTidy(err) })
	w.mu.Unlock()
	w.settle()
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.processes {
		if !p.hasEnded {
			w.fail("%s does not end", p.name)
			p.stop()
		}
	}
}

func (p *process) checkTidy(err error) {
	if err != nil {
		p.fail("--verify fails in a healthy cluster: %v", err)
		return
	}
	hasOtherList := false
	for _, t := range p.cluster.Topics {
		for _, entry := range entries(t) {
			hasOtherList = true
			if p.owners[entry] == p.operator.name {
				p.fail("the throttle of %s is left:%s", t.Name, p.describeCluster())
			}
		}
	}
	isOtherTool := func(e throttleEdit) bool { return e.by == nil }
	for _, b := range p.cluster.Brokers {
		for name, rate := range b.Configs {
			isOwn := strings.HasSuffix(rate, "000") && !slices.ContainsFunc(p.throttleLog, isOtherTool)
			if isOwn && !b.IsRemoved && (!hasOtherList || !p.cluster.HidesRates) {
				p.fail("%s of broker-%d is left:%s", name, b.ID, p.describeCluster())
			}
		}
	}
}
