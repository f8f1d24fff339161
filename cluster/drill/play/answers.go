package play

import (
	"context"
	"slices"
	"time"

	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
)

// Answer is the cost of one fault of a case.
type Answer struct {
	Fault string `json:"fault"` // broker-2 killed
	Text  string `json:"text"`  // 12 of 18 partitions took no writes for 17.3 s: below min ISR
}

func (a Answer) String() string { return a.Fault + ": " + a.Text }

// addAnswers takes the records of the faults in the running case from the supervisor.
func (p *Player) addAnswers(ctx context.Context) {
	p.mu.Lock()
	timeline := p.run.Last().Timeline
	p.mu.Unlock()

	status, _ := p.Cluster.Status(ctx) // without it, the stored records may be a moment older
	recorded := recording.Of(p.Cluster.Directory())
	defer recorded.Close()
	stories, _ := recovery.Load(recorded, timeline, &status) // without them, each answer says that nothing was observed
	story := recovery.Between(stories, time.Time{}, time.Time{})

	faults := recovery.Conclude(recovery.View{Now: story.AsOf, Faults: story.Records}).Faults
	faults = slices.DeleteFunc(faults, func(f recovery.Fault) bool { return !f.IsOfCluster })
	p.change(func(r *Run) {
		c := r.Last()
		c.Answers, c.Story = nil, story
		for _, f := range faults {
			c.Answers = append(c.Answers, Answer{f.What, f.Answer.String()})
		}
		for _, timeout := range recovery.DescribeTimeouts(faults) {
			if !slices.Contains(r.Remarks, timeout) {
				r.Remarks = append(slices.Clip(r.Remarks), timeout)
			}
		}
	})
}
