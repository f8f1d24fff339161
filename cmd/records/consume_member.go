package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"syscall"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/operate/membership"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/cmd/cli"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

const (
	commitInterval = time.Second            // and that of heartbeats
	outputGrace    = 200 * time.Millisecond // for the last write after a signal
	leaveGrace     = 3 * time.Second        // for the last commit and the leave after a signal
	// handoverWait is how long a member without partitions waits for a second rebalance. Members that are cooperative (KIP-429) or use
	// KIP-848 give up partitions only after the first one, with a heartbeat every 5 s.
	handoverWait = 12 * time.Second
)

// consumer prints records as a member of a group. One goroutine reads and prints. Another one sends heartbeats and commits, so that a
// blocked output neither ends the membership nor keeps kdrill from leaving.
type consumer struct {
	app      *cli.App
	client   *kclient.Client
	group    string
	flags    tailFlags
	replaced map[admin.TopicPartition]replacedCommit
	member   *membership.Member

	sink      *sink
	ledger    *ledger
	assigned  membership.Assignment
	heartbeat *time.Ticker
	committed atomic.Int64 // records
	hasJoined bool
}

func newConsumer(
	a *cli.App, client *kclient.Client, o operate.JoinGroup, f tailFlags, replaced map[admin.TopicPartition]replacedCommit,
) *consumer {
	member := membership.New(client, o.Group, o.Topics)
	return &consumer{app: a, client: client, group: o.Group, flags: f, replaced: replaced, member: member}
}

// read implements [source].
func (c *consumer) read(ctx context.Context, spec records.Spec, to *sink) (err error) {
	c.sink, c.ledger = to, newLedger(to.stream, cli.PipeOf(c.app.Out))
	c.app.Extent.Follow(c.describeCommits)
	c.heartbeat = time.NewTicker(commitInterval)
	defer c.heartbeat.Stop()
	graceful, cancel := background.WithGrace(ctx, leaveGrace)
	defer cancel()

	var reading background.Tasks
	defer reading.Wait() // after the leave, because it may be stuck in a write
	defer background.DelayExit()()
	defer func() {
		if failed := c.member.Leave(graceful); failed != nil && c.hasJoined {
			c.app.PrintWarning(failed.Error())
		}
	}()

	for {
		if err := c.join(ctx); err != nil {
			return err
		}
		err := c.readAssigned(ctx, graceful, &reading, spec)
		switch {
		case errors.Is(err, membership.ErrEvicted) && ctx.Err() == nil && spec.Follow && !c.hasEnough():
			c.app.PrintWarning(fmt.Sprintf("%v; it joins again, and may repeat records", err))
			c.ledger.forget()
		case !errors.Is(err, membership.ErrRebalance):
			return err
		}
	}
}

func (c *consumer) join(ctx context.Context) (err error) {
	slow := time.AfterFunc(10*time.Second, func() { c.app.PrintWarning("waiting for group " + c.group + " to assign partitions") })
	defer slow.Stop()
	c.assigned, err = c.member.Join(ctx, c.flags.follow)
	c.heartbeat.Reset(commitInterval)
	c.hasJoined = c.hasJoined || err == nil
	return err
}

func (c *consumer) hasEnough() bool { return c.flags.max > 0 && c.ledger.printed() >= c.flags.max }

// readAssigned prints and commits the records of one assignment. graceful outlasts ctx by a moment.
func (c *consumer) readAssigned(ctx, graceful context.Context, reading *background.Tasks, spec records.Spec) error {
	assignment, revoke := context.WithCancel(ctx)
	defer revoke()
	var result error
	ended := make(chan struct{})
	reading.Go(func() {
		defer close(ended)
		result = c.print(assignment, spec)
	})

	cause := c.await(ctx, graceful, ended)
	revoke()
	for errors.Is(cause, membership.ErrRebalance) { // the session lasts while the other members wait
		cause = c.await(ctx, graceful, ended)
	}
	if ctx.Err() != nil {
		select {
		case <-ended:
		case <-time.After(outputGrace):
		}
		return cmp.Or(c.commit(graceful), ctx.Err())
	}
	if errors.Is(cause, membership.ErrEvicted) {
		select {
		case <-ended:
		case <-ctx.Done():
		}
	}
	if cause == nil {
		cause = c.commitAll(ctx, graceful)
	}
	switch {
	case cause != nil:
		return cause
	case !errors.Is(result, context.Canceled):
		return result
	case c.hasEnough():
		return nil
	}
	return membership.ErrRebalance
}

// await commits and sends heartbeats until a channel is closed or ctx ends.
func (c *consumer) await(ctx, graceful context.Context, ended <-chan struct{}) error {
	for {
		select {
		case <-ended:
			return nil
		case <-ctx.Done():
			return nil
		case <-c.heartbeat.C:
		}
		if err := c.beat(graceful); err != nil {
			return err
		}
	}
}

func (c *consumer) beat(ctx context.Context) error {
	if err := c.commit(ctx); err != nil {
		return err
	}
	return c.member.Heartbeat(ctx)
}

// commitAll waits until the reader of a pipe has taken all printed records, and commits them.
func (c *consumer) commitAll(ctx, graceful context.Context) error {
	slow := time.AfterFunc(5*time.Second, func() { c.app.PrintWarning("waiting to commit until the output has been read") })
	defer slow.Stop()
	for c.ledger.awaitsReader() && sleep.For(ctx, 5*time.Millisecond) == nil {
		select {
		case <-c.heartbeat.C:
			if err := c.beat(graceful); err != nil && !errors.Is(err, membership.ErrRebalance) {
				return err
			}
		default:
		}
	}
	return cmp.Or(c.commit(graceful), ctx.Err())
}

// commit commits the records that have left kdrill.
func (c *consumer) commit(ctx context.Context) error {
	positions, count, err := c.ledger.delivered()
	if err != nil {
		return err
	}
	if err := c.member.Commit(ctx, positions); errors.Is(err, membership.ErrRebalance) { // the next generation has begun
		return membership.ErrEvicted
	} else if err != nil {
		return fmt.Errorf("could not commit for group %s: %w", c.group, err)
	}
	c.committed.Add(int64(count))
	return nil
}

// print returns when it has written the records of the assigned partitions.
func (c *consumer) print(ctx context.Context, spec records.Spec) error {
	if c.assigned.Count == 0 {
		if !spec.Follow {
			return sleep.For(ctx, handoverWait)
		}
		c.app.PrintWarning("group " + c.group + " has assigned no partitions to kdrill yet")
		<-ctx.Done()
		return ctx.Err()
	}

	spec.Assigned, spec.Start = c.assigned.Partitions, records.Start{Kind: records.StartBeginning, Commits: c.firstUnread()}
	spec.Unmerged = spec.Max == 0 && !cli.IsTerminal(c.app.Out)
	if spec.Max > 0 {
		spec.Max -= c.ledger.printed()
	}
	t, err := recordio.Tail(c.client, spec)
	if err != nil {
		return err
	}
	c.sink.attach(t)
	var refusal error
	report := t.Seen
	t.Seen = func(p records.Progress) {
		if report(p); refusal == nil { // the tail counts a refused record as delivered
			c.ledger.advance(p.Advanced)
		}
	}
	err = t.Lend(ctx, func(r *records.Record) error {
		if refusal = c.check(r, spec); refusal == nil {
			refusal = c.sink.add(r)
		}
		if refusal == nil {
			c.ledger.add(r)
		}
		return refusal
	})
	c.ledger.advance(nil)
	c.sink.stream.Drain()
	return err
}

// firstUnread returns the offsets at which the group continues.
func (c *consumer) firstUnread() map[string]records.Place {
	places := map[string]records.Place{}
	for at, offset := range c.assigned.Commits {
		if replaced, is := c.replaced[at]; is && replaced.committed == offset {
			offset = replaced.firstUnread
		}
		if places[at.Topic] == nil {
			places[at.Topic] = records.Place{}
		}
		places[at.Topic][at.Partition] = offset
	}
	clear(c.replaced) // later commits are in the new log
	return places
}

// check returns an error for a record that the output cannot deliver as it was meant. JSON also has the bytes of an undecoded value.
func (c *consumer) check(r *records.Record, spec records.Spec) error {
	const stopped = "stopped before record %d of %s/%d, so that the group does not skip it: "
	switch {
	case c.flags.change.Yes:
	case spec.Whole && !r.IsWhole():
		return fmt.Errorf(stopped+"it is too large to be printed whole; --yes commits its beginning", r.Offset, r.Topic, r.Partition)
	case r.ValueAs.Problem != "" && (c.app.Output != "json" || c.flags.values):
		const text = stopped + "could not decode it (%s); -o json or --yes prints and commits it undecoded"
		return fmt.Errorf(text, r.Offset, r.Topic, r.Partition, r.ValueAs.Problem)
	}
	return nil
}

func (c *consumer) describeCommits() string {
	return fmt.Sprintf("committed %s for group %s", human.Counted(int(c.committed.Load()), "record"), c.group)
}

// report prints what was committed, and returns the error of the command.
func (c *consumer) report(ctx context.Context, err error) error {
	if !c.hasJoined {
		return err
	}
	summary := c.describeCommits()
	if rest := c.ledger.printed() - int(c.committed.Load()); rest > 0 {
		summary += fmt.Sprintf("; the group will get %s again", human.Counted(rest, "further record"))
	}
	switch {
	case errors.Is(err, syscall.EPIPE):
		c.app.PrintWarning("the reader of the output has ended: " + summary + ". To take only some records, use --max")
		return cmp.Or[error](ctx.Err(), cli.CommandStatus(cli.ExitClosed)) // ctrl+c ends the reader, too
	case errors.Is(err, context.Canceled):
		return cli.Interrupted("interrupted; " + summary)
	}
	c.app.PrintWarning(summary)

	if others := c.assigned.Of - c.assigned.Count; err == nil && others > 0 && !c.flags.follow && !c.hasEnough() {
		return cli.Incomplete{fmt.Sprintf("other members have %d of the %d partitions, which kdrill has not read", others, c.assigned.Of)}
	}
	return err
}
