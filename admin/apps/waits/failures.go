package waits

import (
	"slices"
	"time"

	"kdrill/admin"
)

// failures has what the events of a cluster reveal about the reasons for a wait. Snapshots cannot show all of them: a partition seems to
// work until the controller replaces its silent leader, or until the leader drops its slow follower. Its zero value has no events.
type failures struct {
	absences    map[int32]absences
	byPartition map[admin.TopicPartition][]*failure
	offline     map[admin.TopicPartition]*failure
}

// failure is the loss of a partition's leader, or of a follower in its ISR.
type failure struct {
	Partition admin.TopicPartition
	Broker    int32     // -1 if it is unknown
	From      time.Time // zero if it is unknown
	Seen      time.Time // when the cluster reacted
	To        time.Time // zero while it lasts

	IsOfFollower  bool
	HasExited     bool // the follower was dead, and not only slow
	IsHandover    bool // no event shows that the leader had failed
	IsOnlyReplica bool

	nextLeader int32 // that has failed, too, or -1
}

// hadExited reports whether the process of a broker was dead at a time.
func (t *failures) hadExited(broker int32, at time.Time) bool {
	const clockError = 300 * time.Millisecond
	for _, a := range slices.Backward(t.absences[broker]) {
		if a.from.Before(at.Add(clockError)) {
			return a.hasExited && a.covers(at)
		}
	}
	return false
}

// add takes the next event.
func (t *failures) add(e *admin.Event) {
	if t.absences == nil {
		t.absences = map[int32]absences{}
		t.byPartition = map[admin.TopicPartition][]*failure{}
		t.offline = map[admin.TopicPartition]*failure{}
	}
	isGap := e.Kind() == admin.KindObserver && (e.Subject == admin.EventsMissed || e.Subject == admin.RecordingInterrupted)
	switch {
	case e.Kind() == admin.KindOffline, e.Kind() == admin.KindLeader:
		t.changeLeader(e)
	case e.Kind() == admin.KindISR:
		t.changeISR(e)
	case e.Kind() == admin.KindTopicDeleted:
		t.endOffline(e.At, func(f *failure) bool { return f.Partition.Topic == e.Subject })
	case e.Kind() == admin.KindDown, isGap:
		t.endOffline(e.At, func(*failure) bool { return true })
	case e.Broker() >= 0:
		t.changeBroker(e)
	}
}

func (t *failures) changeBroker(e *admin.Event) {
	id := e.Broker()
	t.absences[id] = t.absences[id].with(e)
	if e.Kind() == admin.KindJoined || e.Kind() == admin.KindResumed || e.AnswersAgain() {
		t.endOffline(e.At, func(f *failure) bool { return f.nextLeader == id })
	}
}

func (t *failures) endOffline(at time.Time, matches func(*failure) bool) {
	for partition, f := range t.offline {
		if matches(f) {
			f.To = at
			delete(t.offline, partition)
		}
	}
}

func (t *failures) changeLeader(e *admin.Event) {
	at, isPartition := admin.ParsePartition(e.Subject)
	if !isPartition {
		return
	}
	former, next := e.Leaders()
	isLed := next >= 0 && !t.absences[next].isDown()
	f := t.offline[at]
	if f == nil {
		away, hadFailed := t.absences[former].explaining(e.At)
		f = &failure{Partition: at, Broker: former, From: away.from, Seen: e.At, IsHandover: !hadFailed && former >= 0 && next >= 0}
		t.note(f)
	}
	if f.IsHandover && !isLed {
		f.To = e.At
		f = &failure{Partition: at, Broker: next, From: e.At, Seen: e.At}
		t.note(f)
	}
	f.IsOnlyReplica = f.IsOnlyReplica || e.IsOfOnlyReplica()
	f.nextLeader = next
	t.offline[at] = f
	if isLed {
		f.To = e.At
		delete(t.offline, at)
	}
}

func (t *failures) changeISR(e *admin.Event) {
	at, isPartition := admin.ParsePartition(e.Subject)
	before, after := e.ISRs()
	for _, id := range after {
		if !slices.Contains(before, id) {
			t.absences[id].endWithCatchUp()
		}
	}
	if !isPartition || len(e.ISRChanged().Removed) > 0 {
		return
	}
	for _, id := range before {
		if !slices.Contains(after, id) {
			away, _ := t.absences[id].explaining(e.At)
			t.note(&failure{
				Partition: at, Broker: id, From: away.from, Seen: e.At, To: e.At, IsOfFollower: true,
				HasExited: away.hasExited,
			})
		}
	}
}

func (t *failures) note(f *failure) {
	t.byPartition[f.Partition] = append(t.byPartition[f.Partition], f)
}
