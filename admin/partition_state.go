package admin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/internal/human"
)

// PartitionState is the condition of a partition with its reason.
type PartitionState struct {
	Condition Condition
	Since     time.Time // zero if it works, or if the beginning is unknown
	IsPassing bool      // it is a step of an ordinary failover
	IsOfCut   bool      // it is unknown because of a cut, so the next reading will not settle it
	// IsOfPause reports that it is unknown because no reading has shown yet whether a write waits for a paused follower.
	IsOfPause bool
	// IfDead is the true condition of an unknown state, in case the silent broker that it names has died.
	IfDead Condition

	reason string // with TheBroker for the name of broker
	broker int32
}

// TheBroker stands for the name of a broker in a [PartitionState.Reason].
const TheBroker = "BROKER"

// Reason returns the parts of [PartitionState.Why], so that the states that a rack causes can be joined.
func (s PartitionState) Reason() (text string, broker int32) { return s.reason, s.broker }

// Why returns a clause that does not name the partition, or "" if it works.
func (s PartitionState) Why() string {
	return strings.Replace(s.reason, TheBroker, NodeName(s.broker), 1)
}

// Node returns the name of the broker that the reason names, or "".
func (s PartitionState) Node() string {
	if !strings.Contains(s.reason, TheBroker) {
		return ""
	}
	return NodeName(s.broker)
}

func causedBy(b *Broker, c Condition, reason string) PartitionState {
	state := PartitionState{Condition: c, Since: b.missingSince, reason: reason, broker: b.ID}
	if state.Since.IsZero() && !b.Registered {
		state.Since = b.GoneAt
	}
	return state
}

func unknownState(why string) PartitionState {
	return PartitionState{Condition: ConditionUnknown, reason: why}
}

// States judges the partitions of a snapshot from the metadata, the answers of their replicas and the faults in [Snapshot.Without].
type States struct {
	in       *Snapshot
	failover FailoverState
}

// States returns the judge for many partitions.
func (s *Snapshot) States() States { return States{s, s.Failover().State} }

// StateOf returns the state of one partition.
func (s *Snapshot) StateOf(t *Topic, p *Partition) PartitionState { return s.States().Of(t, p) }

// Of returns the state of a partition of t.
func (j States) Of(t *Topic, p *Partition) PartitionState {
	switch {
	case j.in.Problem != "":
		return unknownState("no broker answers")
	case p.IsUnread():
		return PartitionState{Condition: ConditionUnknown, IsPassing: true, reason: "no leader has been reported yet"}
	case p.Offline():
		return j.withoutLeader(t, p)
	}
	if needed := t.Needs(p); len(p.ReportedISR()) < needed { // until a stopped follower has left the ISR, writes wait and are not refused
		return j.belowMinISR(p, needed)
	}
	if state, isDecided := j.ofLeader(p); isDecided {
		return state
	}
	if p.Opaque() {
		return unknownState("the brokers do not report the replicas")
	}
	if state, isDecided := j.ofFollowers(p); isDecided {
		return state
	}
	if state, isDecided := j.ofPausedFollowers(t, p); isDecided {
		return state
	}
	if p.IsStalled {
		return j.stalled(t, p)
	}
	if p.UnderReplicated() {
		if i := slices.IndexFunc(p.ISR, j.missesChanges); i >= 0 {
			return j.withOlderISR(p.ISR[i])
		}
	}
	if t.MinISR == 0 && (p.UnderReplicated() || t.Strict) {
		return unknownState("min.insync.replicas is unknown")
	}
	return PartitionState{Condition: Works}
}

// AfterShrink is [States.Of] for the time after the stopped followers have left the ISR, if that leaves too few replicas.
func (j States) AfterShrink(t *Topic, p *Partition) PartitionState {
	state := j.Of(t, p)
	if needed := t.Needs(p); state.Condition == AwaitsFollower && j.hasQuorum() && len(p.ISR) < needed {
		return j.belowMinISR(p, needed)
	}
	return state
}

func (j States) broker(id int32) *Broker {
	if b, isKnown := j.in.Broker(id); isKnown {
		return b
	}
	return &Broker{ID: id}
}

func (j States) hasQuorum() bool { return j.failover != FailoverLost }

// missesChanges reports whether a cut may keep the controller's decisions from a broker.
func (j States) missesChanges(id int32) bool {
	b := j.broker(id)
	controller, isBroker := j.in.Broker(j.in.Controller)
	return isBroker && b.IsCutFrom(controller) || b.isCutFromVoter && j.in.Mode == ModeKRaft
}

func (j States) withOlderISR(id int32) PartitionState {
	state := causedBy(j.broker(id), ConditionUnknown, TheBroker+" is cut off from the controller, and may use an older ISR")
	state.IsOfCut = true
	return state
}

// changedAt returns when a partition last lost or gained a replica in sync, also if the cluster has not noticed that yet.
func (j States) changedAt(p *Partition) time.Time {
	if len(p.lingering) > 0 {
		return j.broker(p.lingering[0]).missingSince
	}
	return p.ChangedAt
}

func (j States) belowMinISR(p *Partition, needed int) PartitionState {
	mayStillFetch := func(id int32) bool { return j.broker(id).IsCutOff() }
	if j.missesChanges(p.Leader) && slices.ContainsFunc(p.Out(), mayStillFetch) {
		return j.withOlderISR(p.Leader)
	}
	reason := fmt.Sprintf("%s in sync, min ISR %d", human.Plural(len(p.ISR), "replica"), needed)
	return PartitionState{Condition: TooFewInSync, Since: j.changedAt(p), reason: reason}
}

func (j States) withoutLeader(t *Topic, p *Partition) PartitionState {
	u := j.in.SuccessionOf(t, p)
	if len(u.Awaited) > 0 {
		return j.awaiting(u, p)
	}
	if len(u.Emptied) > 0 && u.NeedsUnclean && !j.in.Serves(u.Emptied[0]) {
		return causedBy(j.broker(u.Emptied[0]), Leaderless, "Kafka waits for "+TheBroker+", which has lost its records")
	}
	if u.IsStranded {
		return PartitionState{Condition: Leaderless, Since: j.changedAt(p), reason: "Kafka does not know which replica has all records"}
	}
	if len(p.ISR) == 0 && p.Eligible == nil { // KRaft empties the ISR (KIP-966), and the last leader takes a further request
		isCutOff := func(id int32) bool { return j.broker(id).IsCutOff() }
		if i := slices.IndexFunc(p.Replicas, isCutOff); i >= 0 {
			return j.staleLeader(j.broker(p.Replicas[i]))
		}
	}
	hasFailed := func(id int32) bool { return j.broker(id).expected }
	hasDamagedReplica := slices.ContainsFunc(p.OfflineReplicas, j.in.Serves)
	return j.beforeElection(p, slices.ContainsFunc(p.Replicas, hasFailed) && !hasDamagedReplica)
}

// awaiting returns the state of a partition that needs certain brokers. Its cause is the last leader, as long as that one is away.
func (j States) awaiting(u Succession, p *Partition) PartitionState {
	b := j.broker(u.Awaited[0])
	if last := u.election.LastLeader; last >= 0 && !j.in.Serves(last) && !slices.Contains(u.Emptied, last) {
		b = j.broker(last)
	}
	others := Without(u.Awaited, []int32{b.ID})

	switch {
	case b.IsCutOff():
		return j.staleLeader(b)
	case len(p.Replicas) == 1:
		return causedBy(b, Leaderless, "the only replica is on "+TheBroker)
	case len(u.Emptied) > 0:
		return causedBy(b, Leaderless, TheBroker+" has its records, but Kafka would elect "+NodeName(u.Emptied[0])+", which has lost them")
	case len(others) == len(u.Awaited):
		return causedBy(b, Leaderless, "its last leader, "+TheBroker+", is down, and Kafka waits for "+NodeNames(others))
	case len(others) > 0:
		return causedBy(b, Leaderless, "Kafka waits for "+NodeNames(others)+" and "+TheBroker)
	case len(u.Complete) > 1 || u.election.HasELR && !b.ending.IsClean(): // a replica that has crashed may have them, too
		return causedBy(b, Leaderless, "Kafka waits for "+TheBroker)
	}
	return causedBy(b, Leaderless, "only "+TheBroker+" has all records")
}

// beforeElection returns the state of a partition that needs a leader. isPending is false if the controller has already failed to find one.
func (j States) beforeElection(p *Partition, isPending bool) PartitionState {
	state := PartitionState{Condition: Leaderless, Since: j.changedAt(p), reason: "the controller has elected no leader"}
	mayLead := func(id int32) bool { // a late answer to kdrill does not keep a broker from being elected
		b := j.broker(id)
		return b.Serves() || b.Registered && !b.expected
	}
	switch {
	case !slices.ContainsFunc(p.ISR, mayLead):
		state.reason = "no replica in sync is left"
	case !j.hasQuorum():
		state.reason = "no election is possible without " + j.in.MetadataStore()
	case isPending:
		state.Condition = AwaitsElection
		state.IsPassing = true
		state.reason = "a replica in sync will take over"
		if j.failover != FailoverWorks {
			state.reason = "a replica in sync can take over only if " + j.in.MetadataStore() + " works"
		}
	}
	return state
}

func (j States) staleLeader(b *Broker) PartitionState {
	return causedBy(b, StaleLeader, TheBroker+" is cut off from "+j.in.MetadataStore()+", but clients may reach it")
}

func (j States) ofLeader(p *Partition) (state PartitionState, isDecided bool) {
	leader, isKnown := j.in.Broker(p.Leader)
	switch {
	case !isKnown:
		state = unknownState("the leader is not in the metadata")
	case leader.IsCutOff():
		state = j.staleLeader(leader)
	case !leader.Registered:
		state = j.beforeElection(p, true)
		state.Since = leader.GoneAt
	case leader.isStarting:
		state = causedBy(leader, Leaderless, TheBroker+" was elected, but is still starting")
	case leader.Error != "":
		state = causedBy(leader, ConditionUnknown, "the leader, "+TheBroker+", does not answer kdrill")
		state.IfDead = AwaitsElection
	case leader.isFull:
		state = causedBy(leader, ConditionUnknown, "the disk of "+TheBroker+" is full")
	case p.IsDisowned():
		state = causedBy(leader, UnawareLeader, TheBroker+" was elected, but has not heard of it")
		canHear := !leader.isApart && !j.in.IsCutFromController(leader.ID)
		state.IsPassing = canHear && j.hasQuorum()      // every new leader needs a moment
		if state.IsPassing && !j.in.Observed.IsZero() { // the broker may be ahead of the observer's metadata
			state.Condition = ConditionUnknown
		}
	default:
		return state, false
	}
	return state, true
}

// ofFollowers looks for a member of the ISR that cannot fetch. The high watermark waits for each of them.
func (j States) ofFollowers(p *Partition) (state PartitionState, isDecided bool) {
	const inISR = ", but is still in the ISR"
	if len(p.lingering) > 0 {
		follower := j.broker(p.lingering[0])
		state = causedBy(follower, AwaitsFollower, TheBroker+" does not run"+inISR)
		if follower.Error == isPaused {
			state.reason = TheBroker + " " + isPaused + inISR
		}
		state.IsPassing = j.hasQuorum()
		return state, true
	}
	leader := j.broker(p.Leader)
	for _, id := range p.ISR {
		follower, isKnown := j.in.Broker(id)
		switch {
		case id == p.Leader, !isKnown:
		case follower.IsCutFrom(leader):
			return causedBy(follower, AwaitsFollower, TheBroker+" cannot reach the leader"+inISR), true
		case !follower.Serves() && p.IsStalled: // it is not only kdrill that gets no answer
			state = causedBy(follower, AwaitsFollower, TheBroker+" does not answer"+inISR)
			state.IsPassing = j.hasQuorum()
			return state, true
		case !follower.Serves(), follower.isFull:
			isPassing := j.hasJustRejoined(follower) && (!isDecided || state.IsPassing)
			state = causedBy(follower, ConditionUnknown, "the follower, "+TheBroker+", may not fetch")
			state.IsPassing = isPassing
			state.IfDead = AwaitsFollower
			isDecided = true
		}
	}
	return state, isDecided
}

// ofPausedFollowers looks for the member of the ISR whose replication was paused first.
func (j States) ofPausedFollowers(t *Topic, p *Partition) (state PartitionState, isDecided bool) {
	for _, id := range p.ISR {
		follower, isKnown := j.in.Broker(id)
		if !isKnown || id == p.Leader {
			continue
		}

		at := TopicPartition{t.Name, p.ID}
		since, isPaused := follower.PausedSince(at)
		if !isPaused || j.in.IsIdlePause(at, id) {
			continue
		}

		own := causedBy(follower, AwaitsFollower, notFetching)
		own.Since, own.IsPassing = since, j.hasQuorum()
		if j.in.IsNewPause(at, id) {
			own.Condition, own.IsOfPause = ConditionUnknown, true
		}
		isFirst := since.Before(state.Since) && !own.IsOfPause
		if !isDecided || state.IsOfPause || isFirst {
			state, isDecided = own, true
		}
	}
	return state, isDecided
}

const notFetching = TheBroker + " does not fetch, but is still in the ISR"

const unconfirmed = "a follower in the ISR has not confirmed the last records"

// stalled names the follower that holds the high watermark back, or the leader if the followers' logs are unknown. A follower confirms
// records with its next fetch. So one that stops right after a fetch has all records, and looks like the others.
func (j States) stalled(t *Topic, p *Partition) PartitionState {
	c := j.in.Comparisons.Of(TopicPartition{t.Name, p.ID}, p.Leader)
	for _, f := range c.Followers {
		if c.StuckFor(f.Broker) > 0 && slices.Contains(p.ISR, f.Broker) {
			return PartitionState{Condition: AwaitsFollower, Since: c.WaitFor(f.Broker).From, reason: notFetching, broker: f.Broker}
		}
	}

	followers := Without(p.ISR, []int32{p.Leader})
	mayLackRecords := func(id int32) bool {
		f, isKnown := c.Follower(id)
		return !isKnown || f.End <= p.End
	}
	state := PartitionState{Condition: AwaitsFollower, reason: unconfirmed}
	switch {
	case t.MinISR == 0 && p.UnderReplicated(): // below min ISR, it stands still although all followers fetch
		return unknownState("the high watermark stands still, and min.insync.replicas is unknown")
	case len(followers) == 0, slices.ContainsFunc(followers, mayLackRecords):
		return causedBy(j.broker(p.Leader), AwaitsFollower, TheBroker+" has new records, but the high watermark stands still")
	case len(followers) == 1:
		state = causedBy(j.broker(followers[0]), AwaitsFollower, TheBroker+" has not confirmed the last records")
	}
	if state.Since.IsZero() {
		state.Since = c.Standstill.From
	}
	return state
}

// Causes returns the brokers whose failure has put a partition into its state, as far as the snapshot shows them.
func (j States) Causes(t *Topic, p *Partition, state PartitionState) (brokers []int32) {
	switch {
	case p.hasFailedLeader:
		return p.lingering[:1]
	case state.Condition == TooFewInSync:
		return p.Out()
	case state.reason == unconfirmed:
		return Without(p.ISR, []int32{p.Leader})
	case state.Condition == AwaitsFollower:
		fetches := func(id int32) bool {
			return id == p.Leader || (!j.in.LacksRecords(t.Name, p, id) && !j.broker(id).IsCutFrom(j.broker(p.Leader)))
		}
		brokers = append(slices.DeleteFunc(slices.Clone(p.ISR), fetches), p.lingering...)
	}
	if len(brokers) == 0 && state.Node() != "" {
		return []int32{state.broker}
	}
	return brokers
}

// hasJustRejoined reports whether a member of an ISR has returned a moment ago. It had to fetch to get there, even if it is slow to answer.
func (j States) hasJustRejoined(b *Broker) bool {
	const moment = 2 * time.Second
	return b.Registered && !b.isFull && !b.GoneAt.IsZero() && j.in.At.Sub(b.RegisteredAt) < moment
}

// LastLeader returns the leader, or the failed one that the cluster has not replaced yet.
func (p *Partition) LastLeader() int32 {
	if p.hasFailedLeader {
		return p.lingering[0]
	}
	return p.Leader
}

// ReportedISR returns the ISR with the stopped replicas that the cluster has not removed yet.
func (p *Partition) ReportedISR() []int32 {
	if len(p.lingering) == 0 {
		return p.ISR
	}
	isOut := func(id int32) bool { return !slices.Contains(p.ISR, id) && !slices.Contains(p.lingering, id) }
	return slices.DeleteFunc(slices.Clone(p.Replicas), isOut)
}

// StoppedInISR returns the stopped replicas that the cluster still lists in the ISR, and that [Snapshot.Without] has removed from it.
func (p *Partition) StoppedInISR() []int32 { return Without(p.lingering, p.ISR) }

// IsDisowned reports whether the leader has answered that it does not lead in the current epoch.
func (p *Partition) IsDisowned() bool { return p.DisownedUntil > 0 && p.LeaderEpoch < p.DisownedUntil }

// Serves reports whether the broker is a member of the cluster, and has not failed to answer.
func (b *Broker) Serves() bool { return b.Registered && b.Error == "" }

// IsStopped reports whether a broker has left, and kdrill knows that its process has ended or is paused.
func (b *Broker) IsStopped() bool { return !b.Registered && b.expected && !b.isApart && !b.isFull }

// IsHalted reports whether kdrill has paused the process of a broker.
func (b *Broker) IsHalted() bool { return b.Error == isPaused }

// IsCutOff reports whether a broker runs although the cluster has given it up. A broker that starts or stops does so for a moment.
func (b *Broker) IsCutOff() bool {
	const moment = 3 * time.Second
	if b.Registered {
		return false
	}
	keepsAnswering := b.Answers() && b.Answered.Sub(b.GoneAt) > moment && b.Answered.Sub(b.History.AnswersSince) > moment
	return b.Error == CutOff || keepsAnswering && !b.expected
}

// IsCutFromController reports whether kdrill has cut the link between a broker and the one that is the controller.
func (s *Snapshot) IsCutFromController(id int32) bool {
	b, isKnown := s.Broker(id)
	controller, isBroker := s.Broker(s.Controller)
	return s.Mode == ModeZooKeeper && isKnown && isBroker && b.IsCutFrom(controller)
}

// IsCutFrom reports whether kdrill has cut the link between two brokers.
func (b *Broker) IsCutFrom(other *Broker) bool {
	return slices.Contains(b.cutFrom, other.ID) || slices.Contains(other.cutFrom, b.ID)
}
