package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for a broker that answers slowly.
const (
	slowTimes      = 5
	leastSlowDelay = 50 * time.Millisecond
)

var slowResponses = Rule{
	Kind: admin.Slow, cluster: findSlowResponses,
	When: when("A broker is also `slow` if it takes %d times as long to answer kdrill as the other brokers, and at least %s longer "+
		"than it used to.", slowTimes, leastSlowDelay),
	Twin: "a broker that is only far from kdrill",
}

// findSlowResponses finds a broker that answers far later than the others. Distance delays every response alike, so only
// the time beyond its fastest response counts.
func findSlowResponses(out *Report, s *admin.Snapshot) {
	for _, b := range s.Brokers {
		usual := usualResponse(s, b.ID)
		median := b.History.MedianResponse
		isOutlier := usual > 0 && median >= slowTimes*usual && median >= leastSlowDelay
		if !isOutlier || !runs(s, b.ID) {
			continue
		}
		name := admin.NodeName(b.ID)
		if median-b.History.FastestResponse < max(leastSlowDelay, b.History.FastestResponse) {
			out.doubt("slow: %s; all responses are late, as they are from far away", name)
			continue
		}
		signal := out.add(admin.Finding{
			Kind: admin.Slow, Subject: name, Advice: slowAdvice,
			Summary:  fmt.Sprintf("it answers in %s, the others within %s", human.Seconds(median), human.Seconds(usual)),
			Evidence: []string{"Its fastest response took " + human.Seconds(b.History.FastestResponse) + ", so it is not far away."},
		})
		signal.Reach = partitionsOf(s, b.ID)
	}
	noteUnjudgedSpeed(out, s)
}

// usualResponse returns the median response time of the other brokers, or 0 if it is unknown.
func usualResponse(s *admin.Snapshot, except int32) time.Duration {
	var times []time.Duration
	for _, b := range s.Brokers {
		if b.ID != except && b.History.MedianResponse > 0 && b.Answers() {
			times = append(times, b.History.MedianResponse)
		}
	}
	if len(times) == 0 {
		return 0
	}
	slices.Sort(times)
	return times[len(times)/2]
}

func noteUnjudgedSpeed(out *Report, s *admin.Snapshot) {
	if len(s.Topics) == 0 {
		return
	}
	if s.FollowersHidden {
		out.note("slow: the delay of followers, because they do not report their offsets")
	}
	if s.Members() > 1 && s.ObservedFor() < staysOutAfter {
		out.needHistory("Flapping brokers and slow responses", staysOutAfter)
	}
}
