package rules

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

const (
	// unmovedAfter is longer than the pause that a low throttle makes between two fetches.
	unmovedAfter = 70 * time.Second
	// overtakenAfter is how long a move may fall behind the producers, for example during a burst.
	overtakenAfter = 4 * time.Minute
)

var unmoved = Rule{
	Kind: admin.Unmoved, cluster: findUnmoved, needsSurvey: true,
	When: when("A topic is also `unmoved` if a reassignment has copied nothing for %s, or has come no closer to its end for %s.",
		unmovedAfter, overtakenAfter),
	Twin: "a throttled move that advances; a topic that waits while its new broker copies another",
}

func findUnmoved(out *Report, s *admin.Snapshot) {
	survey := &s.Survey
	changed := map[int32]time.Time{}
	closer := map[int32]time.Time{}
	for _, c := range survey.Copies {
		changed[c.Broker] = later(changed[c.Broker], c.ChangedAt)
		closer[c.Broker] = later(closer[c.Broker], c.CloserAt)
	}
	reported := map[string]bool{}
	for _, c := range survey.Copies {
		t, exists := s.Topic(c.Topic)
		if !exists || t.Totals().Moving == 0 || reported[c.Topic] {
			continue
		}
		broker := admin.NodeName(c.Broker)
		f := admin.Finding{Kind: admin.Unmoved, Subject: c.Topic, Evidence: copyEvidence(s, c)}
		switch {
		case survey.At.Sub(changed[c.Broker]) >= unmovedAfter:
			f.Since = c.ChangedAt
			f.Summary = fmt.Sprintf("its move to %s has copied nothing for %s", broker, human.Age(survey.At.Sub(c.ChangedAt)))
			f.Advice = "Check the throttle, and whether the new broker reaches the leaders. " + cancelAdvice
		case survey.At.Sub(closer[c.Broker]) >= overtakenAfter:
			f.Since = c.CloserAt
			f.Summary = fmt.Sprintf("its move to %s copies less than the producers write", broker)
			f.Advice = "Raise the throttle above the rate of the writes. " + cancelAdvice
		default:
			if c.ChangedAt.Equal(survey.At) && s.ObservedFor() < unmovedAfter {
				out.suspect(admin.Unmoved, c.Topic, "whether the move of %s advances", unmovedAfter)
			}
			continue
		}
		reported[c.Topic] = true
		out.add(f)
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func copyEvidence(s *admin.Snapshot, c admin.Copy) []string {
	copied := fmt.Sprintf("%s has %s of %s", admin.NodeName(c.Broker), human.Bytes(c.Bytes), human.Bytes(c.Wanted))
	evidence := []string{fmt.Sprintf("%s, for %s from %s.", copied, human.Plural(c.Partitions, "partition"), brokerNames(c.Sources))}
	for _, throttle := range s.Survey.Throttles {
		if throttle.Topic == c.Topic {
			evidence = append(evidence, throttleWords(throttle))
		}
	}
	return evidence
}

func throttleWords(t admin.Throttle) string {
	if t.Rate < 0 {
		return fmt.Sprintf("Replication is throttled on %s.", brokerNames(t.Brokers))
	}
	return fmt.Sprintf("Replication is throttled on %s, down to %s a second.", brokerNames(t.Brokers), human.Bytes(t.Rate))
}

// cancelAdvice names --all-moves, because a snapshot does not show whose plan a move belongs to.
const cancelAdvice = "To end the move, use kdrill topic move --cancel. If another tool or computer has started it, " +
	"add --all-moves, which cancels every move."
