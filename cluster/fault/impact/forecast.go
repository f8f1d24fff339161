package impact

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/internal/human"
)

// whyLonger explains an outage that its timeout does not. It returns the change of the leader that has restarted the timeout, and a
// sentence on a rest that has no known reason. Either may be empty.
func whyLonger(i *Impact) (restart, rest string) {
	o, timeout := &i.Outage.Worst.Longest, i.Timeout()
	if i.Outage.IsZero() || timeout.Value == 0 || !IsOfCluster(i.Fault.Main()) {
		return "", ""
	}

	since, sentence := o.From, restUnexplained
	if change := i.LeaderChanges().Last(); change != nil {
		after := human.Seconds(change.Begin().Sub(o.From.Moment()))
		since, sentence = change.From, restAfterChange
		restart = fmt.Sprintf(leaderChanged, change.Nodes[0], o.Partition, after)
	}

	// These have sentences of their own.
	awaitedMore := o.Reason != "" && o.Reason != failure.AwaitsFollower
	hasElected := slices.ContainsFunc(i.whole.Spans.In(failure.Electing), func(s failure.Span) bool { return o.Overlaps(&s) })
	if awaitedMore || hasElected || i.isShared(o) {
		return restart, ""
	}

	// A controller looks for expired sessions in steps of up to an eighth of the timeout, and the brokers need a moment to follow it.
	slack := timeout.Value/8 + time.Second
	if since.Until(o.To).Min > timeout.longestWait()+slack {
		rest = fmt.Sprintf(sentence, timeout.Name, human.ExactSeconds(timeout.longestWait()))
	}
	return restart, rest
}

// longestWait returns the upper end of the forecast. A leader looks for lagging followers twice in each replica.lag.time.max.ms.
func (t Timeout) longestWait() time.Duration {
	if t.isReplicaLag {
		return t.Value * 3 / 2
	}
	return t.Value
}

// LeaderChanges returns the elections that have restarted the replica lag timeout during the longest outage. A new leader counts each
// follower in the ISR as caught up at its election (Replica.resetReplicaState in Kafka).
func (i *Impact) LeaderChanges() failure.Spans {
	if !i.Timeout().isReplicaLag {
		return nil
	}

	o := &i.Outage.Worst.Longest
	return i.whole.Spans.In(failure.NewLeader).Where(func(s *failure.Span) bool {
		hasLastedSince := o.To.Moment().Sub(s.Begin()) > failure.BetweenReadings
		return hasLastedSince && o.Overlaps(s) && len(s.Nodes) > 0 && slices.Contains(s.Partitions, o.Partition)
	})
}
