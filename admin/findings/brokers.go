package findings

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// findSickBrokers applies the rules for brokers. A broker gets one finding, from the first rule that names it.
func (j *judge) findSickBrokers() {
	for i := range j.s.Brokers {
		j.findDown(&j.s.Brokers[i])
	}
	j.findFlapping()
	j.findOutOfSync()
	j.findLate()
	j.findSlowResponses()
}

// isSick reports whether a broker has a finding.
func (j *judge) isSick(broker int32) bool {
	return slices.ContainsFunc(j.causes, func(c cause) bool { return c.kind != admin.Truncated && c.subject == admin.NodeName(broker) })
}

// isExplained reports whether a suspect has a finding already, or each of its peers has one.
func (j *judge) isExplained(s suspect) bool {
	return j.isSick(s.broker) || !slices.ContainsFunc(s.peers(), func(id int32) bool { return !j.isSick(id) })
}

// hasSickBroker reports whether any broker has a finding.
func (j *judge) hasSickBroker() bool {
	return slices.ContainsFunc(j.causes, func(c cause) bool { return c.kind != admin.Truncated })
}

// runs reports whether a broker belongs to the cluster and answers.
func (j *judge) runs(broker int32) bool {
	b, found := j.s.Broker(broker)
	return found && b.Registered && b.Answers()
}

// brokerHarm counts the partitions of a broker that does not serve.
type brokerHarm struct {
	cause
	offline, refusing, led, outOfSync int
	example                           admin.TopicPartition
}

func (j *judge) harmOf(b *admin.Broker) brokerHarm {
	var h brokerHarm
	for _, t := range j.s.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			blamesLeader := b.Registered && p.Leader != b.ID && j.hasLostRunningFollower(p)
			if slices.Contains(p.Replicas, b.ID) && !blamesLeader {
				h.count(t, p, b.ID)
			}
		}
	}
	return h
}

// hasLostRunningFollower reports whether a leader has dropped a broker that answers. Its ISR is then no evidence against a silent one.
func (j *judge) hasLostRunningFollower(p *admin.Partition) bool {
	return !p.Offline() && slices.ContainsFunc(p.Replicas, func(id int32) bool { return p.Lacks(id) && j.runs(id) })
}

func (h *brokerHarm) count(t *admin.Topic, p *admin.Partition, broker int32) {
	isOut := p.Lacks(broker) && p.UnderReplicated() && !p.Offline()
	if isOut {
		h.outOfSync++
	}
	switch {
	case p.Offline() && (len(p.ISR) > 0 || p.LeaderEpoch >= 0):
		h.offline++
	case p.Leader == broker:
		h.led++
	case isOut && t.ISRShortfall(p) != "":
		h.refusing++
	default:
		return
	}
	if len(h.partitions) == 0 || !t.Internal && h.example.Topic == offsetsTopic {
		h.example = admin.TopicPartition{Topic: t.Name, Partition: p.ID}
	}
	h.include(t.Name, p)
}

// hangsAfter is the silence from which a broker counts as hanging. The cluster gives up a dead broker sooner.
const hangsAfter = 30 * time.Second

// findDown finds a broker that is gone or hangs. It is only urgent if partitions have stopped, so that a rolling restart is
// a risk. A broker that only kdrill cannot reach is a risk, too.
func (j *judge) findDown(b *admin.Broker) {
	isGone := !b.Registered && j.s.Loads()[b.ID].Replicas > 0
	isSilent := b.Registered && b.Error != ""
	if !isGone && !isSilent {
		return
	}
	h := j.harmOf(b)
	f := admin.Finding{Kind: admin.Down, Subject: admin.NodeName(b.ID), Urgent: h.offline+h.refusing > 0}
	if isGone {
		f.Since = b.GoneAt
		f.Summary = "it is down"
		replicas := human.Plural(j.s.Loads()[b.ID].Replicas, "replica")
		f.Evidence = []string{"The cluster no longer counts it as a member. It has " + replicas + "."}
		f.Advice = "Look at its log and its host, and start it again."
	} else {
		j.describeSilence(&f, b, &h)
	}
	switch {
	case h.offline > 0:
		f.Summary += "; " + partitionsThat(h.offline, "is offline", "are offline")
	case h.refusing > 0:
		f.Summary += "; " + partitionsThat(h.refusing, "refuses writes", "refuse writes")
	case h.led > 0:
		f.Summary += "; it still leads " + human.Plural(h.led, "partition")
	case isGone:
		f.Summary += "; all its partitions still work"
	}
	if len(h.partitions) > 0 {
		f.Evidence = append(f.Evidence, fmt.Sprintf("It affects %s, such as %s.", human.Plural(len(h.partitions), "partition"), h.example))
		h.coordinators[b.ID] = true
	}
	f.Evidence = slices.Concat(f.Evidence, j.describeWaiting(&h.cause), describeLastDisk(b))
	if !f.Urgent { // it is not known to stop anything, so it explains no other finding
		h.cause = cause{}
	}
	j.addCause(f, h.cause)
}

// describeSilence fills in the finding about a member of the cluster that does not answer.
func (j *judge) describeSilence(f *admin.Finding, b *admin.Broker, h *brokerHarm) {
	f.Since = b.History.FailingSince
	f.Summary = "it does not answer"
	f.Evidence = []string{"The cluster still counts it as a member, but it " + b.Error + "."}
	f.Advice = j.adviseRestart("Look at its log and its host. If it hangs, restart it.")
	hasStopped := !b.Answered.IsZero() && !f.Since.IsZero() && j.s.At.Sub(f.Since) >= hangsAfter
	f.Urgent = f.Urgent || h.led > 0 && (h.outOfSync > 0 || hasStopped)
	if h.outOfSync > 0 {
		f.Evidence = append(f.Evidence, "Other leaders have dropped it from the ISR of "+human.Plural(h.outOfSync, "partition")+".")
	} else {
		f.Evidence = append(f.Evidence, "No leader has dropped it from an ISR, so perhaps only this computer cannot reach it.")
	}
	if f.Urgent {
		f.Remedy = j.electAwayIfPossible(b.ID)
	}
}

func partitionsThat(n int, singular, plural string) string {
	if n == 1 {
		return "1 partition " + singular
	}
	return human.Plural(n, "partition") + " " + plural
}

// electAwayIfPossible returns the remedy if the broker leads a partition that has another replica in sync.
func (j *judge) electAwayIfPossible(broker int32) admin.Remedy {
	for _, p := range j.s.Replicas(broker) {
		if p.Leader == broker && len(p.ISR) > 1 && !p.Opaque() {
			return admin.RemedyElectAway
		}
	}
	return ""
}

// The limits for a broker that keeps dropping out of the ISR.
const (
	leastDrops       = 3
	leastRestarts    = 5 // drops of any kind, if it also left the cluster in some
	flappingEndsIn   = 5 * time.Minute
	flappingUrgentIn = 2 * time.Minute
	staysOutAfter    = time.Minute
)

// recentDrops returns the drops of a broker if they are too many, and otherwise nothing.
func (j *judge) recentDrops(b *admin.Broker) []admin.Drop {
	var drops []admin.Drop
	whileRunning := 0
	for _, d := range b.History.Drops {
		if j.s.At.Sub(d.At) > admin.DropsKept {
			continue
		}
		drops = append(drops, d)
		if !d.Unregistered {
			whileRunning++
		}
	}
	if whileRunning < leastDrops && len(drops) < leastRestarts {
		return nil
	}
	last := drops[len(drops)-1]
	age := j.s.At.Sub(last.At)
	if age > flappingEndsIn || !last.Rejoined && age > staysOutAfter {
		return nil
	}
	return drops
}

// findFlapping finds a broker that keeps dropping out of the ISR, or keeps losing its followers. It tolerates a few restarts.
func (j *judge) findFlapping() {
	links := map[link]bool{}
	drops := map[int32][]admin.Drop{}
	for i := range j.s.Brokers {
		b := &j.s.Brokers[i]
		drops[b.ID] = j.recentDrops(b)
		for _, d := range drops[b.ID] {
			for _, leader := range d.Leaders {
				links[link{leader, b.ID}] = true
			}
		}
	}
	for _, s := range findSuspects(links) {
		if j.isSick(s.broker) {
			continue
		}
		if len(s.leaders) > 0 {
			j.addFlapping(s, drops[s.broker], "it dropped out of the ISR")
		} else {
			j.addFlapping(s, drops[s.followers[0]], "its followers dropped out of the ISR")
		}
	}
}

func (j *judge) addFlapping(s suspect, drops []admin.Drop, what string) {
	f := admin.Finding{
		Kind: admin.Flapping, Subject: admin.NodeName(s.broker), Since: drops[0].At, Remedy: j.electAwayIfPossible(s.broker),
		Summary:  fmt.Sprintf("%s %d times in %s", what, len(drops), human.Age(j.s.At.Sub(drops[0].At))),
		Evidence: []string{"Replication between it and " + brokerNames(s.peers()) + " keeps failing."},
		Advice:   "Look for pauses of its process, a slow disk or a bad network link. Until then, let other brokers lead its partitions.",
	}
	f.Evidence = append(f.Evidence, s.describePair()...)
	for _, d := range slices.Backward(drops) {
		age := j.s.At.Sub(d.At)
		line := human.Age(age) + " ago: out of sync"
		if d.Unregistered {
			line = human.Age(age) + " ago: left the cluster"
		}
		if d.StoppedWrite {
			line += ", and writes with acks=all were refused"
		}
		f.Evidence = append(f.Evidence, line)
	}
	f.Urgent = j.stoppedWritesLately(s.broker)
	j.addCause(f, j.partitionsOf(s.broker))
}

// stoppedWritesLately reports whether a recent drop of a broker, or of one of its followers, has stopped writes.
func (j *judge) stoppedWritesLately(broker int32) bool {
	for _, b := range j.s.Brokers {
		for _, d := range b.History.Drops {
			isInvolved := b.ID == broker || slices.Contains(d.Leaders, broker)
			if isInvolved && d.StoppedWrite && j.s.At.Sub(d.At) < flappingUrgentIn {
				return true
			}
		}
	}
	return false
}

// partitionsOf returns the partitions whose writes wait for a broker.
func (j *judge) partitionsOf(broker int32) cause {
	var c cause
	for at, p := range j.s.Replicas(broker) {
		if slices.Contains(p.ISR, broker) {
			c.include(at.Topic, p)
		}
	}
	return c
}
