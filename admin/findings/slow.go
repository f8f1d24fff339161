package findings

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for late followers.
const (
	leastLate  = 3
	lateSpan   = 2 * time.Second // longer than the pause of a follower after an election
	lateEndsIn = 45 * time.Second
)

const slowAdvice = "Check its processor, disk and network. Until then, let other brokers lead its partitions."

// lateLinks returns the times at which followers were late, for the links on which that keeps happening.
func (j *judge) lateLinks() map[link][]time.Time {
	all := map[link][]time.Time{}
	for _, b := range j.s.Brokers {
		for _, late := range b.History.Late {
			if j.s.At.Sub(late.At) <= admin.LateKept {
				l := link{late.Leader, b.ID}
				all[l] = append(all[l], late.At)
			}
		}
	}
	for l, times := range all {
		last := times[len(times)-1]
		persists := len(times) >= leastLate && last.Sub(times[0]) >= lateSpan
		if !persists || j.s.At.Sub(last) > lateEndsIn {
			delete(all, l)
		}
	}
	return all
}

// findLate finds a broker that stays in sync, but delays replication.
func (j *judge) findLate() {
	late := j.lateLinks()
	links := map[link]bool{}
	for l := range late {
		links[l] = true // also those of brokers that have stopped since, or the blame would move to another one
	}
	suspects := findSuspects(links)
	if len(links) > 0 && len(suspects) == 0 {
		j.unjudged = append(j.unjudged, "slow: replication between several brokers is late, and no single one explains it")
	}
	for _, s := range suspects {
		if j.isExplained(s) {
			continue
		}
		f := admin.Finding{
			Kind: admin.Slow, Subject: admin.NodeName(s.broker), Since: firstLate(late, s.broker), Remedy: j.electAwayIfPossible(s.broker),
			Summary: "replication is late, and writes with acks=all wait for it", Advice: slowAdvice,
		}
		limit := human.Seconds(admin.LateAfter)
		if len(s.leaders) > 0 {
			f.Evidence = append(f.Evidence, fmt.Sprintf("It often needs over %s to copy from %s.", limit, brokerNames(s.leaders)))
		}
		if len(s.followers) > 0 {
			f.Evidence = append(f.Evidence, fmt.Sprintf("Its records often need over %s to reach %s.", limit, brokerNames(s.followers)))
		}
		f.Evidence = slices.Concat(f.Evidence, s.describePair(), j.describeResponses(s.broker))
		j.addCause(f, j.partitionsOf(s.broker))
	}
}

func firstLate(late map[link][]time.Time, broker int32) time.Time {
	var firsts []time.Time
	for l, times := range late {
		if l.leader == broker || l.follower == broker {
			firsts = append(firsts, times[0])
		}
	}
	return slices.MinFunc(firsts, time.Time.Compare)
}

// The limits for a broker that answers slowly.
const (
	slowTimes      = 5
	leastSlowDelay = 50 * time.Millisecond
)

// findSlowResponses finds a broker that answers far later than the others. Distance delays every response alike, so only
// the time beyond its fastest response counts.
func (j *judge) findSlowResponses() {
	for _, b := range j.s.Brokers {
		usual := j.usualResponse(b.ID)
		median := b.History.MedianResponse
		isOutlier := usual > 0 && median >= slowTimes*usual && median >= leastSlowDelay
		if !isOutlier || !j.runs(b.ID) || j.isSick(b.ID) {
			continue
		}
		name := admin.NodeName(b.ID)
		if median-b.History.FastestResponse < max(leastSlowDelay, b.History.FastestResponse) {
			j.doubt("slow: %s; all responses are late, as they are from far away", name)
			continue
		}
		j.addCause(admin.Finding{
			Kind: admin.Slow, Subject: name, Advice: slowAdvice, Remedy: j.electAwayIfPossible(b.ID),
			Summary:  fmt.Sprintf("it answers in %s, the others within %s", human.Seconds(median), human.Seconds(usual)),
			Evidence: []string{"Its fastest response took " + human.Seconds(b.History.FastestResponse) + ", so it is not far away."},
		}, j.partitionsOf(b.ID))
	}
	j.noteUnjudgedSpeed()
}

// usualResponse returns the median response time of the other brokers, or 0 if it is unknown.
func (j *judge) usualResponse(except int32) time.Duration {
	var times []time.Duration
	for _, b := range j.s.Brokers {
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

func (j *judge) describeResponses(broker int32) []string {
	b, _ := j.s.Broker(broker)
	usual := j.usualResponse(broker)
	if usual == 0 || b.History.MedianResponse == 0 {
		return nil
	}
	own := human.Seconds(b.History.MedianResponse)
	return []string{fmt.Sprintf("It answers kdrill within %s, the others within %s.", own, human.Seconds(usual))}
}

func (j *judge) noteUnjudgedSpeed() {
	if len(j.s.Topics) == 0 {
		return
	}
	if j.s.FollowersHidden {
		j.unjudged = append(j.unjudged, "slow: the delay of followers, because they do not report their offsets")
	}
	if j.s.Members() > 1 && j.observed() < staysOutAfter {
		j.unjudged = append(j.unjudged, "flapping, slow responses: that takes 1m of observation")
	}
}
