package play

import (
	"context"
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
)

// Answer is the cost of one fault of a case.
type Answer struct {
	Fault string `json:"fault"` // such as "broker-2 killed"
	Text  string `json:"text"`  // such as "writes stopped for 17.3 s on 12 of 18 partitions"
}

func (a Answer) String() string { return a.Fault + ": " + a.Text }

// addAnswers takes the failure of the running case from the supervisor.
func (p *Player) addAnswers(ctx context.Context) {
	p.mu.Lock()
	timeline := p.run.Last().Timeline
	p.mu.Unlock()

	status, _ := p.Cluster.Status(ctx) // without it, the stored records may be a moment older
	recorded := recording.Of(p.Cluster.Directory())
	defer recorded.Close()
	all, _ := recovery.Load(recorded, timeline, &status) // without them, each answer says that nothing was observed
	joined := failure.Join(all, time.Time{}, time.Time{})

	impacts := ImpactsOn(joined)
	p.change(func(r *Run) {
		c := r.Last()
		c.Answers, c.Failure = nil, joined
		for i := range impacts {
			c.Answers = append(c.Answers, Answer{impact.What(impacts[i].Fault), impacts[i].Cost()})
		}
		for _, timeout := range impact.Timeouts(impacts) {
			if !slices.Contains(r.Remarks, timeout) {
				r.Remarks = append(slices.Clip(r.Remarks), timeout)
			}
		}
	})
}

// ImpactsOn returns the impacts of the faults that have hit the cluster itself.
func ImpactsOn(f failure.Failure) []impact.Impact {
	return slices.DeleteFunc(impact.All(f), func(i impact.Impact) bool { return !impact.IsOfCluster(i.Fault.Main()) })
}

// Faults returns the failure of the case with its impacts. Until it has that of the supervisor, it has what its timeline and its answers
// show.
func (c *Case) Faults() (failure.Failure, []impact.Impact) {
	if !c.Failure.IsZero() {
		return c.Failure, impact.All(c.Failure)
	}

	f := failure.Join(recovery.FromEvents(c.Timeline), time.Time{}, time.Time{})
	if c.Measured != nil {
		spans := f.Spans.Where(func(s *failure.Span) bool { return s.Wait == nil })
		for _, w := range c.Stalls {
			if !w.Cluster {
				spans = append(spans, failure.OfWait(w))
			}
		}
		f.Spans = failure.Attribute(failure.TargetsOf(f.Faults), spans, f.AsOf)
	}

	impacts, left := impact.All(f), c.Answers // a case may repeat a fault
	for i := range impacts {
		if at := slices.IndexFunc(left, func(a Answer) bool { return a.Fault == impact.What(impacts[i].Fault) }); at >= 0 {
			impacts[i], left = impacts[i].Saved(left[at].Text), left[at+1:]
		}
	}
	return f, impacts
}
