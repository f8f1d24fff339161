package replica

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// leadership is a leader's knowledge of one partition beyond its log. Its methods make the decisions, without using a
// clock, lock or disk.
type leadership struct {
	self       int32
	epoch      int32
	epochStart int64 // end of this leader's log when it became leader
	replicas   []int32
	isr        []int32   // last confirmed by the controller
	proposed   []int32   // proposed to the controller but not answered; nil if there is no proposal
	stalled    int       // number of isr checks to skip before the next proposal, after the controller has refused one as outdated
	refusals   int       // number of such refusals
	minISR     int       // min.insync.replicas
	confirmed  time.Time // when the controller last changed the isr without a new leader epoch
	followers  map[int32]follower
}

// follower is the leader's view of another replica.
type follower struct {
	end         int64 // end of its log according to its last fetch; -1 before the first
	start       int64
	brokerEpoch int64     // -1 unknown
	caughtUp    time.Time // last time at which it had all records of the leader
	fetched     time.Time // time of its last fetch, and the end of the leader's log at that time
	leaderEnd   int64
	rests       *feed // set while it has all records: the feed then has the time of its last fetch
}

// unknownFollower returns a follower that has not fetched in this leader epoch. A member of the isr gets the whole lag
// time to do so.
func unknownFollower(inSync bool, now time.Time) follower {
	f := follower{end: -1, start: -1, brokerEpoch: -1, leaderEnd: -1}
	if inSync {
		f.caughtUp = now
	}
	return f
}

// stays returns the follower's state when its leader begins another epoch with its log ending at leaderEnd.
func (f follower) stays(inSync bool, leaderEnd int64, now time.Time) follower {
	f.leaderEnd, f.fetched, f.caughtUp, f.rests = leaderEnd, time.Time{}, time.Time{}, nil
	if inSync {
		f.fetched, f.caughtUp = now, now
	}
	return f
}

// fetches returns the follower's state after a fetch from offset. If a follower now has everything that the log had at
// its previous fetch, it was caught up at that time, even if the log always grows.
func (f follower) fetches(offset, start, brokerEpoch, leaderEnd int64, now time.Time) follower {
	switch {
	case offset >= leaderEnd:
		f.caughtUp = later(f.caughtUp, now)
	case f.leaderEnd >= 0 && offset >= f.leaderEnd:
		f.caughtUp = later(f.caughtUp, f.fetched)
	}
	f.end, f.start, f.brokerEpoch, f.rests = offset, start, brokerEpoch, nil
	f.fetched, f.leaderEnd = now, max(f.leaderEnd, leaderEnd)
	return f
}

func (f follower) isCaughtUp(leaderEnd int64, now time.Time, lag time.Duration) bool {
	return f.end == leaderEnd || now.Sub(f.caughtUp) <= lag
}

// maximal returns every replica that the controller may consider in sync: the isr and the proposed one.
func (l *leadership) maximal() []int32 {
	if l.proposed == nil {
		return l.isr
	}
	all := slices.Clone(l.isr)
	for _, id := range l.proposed {
		if !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	return all
}

// effectiveMinISR returns min.insync.replicas, limited to the number of replicas.
func (l *leadership) effectiveMinISR() int { return min(l.minISR, len(l.followers)+1) }

// underMinISR reports whether too few replicas are in sync. acks=all is then refused, and the high watermark does not
// advance.
func (l *leadership) underMinISR() bool { return len(l.isr) < l.effectiveMinISR() }

// highWatermark returns the lowest log end of the maximal isr and of followers about to join it. It never decreases.
func (l *leadership) highWatermark(current, end int64, now time.Time, lag time.Duration, alive func(int32) bool) int64 {
	if l.underMinISR() {
		return current
	}
	mark := end
	for id, r := range l.followers {
		if r.end >= mark {
			continue
		}
		if slices.Contains(l.isr, id) || slices.Contains(l.proposed, id) || r.isCaughtUp(end, now, lag) && alive(id) {
			mark = r.end
		}
	}
	return max(current, mark)
}

// lagging returns the members of the isr that have not been caught up for longer than lag.
func (l *leadership) lagging(end int64, now time.Time, lag time.Duration) []int32 {
	var out []int32
	for _, id := range l.isr {
		if id == l.self {
			continue
		}
		if r, ok := l.followers[id]; !ok || !r.isCaughtUp(end, now, lag) {
			out = append(out, id)
		}
	}
	return out
}

// mayJoin reports whether a follower may join the isr: it must be live and have all committed records, including those
// committed before this leader epoch.
func (l *leadership) mayJoin(id int32, highWatermark int64, alive func(int32) bool) bool {
	r, ok := l.followers[id]
	return ok && !slices.Contains(l.isr, id) && r.end >= highWatermark && r.end >= l.epochStart && alive(id)
}

// nearest returns the follower from which a consumer in a rack should read, or -1 if it should stay with the leader.
// The follower must be in sync, in the same rack, and have the offset. Of several, the most advanced one is selected,
// as by Kafka's RackAwareReplicaSelector. rack returns the rack of a live broker, or "" if unknown.
func (l *leadership) nearest(rackOfReader string, offset int64, rack func(int32) string) int32 {
	if rack(l.self) == rackOfReader {
		return -1
	}
	best := int32(-1)
	for _, id := range l.isr {
		r, ok := l.followers[id]
		if !ok || rack(id) != rackOfReader || r.end < offset || r.start > offset {
			continue
		}
		if best < 0 || ahead(id, r, best, l.followers[best]) {
			best = id
		}
	}
	return best
}

// ahead reports whether one follower has more records than another, was caught up later, or else has the larger id.
func ahead(id int32, r follower, otherID int32, other follower) bool {
	if r.end != other.end {
		return r.end > other.end
	}
	if !r.caughtUp.Equal(other.caughtUp) {
		return r.caughtUp.After(other.caughtUp)
	}
	return id > otherID
}

// lowWatermark returns the lowest log start of this log and those of the live followers.
func (l *leadership) lowWatermark(start int64, alive func(int32) bool) int64 {
	for id, r := range l.followers {
		if alive(id) {
			start = min(start, r.start)
		}
	}
	return start
}

// verdict is the action after the answer to a proposal.
type verdict int

const (
	adopt  verdict = iota // use the controller's isr
	retry                 // repeat the proposal later
	revert                // keep the previous isr
	await                 // wait for the controller's LeaderAndIsr, because it has a newer state
)

// judgeAlter returns the action for the controller's answer about one partition, based on its error or else on its
// epochs.
func judgeAlter(code int16, answer *kmsg.AlterPartitionResponseTopicPartition, leaderEpoch, partitionEpoch int32) verdict {
	switch code {
	case 0:
		if answer.LeaderEpoch != leaderEpoch || answer.PartitionEpoch < partitionEpoch {
			return await
		}
		return adopt
	case kerr.OperationNotAttempted.Code, kerr.IneligibleReplica.Code:
		return revert
	case kerr.UnknownTopicOrPartition.Code, kerr.UnknownTopicID.Code, kerr.FencedLeaderEpoch.Code,
		kerr.InvalidUpdateVersion.Code, kerr.InvalidRequest.Code, kerr.NewLeaderElected.Code:
		return await
	}
	return retry
}

// judgeState checks whether a partition's new state from the controller is newer than the known one. It returns the
// error for the controller; a refused state changes nothing.
func judgeState(self, knownEpoch int32, knownID, topicID [16]byte, s *kmsg.LeaderAndISRRequestTopicPartition) *kerr.Error {
	var none [16]byte
	switch {
	case knownID != none && topicID != none && knownID != topicID:
		return kerr.InconsistentTopicID
	case s.LeaderEpoch <= knownEpoch:
		return kerr.StaleControllerEpoch
	case !slices.Contains(s.Replicas, self):
		return kerr.UnknownTopicOrPartition
	}
	return nil
}

// The special leader epochs in StopReplica.
const (
	noEpoch           = -1 // before v3
	epochDuringDelete = -2 // the topic is being deleted
)

// mayStop reports whether a StopReplica with this leader epoch applies. It does not if it is outdated.
func mayStop(requested, known int32) bool {
	return requested == noEpoch || requested == epochDuringDelete || requested >= known
}

// judgeEpoch compares a client's leader epoch with the current one; -1 means that the client has none.
func judgeEpoch(requested, current int32) *kerr.Error {
	switch {
	case requested < 0 || requested == current:
		return nil
	case requested < current:
		return kerr.FencedLeaderEpoch
	}
	return kerr.UnknownLeaderEpoch
}

// truncation returns the offset at which a follower truncates its log, after the leader has reported that epoch ends at
// end. found is the follower's own largest epoch up to that one, and ends at foundEnd; it is -1 if there is none.
func truncation(epoch int32, end int64, found int32, foundEnd, logEnd int64) int64 {
	switch {
	case found < 0:
		return min(end, logEnd)
	case found != epoch: // the leader has an epoch that is missing here: truncate to the end of the previous one, and ask again
		return min(foundEnd, logEnd)
	}
	return min(foundEnd, end, logEnd)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
