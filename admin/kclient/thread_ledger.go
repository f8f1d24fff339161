package kclient

import (
	"slices"
	"time"
)

// ledger lists the requests of one user that may still keep a thread of a broker. All processes of that user share it.
type ledger struct {
	Since      time.Time `json:"since"`      // when the user first read the cluster
	Unanswered []attempt `json:"unanswered"` // oldest first
}

// attempt is a request that needs ZooKeeper and has no answer.
type attempt struct {
	Broker string    `json:"broker"`       // its address
	ID     string    `json:"id,omitempty"` // of the broker, which may have an address for each listener
	At     time.Time `json:"at"`
	// AwaitedUntil is renewed by the process that waits for the answer.
	AwaitedUntil time.Time `json:"awaited_until,omitzero"`
	// IsStuck is set if the broker answered pings meanwhile, so that the silence is evidence against ZooKeeper.
	IsStuck bool `json:"stuck,omitempty"`
	// Circumstances describes the cluster at that time. Without ZooKeeper, they cannot change.
	Circumstances string `json:"circumstances"`
	// SawZooKeeper is set if ZooKeeper served kdrill itself at that time, and was not seen to be down since.
	SawZooKeeper bool `json:"saw_zookeeper,omitempty"`
}

const (
	// mostThreads is the number of threads that kdrill may keep on one broker. A broker has eight by default.
	mostThreads = 2
	// attemptsKept is longer than any outage that a cluster outlives.
	attemptsKept = 4 * 24 * time.Hour
)

// retryPauses has the time after the first stuck request, the second, and so on, if no process can receive its answer any more.
// A broker closes an idle connection after ten minutes, and no harmless request shows that ZooKeeper is back.
var retryPauses = []time.Duration{5 * time.Minute, 10 * time.Minute, time.Hour, 6 * time.Hour}

// verdict is the decision about another request.
type verdict int

const (
	sendNow  verdict = iota
	waitTurn         // another request is under way
	withhold
)

// applicant describes a request that wants a thread.
type applicant struct {
	attempt
	brokers  []string // the addresses of the cluster; clusters that were set up from one example share an id
	members  int
	willStay bool // its process keeps running, and would receive a late answer
}

// at returns the attempts at some brokers.
func (l *ledger) at(brokers ...string) []attempt {
	return slices.DeleteFunc(slices.Clone(l.Unanswered), func(a attempt) bool { return !slices.Contains(brokers, a.Broker) })
}

// stuckAt counts the stuck attempts at all listeners of a broker.
func (l *ledger) stuckAt(id string) (n int) {
	for _, a := range l.Unanswered {
		if id != "" && a.ID == id && a.IsStuck {
			n++
		}
	}
	return n
}

// admit decides about a request, and records it if it may be sent.
func (l *ledger) admit(a applicant) verdict {
	l.Unanswered = slices.DeleteFunc(l.Unanswered, func(old attempt) bool { return a.At.Sub(old.At).Abs() > attemptsKept })
	v := l.decide(a)
	if v == sendNow {
		l.Unanswered = append(l.Unanswered, a.attempt)
	}
	return v
}

func (l *ledger) decide(a applicant) verdict {
	if l.stuckAt(a.ID) >= mostThreads {
		return withhold
	}
	open := l.at(a.brokers...)
	if len(open) == 0 {
		return sendNow
	}
	last := open[len(open)-1]
	isAwaited := last.AwaitedUntil.After(a.At)
	pause := retryPauses[min(len(open), len(retryPauses))-1]
	switch {
	case isAwaited && !last.IsStuck:
		return waitTurn
	case isAwaited, len(l.at(a.Broker)) >= mostThreads:
		return withhold
	case !last.IsStuck, last.Circumstances != a.Circumstances, a.SawZooKeeper && !last.SawZooKeeper:
		return sendNow
	case len(open) > a.members: // the other users need threads, too
		return withhold
	case len(open) == 1 && a.willStay, a.At.Sub(last.At) >= pause:
		return sendNow
	}
	return withhold
}

func (a attempt) is(other attempt) bool { return a.Broker == other.Broker && a.At.Equal(other.At) }

// renew updates the state of an attempt.
func (l *ledger) renew(a attempt) {
	if i := slices.IndexFunc(l.Unanswered, a.is); i >= 0 {
		l.Unanswered[i].AwaitedUntil = a.AwaitedUntil
		l.Unanswered[i].IsStuck = a.IsStuck
	}
}

// remove removes an attempt that keeps no thread.
func (l *ledger) remove(a attempt) { l.Unanswered = slices.DeleteFunc(l.Unanswered, a.is) }

// release removes the attempts at brokers whose threads are free.
func (l *ledger) release(brokers ...string) {
	l.Unanswered = slices.DeleteFunc(l.Unanswered, func(a attempt) bool { return slices.Contains(brokers, a.Broker) })
}

// noteOutage records that ZooKeeper was seen to be down, so that its return allows another request.
func (l *ledger) noteOutage() {
	for i := range l.Unanswered {
		l.Unanswered[i].SawZooKeeper = false
	}
}

func isStuck(a attempt) bool { return a.IsStuck }
