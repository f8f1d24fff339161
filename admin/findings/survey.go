package findings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/certs"
	"kdrill/internal/human"
)

// surveyed applies the rules that need an [admin.Survey]. It must follow the rules for groups.
func (j *judge) surveyed() {
	j.expiring()
	j.unmoved()
	j.throttled()
	j.uncompacted()
	j.failedConnectors()
	for i := range j.s.Survey.Writes {
		w := &j.s.Survey.Writes[i]
		if t, exists := j.s.Topic(w.Topic); exists && t.ID == w.ID {
			j.silent(t, w)
			j.undeleted(t, w)
			j.multiplying(w)
		}
	}
	for _, gap := range j.s.Survey.Gaps {
		j.doubtBecause(gap.Kind, gap.Subject, gap.Reason)
	}
}

// doubtBecause notes that a subject cannot be judged, for a reason that may contain any text.
func (j *judge) doubtBecause(kind admin.FindingKind, subject, reason string) {
	j.doubt(string(kind)+": %s; "+strings.ReplaceAll(reason, "%", "%%"), subject)
}

// expiring finds certificates that end soon. Open connections outlive a certificate, so its end is urgent before anything fails.
func (j *judge) expiring() {
	for _, c := range j.s.Survey.Certificates {
		left := c.Until.Sub(j.s.At)
		if left > certs.EndsSoon {
			continue
		}
		what := "its certificate"
		effect := "No client can then open a connection to this broker."
		if c.Owner == admin.Login {
			what = "your certificate"
			effect = "Brokers then refuse the logins with it."
		}
		if c.Authority {
			what = "the authority of " + what
		}
		f := admin.Finding{
			Kind: admin.Expiring, Subject: c.Owner, Urgent: left <= 0, Summary: what + " ends in " + human.Age(left),
			Evidence: []string{fmt.Sprintf("%s is valid until %s UTC.", c.Name, c.Until.UTC().Format(time.DateTime)), effect},
			Advice:   "Renew the certificate. If it is short-lived and renews itself, mute this finding.",
		}
		if f.Urgent {
			f.Summary = what + " ended " + human.Age(-left) + " ago"
			f.Advice = "Renew the certificate."
		}
		j.add(f)
	}
}

// uncompacted finds brokers whose log cleaner has stopped. It tolerates replicas that were rolled and cleaned at different times.
func (j *judge) uncompacted() {
	byBroker := map[int32][]admin.OversizedReplica{}
	for _, replica := range j.s.Survey.Oversized {
		byBroker[replica.Broker] = append(byBroker[replica.Broker], replica)
	}
	for broker, replicas := range byBroker {
		slices.SortStableFunc(replicas, func(a, b admin.OversizedReplica) int { return int(b.Bytes - a.Bytes) })
		var own, others int64
		var evidence []string
		for _, r := range replicas {
			own += r.Bytes
			others += r.Smallest
			evidence = append(evidence, fmt.Sprintf("%s has %s here, and %s on another broker in sync.",
				r.TopicPartition, human.Bytes(r.Bytes), human.Bytes(r.Smallest)))
		}
		j.add(admin.Finding{
			Kind: admin.Uncompacted, Subject: admin.NodeName(broker), Evidence: evidence,
			Summary: fmt.Sprintf("does not compact %s: %s instead of %s",
				human.Plural(len(replicas), "partition"), human.Bytes(own), human.Bytes(others)),
			Advice: j.adviseRestart(
				"Its log cleaner has probably stopped. Read its log-cleaner.log, check log.cleaner.enable, and restart it."),
		})
	}
}

// failedConnectors finds failed connectors and tasks. The findings about the group of a sink become its evidence.
func (j *judge) failedConnectors() {
	for _, c := range j.s.Survey.Failures {
		first := c.Failed[0]
		f := admin.Finding{
			Kind: admin.Failed, Subject: c.Name, Urgent: true, Summary: "the connector has failed",
			Advice: "Kafka Connect does not restart it. Remove the cause, and restart it with kdrill connector restart.",
		}
		if first.ID >= 0 {
			f.Summary = fmt.Sprintf("%d of %s failed", len(c.Failed), human.Plural(c.Tasks, "task"))
		}
		if first.Exception != "" {
			f.Summary += ": " + first.Exception
		}
		for _, task := range c.Failed {
			f.Evidence = append(f.Evidence, failureWords(task))
		}
		j.found = slices.DeleteFunc(j.found, func(other admin.Finding) bool {
			follows := other.Subject == c.Group && slices.Contains(effectsOfFailedSink, other.Kind)
			if follows {
				f.Evidence = append(f.Evidence, fmt.Sprintf("Its group %s: %s.", other.Subject, other.Summary))
			}
			return follows
		})
		j.add(f)
	}
}

var effectsOfFailedSink = []admin.FindingKind{admin.Unconsumed, admin.Stuck, admin.Behind}

func failureWords(task admin.FailedTask) string {
	words := fmt.Sprintf("Task %d failed on %s", task.ID, task.Worker)
	if task.ID < 0 {
		words = "The connector failed on " + task.Worker
	}
	if task.Exception == "" {
		return words + ", which reports no exception."
	}
	return words + ": " + task.Exception
}
