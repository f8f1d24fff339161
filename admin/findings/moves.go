package findings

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

// unmoved finds moves that will not end. It tolerates a throttled move that advances, and a topic that waits while its new broker
// copies another one.
func (j *judge) unmoved() {
	survey := &j.s.Survey
	changed := map[int32]time.Time{}
	closer := map[int32]time.Time{}
	for _, c := range survey.Copies {
		changed[c.Broker] = later(changed[c.Broker], c.ChangedAt)
		closer[c.Broker] = later(closer[c.Broker], c.CloserAt)
	}
	reported := map[string]bool{}
	for _, c := range survey.Copies {
		t, exists := j.s.Topic(c.Topic)
		if !exists || t.Totals().Moving == 0 || reported[c.Topic] {
			continue
		}
		broker := admin.NodeName(c.Broker)
		f := admin.Finding{Kind: admin.Unmoved, Subject: c.Topic, Evidence: j.copyEvidence(c)}
		switch {
		case survey.At.Sub(changed[c.Broker]) >= unmovedAfter:
			f.Since = c.ChangedAt
			f.Summary = fmt.Sprintf("its move to %s has copied nothing for %s", broker, human.Age(survey.At.Sub(c.ChangedAt)))
			f.Advice = "Check the throttle, and whether the new broker reaches the leaders. kdrill topic move --cancel ends the move."
		case survey.At.Sub(closer[c.Broker]) >= overtakenAfter:
			f.Since = c.CloserAt
			f.Summary = fmt.Sprintf("its move to %s copies less than the producers write", broker)
			f.Advice = "Raise the throttle above the rate of the writes. kdrill topic move --cancel ends the move."
		default:
			if c.ChangedAt.Equal(survey.At) && j.observed() < unmovedAfter {
				j.doubt("unmoved: whether the move of %s advances; that takes 70s of observation", c.Topic)
			}
			continue
		}
		reported[c.Topic] = true
		j.add(f)
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (j *judge) copyEvidence(c admin.Copy) []string {
	copied := fmt.Sprintf("%s has %s of %s", admin.NodeName(c.Broker), human.Bytes(c.Bytes), human.Bytes(c.Wanted))
	evidence := []string{fmt.Sprintf("%s, for %s from %s.", copied, human.Plural(c.Partitions, "partition"), brokerList(c.Sources))}
	for _, throttle := range j.s.Survey.Throttles {
		if throttle.Topic == c.Topic {
			evidence = append(evidence, throttleWords(throttle))
		}
	}
	return evidence
}

func brokerList(ids []int32) string {
	var names []string
	for _, id := range ids {
		names = append(names, admin.NodeName(id))
	}
	return some(names)
}

func throttleWords(t admin.Throttle) string {
	if t.Rate < 0 {
		return fmt.Sprintf("Replication is throttled on %s.", brokerList(t.Brokers))
	}
	return fmt.Sprintf("Replication is throttled on %s, down to %s a second.", brokerList(t.Brokers), human.Bytes(t.Rate))
}

// throttled finds throttles that remain after a move. Many topics share one finding, whose subject is the first throttled broker.
func (j *judge) throttled() {
	const mostTopics = 3
	throttles := j.s.Survey.Throttles
	if len(throttles) == 0 || j.s.Moving() > 0 || len(j.s.Survey.Copies) > 0 {
		return
	}
	f := admin.Finding{
		Kind: admin.Throttled, Summary: "its replication is throttled, but no replica moves",
		Evidence: []string{throttleWords(throttles[0]), "A broker that returns catches up at that rate, and may never be in sync again."},
		Advice:   "If a move has left the throttle behind, remove it with kdrill topic move --verify --all-throttles.",
	}
	var topics []string
	for _, t := range throttles {
		topics = append(topics, t.Topic)
	}
	if len(topics) > mostTopics {
		f.Subject = admin.NodeName(throttles[0].Brokers[0])
		f.Summary = fmt.Sprintf("the replication of %s is throttled, but no replica moves", some(topics))
		j.add(f)
		return
	}
	for _, topic := range topics {
		f.Subject = topic
		j.add(f)
	}
}
