package check

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/internal/human"
	"kdrill/node/proxy"
)

// tap implements [proxy.Tap]. It records the program's traffic, and springs the traps of the current case.
type tap struct {
	ctx     context.Context
	state   *state
	cluster *testCluster
	codec   *codec
	// likelyTopics are created for a program that asks for all topics, and so never names those that it misses.
	likelyTopics []string
}

// senderOf returns the process of a request, nil if it has ended.
func (s *state) senderOf(r *proxy.Request) *process {
	for _, in := range s.instances {
		if in.name == r.Application && in.process.runs() {
			return in.process
		}
	}
	return nil
}

// Request implements [proxy.Tap].
func (t *tap) Request(r *proxy.Request) proxy.Decision {
	t.cluster.createTopics(t.ctx, t.topicsNeededBy(r.Body)...)
	serials := t.serialsForRetryTrap(r)
	s := t.state
	s.Lock()
	p := s.senderOf(r)
	if p == nil || !s.admitProducer(p, r) {
		s.Unlock()
		return proxy.Decision{Drop: true}
	}
	s.observeRequest(p, r)
	if s.traps.refusal.follows(r) || s.trapRetry(p, r, serials) {
		defer s.Unlock()
		return proxy.Decision{Error: s.traps.refusal.err, Topic: s.traps.refusal.topic}
	}
	gate, isTarget := s.trapWrite(r)
	if gate == nil {
		gate = s.trapCommit(p, r)
	}
	traps := s.traps
	overtakeUntil := traps.overtakeUntil
	s.Unlock()

	if gate != nil {
		select {
		case <-gate:
		case <-t.ctx.Done():
		}
		return proxy.Decision{Drop: !p.runs()}
	}
	if isTarget && time.Now().Before(overtakeUntil) && t.letOvertake(traps, r, overtakeUntil) {
		return proxy.Decision{Error: kerr.NotEnoughReplicas.Message}
	}
	return proxy.Decision{}
}

func (t *tap) topicsNeededBy(request kmsg.Request) (names []string) {
	switch r := request.(type) {
	case *kmsg.MetadataRequest:
		if listsAllTopics(r) {
			return t.likelyTopics
		}
		for _, topic := range r.Topics {
			if topic.Topic != nil {
				names = append(names, *topic.Topic)
			}
		}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		names = slices.Clone(r.SubscribedTopicNames)
	}
	return slices.DeleteFunc(names, isInternal)
}

func listsAllTopics(r *kmsg.MetadataRequest) bool {
	return r.Topics == nil || r.Version == 0 && len(r.Topics) == 0
}

// admitProducer records who owns a transactional id, and reports whether the request may pass. A program may take over an id together
// with a partition. But a second instance that claims the first one's id before it has any work would only fence it, so it is killed.
func (s *state) admitProducer(p *process, r *proxy.Request) bool {
	body, ok := r.Body.(*kmsg.InitProducerIDRequest)
	if !ok || body.TransactionalID == nil {
		return true
	}
	id := *body.TransactionalID
	if owner := s.traffic.owners[id]; owner != p && owner.runs() {
		if p == s.secondProcess() && len(p.members) == 0 && p.readyAt.IsZero() {
			p.clashingID = id
			p.stop(syscall.SIGKILL)
			return false
		}
		s.note(producerFenced, "the other instance took over the transactional id "+id)
	}
	s.traffic.owners[id] = p
	p.transactions[id] = offsets{}
	return true
}

// trapWrite returns the gate at which a produce request has to wait, if any, and whether the phase's faults are meant for it.
func (s *state) trapWrite(r *proxy.Request) (gate chan struct{}, isTarget bool) {
	to, count := r.Writes()
	target := slices.IndexFunc(to, func(at waits.Partition) bool { return s.isTarget(at.Topic) })
	isTarget = target >= 0
	t := s.traps
	t.sawWrite = t.sawWrite || isTarget
	isSpared := len(to) == 0 || s.phase.Output != "" && !isTarget
	if t.writeGate == nil || isSpared {
		return nil, isTarget
	}
	t.heldRecords += count
	if isTarget && t.heldRequest == nil {
		t.heldRequest = r
		t.heldWrite = to[target]
	}
	return t.writeGate, isTarget
}

// trapCommit returns the gate at which a commit has to wait, if any. It freezes the program for an audit.
func (s *state) trapCommit(p *process, r *proxy.Request) (gate chan struct{}) {
	commit := s.commitOf(p, r)
	if len(commit) == 0 || !slices.ContainsFunc(s.phaseRecords(), commit.covers) {
		return nil
	}
	t := s.traps
	if t.commitGate != nil {
		t.commitIsHeld = true
		s.note(commitHeld, "kdrill held back the commit of "+commit.describe(s.input))
		return t.commitGate
	}
	for partition, offset := range commit {
		s.noteQuietly(Fact{Kind: commitSent, Partition: partition, End: offset})
	}
	if t.audit == auditArmed && commit.advances(s.traffic.furthest) {
		t.audit = auditFrozen
		t.auditedOffsets = commit
		t.auditedRequest = r
		p.freeze()
	}
	return nil
}

// letOvertake waits for a second write behind this one, and reports whether this one is to be refused.
func (t *tap) letOvertake(traps *traps, r *proxy.Request, until time.Time) bool {
	if !r.AwaitSecondWrite(until, func(next *proxy.Request) bool { return t.wouldReorder(traps, r, next) }) {
		return false
	}
	return t.state.holds(func() bool {
		if traps.overtakeUntil.IsZero() { // another connection was faster, or the step has ended
			return false
		}
		traps.overtakeUntil = time.Time{}
		t.state.note(writeOvertaken, describeRequest(r, "")+" got "+kerr.NotEnoughReplicas.Message+", while the next one passed")
		return true
	})
}

// wouldReorder reports whether a write would change the order of a key if it overtook another one. If not, later writes get more time.
func (t *tap) wouldReorder(traps *traps, first, second *proxy.Request) bool {
	s := t.state
	ignoresOrder := s.holds(func() bool { return s.history.Profile.NoOrder != "" }) // the fault can still cause a loss
	if ignoresOrder || t.shareKey(first, second) {
		return true
	}
	s.update(func() {
		if !traps.overtakeUntil.IsZero() {
			traps.overtakeUntil = time.Now().Add(2 * s.pace.moment())
		}
	})
	return false
}

// Response implements [proxy.Tap].
func (t *tap) Response(r *proxy.Request, response kmsg.Response) {
	s := t.state
	s.Lock()
	defer s.Unlock()
	p := s.senderOf(r)
	if p == nil {
		p = &process{activity: newActivity()} // its commit counts, although it has not seen the response
	}
	if s.traps.heldRequest == r {
		s.traps.heldRequest = nil
	}
	s.observeResponse(p, r, response)
}

// Hit implements [proxy.Tap].
func (t *tap) Hit(r *proxy.Request, f apps.Injection) {
	s := t.state
	s.Lock()
	defer s.Unlock()
	if _, known := s.traps.unhitFaults[f.ID]; !known {
		return
	}
	delete(s.traps.unhitFaults, f.ID)
	isFinal := f.Error == kerr.UnknownServerError.Message || f.Error == kerr.TopicAuthorizationFailed.Message
	if isFinal && !f.After {
		s.traps.refusal = refusal{err: f.Error, topic: f.Topic, until: time.Now().Add(s.pace.moment()), batches: sequences(r, f.Topic)}
	}
	kind := kindOfHit(r, f)
	if write, ok := r.Body.(*kmsg.ProduceRequest); ok && kind == responseLost && write.Acks != 0 {
		s.traffic.unanswered = newUnansweredWrite(r)
	}
	switch what := describeRequest(r, f.Topic); {
	case f.Error != "":
		s.note(kind, what+" got "+f.Error)
	case f.After:
		s.note(kind, "the broker handled "+what+", and its response was lost")
	default:
		s.note(kind, what+" was hit: "+f.String())
	}
}

func kindOfHit(r *proxy.Request, f apps.Injection) factKind {
	switch r.Body.(type) {
	case *kmsg.FetchRequest:
		return fetchFailed
	case *kmsg.ProduceRequest:
		if f.After {
			return responseLost
		}
		return writeRefused
	}
	return requestHit
}

// describeRequest describes a request that a fault for a topic has hit. The topic may be empty.
func describeRequest(r *proxy.Request, topic string) string {
	to, count := r.Writes()
	if len(to) == 0 {
		return "a " + kmsg.NameForKey(r.Body.Key()) + " request"
	}
	isOther := func(at waits.Partition) bool { return topic != "" && at.Topic != topic }
	if hit := slices.DeleteFunc(slices.Clone(to), isOther); len(hit) > 0 && len(hit) < len(to) {
		return "a write to " + hit[0].String()
	}
	if count == 0 { // the proxy does not count records in the message format of Kafka 0.10
		return "a write to " + to[0].String()
	}
	return fmt.Sprintf("a write of %s to %s", human.Plural(int(count), "record"), to[0])
}
