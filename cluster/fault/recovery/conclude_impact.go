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
func (r *Record) ByTopic(most int) (worst []TopicImpact, others int) {
	harm := map[string]time.Duration{}
	for _, p := range r.Outages.Notable().OfUsers().In(failingStates...).Periods() {
		harm[p.Partition.Topic] = max(harm[p.Partition.Topic], cmp.Or(p.To, r.AsOf).Sub(p.From))
	}
	if !r.Answer.HasOutage() { // they were only steps between two readings
		clear(harm)
	}
	for partition := range r.Losses {
		at, _ := admin.ParsePartition(partition)
		harm[at.Topic] += 24 * time.Hour
	}

	topics := slices.SortedFunc(maps.Keys(harm), func(s, t string) int { return cmp.Or(cmp.Compare(harm[t], harm[s]), cmp.Compare(s, t)) })
	for _, topic := range topics[:min(len(topics), most)] {
		if answer := r.answerOfTopic(topic); !answer.Main.IsZero() {
			worst = append(worst, TopicImpact{topic, answer})
		}
	}
	return worst, max(len(topics)-most, 0)
}

var failingStates = slices.DeleteFunc(slices.Clone(admin.Conditions), func(c admin.Condition) bool { return !c.Fails() })

// answerOfTopic has no figure that contradicts the whole answer. It is zero if the topic has not suffered.
func (r *Record) answerOfTopic(topic string) (answer statement.Answer) {
	own := r.ofTopics(map[string]bool{topic: true}, 0)
	sum := r.answerFor(own.Outages)
	if sum.Stopped() == r.Answer.Stopped() {
		sum = r.Answer
	}
	sum.Total, sum.Internal, sum.Already, sum.ByOthers = 0, 0, 0, 0
	if sum.HasOutage() {
		answer = r.withKeptLeaders(sum.Statements(r.AsOf, false))
	}
	if sum.HasOutage() && own.lackedQuorum() {
		answer.Reasons = []statement.Statement{r.withoutQuorum()}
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
