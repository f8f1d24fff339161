package outage

import (
	"slices"
	"time"

	"kdrill/admin"
)

// Timeline has the failures that the events of a cluster reveal. They complete a [History], because snapshots cannot show all failures:
// a partition seems to work until the controller replaces its silent leader, or until the leader drops its slow follower. The events
// also outlast the recorded snapshots.
//
// Its zero value has no events. Unlike a history, it changes in place.
type Timeline struct {
	absences    map[int32]absences
	byPartition map[admin.TopicPartition][]*Failure
	byLeader    map[int32][]*Failure
	offline     map[admin.TopicPartition]*Failure
}

// Failure is the loss of a partition's leader, or of a follower in its ISR.
type Failure struct {
	Partition admin.TopicPartition
	Broker    int32     // -1 if it is unknown
	From      time.Time // zero if it is unknown
	Seen      time.Time // when the cluster reacted
	To        time.Time // zero while it lasts

	IsOfFollower  bool
	HasExited     bool // the follower was dead, and not only slow
	IsHandover    bool // no event shows that the leader had failed
	IsOnlyReplica bool
	WasElected    bool // the controller chose the broker although it had failed
	IsEndUnknown  bool // events are missing after To

	nextLeader int32 // that has failed, too, or -1
}

// Of returns the failures of a partition, the oldest first.
func (t *Timeline) Of(at admin.TopicPartition) []*Failure { return t.byPartition[at] }

// OfLeader returns the failures and handovers of the partitions that a broker has led, the oldest first.
func (t *Timeline) OfLeader(broker int32) []*Failure { return t.byLeader[broker] }

// HadExited reports whether the process of a broker was dead at a time.
func (t *Timeline) HadExited(broker int32, at time.Time) bool {
	const clockError = 300 * time.Millisecond
	for _, a := range slices.Backward(t.absences[broker]) {
		if a.from.Before(at.Add(clockError)) {
			return a.hasExited && a.covers(at)
		}
	}
	return false
}

// Add takes the next event.
func (t *Timeline) Add(e *admin.Event) {
	if t.absences == nil {
		t.absences = map[int32]absences{}
		t.byPartition = map[admin.TopicPartition][]*Failure{}
		t.byLeader = map[int32][]*Failure{}
		t.offline = map[admin.TopicPartition]*Failure{}
	}
	isGap := e.Kind == admin.KindObserver && (e.Subject == admin.EventsMissed || e.Subject == admin.RecordingInterrupted)
	switch {
	case e.Kind == admin.KindOffline, e.Kind == admin.KindLeader:
		t.changeLeader(e)
	case e.Kind == admin.KindISR:
		t.changeISR(e)
	case e.Kind == admin.KindTopicDeleted:
		t.endOffline(e.At, func(f *Failure) bool { return f.Partition.Topic == e.Subject })
	case e.Kind == admin.KindDown, isGap:
		for _, f := range t.offline {
			f.IsEndUnknown = true
		}
		t.endOffline(e.At, func(*Failure) bool { return true })
	case e.Broker() >= 0:
		t.changeBroker(e)
	}
}

func (t *Timeline) changeBroker(e *admin.Event) {
	id := e.Broker()
	t.absences[id] = t.absences[id].with(e)
	if e.Kind == admin.KindJoined || e.Kind == admin.KindResumed || e.Note == admin.AnswersAgain {
		t.endOffline(e.At, func(f *Failure) bool { return f.nextLeader == id })
	}
}

func (t *Timeline) endOffline(at time.Time, matches func(*Failure) bool) {
	for partition, f := range t.offline {
		if matches(f) {
			f.To = at
			delete(t.offline, partition)
		}
	}
}

func (t *Timeline) changeLeader(e *admin.Event) {
	at, isPartition := admin.ParsePartition(e.Subject)
	if !isPartition {
		return
	}
	former, next := e.Leaders()
	isLed := next >= 0 && !t.absences[next].isDown()
	f := t.offline[at]
	if f == nil {
		away, hadFailed := t.absences[former].explaining(e.At)
		f = &Failure{Partition: at, Broker: former, From: away.from, Seen: e.At, IsHandover: !hadFailed && former >= 0 && next >= 0}
		t.add(f)
	}
	if f.IsHandover && !isLed {
		f.To = e.At
		f = &Failure{Partition: at, Broker: next, From: e.At, Seen: e.At, WasElected: true}
		t.add(f)
	}
	f.IsOnlyReplica = f.IsOnlyReplica || e.Note == admin.OnlyReplica
	f.nextLeader = next
	t.offline[at] = f
	if isLed {
		f.To = e.At
		delete(t.offline, at)
	}
}

func (t *Timeline) changeISR(e *admin.Event) {
	at, isPartition := admin.ParsePartition(e.Subject)
	before, after := e.ISRs()
	for _, id := range after {
		if !slices.Contains(before, id) {
			t.absences[id].endWithCatchUp()
		}
	}
	if !isPartition || e.Removed != "" {
		return
	}
	for _, id := range before {
		if !slices.Contains(after, id) {
			away, _ := t.absences[id].explaining(e.At)
			t.add(&Failure{Partition: at, Broker: id, From: away.from, Seen: e.At, To: e.At, IsOfFollower: true, HasExited: away.hasExited})
		}
	}
}

func (t *Timeline) add(f *Failure) {
	t.byPartition[f.Partition] = append(t.byPartition[f.Partition], f)
	if !f.IsOfFollower {
		t.byLeader[f.Broker] = append(t.byLeader[f.Broker], f)
	}
}
