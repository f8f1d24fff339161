package check

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"kdrill/cluster/host"
	"kdrill/internal/background"
	"kdrill/internal/lazy"
	"kdrill/internal/sleep"
)

// program starts and ends the processes of the user's program, and runs the user's other commands.
type program struct {
	state       *state
	cluster     *testCluster
	log         *programLog
	environment func(bootstrap string) []string
	guard       func(host.Process)
}

// instanceVariable has the number of the process, so that two of them can use different ports, folders and transactional ids.
const instanceVariable = "KDRILL_INSTANCE"

// launch starts a command under the guard.
func (g *program) launch(command host.Program, in *instance) (*host.RunningProgram, error) {
	command.Folder = g.state.subject.Folder
	// Python would keep printed records in a buffer, because its output is a file.
	command.Environment = append(g.environment(in.address), "PYTHONUNBUFFERED=1", instanceVariable+"="+strconv.Itoa(in.number))
	running, err := command.Start()
	if err != nil {
		return nil, err
	}
	if p, err := host.Identify(running.PID); err == nil { // otherwise it has ended
		g.guard(p)
	}
	return running, nil
}

var (
	quotedPart    = lazy.Regexp(`'[^']*'|"[^"]*"|\\.`)
	simpleCommand = lazy.Regexp("^[^\\s=;&|()`]+( [^\\n;&|()`]*)?$")
)

// withoutShell lets a simple command replace its shell, so that its own exit status is known.
func withoutShell(line string) string {
	first, _, _ := strings.Cut(line, " ")
	if simpleCommand().MatchString(quotedPart().ReplaceAllString(line, "x")) && !slices.Contains([]string{"exec", "exit", "."}, first) {
		return "exec " + line
	}
	return line
}

func (g *program) first() *instance  { return &g.state.instances[0] }
func (g *program) second() *instance { return &g.state.instances[1] }

// title returns the name of an instance for a sentence.
func (g *program) title(in *instance) string {
	if in.number == 1 {
		return g.state.subject.Name
	}
	return "the second " + g.state.subject.Name
}

// start starts an instance unless it runs.
func (g *program) start(ctx context.Context, in *instance) error {
	s := g.state
	s.update(func() { in.wanted = true })
	if s.holds(func() bool { return in.process.runs() }) {
		return nil
	}
	g.cleanUp(ctx, in)
	s.Lock() // the tap must know the process before its first request
	defer s.Unlock()
	running, err := g.launch(host.Program{Command: withoutShell(s.subject.Run), Stdout: g.log.file, Stderr: g.log.file}, in)
	if err != nil {
		return fmt.Errorf("%s did not start: %w", s.subject.Name, err)
	}
	p := &process{RunningProgram: running, started: time.Now(), done: make(chan struct{}), activity: newActivity()}
	in.process = p
	s.note(processStarted, g.title(in)+" was started")
	isStopping := func() bool { return s.holds(func() bool { return p.stopping }) }
	background.Go(func() { p.await(isStopping) })
	return nil
}

// signal sends a signal that is to end an instance. It returns the process, nil if none runs.
func (g *program) signal(in *instance, sig syscall.Signal, kind factKind, what string) *process {
	s := g.state
	s.Lock()
	defer s.Unlock()
	in.wanted = false
	if !in.process.runs() {
		return nil
	}
	in.process.stop(sig)
	s.note(kind, g.title(in)+" "+what+s.traps.describeHeldWrites())
	return in.process
}

// kill ends an instance at once. The requests that are held never reach the broker.
func (g *program) kill(ctx context.Context, in *instance) {
	if p := g.signal(in, syscall.SIGKILL, processKilled, "was killed"); p != nil {
		select {
		case <-p.done:
		case <-time.After(host.HardDeadline):
		}
	}
	g.state.release()
	g.cleanUp(ctx, in)
}

// shortGrace is how long the program may take to end when no case examines that.
const shortGrace = 3 * time.Second

// terminate sends SIGTERM, and kills the instance after a limit. Held requests pass after a moment, if it still runs.
func (g *program) terminate(ctx context.Context, in *instance, limit time.Duration) {
	s := g.state
	if p := g.signal(in, syscall.SIGTERM, processTerminated, "got SIGTERM"); p != nil {
		defer time.AfterFunc(s.currentPace().moment(), s.release).Stop()
		select {
		case <-p.done:
			kind := shutdownSucceeded
			if p.failed {
				kind = shutdownFailed
			}
			s.update(func() {
				text := g.title(in) + " exited with " + p.exit.String() + s.traps.describeHeldWrites()
				s.noteFact(Fact{Kind: kind, Text: text, Records: s.traps.countHeldRecords()})
			})
		case <-time.After(limit):
		case <-ctx.Done():
		}
	}
	g.kill(ctx, in)
}

func (g *program) terminateAll(ctx context.Context, limit time.Duration) {
	var all background.Group
	for i := range g.state.instances {
		all.Go(func() { g.terminate(ctx, &g.state.instances[i], limit) })
	}
	all.Wait()
}

// cleanUp handles the end of a process, once. It records an exit that kdrill has not caused.
func (g *program) cleanUp(ctx context.Context, in *instance) {
	s := g.state
	var left remains
	s.update(func() {
		p := in.process
		if p == nil || p.runs() || p.cleanedUp {
			return
		}
		p.cleanedUp = true
		if !p.stopping {
			s.exits++
			s.note(processExited, g.title(in)+" exited with "+p.exit.String())
		}
		left = s.remainsOf(p)
	})
	g.cluster.removeRemains(ctx, left)
}

func (s *state) remainsOf(p *process) remains {
	left := remains{members: slices.Collect(maps.Keys(p.members))}
	for id := range p.transactions {
		if s.traffic.owners[id] == p { // otherwise kdrill would fence the other instance
			left.transactionalIDs = append(left.transactionalIDs, id)
		}
	}
	if !s.mainProcess().runs() && !s.secondProcess().runs() {
		left.abandonedGroups = slices.Clone(s.history.Groups)
	}
	return left
}

// restartIfExited restarts the first instance, as Kubernetes would. The second one stays down: it may be unable to run beside the first.
func (g *program) restartIfExited(ctx context.Context) error {
	const shortestRestartGap = 500 * time.Millisecond
	in := g.first()
	g.state.update(g.state.endScriptWithoutService)
	g.cleanUp(ctx, g.second())
	g.cleanUp(ctx, in)
	if g.state.holds(func() bool { return in.wanted && time.Since(in.process.started) > shortestRestartGap }) {
		return g.start(ctx, in)
	}
	return nil
}

// errTimeIsOver is the end of a wait whose condition did not come true.
var errTimeIsOver = errors.New("the time is over")

// noLimit is for a wait whose condition has its own limits.
const noLimit = 24 * time.Hour

// await keeps the program running until a condition is true, which it evaluates with the mutex held.
func (g *program) await(ctx context.Context, limit time.Duration, condition func() bool) error {
	end := time.Now().Add(limit)
	for !g.state.holds(condition) {
		if time.Now().After(end) {
			return errTimeIsOver
		}
		if err := g.restartIfExited(ctx); err != nil {
			return err
		}
		if err := sleep.For(ctx, poll); err != nil {
			return err
		}
	}
	return nil
}

// awaitAtMost is [program.await] for a condition that need not come true.
func (g *program) awaitAtMost(ctx context.Context, limit time.Duration, condition func() bool) error {
	if err := g.await(ctx, limit, condition); !errors.Is(err, errTimeIsOver) {
		return err
	}
	return nil
}

// pause keeps the program running for a time.
func (g *program) pause(ctx context.Context, d time.Duration) error {
	return g.awaitAtMost(ctx, d, func() bool { return false })
}
