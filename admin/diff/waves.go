package diff

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
)

// Wave counts the changes of one kind that the user's partitions had at about one time.
type Wave struct {
	At         time.Time
	Lead       string // the words before the number, such as "broker-2 left "
	Partitions int
	Text       string // leaders moved from broker-2 to broker-3
	Kind       WaveKind
}

// WaveKind is what the partitions of a [Wave] have in common, the most important first.
type WaveKind int

// The kinds of waves.
const (
	LostLeader WaveKind = iota
	NewLeader
	Shrank
	Grew
)

// wave collects the changes of one kind.
type wave struct {
	at         time.Time
	partitions map[string]waveMember
	from, to   map[int32]int // the number of changes of each broker
	returned   int           // partitions whose new leader is the preferred one
}

// waveMember is the latest change of a partition in a wave.
type waveMember struct {
	from        int32
	hasReturned bool
}

// maxWaves is more than a pane can show.
const maxWaves = 60

// Waves folds changes by broker or rack. It reads each event once, because a dead rack has thousands. Its zero value has no events.
// Unlike a story, it changes in place.
type Waves struct {
	events  []admin.Event
	ended   []Wave // the newest first
	current [Grew + 1]wave
	last    time.Time

	hasSnapshot bool // racks and preferred leaders were known
}

// Of returns the latest waves of some events, the newest first.
func (w *Waves) Of(events []admin.Event, s *admin.Snapshot) []Wave {
	if !extends(events, w.events) || !w.hasSnapshot {
		*w = Waves{hasSnapshot: s != nil}
	}
	for i := len(w.events); i < len(events); i++ {
		e := &events[i]
		if !changesLeader(*e) && e.Kind() != admin.KindISR || e.Internal() {
			continue
		}
		if e.At.Sub(w.last) > wavePause {
			w.ended = w.latest(s)
			clear(w.current[:])
		}
		w.last = e.At
		if e.Kind() == admin.KindISR {
			w.changeISR(e)
		} else {
			w.changeLeader(e, s)
		}
	}
	w.events = events
	all := w.latest(s)
	slices.SortStableFunc(all, func(a, b Wave) int { return b.At.Truncate(time.Second / 10).Compare(a.At.Truncate(time.Second / 10)) })
	return all
}

// extends reports whether events were only appended to earlier ones, in the same array.
func extends(events, earlier []admin.Event) bool {
	return len(earlier) > 0 && len(events) >= len(earlier) && &events[0] == &earlier[0]
}

func (w *Waves) latest(s *admin.Snapshot) (all []Wave) {
	for kind := range w.current {
		if one := &w.current[kind]; len(one.partitions) > 0 {
			lead, text := one.describe(WaveKind(kind), s)
			all = append(all, Wave{At: one.at, Lead: lead, Partitions: len(one.partitions), Text: text, Kind: WaveKind(kind)})
		}
	}
	return append(all, w.ended[:min(len(w.ended), maxWaves)]...)
}

// changeLeader counts the loss of a leader and the election of the next one as one move.
func (w *Waves) changeLeader(e *admin.Event, s *admin.Snapshot) {
	former, next := e.Leaders()
	lost := &w.current[LostLeader]
	if next < 0 {
		lost.add(e, waveMember{from: former}, next)
		return
	}
	if member, wasLost := lost.partitions[e.Subject]; wasLost {
		former = member.from
		lost.from[former]--
		delete(lost.partitions, e.Subject)
	}
	moved := &w.current[NewLeader]
	if _, hasMoved := moved.partitions[e.Subject]; hasMoved { // the controller has elected a broker that was dead, too
		moved.to[former]--
		if moved.to[former] <= 0 {
			delete(moved.to, former)
		}
	}
	moved.add(e, waveMember{former, isPreferred(s, e.Subject, next)}, next)
}

func (w *Waves) changeISR(e *admin.Event) {
	before, after := e.ISRs()
	for _, id := range before {
		if !slices.Contains(after, id) {
			w.current[Shrank].add(e, waveMember{from: id}, -1)
		}
	}
	for _, id := range after {
		if !slices.Contains(before, id) {
			w.current[Grew].add(e, waveMember{from: -1}, id)
		}
	}
}

func isPreferred(s *admin.Snapshot, partition string, leader int32) bool {
	at, _ := admin.ParsePartition(partition)
	if s == nil {
		return false
	}
	p, exists := s.Partition(at)
	return exists && slices.Index(p.Replicas, leader) == 0
}

func (w *wave) add(e *admin.Event, member waveMember, to int32) {
	if w.partitions == nil {
		*w = wave{partitions: map[string]waveMember{}, from: map[int32]int{}, to: map[int32]int{}}
	}
	if w.partitions[e.Subject].hasReturned {
		w.returned--
	}
	if member.hasReturned {
		w.returned++
	}
	w.at = e.At
	w.partitions[e.Subject] = member
	if member.from >= 0 {
		w.from[member.from]++
	}
	if to >= 0 {
		w.to[to]++
	}
}

func (w *wave) describe(kind WaveKind, s *admin.Snapshot) (lead, text string) {
	plural := "s"
	if len(w.partitions) == 1 {
		plural = ""
	}
	from, to := nameBrokers(w.from, s), nameBrokers(w.to, s)
	switch {
	case kind == LostLeader && len(w.partitions) == 1:
		return "", "partition lost its leader"
	case kind == LostLeader:
		return "", "partitions lost their leader"
	case kind == Shrank && !w.isInAll(w.from, s):
		return "", "ISR" + plural + " shrank"
	case kind == Grew && !w.isInAll(w.to, s):
		return "", "ISR" + plural + " expanded"
	case kind == Shrank:
		return from + " left ", "ISR" + plural
	case kind == Grew:
		return to + " joined ", "ISR" + plural
	case from == "":
		return "", "partition" + plural + " online again"
	case w.returned == len(w.partitions):
		return "", "preferred leader" + plural + " elected"
	case len(w.to) <= len(w.from):
		return "", "leader" + plural + " moved to " + to
	}
	return "", "leader" + plural + " moved from " + from
}

// isInAll reports whether some brokers can be named for each partition: they share a rack, or each has changed in all partitions.
func (w *wave) isInAll(changes map[int32]int, s *admin.Snapshot) bool {
	racks := map[string]bool{}
	for i := 0; s != nil && i < len(s.Brokers); i++ {
		if b := &s.Brokers[i]; changes[b.ID] > 0 {
			racks[b.Rack] = true
		}
	}
	return (len(racks) == 1 && !racks[""]) || slices.Min(slices.Collect(maps.Values(changes))) >= len(w.partitions)
}

func nameBrokers(changes map[int32]int, s *admin.Snapshot) string {
	ids := slices.Sorted(maps.Keys(changes))
	return health.NameBrokers(s, slices.DeleteFunc(ids, func(id int32) bool { return changes[id] == 0 }))
}
