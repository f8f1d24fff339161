// Package lanes draws events side by side: one [Lane] for each node, partition or group, with the time from left to right.
//
// [Of] creates the lanes from the events of a timeline and the stalls that clients have measured. Screens and reports draw them. Only nodes,
// partitions and groups with events have a lane.
package lanes

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/waits"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
)

// Lane is one row.
type Lane struct {
	Name string
	// Partition is true for the lane of a partition. The name of a client may look like one.
	Partition bool
	Spans     []Span  // sorted by start; everything is normal between them
	Marks     []Mark  // sorted by time
	Note      string  // a short summary: cluster 1.6 s, client 3.7 s (retried late)
	ShortNote string  // the note without its causes, empty for a curve
	Level     []Level // the values of a curve
}

// Level is a value of a curve.
type Level struct {
	At    time.Time
	Value float64
}

// Writes returns a lane with the duration of writes in milliseconds.
func Writes(writes []measure.Answered, from, to time.Time) (l Lane) {
	l.Name = "writes"
	most := int64(0)
	for _, w := range writes {
		if !w.At.Before(from) && !w.At.After(to) {
			l.Level = append(l.Level, Level{w.At, float64(w.Took)})
			most = max(most, w.Took)
		}
	}
	l.Note = "up to " + human.Seconds(time.Duration(most)*time.Millisecond)
	return l
}

// Span is a time in which something was not normal. Of two that overlap, the later one is drawn on top.
type Span struct {
	From, To time.Time
	Is       State
	Why      string // the cause, empty if unknown
}

// State is the kind of problem.
type State string

// The states: of nodes, of partitions, of groups.
const (
	Away         State = "down"          // the process does not run, or has not joined yet
	Halted       State = "paused"        // the process is paused
	Leaderless   State = "no leader"     // nothing can be written or read
	ClientStall  State = "client stall"  // a client could not write
	ClusterStall State = "cluster stall" // no client was able to write
	ReadStall    State = "read stall"    // a group got no records
)

// Words returns the state for a legend.
func (s State) Words() string {
	plain := map[State]string{ClientStall: "writer waits", ClusterStall: "cluster takes no writes", ReadStall: "reader waits"}
	return cmp.Or(plain[s], string(s))
}

// Mark is a single event: an order for a node, or its new role.
type Mark struct {
	At   time.Time
	Text string // kill, start, controller
	Done bool   // the user or a drill caused it
}

// Of returns the lanes between two times. stalls are the ones that clients have measured. Without them, the lanes show the stalls from events.
func Of(events []admin.Event, stalls []waits.Wait, from, to time.Time) []Lane {
	b := builder{from: from, to: to, lanes: map[string]*Lane{}, open: map[string]Span{}}
	for _, e := range events {
		if !e.At.Before(from) && !e.At.After(to) {
			b.event(e, len(stalls) > 0)
		}
	}
	for key, s := range b.open {
		name, _, _ := strings.Cut(key, "\n")
		b.span(name, s.Is, s.From, to)
	}
	for _, s := range stalls {
		b.stall(s)
	}
	return b.sorted(from)
}

type builder struct {
	from  time.Time
	to    time.Time
	lanes map[string]*Lane
	open  map[string]Span // by lane and state, the spans that have not ended
}

func (b *builder) lane(name string) *Lane {
	if b.lanes[name] == nil {
		b.lanes[name] = &Lane{Name: name}
	}
	return b.lanes[name]
}

func (b *builder) span(name string, is State, from, to time.Time) {
	if to.After(from) {
		l := b.lane(name)
		l.Spans = append(l.Spans, Span{From: from, To: to, Is: is})
	}
}

func (b *builder) begin(name string, is State, at time.Time) {
	if _, has := b.open[name+"\n"+string(is)]; !has {
		b.open[name+"\n"+string(is)] = Span{From: at, Is: is}
	}
}

func (b *builder) end(name string, is State, at time.Time) {
	if s, has := b.open[name+"\n"+string(is)]; has {
		b.span(name, is, s.From, at)
		delete(b.open, name+"\n"+string(is))
	}
}

func (b *builder) mark(name string, at time.Time, text string, done bool) {
	l := b.lane(name)
	l.Marks = append(l.Marks, Mark{at, text, done})
}

// cause adds a mark for a node whose fault was not recorded, such as a client.
func (b *builder) cause(e admin.Event, text string) {
	marks := b.lane(e.Subject).Marks
	if n := len(marks); n > 0 && e.At.Sub(marks[n-1].At) < time.Second {
		return
	}
	b.mark(e.Subject, e.At, cmp.Or(text, "end"), true)
}

func (b *builder) event(e admin.Event, measured bool) {
	switch e.Kind {
	case admin.KindFault:
		b.mark(e.Subject, e.At, cmp.Or(e.New, e.Kind), true)
	case admin.KindExit:
		b.cause(e, map[string]string{"signal 9": "kill", "status 0": "stop"}[e.New])
		b.end(e.Subject, Halted, e.At)
		b.begin(e.Subject, Away, e.At)
	case admin.KindStarted:
		if l := b.lane(e.Subject); len(l.Marks)+len(l.Spans) == 0 { // its end was before the first event
			b.begin(e.Subject, Away, b.from)
		}
		b.mark(e.Subject, e.At, "start", true)
		if e.Broker() < 0 { // a broker is away until it joins
			b.end(e.Subject, Away, e.At)
		}
	case admin.KindJoined:
		b.end(e.Subject, Away, e.At)
	case admin.KindPaused:
		b.cause(e, "pause")
		b.begin(e.Subject, Halted, e.At)
	case admin.KindResumed:
		b.end(e.Subject, Halted, e.At)
		b.mark(e.Subject, e.At, "resume", true)
	case admin.KindController:
		if e.New != "" && e.New != "none" {
			b.mark(e.New, e.At, "controller", false)
		}
	case admin.KindOffline:
		if !measured {
			b.lane(e.Subject).Partition = true
			b.begin(e.Subject, Leaderless, b.failed(e.Old, e.At))
		}
	case admin.KindLeader:
		if e.New != "none" {
			b.end(e.Subject, Leaderless, e.At)
		}
	case admin.KindTopicDeleted:
		for key := range b.open {
			if name, is, _ := strings.Cut(key, "\n"); strings.HasPrefix(name, e.Subject+"/") {
				b.end(name, State(is), e.At)
			}
		}
	case admin.KindWriteStall:
		if !measured && !e.OfApplication() {
			b.lane(e.Subject).Partition = true
		}
		switch {
		case measured:
		case e.New == "":
			b.begin(e.Subject, ClientStall, e.At.Add(-e.Stalled()))
		default:
			delete(b.open, e.Subject+"\n"+string(ClientStall))
			b.span(e.Subject, ClientStall, e.At.Add(-e.Stalled()), e.At)
		}
	}
}

// failed returns when a node stopped to serve, which is before the cluster noticed it.
func (b *builder) failed(node string, noticed time.Time) time.Time {
	for _, is := range []State{Away, Halted} {
		if s, has := b.open[node+"\n"+string(is)]; has && s.From.Before(noticed) {
			return s.From
		}
	}
	return noticed
}

func (b *builder) stall(w waits.Wait) {
	name, is := w.Client, ClientStall
	switch {
	case w.Does == waits.Read:
		is = ReadStall
	case w.Cluster:
		is = ClusterStall
		fallthrough
	case w.Topic != "":
		name = w.Partition.String()
		b.lane(name).Partition = true
	}
	b.span(name, is, w.From, w.End())
	if spans := b.lane(name).Spans; len(spans) > 0 && !w.Cluster {
		spans[len(spans)-1].Why = cmp.Or(w.Avoidable().Cause, w.Cause).Words()
	}
}

// sorted returns the nodes first, then partitions and groups with the longest stalls first.
func (b *builder) sorted(from time.Time) []Lane {
	var all []Lane
	for _, l := range b.lanes {
		slices.SortStableFunc(l.Marks, func(a, b Mark) int { return a.At.Compare(b.At) })
		slices.SortStableFunc(l.Spans, func(a, b Span) int { return cmp.Or(cmp.Compare(rank(a.Is), rank(b.Is)), a.From.Compare(b.From)) })
		for i := range l.Spans {
			l.Spans[i].From = later(l.Spans[i].From, from)
		}
		l.Note, l.ShortNote = l.notes()
		all = append(all, *l)
	}
	slices.SortFunc(all, func(a, b Lane) int {
		return cmp.Or(cmp.Compare(kind(a), kind(b)), compareIf(kind(a) > 0, longest(b), longest(a)), cmp.Compare(len(a.Name), len(b.Name)), cmp.Compare(a.Name, b.Name))
	})
	return all
}

func compareIf(applies bool, a, b time.Duration) int {
	if !applies {
		return 0
	}
	return cmp.Compare(a, b)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// rank returns the order in which states are drawn.
func rank(s State) int {
	return slices.Index([]State{Away, Halted, Leaderless, ReadStall, ClientStall, ClusterStall}, s)
}

func kind(l Lane) int {
	for i, prefix := range []string{"broker-", "controller-", "coordinator-"} {
		if strings.HasPrefix(l.Name, prefix) {
			return i - 3
		}
	}
	if l.Partition {
		return 1
	}
	return 2
}

func longest(l Lane) (d time.Duration) {
	for _, s := range l.Spans {
		d = max(d, s.To.Sub(s.From))
	}
	return d
}

// notes returns the longest stall of each kind, with and without its cause.
func (l *Lane) notes() (whole, short string) {
	labels := map[State]string{Leaderless: "no leader", ClusterStall: "cluster", ClientStall: "client", ReadStall: "read"}
	var stalls, explained []string
	for _, is := range []State{Leaderless, ClusterStall, ClientStall, ReadStall} {
		longest, why := time.Duration(0), ""
		for _, s := range l.Spans {
			if took := s.To.Sub(s.From); s.Is == is && took > longest {
				longest, why = took, s.Why
			}
		}
		if longest == 0 {
			continue
		}
		text := labels[is] + " " + human.Seconds(longest)
		stalls = append(stalls, text)
		if why != "" {
			text += " (" + why + ")"
		}
		explained = append(explained, text)
	}
	return strings.Join(explained, ", "), strings.Join(stalls, ", ")
}
