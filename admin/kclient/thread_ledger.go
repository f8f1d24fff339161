package kclient

import (
	"slices"
	"strconv"
	"time"
)

// ledger lists the requests of one user that may still keep a thread of a broker. All processes of that user share it.
type ledger struct {
	Since      time.Time `json:"since"`      // when the user first read the cluster
	Unanswered []attempt `json:"unanswered"` // oldest first

	// See [Client.findZooKeeper].
	AnnouncedZooKeeper     string    `json:"announced_zookeeper,omitempty"`
	ZooKeeperUnreachableAt time.Time `json:"zookeeper_unreachable_at,omitzero"`
}

// attempt is a request that needs ZooKeeper and has no answer.
type attempt struct {
	Broker string    `json:"broker"`       // its address
	ID     string    `json:"id,omitempty"` // of the broker, which may have an address for each listener
	At     time.Time `json:"at"`
	// AwaitedUntil is renewed by the process that waits for the answer.
	AwaitedUntil time.Time `json:"awaited_until,omitzero"`
	// IsStuck is set if the broker answered pings meanwhile, so that ZooKeeper may be the cause.
	IsStuck bool `json:"stuck,omitempty"`
	// IsLarge is set if the request needs more than one znode, and may only be slow.
	IsLarge bool `json:"large,omitempty"`
	// IsRefuted is set if ZooKeeper was seen to work after the request got stuck.
	IsRefuted bool `json:"refuted,omitempty"`
}

const (
	// mostThreads is the number of threads that kdrill may keep on one broker. A broker has eight by default.
	mostThreads = 2
	// attemptsKept is longer than any outage that a cluster outlives.
	attemptsKept = 4 * 24 * time.Hour
	// longestSession is how long a broker stays registered without a connection, with ZooKeeper's default for maxSessionTimeout.
	longestSession = 40 * time.Second
)

// retryPauses has the time after a confirmed suspicion, after the first retry, and so on, if no process can receive an answer any
// more. A broker closes an idle connection after ten minutes, and no harmless request to it shows that ZooKeeper is back.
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

// burden counts the threads that a broker may have lost, also through its other listeners.
func (l *ledger) burden(broker, id string) (threads int) {
	for _, a := range l.Unanswered {
		if a.Broker == broker || id != "" && a.ID == id && a.IsStuck {
			threads++
		}
	}
	return threads
}

// evidence returns the attempts that show a lost ZooKeeper: the one that has confirmed the suspicion, and all later ones. A single
// request proves nothing, because it may be slow, or only its broker may be cut off.
func (l *ledger) evidence(brokers []string, members int) []attempt {
	stuck := slices.DeleteFunc(l.at(brokers...), func(a attempt) bool { return !a.isSuspicious() })
	for i, a := range stuck {
		isConfirmed := a.Broker != stuck[0].Broker
		if members == 1 {
			isConfirmed = i > 0 || !a.IsLarge
		}
		if isConfirmed {
			return stuck[i:]
		}
	}
	return nil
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
	isUnderWay := func(other attempt) bool { return other.AwaitedUntil.After(a.At) && !other.IsStuck }
	isOpenQuestion := func(other attempt) bool {
		return other.isSuspicious() && !other.IsLarge && a.At.Sub(other.At) < retryPauses[0]
	}
	evidence := l.evidence(a.brokers, a.members)
	switch {
	case slices.ContainsFunc(l.at(a.brokers...), isUnderWay):
		return waitTurn
	case l.burden(a.Broker, a.ID) >= mostThreads:
		return withhold
	case len(evidence) == 0 && slices.ContainsFunc(l.at(a.Broker), isOpenQuestion): // another broker has to decide it
		return withhold
	case len(evidence) == 0:
		return sendNow
	}
	last := evidence[len(evidence)-1]
	pause := retryPauses[min(len(evidence), len(retryPauses))-1]
	switch {
	case last.AwaitedUntil.After(a.At), len(evidence) > a.members: // the other users need threads, too
		return withhold
	case len(evidence) == 1 && a.willStay, a.At.Sub(last.At) >= pause:
		return sendNow
	}
	return withhold
}

func (a attempt) isSuspicious() bool { return a.IsStuck && !a.IsRefuted }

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

// release removes the attempts at a broker whose threads are free.
func (l *ledger) release(broker string) {
	l.Unanswered = slices.DeleteFunc(l.Unanswered, func(a attempt) bool { return a.Broker == broker })
}

// noteWorking records that ZooKeeper works. A broker that is still registered long after a request was connected since, and has got
// its thread back. Any other broker may be cut off, and keeps its count.
func (l *ledger) noteWorking(brokers []string, registered []int32, now time.Time) {
	l.Unanswered = slices.DeleteFunc(l.Unanswered, func(a attempt) bool {
		isRegistered := slices.ContainsFunc(registered, func(id int32) bool { return strconv.Itoa(int(id)) == a.ID })
		isOver := now.Sub(a.At) > longestSession && !a.AwaitedUntil.After(now)
		return slices.Contains(brokers, a.Broker) && isRegistered && isOver
	})
	for i, a := range l.Unanswered {
		if a.IsStuck && slices.Contains(brokers, a.Broker) {
			l.Unanswered[i].IsRefuted = true
		}
	}
}
