package waits

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/library"
	"kdrill/internal/human"
)

// Cause is the reason for a part of a wait. It is empty if the reason is unknown.
type Cause string

// The causes in the cluster, in the client, and in a fault for applications.
const (
	NoLeader     Cause = "no leader"
	OneReplica   Cause = "one replica"
	SlowReplica  Cause = "slow replica"
	DeadReplica  Cause = "dead replica"
	TooFewInSync Cause = "too few in sync"
	Handover     Cause = "leader handover"
	NoWrites     Cause = "no writes" // a probe could not write, and no event shows why
	// SharedConnection means that the partition worked, but its broker answers the requests of a connection in their order.
	SharedConnection Cause = "shared connection"

	RequestTimeout Cause = "request timeout"
	MetadataAge    Cause = "metadata age"
	RetryBackoff   Cause = "retry backoff"
	SessionTimeout Cause = "session timeout"

	Errors   Cause = "errors"
	Injected Cause = "injected fault"
)

var reasons = map[Cause]string{
	NoLeader:         "the cluster had no leader for the partition",
	SlowReplica:      "the leader waited for a replica that did not respond",
	DeadReplica:      "the leader waited until a failed follower left the ISR",
	TooFewInSync:     "the leader refused writes, because too few replicas were in sync",
	Handover:         "the partition was handed over to another leader",
	NoWrites:         "the cluster took no writes",
	SharedConnection: "the client's requests waited behind another partition, whose leader waited for a follower",
	RequestTimeout:   "the client waited for a response of the old leader",
	MetadataAge:      "the client did not ask for new metadata",
	RetryBackoff:     "the client waited before it tried again",
	SessionTimeout:   "the group had not yet replaced its missing consumer",
}

// isOfReplicas reports whether a partition has a leader, but its followers keep it from confirming writes.
func (c Cause) isOfReplicas() bool { return c == SlowReplica || c == DeadReplica || c == TooFewInSync }

// Part is a part of a wait with its cause.
type Part struct {
	Seconds  float64 `json:"seconds"`
	Cause    Cause   `json:"cause,omitempty"`
	Why      string  `json:"why"`
	Settings string  `json:"settings,omitempty"` // they decide how long it takes
}

func partOf(c Cause) Part { return Part{Cause: c, Why: cmp.Or(reasons[c], "the reason is unknown")} }

// Took returns the length of the part.
func (p Part) Took() time.Duration { return duration(p.Seconds) }

// String returns the cause, with the settings that decide.
func (p Part) String() string {
	if p.Settings == "" {
		return p.Why
	}
	return p.Why + ": " + p.Settings
}

// Main returns the longest part of an explained wait.
func (w Wait) Main() Part {
	if len(w.Parts) == 0 {
		return partOf("")
	}
	return slices.MaxFunc(w.Parts, func(a, b Part) int { return cmp.Compare(a.Seconds, b.Seconds) })
}

// Avoidable returns the longest part that other settings would shorten, if it took half a second or more.
func (w Wait) Avoidable() (most Part) {
	for _, p := range w.Parts {
		if slices.Contains([]Cause{OneReplica, RequestTimeout, MetadataAge, RetryBackoff, SessionTimeout}, p.Cause) && p.Seconds >= max(most.Seconds, 0.5) {
			most = p
		}
	}
	return most
}

// brief is the longest part of a wait that needs no explanation.
const brief = 300 * time.Millisecond

// Explain returns the wait with its parts.
func (h History) Explain(w Wait) Wait {
	return h.explain(w, h.outages(w.Partition, h.spansOf([]Wait{w})[w.Partition]), nil)
}

// explain gives each moment of a wait to the first period that contains it: those of the cluster come before those of the client, so that no
// client is blamed for a time in which it could not have succeeded.
func (h History) explain(w Wait, outages, probed []period) Wait {
	isUnread := func(s Step) bool { return s.What == Unread && s.Partition != nil && *s.Partition == w.Partition }
	if w.Cause == SessionTimeout || slices.ContainsFunc(w.Steps, isUnread) {
		// An outage without a known beginning would take all the time before its end.
		outages = slices.DeleteFunc(slices.Clone(outages), func(p period) bool { return p.from.IsZero() })
	}

	d := division{open: []period{{from: w.From, to: w.End()}}}
	d.takeOutages(w, outages)
	for _, p := range probed {
		if w.Does != Read || p.Cause != NoWrites { // a refusal of writes delays no reader
			d.take(p)
		}
	}
	for _, s := range w.Steps {
		switch {
		case s.What == Replaced:
			d.take(period{to: s.At, Part: partOf(NoLeader)})
		case isUnread(s):
			d.take(period{Part: partOf(SessionTimeout)})
		}
	}
	for _, p := range h.behindOthers(w) {
		d.take(p)
	}
	for _, s := range w.Steps {
		if waited := duration(s.Seconds); (s.What == LostConnection || s.What == Unanswered) && waited > brief {
			p := period{from: s.At.Add(-waited), to: s.At, Part: partOf(RequestTimeout)}
			if s.Broker >= 0 {
				p.Why = "the client waited for a response of " + admin.NodeName(s.Broker)
			}
			d.take(p)
		}
	}
	for _, gap := range slices.Clone(d.open) {
		h.explainGap(&d, w, gap)
	}
	w.Parts = d.parts(library.Of(w.Software).Settings)
	return w
}

func (d *division) takeOutages(w Wait, outages []period) {
	// A reader's wait begins with the first record of the new leader, and so after the outage.
	if w.Does == Read && slices.ContainsFunc(outages, func(p period) bool {
		return !p.Cause.isOfReplicas() && !p.to.After(w.From) && w.From.Sub(p.to) < admin.Polled
	}) {
		d.leaderMoved = w.From
	}

	// A dead leader also leaves the ISR. Until a dead follower has left it, the leader waits, and refuses nothing.
	rank := func(p period) int {
		return slices.Index([]bool{!p.Cause.isOfReplicas(), p.Cause == DeadReplica && !p.from.IsZero(), true}, true)
	}
	for _, p := range slices.SortedStableFunc(slices.Values(outages), func(a, b period) int { return rank(a) - rank(b) }) {
		leavesReads := w.Does == Read && p.Cause == TooFewInSync
		if !leavesReads && p.seen.Before(w.End().Add(admin.Polled)) {
			d.take(p)
		}
	}
}

// rest returns the cause of the time that nothing else explains.
func (w Wait) rest() Cause {
	if w.Cluster {
		return cmp.Or(w.Cause, NoWrites)
	}
	return w.Cause
}

// ofLeaders are the errors after which a client needs new metadata.
var ofLeaders = []string{"NOT_LEADER_FOR_PARTITION", "NOT_LEADER_OR_FOLLOWER", "LEADER_NOT_AVAILABLE", "FENCED_LEADER_EPOCH", "UNKNOWN_LEADER_EPOCH"}

// explainGap explains a time in which neither the cluster nor a missing response kept the client waiting.
func (h History) explainGap(d *division, w Wait, gap period) {
	refused, asked := map[string]int{}, time.Time{}
	for _, s := range w.Steps {
		switch {
		case s.What == Refused && (s.Partition == nil || *s.Partition == w.Partition) && !slices.Contains(ofLeaders, s.Error) &&
			!s.At.Before(gap.from.Add(-brief)) && !s.At.After(gap.to):
			refused[s.Error]++
		case s.What == AskedMetadata && asked.IsZero() && !s.At.Before(gap.from) && !s.At.After(gap.to):
			asked = s.At
		}
	}
	needsNewLeader := func(p period) bool { return p.to.Equal(gap.from) && !p.Cause.isOfReplicas() }
	gap.Part = partOf(w.rest())
	switch {
	case gap.Cause != "":
	case len(refused) > 0:
		gap.Part = Part{Cause: Errors, Why: "brokers returned " + human.And(slices.Sorted(maps.Keys(refused)))}
	case !asked.IsZero() && (gap.from.Equal(d.leaderMoved) || slices.ContainsFunc(d.taken, needsNewLeader)):
		if asked.Sub(gap.from) > brief {
			d.take(period{from: gap.from, to: asked, Part: partOf(MetadataAge)})
		}
		gap.Part = partOf(RetryBackoff)
	default:
		for _, f := range h.faults {
			d.take(period{from: later(f.from, gap.from), to: earlier(cmp.Or(f.to, gap.to), gap.to), Part: f.Part})
		}
		if w.Open {
			gap.Why = "it still waits"
		} else if h.isHandover(w) {
			gap.Part = partOf(Handover)
		}
	}
	d.take(gap)
}

// division divides a wait into periods.
type division struct {
	open, taken []period
	leaderMoved time.Time // the beginning of the wait, if the partition had just got a new leader
}

// take adds the parts of a period that no earlier one contains.
func (d *division) take(p period) {
	var open []period
	for _, o := range d.open {
		from, to := later(o.from, p.from), earlier(o.to, cmp.Or(p.to, o.to))
		if !from.Before(to) {
			open = append(open, o)
			continue
		}
		if from.Sub(o.from) <= brief { // clocks and observers differ that much
			from = o.from
		}
		d.taken = append(d.taken, period{from: from, to: to, Part: p.Part})
		for _, rest := range []period{{from: o.from, to: from}, {from: to, to: o.to}} {
			if rest.from.Before(rest.to) {
				open = append(open, rest)
			}
		}
	}
	d.open = open
}

// parts sums the periods with the same reason, in the order of their first one. It leaves out brief parts, unless there are no others.
func (d *division) parts(settings library.Settings) (all []Part) {
	slices.SortFunc(d.taken, func(a, b period) int { return a.from.Compare(b.from) })
	for _, p := range d.taken {
		i := slices.IndexFunc(all, func(known Part) bool { return known.Why == p.Why })
		if i < 0 {
			p.Settings = cmp.Or(p.Settings, p.Cause.settingsIn(settings))
			i, all = len(all), append(all, p.Part)
		}
		all[i].Seconds += p.to.Sub(p.from).Seconds()
	}
	if long := slices.DeleteFunc(slices.Clone(all), func(p Part) bool { return p.Took() <= brief }); len(long) > 0 {
		return long
	}
	return []Part{Wait{Parts: all}.Main()}
}

// Because returns the parts of an explained wait in one line.
func (w Wait) Because() string {
	texts := make([]string, len(w.Parts))
	for i, p := range w.Parts {
		if texts[i] = p.Why; len(w.Parts) > 1 {
			texts[i] = fmt.Sprintf("for %s, %s", human.Seconds(p.Took()), p.Why)
		}
		if p.Settings != "" {
			texts[i] += " (" + p.Settings + ")"
		}
	}
	return strings.Join(texts, "; ")
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// OwnClient is the software of kdrill's measuring clients.
const OwnClient = library.OwnClient

// settingsIn returns the settings of a library that decide how long a cause lasts, empty if it has none.
func (c Cause) settingsIn(s library.Settings) string {
	switch c {
	case RequestTimeout:
		return s.RequestTimeout
	case MetadataAge:
		return s.MetadataAge
	case RetryBackoff:
		return s.RetryBackoff
	case SessionTimeout:
		return s.SessionTimeout
	}
	return ""
}
