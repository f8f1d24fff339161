package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for a disk that fills up.
const (
	fullShare       = 0.95
	nearlyFullShare = 0.85
	leastFree       = 100_000_000

	leastGrowthTime = 30 * time.Second
	// Retention deletes whole segments every few minutes, so a disk always grows in between. A forecast therefore reaches
	// only so many times as far as its history.
	forecastTimes   = 24
	longestForecast = 24 * time.Hour
	urgentForecast  = time.Hour
)

var fullDisk = Rule{
	Kind: admin.Full, broker: findFullDisk,
	When: when("A broker is `full` if its disk is %g %% full, or is growing so fast that it will be full within %s. kdrill ignores "+
		"the percentage if Kafka owns less than a tenth of the data on the disk, and more than %s are free. A disk above "+
		"that percentage is urgent in these cases:\n"+
		"- The disk is %g %% full.\n"+
		"- The disk will be full within %s.",
		100*nearlyFullShare, longestForecast, human.Bytes(leastFree), 100*fullShare, urgentForecast),
	Twin: "a well-filled computer on which Kafka stores little; growth between two deletions, or by replicas that have moved in",
}

// diskForecast is the growth of a disk. It is zero if the disk does not grow.
type diskForecast struct {
	grown      int64
	over, left time.Duration
}

func (f diskForecast) isReliable() bool {
	return f.grown > 0 && f.left <= min(forecastTimes*f.over, longestForecast)
}

func usedShare(v admin.Volume) float64 { return float64(v.Total-v.Usable) / float64(v.Total) }

func findFullDisk(out *Report, s *admin.Snapshot, b *admin.Broker) {
	v := b.Volume
	if b.Registered && v.Total <= 0 && b.LogBytes >= 0 && !b.LogBytesAt.IsZero() {
		out.doubt("full: the free space of %s, which Kafka reports since 3.3", admin.NodeName(b.ID))
	}
	if !b.Registered || v.Total <= 0 {
		return
	}
	share := usedShare(v)
	isNearlyFull := share >= nearlyFullShare && (v.Logs >= (v.Total-v.Usable)/10 || v.Usable <= leastFree)
	forecast, measured := forecastDisk(b, isNearlyFull)
	if !isNearlyFull && !forecast.isReliable() {
		return
	}
	f := admin.Finding{
		Kind: admin.Full, Subject: admin.NodeName(b.ID),
		Summary: fmt.Sprintf("its disk is %s full, %s are free", human.Percent(int(100*share)), human.Bytes(v.Usable)),
		Evidence: []string{
			fmt.Sprintf("The file system has %s. The broker's replicas take %s of it.", human.Bytes(v.Total), human.Bytes(v.Logs)),
		},
		Advice: "Lower the retention of its largest topics (kdrill log-dirs --by-topic), move replicas away, or enlarge the disk.",
	}
	f.Urgent = isNearlyFull && (share >= fullShare || forecast.isReliable() && forecast.left <= urgentForecast)
	switch {
	case forecast.grown > 0:
		f.Summary += ", " + human.Age(max(forecast.left, time.Second)) + " left"
		const text = "It grew by %s within %s. Retention may free some space before it is full."
		f.Evidence = append(f.Evidence, fmt.Sprintf(text, human.Bytes(forecast.grown), human.Age(forecast.over)))
	case measured:
		f.Evidence = append(f.Evidence, "It does not grow at the moment.")
	default:
		out.doubt("full: the time until the disk of %s is full; "+thatTakes(leastGrowthTime), f.Subject)
	}
	offerBalance(s, b, &f)
	out.add(f)
}

// offerBalance adds the remedy if another directory or broker has much more room.
func offerBalance(s *admin.Snapshot, b *admin.Broker, f *admin.Finding) {
	const leastGap = 0.2
	hasRoom := func(total, usable int64) bool {
		return total > 0 && usedShare(admin.Volume{Total: total, Usable: usable}) <= usedShare(b.Volume)-leastGap
	}
	if slices.ContainsFunc(b.Dirs, func(d admin.LogDir) bool { return !d.Cordoned && hasRoom(d.Total, d.Usable) }) {
		f.Evidence = append(f.Evidence, "Another log directory of this broker has more room.")
		f.Remedy = admin.RemedyBalanceDirs
		return
	}
	for _, other := range s.Brokers {
		if other.Serves() && other.TakesReplicas() && hasRoom(other.Volume.Total, other.Volume.Usable) && mayGive(s, b, other.ID) {
			const text = "The disk of %s is only %s full."
			f.Evidence = append(f.Evidence, fmt.Sprintf(text, admin.NodeName(other.ID), human.Percent(int(100*usedShare(other.Volume)))))
			f.Remedy = admin.RemedyBalance
			return
		}
	}
}

// mayGive reports whether a balance could move a replica from a broker to another one.
func mayGive(s *admin.Snapshot, from *admin.Broker, to int32) bool {
	for _, p := range s.Replicas(from.ID) {
		if p.Size > 0 && !slices.Contains(p.Replicas, to) {
			return from.TakesReplicas()
		}
	}
	return false
}

// forecastDisk returns the latest reliable forecast, or else the one from the longest history. measured is false without
// a history. Files of other programs only count on a disk that is nearly full, because they come and go.
func forecastDisk(b *admin.Broker, isNearlyFull bool) (forecast diskForecast, measured bool) {
	for _, then := range slices.Backward(b.History.Disk) {
		over := b.LogBytesAt.Sub(then.At)
		hasReceived := !isNearlyFull && b.Volume.Replicas > then.Replicas+then.Replicas/20 // a move ends, unlike writes
		if over < leastGrowthTime || then.Total != b.Volume.Total || hasReceived {
			continue
		}
		grown := b.Volume.Logs - then.Logs
		if isNearlyFull {
			grown = max(grown, then.Usable-b.Volume.Usable)
		}
		if grown <= 0 {
			return diskForecast{}, true
		}
		const year = 365 * 24 * time.Hour
		left := min(over.Seconds()*float64(b.Volume.Usable)/float64(grown), year.Seconds())
		measured = true
		forecast = diskForecast{grown: grown, over: over, left: time.Duration(left * float64(time.Second))}
		if forecast.isReliable() {
			break
		}
	}
	return forecast, measured
}
