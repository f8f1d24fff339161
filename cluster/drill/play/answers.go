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

// Faults returns the records of the case. Until it has those of the supervisor, they are what its timeline and its answers show.
func (c *Case) Faults() recovery.Story {
	if !c.Story.IsZero() {
		return c.Story
	}

	story := recovery.Between(recovery.FromEvents(c.Timeline), time.Time{}, time.Time{})
	if c.Measured != nil {
		story = story.WithWaits(c.Stalls)
	}

	left := c.Answers // a case may repeat a fault
	for i := range story.Records {
		r := &story.Records[i]
		if at := slices.IndexFunc(left, func(a Answer) bool { return a.Fault == r.What() }); at >= 0 {
			r.Saved, left = left[at].Text, left[at+1:]
		}
	}
	return story
}
