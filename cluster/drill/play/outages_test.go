package play

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

// ordersOn returns three brokers with one partition, whose first replica leads.
func ordersOn(minISR int, replicas ...int32) *admin.Snapshot {
	s := &admin.Snapshot{Controller: 3}
	for id := range int32(3) {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id + 1, Registered: true})
	}
	p := admin.Partition{Leader: replicas[0], Replicas: replicas, ISR: replicas}
	s.Topics = []*admin.Topic{{Name: "orders", MinISR: minISR, Partitions: []admin.Partition{p}}}
	return s
}

func TestOutagesAreToldFromFailovers(t *testing.T) {
	t.Parallel()
	const timeout = 15 * time.Second
	silent := ordersOn(2, 2, 3)
	silent.Brokers[1].Error = "does not answer"
	behind := ordersOn(2, 2, 1, 3)
	behind.Topics[0].Partitions[0].ISR = []int32{2}
	hidden := ordersOn(1, 2)
	hidden.Hidden = []string{admin.HiddenTopics}
	dead := []admin.Missing{{ID: 1, Broker: true}}
	for _, tt := range []struct {
		name    string
		cluster *admin.Snapshot // in which broker-1 dies
		lasts   time.Duration
		limit   script.Measure
		want    measure.Outcome
		why     string
	}{
		{"an election", ordersOn(2, 1, 2, 3), timeout, script.Refusing, measure.Held, ""},
		{"a dead follower", ordersOn(2, 2, 1, 3), timeout, script.Refusing, measure.Held, ""},
		{"an endless election", ordersOn(2, 1, 2, 3), 2 * timeout, script.Offline, measure.Broken, "has not ended after 15 s"},
		{"one replica", ordersOn(1, 1), 0, script.Offline, measure.Broken, "offline (orders/0): the only replica is on broker-1"},
		{"offline refuses, too", ordersOn(1, 1), 0, script.Refusing, measure.Broken, "offline (orders/0)"},
		{"a high min ISR", ordersOn(3, 2, 1, 3), 0, script.Refusing, measure.Broken, "2 replicas in sync, min ISR 3"},
		{"refusing is not offline", ordersOn(3, 2, 1, 3), 2 * timeout, script.Offline, measure.Held, ""},
		{"another replica lags", behind, time.Second, script.Refusing, measure.Inconclusive, "without a fault was behind"},
		{"it keeps lagging", behind, 2 * timeout, script.Refusing, measure.Broken, "1 replica in sync, min ISR 2"},
		{"a late answer", silent, time.Second, script.Offline, measure.Held, ""},
		{"no answer", silent, 2 * timeout, script.Offline, measure.Inconclusive, "unknown (orders/0)"},
		{"hidden topics", hidden, 0, script.Offline, measure.Inconclusive, "may be hidden"},
		{"no topics", &admin.Snapshot{}, 0, script.Offline, measure.Inconclusive, "has no topics"},
	} {
		log := newLimitJudge(timeout)
		began := time.Unix(1, 0)
		log.add(tt.cluster.Without(dead...), dead, began)
		log.add(tt.cluster.Without(dead...), dead, began.Add(tt.lasts))
		c := Case{Partitions: log.result()}
		c.judgeAll(script.Case{Expect: []script.Limit{{What: tt.limit}}}, &runbook{}, 0)
		if c.Outcome != tt.want || !strings.Contains(strings.Join(c.Why, ";"), tt.why) {
			t.Errorf("%s: %s, %q", tt.name, c.Outcome, c.Why)
		}
		if _, isKnown := c.Cost(tt.limit); isKnown == (tt.want == measure.Inconclusive) {
			t.Errorf("%s: the figure is known: %v", tt.name, isKnown)
		}
		if isOpen := tt.lasts > 0 && tt.lasts <= timeout; log.isSettled(false) == isOpen {
			t.Errorf("%s: heal must wait: %v", tt.name, isOpen)
		}
	}
}

func TestMinISROutlastsARestartOfZooKeeper(t *testing.T) {
	t.Parallel()
	unread := ordersOn(0, 1, 2, 3).WithTopics(func(t *admin.Topic) { t.Strict = true })
	for minISR, want := range map[int]admin.Condition{0: admin.ConditionUnknown, 2: admin.Works, 4: admin.TooFewInSync} {
		s := withLastMinISR(unread, ordersOn(minISR, 1, 2, 3))
		if got := s.States().Of(s.Topics[0], &s.Topics[0].Partitions[0]); got.Condition != want {
			t.Errorf("after min ISR %d: %+v", minISR, got)
		}
	}
	if s := withLastMinISR(ordersOn(3, 1), ordersOn(2, 1)); s.Topics[0].MinISR != 3 {
		t.Error("the last value has replaced a new one")
	}
	for step, want := range map[string]bool{
		"restart broker-1 --set min.insync.replicas=3":      true,
		"restart brokers --unset min.insync.replicas":       true,
		"topic alter orders --config min.insync.replicas=3": true,
		"restart coordinators --engine apache-3.9.1":        false,
	} {
		d, err := script.Parse("roll", []byte("cases: {roll: {do: ["+step+"]}}"))
		if err != nil || mayChangeMinISR(d.Cases[0].Steps[0]) != want {
			t.Errorf("%s: %v, want %v", step, err, want)
		}
	}
}

func TestFaultAfterItsOperationIsInconclusive(t *testing.T) {
	t.Parallel()
	move := script.Step{Text: "elect &", Operation: script.Operation{"elect"}}
	kill, fail := script.Step{Text: "kill broker-1"}, script.Step{Text: "fail produce", Fail: &apps.Injection{}}
	for _, test := range []struct {
		during []script.Step
		after  script.Step
		isLate bool
	}{
		{nil, kill, true},
		{nil, fail, true},
		{[]script.Step{fail}, kill, true},
		{[]script.Step{fail}, fail, false},
		{[]script.Step{kill}, fail, false},
		{[]script.Step{kill, fail}, kill, false},
	} {
		book := runbook{jobs: []*job{{step: move, done: make(chan struct{})}}}
		for _, s := range test.during {
			book.noteFault(s, nil)
		}
		close(book.jobs[0].done)
		book.noteFault(test.after, nil)
		var c Case
		c.judgeAll(script.Case{Steps: []script.Step{move}}, &book, 0)
		isLate := c.Outcome == measure.Inconclusive && strings.HasPrefix(c.Why[0], "elect had ended before "+test.after.Text)
		if isLate != test.isLate {
			t.Errorf("%s after %d faults: %s, %q", test.after.Text, len(test.during), c.Outcome, c.Why)
		}
	}
}
