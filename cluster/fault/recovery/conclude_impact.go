package recovery

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/statement"
)

// TopicImpact is the answer for one topic.
type TopicImpact struct {
	Topic  string
	Answer statement.Answer
}

// ByTopic returns the answers for at most some of the user's topics that have suffered, the worst first, and the number of the others.
func (a *Record) ByTopic(most int) (worst []TopicImpact, others int) {
	harm := map[string]time.Duration{}
	for _, p := range a.Outages.Notable().OfUsers().In(failingStates...).Periods() {
		harm[p.Partition.Topic] = max(harm[p.Partition.Topic], cmp.Or(p.To, a.AsOf).Sub(p.From))
	}
	if !a.Answer.HasOutage() { // they were only steps between two readings
		clear(harm)
	}
	for partition := range a.Losses {
		at, _ := admin.ParsePartition(partition)
		harm[at.Topic] += 24 * time.Hour
	}

	topics := slices.SortedFunc(maps.Keys(harm), func(s, t string) int { return cmp.Or(cmp.Compare(harm[t], harm[s]), cmp.Compare(s, t)) })
	for _, topic := range topics[:min(len(topics), most)] {
		if answer := a.answerOfTopic(topic); !answer.Main.IsZero() {
			worst = append(worst, TopicImpact{topic, answer})
		}
	}
	return worst, max(len(topics)-most, 0)
}

var failingStates = slices.DeleteFunc(slices.Clone(admin.Conditions), func(c admin.Condition) bool { return !c.Fails() })

// answerOfTopic has no figure that contradicts the whole answer. It is zero if the topic has not suffered.
func (a *Record) answerOfTopic(topic string) (answer statement.Answer) {
	own := a.ofTopics(map[string]bool{topic: true}, 0)
	sum := a.answerFor(own.Outages)
	if sum.Stopped() == a.Answer.Stopped() {
		sum = a.Answer
	}
	sum.Total, sum.Internal, sum.Already, sum.ByOthers = 0, 0, 0, 0
	if sum.HasOutage() {
		answer = a.withKeptLeaders(sum.Statements(a.AsOf, false))
	}
	if sum.HasOutage() && own.lackedQuorum() {
		answer.Reasons = []statement.Statement{a.withoutQuorum()}
	}

	switch loss := lossOf(own.Losses); {
	case loss.IsZero():
		return answer
	case answer.Main.IsZero():
		return statement.Only(loss)
	default:
		return answer.WithFirst(loss)
	}
}
