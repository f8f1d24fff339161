package recovery

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/internal/testkit/seed"
)

// playedFault kills a broker, or pauses one of its replicas.
type playedFault struct {
	broker    int32
	partition string // empty for a kill
}

func (f playedFault) event(at float64, kind admin.Kind) admin.Event {
	o := cluster.Order{Verb: cluster.Kill}
	if f.partition != "" {
		o = cluster.Order{Verb: cluster.PauseReplication, Extent: cluster.Extent{Partitions: []string{f.partition}}}
	}
	e := admin.Event{At: after(at), Kind: kind, Subject: admin.NodeName(f.broker), New: string(o.Verb)}
	e.Extent, e.Scope = f.partition, o.Scope()
	return e
}

// overlap is a stage with a model of Kafka, in which all partitions are busy.
type overlap struct {
	*stage
	lasting []playedFault
}

func (o *overlap) isDead(id int32) bool { return slices.Contains(o.lasting, playedFault{broker: id}) }

// toggle causes a fault, or undoes it. The cluster has not reacted yet.
func (o *overlap) toggle(at float64, f playedFault) {
	name := admin.NodeName(f.broker)
	i := slices.Index(o.lasting, f)
	n := &o.status.Nodes[2*(f.broker-1)]
	switch {
	case i < 0 && f.partition == "":
		o.fault(at, name, cluster.Kill)
	case i < 0:
		n.PausedFollowers = append(n.PausedFollowers, cluster.ReplicationPause{Partition: f.partition, Since: after(at)})
		o.onEvent(f.event(at, admin.KindFault))
	case f.partition == "":
		o.node(name, cluster.Serving, at)
	default:
		n.PausedFollowers = slices.DeleteFunc(n.PausedFollowers, func(p cluster.ReplicationPause) bool { return p.Covers(f.partition) })
		o.onEvent(f.event(at, admin.KindHealed))
	}

	if i < 0 {
		o.lasting = append(o.lasting, f)
		o.look(at+0.1, nothing)
	} else {
		o.lasting = slices.Delete(o.lasting, i, i+1)
	}
}

// react ends sessions, elects leaders and changes ISRs.
func (o *overlap) react(at float64) {
	o.look(at+0.1, func() {
		for i := range o.now.Brokers {
			o.now.Brokers[i].Registered = !o.isDead(int32(i + 1))
		}
		for id, p := range o.now.Topics[0].Partitions {
			candidates := slices.DeleteFunc(append([]int32{p.Leader}, p.ISR...), func(b int32) bool { return b < 0 || o.isDead(b) })
			if len(candidates) == 0 {
				o.partition(id, at, -1, p.ISR...)
				continue
			}
			isOut := func(b int32) bool {
				return b != candidates[0] && (o.isDead(b) || slices.Contains(o.lasting, playedFault{b, o.partitionName(id)}))
			}
			o.partition(id, at, candidates[0], slices.DeleteFunc(slices.Clone(p.Replicas), isOut)...)
		}
	})
	o.settleAfter(0)
	o.settleAfter(settleTime)
}

func (o *overlap) choose(random *rand.Rand) playedFault {
	if n := len(o.lasting); n == 3 || (n > 0 && random.IntN(4) == 0) {
		return o.lasting[random.IntN(n)]
	}
	f := playedFault{broker: 1 + random.Int32N(3)}
	if random.IntN(3) > 0 && !o.isDead(f.broker) {
		f.partition = o.partitionName(random.IntN(2))
	}
	return f
}

func TestEachIntervalHasOneOwnerAndAnUndoEndsOneFault(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	for range 200 {
		o := &overlap{stage: newStage()}
		var played []playedFault
		for at := 10.0; at <= 80; at += 10 {
			played = append(played, o.choose(random))
			o.toggle(at, played[len(played)-1])
			o.react(at + 3)
			o.react(at + 6)

			if err := errors.Join(o.checkClocks(), o.checkOwners(at)); err != nil {
				t.Fatalf("after %v: %v", played, err)
			}
		}
	}
}

func (o *overlap) checkClocks() error {
	undone := func(c *Clock) bool { return !c.Open() || c.Resumed+c.Returned > 0 }
	lasting := slices.DeleteFunc(slices.Clone(o.clocks), undone)
	isOf := func(c *Clock, f playedFault) bool { return c.Fault.HasSameTarget(f.event(0, admin.KindFault)) }
	if !slices.EqualFunc(lasting, o.lasting, isOf) {
		return fmt.Errorf("%d clocks last, want those of %v", len(lasting), o.lasting)
	}
	if len(o.lasting) == 0 && slices.ContainsFunc(o.clocks, (*Clock).Open) {
		return errors.New("a clock is open without a fault")
	}
	return nil
}

// checkOwners examines each partition before and after the cluster's reaction to a step.
func (o *overlap) checkOwners(step float64) (err error) {
	accounts := o.Story().Records
	for id := range int32(3) {
		at := admin.TopicPartition{Topic: "orders", Partition: id}
		err = errors.Join(err, o.checkOwner(accounts, at, step, step+1), o.checkOwner(accounts, at, step, step+5))
	}
	return err
}

func (o *overlap) checkOwner(accounts []Record, at admin.TopicPartition, step, moment float64) error {
	spansAt := func(h outage.History, moment float64) []outage.Span {
		return h.Of(at).Until(after(moment)).Open().Spans
	}
	before, spans := spansAt(o.outages.History, step-1), spansAt(o.outages.History, moment)
	owners := slices.DeleteFunc(slices.Clone(accounts), func(a Record) bool { return len(spansAt(a.Outages, moment)) == 0 })
	if len(owners) != len(spans) || len(spans) > 1 {
		return fmt.Errorf("%s has %d owners for %+v at %v s", at, len(owners), spans, moment)
	}
	if len(spans) == 0 {
		return nil
	}

	owner, lacksLeader := owners[0], spans[0].Condition.StopsReads()
	isNew := len(before) == 0 || (lacksLeader && !before[0].Condition.StopsReads())
	isBeyondPause := owner.PausesFollower() && (lacksLeader || owner.Fault.Extent != at.String())
	if isBeyondPause || (isNew && !owner.Fault.At.Equal(after(step))) {
		return fmt.Errorf("%s is %s at %v s, and belongs to %q", at, spans[0].Condition, moment, owner.What())
	}
	return nil
}

// compare lets orders/0 have records of which broker-2 has the first ten.
func (s *stage) compare(at float64, leaderEnd int64, behindSince time.Time) {
	s.look(at, func() {
		s.now.Comparisons = admin.ReplicaComparisons{{
			TopicPartition: admin.TopicPartition{Topic: "orders"}, At: after(at), Leader: 1, LeaderEnd: leaderEnd,
			Followers: []admin.FollowerEnd{{Broker: 2, End: 10, BehindSince: behindSince, WasInISR: true}},
		}}
	})
}

func (s *stage) expectAnswer(t *testing.T, node, want string) {
	t.Helper()
	if got := new(s.clock(t, node)).result(s.now.At).Answer.Main.Long(); got != want {
		t.Errorf("%s: got %q, want %q", node, got, want)
	}
}

func TestAnIdlePauseCostsNothingUntilTheNextWrite(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.toggle(0, playedFault{2, "orders/0"})
	o.look(1, func() { o.now.Topics[0].Partitions[0].End = 10 })
	o.compare(30, 10, time.Time{})
	o.expectAnswer(t, "broker-2", "nothing happens until the next write")

	o.compare(31, 11, after(31))
	o.react(33)
	o.expectAnswer(t, "broker-2", "writes stopped for at least 2.0 s on 1 of 3 partitions")
}

func TestTheAnswerOfAKillHasOneCountOfItsLoss(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.toggle(0, playedFault{2, "orders/0"})
	o.compare(5, 110, after(1))
	o.toggle(6, playedFault{broker: 1})
	elected := admin.Event{At: after(8), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-2"}
	o.recordUnreplicated(elected)
	o.onEvent(elected)
	o.onEvent(admin.Event(o.recorded[0]))
	o.react(8)
	o.expectNote(t, "broker-1", "failover truncated at least 100 records (lost if acks=1)")

	o.toggle(9, playedFault{broker: 3})
	o.event(10, admin.KindLost, "orders/0", "", "105 acknowledged records")
	o.expectAnswer(t, "broker-1", "at least 105 acknowledged records are lost")
	o.onEvent(admin.Event{At: after(11), Kind: admin.KindTruncated, Subject: "orders/0", New: "122 records", By: "broker-1"})
	o.expectAnswer(t, "broker-1", "122 records are lost")
	o.expectAnswer(t, "broker-2", "writes stopped for 6.0 s on 1 of 3 partitions")

	o.event(12, admin.KindTruncated, "orders/2", "", "records from offset 40 on")
	o.expectNote(t, "broker-3", "failover truncated records (lost if acks=1)")
}

func TestAStuckFollowerAndASilentBrokerGetClocks(t *testing.T) {
	s := newStage()
	var all Ledger
	s.compare(1, 50, after(0))
	s.look(2, func() { s.partition(0, 2, 1, 1, 3) })
	s.compare(3, 90, after(0))
	all.Observe(Evidence{Snapshot: s.last, Now: s.last.At})
	s.look(20, func() {
		s.now.Brokers[2].Error = "did not answer"
		s.now.Brokers[2].History = admin.BrokerHistory{AcceptsConnections: true, FailingSince: after(10)}
	})
	all.Observe(Evidence{Snapshot: s.last, Now: s.last.At})
	if len(all.clocks) != 2 || all.clocks[0].What() != "broker-2: stopped fetching" || all.clocks[1].What() != "broker-3: does not answer" {
		t.Fatalf("got %+v", all.clocks)
	}
	const want = "writes stopped for at least 2.0 s on 1 of 3 partitions"
	if got := recordsOf([]Clock{*all.clocks[0], *all.clocks[1]}, s.outages.History)[0].Result().Answer.Main.Long(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	for at := 30.0; at < 34; at++ {
		s.look(at, func() {
			s.now.Comparisons = nil
			s.now.Brokers[2] = admin.Broker{ID: 3, Registered: true, Epoch: 30, Answered: after(at)}
			s.partition(0, 30, 1, 1, 2, 3)
		})
		all.Observe(Evidence{Snapshot: s.last, Now: s.last.At})
	}
	if slices.ContainsFunc(all.clocks, (*Clock).Open) {
		t.Errorf("after the repair: %+v, %+v", all.clocks[0].Times, all.clocks[1].Times)
	}
}

func TestADeadConsumerHasNotRecovered(t *testing.T) {
	s := newStage()
	s.clocks = []*Clock{{
		Broker: -1, Fault: admin.Event{At: start, Subject: "consumer-1", New: "kill"}, Consumer: Consumer{Group: "billing"},
		Times: Times{Detected: 6 * time.Second, Returned: 6300 * time.Millisecond},
	}}
	s.settleAfter(0)
	s.settleAfter(settleTime)
	if _, _, got, _ := phrases.EventColumns(admin.Event(s.recorded[0])); got != "group rebalanced after 6.3 s" {
		t.Errorf("got %q", got)
	}
}

func TestAPauseIsNotIdleWhileItsLastRecordIsUnconfirmed(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.toggle(0, playedFault{2, "orders/0"})
	o.look(1, func() { o.now.Topics[0].Partitions[0].End = 9 })
	o.compare(2.5, 10, time.Time{})
	o.react(3.5)
	o.expectAnswer(t, "broker-2", "writes stopped for 3.5 s on 1 of 3 partitions")
}

// The leader raises its high watermark when it drops the follower. With KRaft, a snapshot can show that before the new ISR.
func TestAnOutageStaysIfItsEndIsSeenBeforeTheSmallerISR(t *testing.T) {
	for watermark, want := range map[int64]string{
		10: "writes stopped for at least 3.2 s on 1 of 3 partitions", // only one record has waited
		30: "writes stopped for 3.4 s on 1 of 3 partitions",
	} {
		o := &overlap{stage: newStage()}
		o.look(-0.1, func() { o.now.Topics[0].Partitions[0].PerSecond, o.now.Topics[0].Partitions[0].End = 10, 9 })
		o.toggle(0, playedFault{2, "orders/0"})
		o.compare(1.2, 10, time.Time{})
		o.compare(2.8, 10, time.Time{})
		o.look(3.2, func() { o.now.Topics[0].Partitions[0].End = watermark })
		o.react(3.4)
		o.expectAnswer(t, "broker-2", want)
	}
}

func TestAnOutdatedHighWatermarkLeavesNoOutageOfAnIdlePause(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.look(-0.1, func() { o.now.Topics[0].Partitions[0].End = 9 })
	o.toggle(0, playedFault{2, "orders/0"})
	o.compare(1.2, 10, time.Time{})
	o.look(1.6, func() { o.now.Topics[0].Partitions[0].End = 10 })
	o.expectAnswer(t, "broker-2", "no blocked write seen")

	o.compare(2.8, 10, time.Time{})
	o.expectAnswer(t, "broker-2", "nothing happens until the next write")
}

func TestAReplicaThatReturnsLateDoesNotCountALossAgain(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.toggle(0, playedFault{broker: 3})
	o.toggle(5, playedFault{broker: 1})
	o.event(7, admin.KindLeader, "orders/0", "broker-1", "broker-2")
	o.onEvent(admin.Event{At: after(10), Kind: admin.KindTruncated, Subject: "orders/0", New: "227 records", By: "broker-1"})
	follower, leader := o.clocks[0], o.clocks[1]
	leader.OverAt = after(11)

	o.onEvent(admin.Event{At: after(30), Kind: admin.KindTruncated, Subject: "orders/0", New: "123 records", By: "broker-3"})
	if loss := leader.Loss(); loss.Records != 227 || loss.IsAtLeast || !follower.Loss().IsZero() {
		t.Errorf("the leader has lost %+v, and the follower %+v", loss, follower.Loss())
	}
}

func TestAStuckFollowerStaysAFaultUnderANewLeader(t *testing.T) {
	s := newStage()
	var all Ledger
	s.look(2, func() { s.partition(0, 2, 1, 1, 3) })
	s.compare(3, 90, after(0))
	all.Observe(Evidence{Snapshot: s.last, Now: s.last.At})
	for at := 5.0; at < 10; at++ {
		s.look(at, func() {
			s.now.Comparisons = nil
			s.partition(0, 5, 3, 3)
		})
		all.Observe(Evidence{Snapshot: s.last, Now: s.last.At})
	}
	if !all.clocks[0].Open() {
		t.Errorf("recovered outside of the ISR: %+v", all.clocks[0].Times)
	}
}

func TestANewPauseClaimsNoOutageWithoutEvidence(t *testing.T) {
	const idle = "no blocked write seen"
	for _, rate := range []float64{0, 0.24, 50, -1} { // the rate falls for some seconds after the last write
		o := &overlap{stage: newStage()}
		o.look(-0.1, func() { o.now.Topics[0].Partitions[0].PerSecond, o.now.Topics[0].Partitions[0].End = rate, 10 })
		o.toggle(0, playedFault{2, "orders/0"})
		o.expectAnswer(t, "broker-2", idle)
		for _, at := range []float64{0.3, 1, 1.7} {
			o.compare(at, 10, time.Time{})
			o.expectAnswer(t, "broker-2", idle)
		}
		if spans := o.outages.Spans; len(spans) > 0 {
			t.Errorf("at a rate of %v: got the spans %+v, want none", rate, spans)
		}
	}
}

func TestTheOutageOfABusyPartitionBeginsWithThePause(t *testing.T) {
	for want, play := range map[string]func(*overlap){
		"writes stopped for 3.0 s on 1 of 3 partitions": func(o *overlap) {
			o.compare(0.7, 40, after(0.7))
			o.react(3)
		},
		"writes stopped for 500 ms on 1 of 3 partitions": func(o *overlap) { // resumed before the first comparison
			o.toggle(0.5, playedFault{2, "orders/0"})
			o.look(0.6, nothing)
		},
	} {
		o := &overlap{stage: newStage()}
		o.look(-0.1, func() { o.now.Topics[0].Partitions[0].PerSecond = 50 })
		o.toggle(0, playedFault{2, "orders/0"})
		play(o)
		o.expectAnswer(t, "broker-2", want)
	}
}

func TestTheWaitOfASlowWriterIsALowerLimit(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.look(-0.1, func() { o.now.Topics[0].Partitions[0].PerSecond, o.now.Topics[0].Partitions[0].End = 0.5, 10 })
	o.toggle(0, playedFault{2, "orders/0"})
	o.compare(1.5, 10, time.Time{})
	o.compare(2.5, 11, after(2.5)) // the write came at any time between these two readings
	o.react(6)
	o.expectAnswer(t, "broker-2", "writes stopped for at least 3.5 s on 1 of 3 partitions")
}

func TestAPauseIsIdleBeforeItsFirstSnapshot(t *testing.T) {
	s := newStage()
	s.onEvent(playedFault{2, "orders/0"}.event(0, admin.KindFault))
	s.expectAnswer(t, "broker-2", "no blocked write seen")
}

func TestTheOutageOfAnIdlePauseBeginsWithTheFirstWrite(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.look(-0.1, func() { o.now.Topics[0].Partitions[0].End = 10 })
	o.toggle(0, playedFault{2, "orders/0"})
	o.compare(1.2, 10, time.Time{})
	o.compare(1.9, 10, time.Time{})
	o.compare(2.6, 11, after(2.6))
	o.compare(4.6, 11, after(2.6))
	o.react(6.8)
	o.expectAnswer(t, "broker-2", "writes stopped for at least 4.2 s on 1 of 3 partitions")
}

func TestTheFaultOfAStuckFollowerBeginsWithTheStandstill(t *testing.T) {
	s := newStage()
	s.status.Attached = new(cluster.Attached)
	s.look(4, func() { s.partition(0, 3.5, 1, 1, 3) })
	s.compare(5, 90, after(1))
	s.now.Comparisons[0].Standstill = admin.Standstill{From: after(0), To: after(3)}
	var all Ledger
	all.Observe(Evidence{Snapshot: s.last, Now: s.last.At})
	if got := all.clocks[0].Fault.At; !got.Equal(after(0)) {
		t.Errorf("the console dates it at %v", got.Sub(start))
	}

	s.onEvent(admin.Event(s.recorded[0]))
	if c := s.clocks[0]; !c.Fault.At.Equal(after(1)) || c.Unseen {
		t.Errorf("the supervisor dates it at %v, with %+v", c.Fault.At.Sub(start), c.Times)
	}
}

func TestAWaitEndsWithItsPauseAndNotWithTheNextReading(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.look(-0.1, func() { o.now.Topics[0].Partitions[0].PerSecond = 50 })
	o.toggle(0, playedFault{2, "orders/0"})
	o.compare(0.7, 40, after(0.7))
	o.toggle(2, playedFault{2, "orders/0"})
	o.look(2.9, func() { o.now.Comparisons = nil })
	o.expectAnswer(t, "broker-2", "writes stopped for 2.0 s on 1 of 3 partitions")
}

func TestTheAnswerToAPauseCoversAnElection(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.look(-0.1, func() { o.now.Topics[0].Partitions[0].PerSecond = 50 })
	o.toggle(0, playedFault{2, "orders/0"})
	o.compare(0.7, 40, after(0.7))
	o.look(2.1, func() { o.partition(0, 2, 3, 1, 2, 3) })
	o.look(2.6, nothing)
	o.react(6)

	o.expectAnswer(t, "broker-2", "writes stopped for 6.0 s on 1 of 3 partitions")
}
