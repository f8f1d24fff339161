package reassign

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"kdrill/admin"
)

var (
	ordersLeaders   = throttleKey{Topic: "orders", Config: leaderReplicas}
	ordersFollowers = throttleKey{Topic: "orders", Config: followerReplicas}
	billsLeaders    = throttleKey{Topic: "bills", Config: leaderReplicas}
	firstRate       = throttleKey{Broker: 1, Config: leaderRate}
)

// throttles parses the values of the four keys above, separated by semicolons.
func throttles(text string) throttleSettings {
	v := strings.Split(text, ";")
	return throttleSettings{ordersLeaders: v[0], ordersFollowers: v[1], billsLeaders: v[2], firstRate: v[3]}
}

func TestAMoveTakesBackOnlyItsOwnThrottle(t *testing.T) {
	lists := map[throttleKey][]string{ordersLeaders: {"0:1"}, ordersFollowers: {"0:2"}}
	for name, c := range map[string]struct{ before, during, atEnd, after string }{
		"no other":               {";;;", "0:1;0:2;;50", "0:1;0:2;;50", ";;;"},
		"another topic":          {";;*;9", "0:1;0:2;*;50", "0:1;0:2;*;50", ";;*;9"},
		"the same topic":         {"*;7:1;;9", "*;7:1,0:2;;50", "*;7:1,0:2;;50", "*;7:1;;9"},
		"the same replicas":      {"0:1;0:2;;9", "0:1;0:2;;50", "0:1;0:2;;50", "0:1;0:2;;9"},
		"changed meanwhile":      {";;;", "0:1;0:2;;50", "0:1;0:2,5:1;*;70", ";5:1;*;70"},
		"its rate is hidden":     {";;*;", "0:1;0:2;*;50", "0:1;0:2;*;hidden", ";;*;"},
		"another rate is hidden": {";;*;hidden", "0:1;0:2;*;hidden", "0:1;0:2;*;hidden", ";;*;hidden"},
		"an outdated note":       {";;;", "0:1;0:2;;50", ";;*;hidden", ";;*;hidden"},
	} {
		note := &throttleNote{path: "note.json"}
		now := throttles(c.before)
		plan, err := planThrottle(now, note, throttleUse{}, lists, 50)
		maps.Copy(now, plan.values)
		if err != nil || !maps.Equal(now, throttles(c.during)) {
			t.Errorf("%s, during the move: %v, %v", name, now, err)
		}
		note.Changes = plan.changes
		now = throttles(c.atEnd)
		values, _ := ThrottleRemoval{}.values(now, note, throttleUse{})
		maps.Copy(now, values)
		if !maps.Equal(now, throttles(c.after)) {
			t.Errorf("%s, after the move: %v", name, now)
		}
	}
}

func TestThrottlesWithoutANote(t *testing.T) {
	moved := map[string]bool{"orders": true, "bills": true}
	for _, c := range []struct {
		removal       ThrottleRemoval
		before, after string
	}{
		{ThrottleRemoval{topics: moved}, "0:1;0:2;;9", ";;;"},
		{ThrottleRemoval{topics: moved}, "0:1;0:2;*;9", ";;*;9"},
		{ThrottleRemoval{topics: moved}, ";;;9", ";;;9"},
		{ThrottleRemoval{topics: moved, OnlyNoted: true}, "0:1;0:2;;9", "0:1;0:2;;9"},
		{ThrottleRemoval{topics: map[string]bool{"bills": true}}, "0:1;0:2;;9", "0:1;0:2;;9"},
		{ThrottleRemoval{All: true}, "*;*;0:1;9", ";;;"},
	} {
		now := throttles(c.before)
		values, _ := c.removal.values(now, &throttleNote{path: "note.json"}, throttleUse{})
		maps.Copy(now, values)
		for key, want := range throttles(c.after) {
			if now[key] != want {
				t.Errorf("%+v of %s: %v is %q", c.removal, c.before, key, now[key])
			}
		}
	}
}

func TestOnlyALowerRateOfAnotherToolIsAdopted(t *testing.T) {
	for value, want := range map[string]int64{"500": 0, hiddenRate: 0, "": 0, "900": 0, "70": 70} {
		if got, _ := findLowerRate([]throttleChange{{firstRate, "", "500"}}, throttleSettings{firstRate: value}, 500); got != want {
			t.Errorf("%q: %d", value, got)
		}
	}
}

func TestTheThrottleInForceNeedsItsListsAndRates(t *testing.T) {
	copies := []Reassignment{{TopicPartition: firstOrder, From: ids("1"), To: ids("2")}}
	for settings, want := range map[string]string{
		"0:1;0:2;;50":     "50 ",
		"*;*;;50":         "50 ",
		"0:1;0:2;;hidden": "-1 ",
		"0:1;0:2;;90":     "90 The throttle of broker-1 is 90 B a second instead of 50 B",
		"0:1;0:2;;":       "0 The throttle of broker-1 is missing",
		";;;50":           "0 The throttle of orders is missing",
		"0:1;1:2;;50":     "0 The throttle of orders is missing",
	} {
		now := throttles(settings)
		now[throttleKey{Broker: 2, Config: followerRate}] = "50"
		if found := inspectThrottle(copies, now, 50); fmt.Sprint(found.rate, " ", found.gap) != want {
			t.Errorf("%s: %+v", settings, found)
		}
	}
}

func TestANewThrottleKeepsTheEntriesOfAnotherToolsMove(t *testing.T) {
	key := throttleKey{Topic: "orders", Config: followerReplicas}
	note := &throttleNote{path: "note.json", Changes: []throttleChange{{key, "", "0:2,3:2"}}}
	use := throttleUse{moving: map[admin.TopicPartition]bool{{Topic: "orders", Partition: 3}: true}}
	plan, err := planThrottle(throttleSettings{key: "0:2,3:2"}, note, use, nil, 50)
	if err != nil || plan.values[key] != "3:2" {
		t.Errorf("%v, %v", plan.values, err)
	}
}
