package recovery

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"log/slog"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/source"
	"kdrill/cluster/recording"
)

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// after returns a time in seconds after the first fault.
func after(seconds float64) time.Time {
	return start.Add(time.Duration(math.Round(seconds*1000)) * time.Millisecond)
}

// stage is the supervisor and the observer of a [kafka], with a tracker. It reads the cluster in the middle of each tick.
type stage struct {
	kafka
	tb       testing.TB
	dir      string   // empty if nothing is stored
	tracker  *Tracker // nil while the supervisor is dead
	timeline []admin.Event
	shown    cluster.Status

	delayed   []admin.Event // of the last reading
	pollEvery time.Duration
}

// newStage returns a stage ten seconds before the first fault.
func newStage(tb testing.TB, dir string) *stage {
	s := &stage{kafka: newKafka(start.Add(-10 * time.Second)), tb: tb, dir: dir, pollEvery: tick}
	s.seen = s.snapshot(s.now.Add(-tick))
	s.startTracker()
	return s
}

func (s *stage) startTracker() {
	s.tracker = NewTracker(s, slog.New(slog.DiscardHandler))
	s.tracker.now = func() time.Time { return s.now }
	if s.dir != "" {
		s.tracker.memory = memory{log: s.tracker.log, dir: s.dir, writer: recording.NewWriter(filepath.Join(s.dir, recording.Folder))}
		s.tb.Cleanup(s.tracker.memory.writer.Close)
	}
}

func (s *stage) Status() cluster.Status {
	if s.options["attached"] {
		return cluster.Status{Attached: new(cluster.Attached)}
	}
	status := s.status
	status.Nodes = slices.Clone(status.Nodes)
	return status
}

// Record gives a fault its id, and repeats that in its recovery.
func (s *stage) Record(recorded admin.Event) {
	e, faults := recorded, 0
	for _, earlier := range s.timeline {
		if earlier.Kind() != admin.KindFault {
			continue
		}
		if faults++; earlier.HasSameTarget(e) {
			e.Fault = earlier.Fault
		}
	}
	if e.Kind() == admin.KindFault {
		e.Fault = fmt.Sprint("f", faults+1)
	}
	s.timeline = append(s.timeline, e)
}

func (s *stage) ShowFaults(faults []failure.Fault, spans json.RawMessage, at time.Time, _ int) {
	s.shown = cluster.Status{LatestFaults: faults, Spans: spans, FaultsAt: at}
}

func (s *stage) Events(_ context.Context, from int) iter.Seq2[admin.Event, error] {
	return func(yield func(admin.Event, error) bool) {
		for i := from; i < len(s.timeline) && yield(s.timeline[i], nil); i++ {
		}
	}
}

func (s *stage) Log(context.Context, string, int, bool) iter.Seq2[string, error] {
	return func(func(string, error) bool) {}
}

func (s *stage) EarlierEvents() (first, end int) { return 0, len(s.timeline) }
func (s *stage) Interrupted() bool               { return true }
func (s *stage) Observes(int64)                  {}

// play runs steps such as "0 kill broker-1; 8 start broker-1", each with its second. A step without one is done at once. The story
// continues for five seconds after the last step, unless that is "end".
func (s *stage) play(script string) *stage {
	for step := range strings.FieldsFuncSeq(script, func(r rune) bool { return r == ';' || r == '\n' }) {
		words := strings.Fields(step)
		if len(words) == 0 {
			continue
		}
		if second, err := strconv.ParseFloat(words[0], 64); err == nil {
			s.runUntil(after(second))
			words = words[1:]
		}
		if words[0] == "end" {
			return s
		}
		s.do(words[0], words[1:])
	}
	s.runUntil(s.now.Add(5 * time.Second))
	return s
}

func (s *stage) runUntil(end time.Time) {
	for ; s.now.Add(tick / 2).Before(end); s.now = s.now.Add(tick) {
		s.finishExits()
		s.react()
		if s.tracker == nil || s.options["held up"] {
			continue
		}
		s.deliver()
		if at := s.now.Add(tick / 2); at.Sub(s.seen.At) >= s.pollEvery {
			s.read(at)
		}
		s.tracker.update(Evidence{})
		s.deliver()
		s.tracker.show()
	}
}

// deliver passes the new events of the timeline to the tracker.
func (s *stage) deliver() {
	for t := s.tracker; t.events < len(s.timeline); t.events++ {
		t.update(Evidence{Event: new(s.timeline[t.events])})
	}
}

// read gives the tracker a snapshot after its events. With "late events", these only arrive before the next one.
func (s *stage) read(at time.Time) {
	snapshot := s.snapshot(at)
	events := append(s.delayed, changesBetween(s.seen, snapshot)...)
	if s.options["late events"] {
		events, s.delayed = s.delayed, events[len(s.delayed):]
	}
	for _, e := range events {
		s.tracker.recordObserved(e)
		s.deliver()
	}
	s.seen = snapshot
	s.tracker.onSnapshot(snapshot)
}

// record adds an event of the supervisor, which knows nothing about the nodes of an attached cluster.
func (s *stage) record(e admin.Event) {
	if e.At = s.now; !s.options["attached"] || cluster.VerbOf(e) == cluster.Mark {
		s.Record(e)
	}
}

func (s *stage) do(verb string, args []string) {
	text := strings.Join(args, " ")
	switch verb {
	case "with", "without":
		s.options[text] = verb == "with"
	case "min-isr":
		s.state.Topics[0].MinISR = int(s.number(text))
	case "poll":
		s.state.Watching, s.pollEvery = false, after(s.number(text)).Sub(start)
	case "group":
		s.addGroup(args)
	case "elect": // for orders/0
		s.moveLeader(&s.state.Topics[0].Partitions[0], admin.ParseBroker(text))
	case "write":
		s.state.Topics[0].Partitions[0].End++
	case "weak-writer":
		writer := cluster.NodeStatus{Name: "writer-1", Role: cluster.Measuring, State: cluster.Serving, Writes: []string{"orders"}}
		writer.Traffic.HasWeakAcks = true
		s.status.Nodes = append(s.status.Nodes, writer)
	case "remote":
		s.status.Attached, s.node(text).Docker = new(cluster.Attached), text
	case "recreate": // the node serves, and no event has shown how
		s.enter(s.node(text), cluster.Serving)
		clear(s.since)
	case "crash":
		s.tracker.memory.writer.Close()
		s.tracker = nil
	case "take-over":
		s.startTracker()
		s.seen = s.snapshot(s.now.Add(-tick))
		s.tracker.resume(s.tb.Context(), s.dir)
	case "continue":
		s.options["held up"], s.state.Gap = false, admin.Gap{From: s.seen.At, To: s.now}
	default:
		s.report(verb, args)
	}
}

func (s *stage) number(text string) float64 {
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		s.tb.Fatal(err)
	}
	return n
}

// report does the steps that only add an event.
func (s *stage) report(verb string, args []string) {
	switch verb {
	case "down":
		s.record(admin.Event{Subject: "cluster", Detail: admin.Noted{Kind: admin.KindDown}})
	case "mark":
		s.record(admin.Event{Subject: args[0], By: "console", Detail: admin.Faulted{Verb: verb, Text: "power off"}})
	case "left":
		s.Record(source.Symptom(s.now, args[0], source.Left))
	case "fail":
		s.record(admin.Event{Subject: admin.Applications, Detail: admin.Faulted{Verb: verb, Extent: strings.Join(args, " ")}})
	case "serve":
		s.record(admin.Event{Subject: admin.Applications, Detail: admin.Noted{Kind: admin.KindHealed}})
	case "lost": // partition, records
		s.record(admin.Event{Subject: args[0], Detail: admin.Lost{Records: int64(s.number(args[1]))}})
	case "truncate", "truncate-committed": // broker, partition, records
		d := admin.LogTruncated{Records: int64(s.number(args[2])), IsCommitted: verb != "truncate"}
		s.record(admin.Event{By: args[0], Subject: args[1], Detail: d})
	case "waits", "waited": // reporter, partition or application, since which second
		w := waits.Wait{From: after(s.number(args[2]))}
		w.Seconds = s.now.Sub(w.From).Seconds()
		s.record(admin.Event{
			By: args[0], Subject: args[1], Detail: admin.Waited{IsOpen: verb == "waits", For: w.Took(), Wait: w.Details()},
		})
	default:
		s.order(verb, args)
	}
}

// order does a command. "kill broker-1,broker-2" is a rack, "turn broker-1" a stop in a rolling restart, and "heal broker-1 cut broker-2"
// names the fault that it ends.
func (s *stage) order(verb string, args []string) {
	for name := range strings.SplitSeq(args[0], ",") {
		d := admin.Faulted{Verb: verb, Extent: strings.Join(args[1:], " ")}
		switch {
		case name != args[0]:
			d.AllNodes = "rack:a"
		case verb == "turn":
			d.Verb, d.AllNodes, d.Turn = string(cluster.Restart), "brokers", int(admin.ParseBroker(name))
		case verb == "heal":
			d.Verb, d.Extent = args[1], strings.Join(args[2:], " ")
		}
		e := admin.Event{Subject: name, Detail: d}
		e.Scope = cluster.Order{Verb: cluster.VerbOf(e), Extent: fault.ExtentOf(e)}.Scope()
		recorded := e
		if verb == "heal" {
			recorded.Detail = admin.Noted{Kind: admin.KindHealed}
		}
		if verb != "start" && verb != "resume" {
			s.record(recorded)
		}
		s.signal(s.node(name), cluster.VerbOf(e))
		s.impair(s.node(name), e, verb != "heal")
	}
}

func (s *stage) signal(n *cluster.NodeStatus, verb cluster.Verb) {
	switch verb {
	case cluster.Kill, cluster.OwnExit:
		s.exit(n, cluster.Exited, "signal 9")
	case cluster.Stop, cluster.Restart:
		s.enter(n, cluster.Stopping)
	case cluster.Pause:
		s.enter(n, cluster.Paused)
		s.record(admin.Event{Subject: n.Name, Detail: admin.Noted{Kind: admin.KindPaused}})
	case cluster.Resume:
		s.enter(n, cluster.Serving)
		s.record(admin.Event{Subject: n.Name, Detail: admin.Noted{Kind: admin.KindResumed}})
	case cluster.Start:
		if s.enter(n, cluster.Starting); !n.Role.Member() {
			n.State = cluster.Serving
		}
		n.Started = s.now
		s.record(admin.Event{Subject: n.Name, Detail: admin.Noted{Kind: admin.KindStarted}})
	}
}

func (s *stage) impair(n *cluster.NodeStatus, e admin.Event, begins bool) {
	extent := fault.ExtentOf(e)
	switch cluster.VerbOf(e) {
	case cluster.Fill:
		n.Full = begins
	case cluster.PauseReplication:
		if n.PausedFollowers = nil; begins {
			n.PausedFollowers = []cluster.ReplicationPause{{Partition: e.Faulted().Extent, Since: s.now}}
		}
	case cluster.Cut:
		n.Hurt = begins
		s.status.Links = slices.DeleteFunc(slices.Clone(s.status.Links), func(l cluster.Link) bool { return l.From == n.Name })
		for _, other := range s.status.Nodes {
			isMeant := len(extent.Peers) == 0 || slices.Contains(extent.Peers, other.Name)
			if begins && isMeant && other.Name != n.Name {
				s.status.Links = append(s.status.Links, cluster.Link{From: n.Name, To: other.Name, Cut: true})
			}
		}
	}
}

func (s *stage) exit(n *cluster.NodeStatus, state cluster.State, how string) {
	s.enter(n, state)
	n.Exit = how
	s.record(admin.Event{Subject: n.Name, Detail: admin.Exited{How: how}})
}

// finishExits ends the brokers that have handed over their partitions, and those that have written to a full disk.
func (s *stage) finishExits() {
	for i := range s.status.Nodes {
		n := &s.status.Nodes[i]
		if n.State == cluster.Stopping && s.now.Sub(n.Since) >= 3*tick {
			s.exit(n, cluster.Stopped, "status 0")
		}
		if s.lasts("full "+n.Name, n.Full && n.State == cluster.Serving && s.options["busy"], 2*tick) {
			s.exit(n, cluster.Exited, "status 1")
		}
	}
}

// failures returns all stored failures, as a command finds them.
func (s *stage) failures() []failure.Failure {
	archive := recording.Of(s.dir)
	defer archive.Close()
	all, err := Load(archive, s.timeline, &s.shown)
	if err != nil {
		s.tb.Fatal(err)
	}
	return all
}
