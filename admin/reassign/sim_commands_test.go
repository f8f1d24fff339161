package reassign_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
)

// wish is what the operator wants.
type wish struct {
	reassign.Request
	retires      bool
	balancesDirs bool
	targets      map[admin.TopicPartition][]int32 // of --to and --file
	topicIDs     map[string]string                // when the command began

	// isMovedByOthers has partitions that a plan has left out because they were in place, or that had arrived after --wait=false.
	isMovedByOthers map[admin.TopicPartition]bool
}

func (o *wish) isLeaving(broker int32) bool { return slices.Contains(o.Off, broker) }

func (w *world) chooseWish() {
	o := &wish{isMovedByOthers: map[admin.TopicPartition]bool{}}
	all := func(*model.Broker) bool { return true }
	t, p := w.somePartition()
	switch w.chance.IntN(10) {
	case 0, 1:
		o.Off = []int32{pick(w, p.Replicas...)}
	case 2, 3:
		o.Off = slices.Sorted(slices.Values(w.someBrokers(pick(w, 1, 1, 1, 2), all)))
		o.retires = true
	case 4:
		o.Balance = true
	case 5:
		o.Topics = []string{pick(w, t.Name, "t*")}
		o.Factor = 1 + w.chance.IntN(3)
	case 6:
		o.Topics = []string{pick(w, t.Name, "t*")}
		o.Brokers = w.someBrokers(3, all)
	case 7:
		o.Topics = []string{t.Name}
		o.Partitions = []int32{p.Partition}
		o.To = w.someBrokers(1+w.chance.IntN(3), all)
		o.targets = map[admin.TopicPartition][]int32{p.TopicPartition: o.To}
	case 8:
		w.chooseFile(o)
	case 9:
		o.balancesDirs = true
	}
	o.Throttle = pick[int64](w, 0, 2e6, 4e6, 4e6)
	o.MovesPerBroker = pick(w, 0, 0, 1, 2)
	o.AtOnce = !o.retires && !o.balancesDirs && w.oneIn(8)
	w.wish = o
}

func (w *world) chooseFile(o *wish) {
	o.File = "plan.json"
	o.targets = map[admin.TopicPartition][]int32{}
	for _, p := range w.cluster.Partitions {
		a := reassign.Assignment{TopicPartition: p.TopicPartition}
		a.Replicas = w.someBrokers(max(1, len(p.Replicas)+pick(w, -1, 0, 0, 0, 1)), func(*model.Broker) bool { return true })
		for _, id := range a.Replicas {
			a.LogDirs = append(a.LogDirs, pick(w, "any", "any", pick(w, w.cluster.Broker(id).Dirs...).Path))
		}
		o.Assignments = append(o.Assignments, a)
		o.targets[p.TopicPartition] = a.Replicas
	}
}

type command func(context.Context, *process) (string, error)

// spawn starts a process. check gets its result, with the lock.
func (w *world) spawn(c *computer, line string, run command, check func(*process, string, error)) *process {
	ctx, stop := context.WithCancel(context.Background())
	p := &process{world: w, computer: c, name: fmt.Sprintf("%s#%d", c.name, len(w.processes)), stop: stop, throttle: w.wish.Throttle > 0}
	p.beganAt = time.Now()
	p.futures = map[int32]reassign.LogDirs{}
	w.processes = append(w.processes, p)
	w.disturbedAt = time.Now()
	w.log("%s: %s", p.name, line)
	delay := w.between(1, time.Millisecond)
	w.running.Go(func() {
		defer func() {
			w.mu.Lock()
			defer w.mu.Unlock()
			p.hasEnded = true
			p.endedAt = time.Now()
			w.disturbedAt = time.Now()
			stop()
		}()
		time.Sleep(delay)
		done, err := run(ctx, p)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.log("%s ends: %s", p.name, cmp.Or(done, fmt.Sprint("error: ", err)))
		if check != nil && !p.isKilled {
			check(p, done, err)
		}
	})
	return p
}

// repeat runs the wish: as a script does, or after a question that the user takes some time to answer.
func (w *world) repeat(c *computer) {
	o := w.wish
	thinking := pick(w, 0, w.between(time.Millisecond, 5*time.Second))
	run := func(ctx context.Context, p *process) (string, error) { return p.move(ctx, o.Request, thinking) }
	line := o.Command().String()
	switch {
	case o.retires:
		line = fmt.Sprint("retire ", o.Off, ", throttle ", o.Throttle, ", local ", w.isLocal)
		run = func(ctx context.Context, p *process) (string, error) { return p.retire(ctx, o, thinking) }
	case o.balancesDirs:
		line = fmt.Sprint("log-dirs --balance, throttle ", o.Throttle)
		balance := reassign.DirBalance{Throttle: o.Throttle, MovesPerBroker: o.MovesPerBroker}
		run = func(ctx context.Context, p *process) (string, error) {
			return p.executor().BalanceDirs(ctx, balance, p.listener())
		}
	}
	if o.topicIDs == nil {
		o.topicIDs = map[string]string{}
		for _, t := range w.cluster.Topics {
			o.topicIDs[t.Name] = t.ID
		}
	}
	if len(w.processes) > 0 {
		c.mayResume()
	}
	began := time.Now()
	w.spawn(c, fmt.Sprint(line, ", at once: ", o.AtOnce, o.Assignments), run, func(p *process, done string, err error) {
		p.checkError(err)
		wasInPlace := strings.HasPrefix(done, "Nothing to do") && p.succeededAt.After(began) // another tool may move it right afterwards
		if err == nil && !o.AtOnce && !wasInPlace {
			p.checkFulfilled(p.seen)
		}
	}).isAtOnce = o.AtOnce
}

func (p *process) move(ctx context.Context, o reassign.Request, thinking time.Duration) (string, error) {
	if thinking > 0 {
		preview, err := p.executor().Preview(ctx, o)
		if err != nil {
			return "", err
		}
		p.show(preview.Summary)
		time.Sleep(thinking)
		o = preview.Request
	}
	return p.executor().Run(ctx, o, p.listener())
}

func (p *process) retire(ctx context.Context, o *wish, thinking time.Duration) (string, error) {
	retirement := reassign.Retirement{Brokers: o.Off, Throttle: o.Throttle, MovesPerBroker: o.MovesPerBroker}
	if thinking > 0 {
		preview, err := p.executor().PreviewRetirement(ctx, retirement)
		if err != nil {
			return "", err
		}
		p.show(preview.Summary)
		time.Sleep(thinking)
		retirement = preview.Retirement
	}
	return p.executor().Retire(ctx, retirement, p.listener())
}

// storedPlan returns the operator's plan. It is only read from the file.
func (w *world) storedPlan() storedPlan { return readStoredPlan(w.operator.folder) }

func (w *world) pause(c *computer) {
	steer := func(ctx context.Context, p *process) (string, error) {
		return p.executor().Steer(ctx, reassign.Steering{Pause: true})
	}
	w.spawn(c, "--pause", steer, func(_ *process, _ string, err error) {
		if err == nil && time.Since(c.resumedAt) > time.Minute {
			c.pausedAt = time.Now()
		}
	})
	if w.oneIn(2) {
		w.after(w.between(time.Second, 30*time.Second), func() { pick(w, w.resume, w.verify)(c) })
	}
}

func (w *world) changeRate(c *computer) {
	w.spawn(c, "--throttle 7MB", func(ctx context.Context, p *process) (string, error) {
		return p.executor().Steer(ctx, reassign.Steering{Throttle: 7e6})
	}, nil)
}

func (w *world) resume(c *computer) {
	c.mayResume()
	run := func(ctx context.Context, p *process) (string, error) {
		return p.executor().Run(ctx, reassign.Request{Continue: true}, p.listener())
	}
	w.spawn(c, "--continue", run, func(p *process, done string, err error) {
		p.checkError(err)
		if err == nil && !strings.HasPrefix(done, "The plan is running.") && !w.storedPlan().isRollback() {
			p.checkFulfilled(p.seen)
		}
	})
}

func (w *world) goBack(c *computer) {
	c.mayResume()
	back := reassign.Request{Back: true, Throttle: w.wish.Throttle}
	run := func(ctx context.Context, p *process) (string, error) { return p.move(ctx, back, 0) }
	w.spawn(c, "--back", run, func(p *process, _ string, err error) { p.checkError(err) })
}

func (w *world) list(c *computer) {
	w.spawn(c, "--list", func(ctx context.Context, p *process) (string, error) {
		all, err := p.executor().List(ctx)
		return reassign.Summarize(all), err
	}, nil)
}

func (w *world) verify(c *computer) {
	before := w.storedPlan()
	began := time.Now()
	run := func(ctx context.Context, p *process) (string, error) {
		return p.executor().Verify(ctx, reassign.Verification{}, p.listener())
	}
	w.spawn(c, "--verify", run, func(p *process, _ string, err error) {
		p.checkError(err)
		if err == nil && c == w.operator {
			p.checkVerified(before, began)
		}
	}).isVerification = true
}

// cancel is that of a script, of a script with --force, or of a user who confirms the preview.
func (w *world) cancel(c *computer) {
	o := reassign.Cancellation{OnlyPlan: w.oneIn(4) && !w.isDamaged, Force: w.oneIn(6)}
	asks := w.oneIn(3)
	run := func(ctx context.Context, p *process) (done string, err error) {
		if asks {
			if o.Confirmed, err = p.executor().PreviewCancellation(ctx, o); err != nil {
				return "", err
			}
			p.mu.Lock()
			p.mayStopWrites = p.mayStopWrites || strings.Contains(o.Confirmed.Warnings(), "acks=all fail")
			p.listed = nil
			p.mu.Unlock()
		}
		return p.executor().Cancel(ctx, o)
	}
	line := fmt.Sprintf("--cancel, only the plan: %v, force: %v, asks: %v", o.OnlyPlan, o.Force, asks)
	w.spawn(c, line, run, func(p *process, done string, err error) { p.checkCancellation(o, done, err) }).mayStopWrites = o.Force
}
