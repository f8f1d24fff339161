package remote

import (
	"bufio"
	"context"
	"fmt"
	"iter"
	"strconv"
	"time"

	"kdrill/internal/sleep"
	"kdrill/internal/tether"
)

// Look is the state of a unit, or why it is unknown.
type Look struct {
	Facts
	Err error
}

// patience is how long a host may be silent before it counts as unreachable, and the pause between two attempts.
const patience = 5 * time.Second

// Watch reports the state of the unit every second until ctx ends. It keeps trying to reach an unreachable host.
func (u Unit) Watch(ctx context.Context) iter.Seq[Look] {
	return func(yield func(Look) bool) {
		for ctx.Err() == nil {
			err := u.follow(ctx, func(f Facts) bool { return yield(Look{Facts: f}) })
			if err == nil || ctx.Err() != nil || !yield(Look{Err: err}) {
				return
			}
			_ = sleep.For(ctx, patience)
		}
	}
}

// follow calls take for each report until the connection ends. It returns nil if take returns false.
func (u Unit) follow(ctx context.Context, take func(Facts) bool) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	c := u.command(ctx, "watch")
	var stderr tailWriter
	c.Stderr = &stderr
	out, err := c.StdoutPipe()
	if err == nil {
		err = c.Start()
	}
	if err != nil {
		return installed(err)
	}
	silent := time.AfterFunc(2*patience, stop)
	defer silent.Stop()
	for lines := bufio.NewReaderSize(out, mostFacts); ; {
		f, err := read(lines)
		if err != nil {
			stop()
			return explain(u, err, c.Wait(), &stderr)
		}
		silent.Reset(patience)
		if !take(f) {
			stop()
			_ = c.Wait()
			return nil
		}
	}
}

// Log yields the last lines of the unit's log. With follow, it then waits for new lines until ctx ends.
func (u Unit) Log(ctx context.Context, lines int, follow bool) iter.Seq2[string, error] {
	count := strconv.Itoa(lines)
	if lines < 0 {
		count = "all"
	}
	if follow {
		count += " -f"
	}
	return Lines(ctx, u.way(), func(ctx context.Context) *tether.Cmd { return u.command(ctx, "log", count) })
}

// Lines yields the output of a program line by line, and ends the program when the loop ends. If a program fails without output, it yields an error
// with the last line of standard error; way names the program there.
func Lines(ctx context.Context, way string, command func(context.Context) *tether.Cmd) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		c := command(ctx)
		var stderr tailWriter
		c.Stderr = &stderr
		out, err := c.StdoutPipe()
		if err == nil {
			err = c.Start()
		}
		if err != nil {
			yield("", installed(err))
			return
		}
		scanner := bufio.NewScanner(out)
		scanner.Buffer(nil, 1<<20)
		some := false
		for scanner.Scan() {
			if some = true; !yield(scanner.Text(), nil) {
				stop()
				_ = c.Wait()
				return
			}
		}
		stop()
		ended := c.Wait()
		if text := stderr.last(); ended != nil && text != "" && !some {
			yield("", fmt.Errorf("%s: %s", way, text))
		}
	}
}
