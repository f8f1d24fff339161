package failover

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recovery"
)

// firstSigns is how long before a broker leaves its silence and the moves of its leaders belong to the same fault.
const firstSigns = 45 * time.Second

// Observed returns a clock for the broker that has left last, in a cluster without a supervisor. Its times count from the first sign
// that the console saw, because the time of the failure is unknown.
func Observed(events []admin.Event, s *admin.Snapshot) []recovery.Clock {
	last := len(events) - 1
	for last >= 0 && events[last].Kind != admin.KindSession {
		last--
	}
	if last < 0 || s == nil {
		return nil
	}
	left := events[last]
	c := recovery.Clock{Broker: left.Broker(), Times: recovery.Times{Late: true}}
	if b, isKnown := s.Broker(c.Broker); !isKnown || s.Removed(b) {
		return nil
	}
	c.Fault = admin.Event{
		At: firstSign(events, left), Kind: admin.KindFault, Subject: left.Subject, New: string(cluster.Mark), Note: "left the cluster",
	}
	c.Gone = max(left.At.Sub(c.Fault.At), 1)
	c.Detected = c.Gone
	lastISRChange := follow(&c, events)
	load := s.Loads()[c.Broker]
	c.ToSync = load.Replicas
	c.Synced = load.Replicas - load.Behind
	if c.Returned > 0 && load.Behind == 0 {
		c.InSync = max(c.Returned, lastISRChange)
		c.OverAt = c.Fault.At.Add(c.InSync)
	}
	return []recovery.Clock{c}
}

func firstSign(events []admin.Event, left admin.Event) time.Time {
	first := left.At
	for _, e := range slices.Backward(events) {
		if before := left.At.Sub(e.At); before <= 0 || before > firstSigns {
			continue
		}
		isOwn := e.Subject == left.Subject
		if isOwn && (e.Kind == admin.KindJoined || e.Note == admin.AnswersAgain) {
			break
		}
		isSilence := isOwn && e.Kind == admin.KindObserver
		isMove := changesLeader(e) && e.Old == left.Subject
		if (isSilence || isMove) && e.At.Before(first) {
			first = e.At
		}
	}
	return first
}

// follow sets the times of a clock from the events. It returns when the broker last entered an ISR.
func follow(c *recovery.Clock, events []admin.Event) (lastEntry time.Duration) {
	leaderless := map[string]bool{}
	for _, e := range events {
		since := max(e.At.Sub(c.Fault.At), 1)
		if e.At.Before(c.Fault.At) {
			continue
		}
		if changesLeader(e) && e.Old == c.Fault.Subject && c.Returned == 0 {
			leaderless[e.Subject] = true
			topic, _, _ := strings.Cut(e.Subject, "/")
			c.CountLostLeader(topic)
		}
		switch {
		case e.Kind == admin.KindLeader && leaderless[e.Subject]:
			delete(leaderless, e.Subject)
			c.LedAgain++
			c.Led = since
		case e.Kind == admin.KindJoined && e.Subject == c.Fault.Subject:
			c.Returned = since
		case e.Kind == admin.KindISR && entersISR(e, c.Broker):
			lastEntry = since
		}
	}
	if len(leaderless) > 0 {
		c.Led = 0
	}
	return lastEntry
}

func entersISR(e admin.Event, broker int32) bool {
	before, after := e.ISRs()
	return !slices.Contains(before, broker) && slices.Contains(after, broker)
}
