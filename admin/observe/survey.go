package observe

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/observe/connectors"
	"kdrill/admin/observe/history"
	"kdrill/admin/observe/survey"
	"kdrill/admin/verdict"
)

const askSurvey = "survey"

// firstSurveyAfter gives the first refreshes time to read the ends of the partitions.
const firstSurveyAfter = 3 * time.Second

// askSurvey takes the next survey when it is due.
func (o *observation) askSurvey(ctx context.Context, now time.Time) {
	s := o.last
	if o.recorded == nil || s == nil || s.Problem != "" {
		return
	}
	if o.surveysFrom.IsZero() {
		o.surveysFrom = now.Add(firstSurveyAfter)
	}
	every := survey.Interval(&s.Survey, s.Moving() > 0 || mayCloseGaps(s))
	if now.Before(o.surveysFrom) || o.busy[askSurvey] || o.busy[askConnectors] || !o.isDue(askSurvey, every, now) {
		return
	}
	before := o.world.lastSurvey()
	o.start(ctx, askSurvey, func(ctx context.Context, post func(func(*world))) {
		next := takeSurvey(ctx, o.client, s, before)
		post(func(w *world) { w.survey = next })
	})
}

// mayCloseGaps reports whether a broker has begun to answer since a survey that lacks something.
func mayCloseGaps(s *admin.Snapshot) bool {
	hasReturned := func(b admin.Broker) bool { return b.History.AnswersSince.After(s.Survey.At) }
	return len(s.Survey.Gaps) > 0 && slices.ContainsFunc(s.Brokers, hasReturned)
}

// lastSurvey returns the own survey, or else the recorded one.
func (w *world) lastSurvey() admin.Survey {
	if r := w.recorded; w.survey.At.IsZero() && r != nil && r.ClusterID == w.clusterID {
		return r.Survey
	}
	return w.survey
}

// currentSurvey returns the last survey, unless it is a recorded one that no longer describes the present.
func (w *world) currentSurvey(now time.Time) admin.Survey {
	last := w.lastSurvey()
	if w.survey.At.IsZero() && now.Sub(last.At) > history.RecordedLately {
		return admin.Survey{}
	}
	return last
}

const askConnectors = "connectors"

// connectorsEvery is the time between two readings of connectors that need attention, or are on the screen.
const connectorsEvery = 10 * time.Second

// askConnectors reads Kafka Connect between two surveys, unless all is calm there.
func (o *observation) askConnectors(ctx context.Context, interest interests.Interest, now time.Time) {
	s, before := o.last, o.world.survey.Connect
	if s == nil || s.Problem != "" || before.At.IsZero() || o.busy[askSurvey] || o.busy[askConnectors] {
		return
	}
	isDemanded := o.connectorsDemandedAt.After(before.At)
	isDue := now.Sub(before.At) >= connectorsEvery && (interest.Connectors || !verdict.IsConnectCalm(s))
	if !isDemanded && !isDue {
		return
	}
	o.start(ctx, askConnectors, func(ctx context.Context, post func(func(*world))) {
		next := connectors.SurveyConnectors(ctx, o.client, Once, s, before)
		post(func(w *world) { w.survey.Connect = next })
	})
}
