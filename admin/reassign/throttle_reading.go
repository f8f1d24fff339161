package reassign

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// throttleEvery is the time between two readings of a plan's throttle.
const throttleEvery = 5 * time.Second

// copies returns the moves of the plan as the cluster carries them out.
func (t *tracker) copies() (all []Reassignment) {
	for _, o := range t.ownMoves() {
		all = append(all, o.reassignment())
	}
	return all
}

// readThrottle reads the lists and rates of the plan's copies, and reports whether that was due. What cannot be read stays unknown.
func (t *tracker) readThrottle(ctx context.Context) bool {
	if t.plan.Throttle == 0 || len(throttledReplicas(t.copies())) == 0 {
		t.throttleAt = time.Time{}
		return false
	}
	if time.Since(t.throttleAt) < throttleEvery {
		return false
	}
	t.throttleRead = throttleSettings{}
	if lists, err := t.readThrottledReplicas(ctx, topicsOf(t.own)...); err == nil {
		t.throttleRead = lists
	}
	_, _ = t.readRates(ctx, t.throttleRead) // the move does not depend on it
	t.throttleAt = time.Now()
	return true
}

// throttleInForce is the throttle that some copies have in a reading.
type throttleInForce struct {
	rate int64  // the highest one, 0 if a part is missing, -1 unknown
	gap  string // a clause if the throttle allows more than the plan
}

// inspectThrottle compares the settings that copies need with a reading. A sender that is down needs no rate.
func inspectThrottle(copies []Reassignment, now throttleSettings, limit int64) throttleInForce {
	needed := throttledReplicas(copies)
	for _, r := range copies {
		for _, id := range r.Adding() {
			needed[throttleKey{Broker: id, Config: followerRate}] = nil
		}
		for _, id := range r.From {
			if key := (throttleKey{Broker: id, Config: leaderRate}); now.has(key) && len(r.Adding()) > 0 {
				needed[key] = nil
			}
		}
	}
	var found throttleInForce
	isUnknown := false
	for _, key := range slices.SortedFunc(maps.Keys(needed), compareKeys) {
		value := now[key]
		rate, _ := strconv.ParseInt(value, 10, 64) // 0 for a list
		switch {
		case !now.has(key) || value == hiddenRate:
			isUnknown = true
		case value == "" || value != allReplicas && withoutReplicas(strings.Join(needed[key], ","), value) != "":
			return throttleInForce{gap: "The throttle of " + key.owner() + " is missing"}
		case rate > max(limit, found.rate):
			found.gap = fmt.Sprintf("The throttle of %s is %s a second instead of %s", key.owner(), human.Bytes(rate), human.Bytes(limit))
		}
		found.rate = max(found.rate, rate)
	}
	if isUnknown {
		found.rate = -1
	}
	return found
}

func (all throttleSettings) has(key throttleKey) bool {
	_, isKnown := all[key]
	return isKnown
}

func (k throttleKey) owner() string { return cmp.Or(k.Topic, admin.NodeName(k.Broker)) }

func compareKeys(a, b throttleKey) int {
	return cmp.Or(cmp.Compare(b.Topic, a.Topic), cmp.Compare(a.Broker, b.Broker), cmp.Compare(a.Config, b.Config))
}

// throttleInForce returns the plan's rate while nothing is copied, because the next batch gets it.
func (t *tracker) throttleInForce() throttleInForce {
	copies := t.copies()
	if t.plan.Throttle == 0 || len(throttledReplicas(copies)) == 0 {
		return throttleInForce{rate: t.plan.Throttle}
	}
	return inspectThrottle(copies, t.throttleRead, t.plan.Throttle)
}
