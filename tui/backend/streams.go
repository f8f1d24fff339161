package backend

import (
	"cmp"
	"context"
	"errors"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

var errNoLogs = errors.New("kdrill did not start this node, so it cannot read its log")

func tailJob(name string) Job { return Job{"tail", name} }

// tail starts reading a topic. A slow screen gets only the newest batch.
func (b *Backend) tail(name string, spec records.Spec) tea.Cmd {
	b.Cancel(tailJob(name))
	if b.with.Kafka == nil {
		return answer(contract.Batch{Name: name, Ended: true, Err: errNoCluster})
	}
	ctx := b.start(tailJob(name))
	return func() tea.Msg {
		t, err := b.with.Kafka.Tail(ctx, spec)
		if err != nil {
			return Streamed{ctx, contract.Batch{Name: name, Ended: true, Err: err}}
		}
		ended := make(chan error, 1)
		b.ending.Go(func() { ended <- runTail(ctx, t.Run) })
		for batch := range t.Batches() {
			if ctx.Err() != nil {
				continue
			}
			b.send(Streamed{ctx, contract.Batch{Name: name, Batch: batch}})
			_ = sleep.For(ctx, 3*frameTime) // the batches end with ctx
		}
		return Streamed{ctx, contract.Batch{Name: name, Ended: true, Err: <-ended}}
	}
}

// runTail returns a panic as an error, because a record can cause it.
func runTail(ctx context.Context, run func(context.Context) error) (err error) {
	bug := background.Contain("the reading of records", func() { err = run(ctx) })
	return cmp.Or(bug, err)
}

// describeRecord reads one record for a question, which is also asked if that fails.
func (b *Backend) describeRecord(at admin.Position) ui.Line {
	const timeout = 5 * time.Second
	unreadable := func(why string) ui.Line {
		return ui.Styled(themes.Warn, "The record cannot be shown: "+ui.Clean(why)+".")
	}
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	t, err := b.with.Kafka.Tail(ctx, wording.RecordAt(at))
	if err != nil {
		return unreadable(err.Error())
	}
	ended := make(chan error, 1)
	background.Go(func() { ended <- runTail(ctx, t.Run) })
	var found []records.Record
	for batch := range t.Batches() {
		found = append(found, batch.Records...)
	}
	switch err := <-ended; {
	case len(found) > 0 && found[0].Offset == at.Offset:
		return wording.RecordLine(&found[0])
	case ctx.Err() != nil:
		return unreadable("it did not arrive within " + human.ExactSeconds(timeout))
	case err != nil:
		return unreadable(err.Error())
	}
	return unreadable("no committed record was found at this offset")
}

// Streamed is a message of a stream. It is dropped after the end of ctx, because another stream may have the same name.
type Streamed struct {
	ctx context.Context
	msg tea.Msg
}

// Current returns the message, or nil if its stream was cancelled.
func (s Streamed) Current() tea.Msg {
	if s.ctx.Err() != nil {
		return nil
	}
	return s.msg
}

// frameTime is the least time between two messages of a stream. The terminal would not show more of them.
const frameTime = 33 * time.Millisecond

// logLines is how many existing lines of a log are read.
const logLines, longLogLines = 1000, 15_000

func logJob(node string) Job { return Job{"log", node} }

// readLog reads the end of a node's log and follows it.
func (b *Backend) readLog(r contract.ReadLog) tea.Cmd {
	node, existing := r.Node, logLines
	if r.IsLong {
		existing = longLogLines
	}
	if b.with.Nodes == nil {
		return answer(contract.LogLines{Node: node, Err: errNoLogs})
	}
	ctx := b.start(logJob(node))
	lines := make(chan string, 256)
	ended := make(chan error, 1)
	b.ending.Go(func() {
		defer close(lines)
		for line, err := range b.with.Nodes.Log(ctx, node, existing, true) {
			if err != nil {
				ended <- err
				return
			}
			select {
			case lines <- line:
			case <-ctx.Done():
				return
			}
		}
	})
	return func() tea.Msg {
		for batch := range batches(ctx, lines) {
			b.send(Streamed{ctx, contract.LogLines{Node: node, Lines: batch}})
		}
		select {
		case err := <-ended:
			return Streamed{ctx, contract.LogLines{Node: node, Err: err}}
		default:
			return nil
		}
	}
}

// batches joins the lines that arrive within a frame.
func batches(ctx context.Context, lines <-chan string) func(func([]string) bool) {
	return func(yield func([]string) bool) {
		for first := range lines {
			batch := []string{first}
			full := time.After(frameTime)
		gather:
			for {
				select {
				case line, ok := <-lines:
					if !ok {
						break gather
					}
					batch = append(batch, line)
				case <-full:
					break gather
				case <-ctx.Done():
					return
				}
			}
			if !yield(batch) {
				return
			}
		}
	}
}
