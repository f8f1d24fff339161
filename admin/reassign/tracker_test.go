package reassign

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
)

// plannedOrder moves 100 MB from broker 1 to broker 3.
func plannedOrder(partition int32) Reassignment {
	at := admin.TopicPartition{Topic: "orders", Partition: partition}
	return Reassignment{TopicPartition: at, TopicID: "first", From: []int32{1, 2}, To: []int32{3, 2}, Size: 100e6, Leader: 1}
}

func storeIn(t *testing.T, dir string, addresses ...string) *planStore {
	t.Helper()
	key := clusterKey{id: "same", addresses: addresses}
	s := &planStore{key: key, path: key.pathIn(dir)}
	if err := s.reload(); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAPlanHasOneRunnerAndIsNotSharedWithAClone(t *testing.T) {
	dir := t.TempDir()
	first := storeIn(t, dir, "a:1", "b:1")
	plan := storedPlan{State: PlanRunning, Moves: []Reassignment{plannedOrder(0)}}
	if err := errors.Join(first.claim(), first.update(func(p *storedPlan) { *p = plan })); err != nil {
		t.Fatal(err)
	}
	defer first.release()
	second := storeIn(t, dir, "b:1", "c:1")
	if err := second.claim(); !errors.Is(err, errPlanRuns) || !second.hasRunner() {
		t.Errorf("a second runner: %v", err)
	}
	if err := errors.Join(second.update(Steering{Pause: true}.apply), first.reload()); err != nil || first.State != PlanPaused {
		t.Errorf("the runner sees %s, %v", first.State, err)
	}
	if clone := storeIn(t, dir, "a:2", "b:2"); len(clone.Moves) > 0 {
		t.Error("a clone has the plan")
	}
	for content, want := range map[string]string{`{"format":99}`: "newer version", `{"moves":[{}]}`: "no replicas", "{": "delete"} {
		err := errors.Join(os.WriteFile(first.path, []byte(content), 0o600), (&planStore{path: first.path}).reload())
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", content, err)
		}
	}
}

func TestTheTimeLeftFollowsTheThrottleOrTheObservedRate(t *testing.T) {
	for rate, want := range map[int64]string{0: "20 %, 0 of 1 move, 1 min 20 s left", 1.25e6: "1 min 4 s left", 50e6: "1 min 20 s left"} {
		tracker := tracker{plan: &planStore{isOwn: true}}
		tracker.plan.storedPlan = storedPlan{State: PlanRunning, Throttle: rate, Brokers: make([]BrokerPlan, 1)}
		tracker.plan.Brokers[0].ID = 3
		now := time.Now()
		for second := range int64(21) {
			tracker.moves = []ReassignmentStatus{{plannedOrder(0), MoveCopying, 100e6 - second*1e6, map[int32]int64{3: second * 1e6}}}
			tracker.addSample(now.Add(time.Duration(second-20) * time.Second))
		}
		if p := tracker.progress(); !strings.HasSuffix(p.String(), want) || p.Brokers[0].Receives != 1e6 {
			t.Errorf("throttle %d: %s, %+v", rate, p, p.Brokers)
		}
	}
}

func TestTheWayBackNeedsTheRetiredBroker(t *testing.T) {
	for member, want := range map[int32]string{1: "<nil>", 2: "the retirement of broker-1 has no way back"} {
		tracker := tracker{plan: &planStore{storedPlan: storedPlan{State: PlanDone, Retires: []int32{1}}}}
		tracker.moves = []ReassignmentStatus{{Reassignment: plannedOrder(0), State: MoveDone}}
		tracker.placed.Brokers = map[int32]string{member: ""}
		tracker.addSample(time.Now())
		if _, _, err := tracker.rollback(); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("with broker %d: %v", member, err)
		}
	}
}

// placedOrders returns metadata in which orders/0 has a state.
func placedOrders(id string, p admin.Partition, members ...int32) Metadata {
	orders := TopicMetadata{ID: id, Partitions: map[int32]admin.Partition{0: p}}
	m := Metadata{Brokers: map[int32]string{}, Topics: map[string]TopicMetadata{"orders": orders}}
	for _, member := range members {
		m.Brokers[member] = ""
	}
	return m
}

func TestTheClusterShowsTheStateOfAMove(t *testing.T) {
	for _, c := range []struct {
		replicas []int32
		topicID  string
		want     MoveState
	}{
		{[]int32{1, 2}, "first", MoveWaiting},
		{[]int32{2, 1}, "", MoveWaiting},
		{[]int32{3, 2}, "first", MoveDone},
		{[]int32{4, 2}, "first", MoveForeign},
		{[]int32{1, 2}, "second", MoveDeleted},
	} {
		m := ReassignmentStatus{Reassignment: plannedOrder(0)}
		tracker := tracker{placed: placedOrders(c.topicID, admin.Partition{Replicas: c.replicas})}
		if tracker.judge(&m, false); m.State != c.want {
			t.Errorf("%+v: %s", c, m.State)
		}
	}
}

func TestAMoveWaitsForADeadReplicaOnlyIfTheControllerDoes(t *testing.T) {
	m := ReassignmentStatus{Reassignment: plannedOrder(0), State: MoveCopying}
	inSync := func(isr ...int32) Metadata { return placedOrders("", admin.Partition{Leader: 1, ISR: isr}, 1, 3) }
	for name, c := range map[string]struct {
		earlier, now Metadata
		want         string
	}{
		"it copies":         {inSync(1), inSync(1), ""},
		"it may have ended": {inSync(1), inSync(1, 3), ""},
		"it is held":        {inSync(1, 3), inSync(1, 3), "broker-2 is down, and orders/0 needs it"},
		"no receiver":       {inSync(1), Metadata{Topics: inSync(1).Topics}, "broker-3 is down, and orders/0 needs it"},
	} {
		tracker := tracker{moves: []ReassignmentStatus{m}, earlier: c.earlier, placed: c.now}
		tracker.own = map[admin.TopicPartition]Ongoing{m.TopicPartition: {Adding: []int32{3}}}
		if got := tracker.obstacle(); got != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestWhatIsLeftToCopy(t *testing.T) {
	at := admin.TopicPartition{Topic: "orders"}
	has := func(size int64) LogDirs {
		return LogDirs{Dirs: []planner.Dir{{Path: "/data", Sizes: map[admin.TopicPartition]int64{at: size}}}}
	}
	lacks := LogDirs{Dirs: []planner.Dir{{Path: "/data"}}}
	for _, c := range []struct {
		dirs map[int32]LogDirs
		want int64
	}{
		{map[int32]LogDirs{1: has(100), 2: has(90), 3: has(30), 4: lacks}, 170},
		{map[int32]LogDirs{1: has(100), 3: has(130), 4: has(100)}, 0},
		{map[int32]LogDirs{1: lacks, 3: has(30), 4: lacks}, -1},
		{map[int32]LogDirs{1: has(100), 3: has(30)}, -1},
	} {
		o := Ongoing{TopicPartition: at, Replicas: []int32{1, 2, 3, 4}, Adding: []int32{3, 4}, Removing: []int32{1}}
		if o.measure(c.dirs); o.Left != c.want {
			t.Errorf("%v: %d, want %d", c.dirs, o.Left, c.want)
		}
	}
	got := Summarize([]Ongoing{{Left: 1500}, {Left: 500}}) + "; " + Summarize([]Ongoing{{Left: 1}, {Left: -1}})
	if got != "2 partitions are moving, 2.0 kB left to copy; 2 partitions are moving, ? left to copy" {
		t.Error(got)
	}
}

func TestAnUnfinishedPlanDoesNotNarrowACancellation(t *testing.T) {
	tracker := &tracker{plan: &planStore{storedPlan: storedPlan{State: PlanPaused}}, others: make([]Ongoing, 2)}
	for onlyPlan, want := range map[bool]int{false: 2, true: 0} {
		if got := len(tracker.selectForCancellation(Cancellation{OnlyPlan: onlyPlan})()); got != want {
			t.Errorf("only the plan: %v; %d moves of other tools are cancelled, want %d", onlyPlan, got, want)
		}
	}
}

func TestAPlanOfFormat5GetsItsGoalFromItsCommand(t *testing.T) {
	except := []admin.TopicPartition{{Topic: "a", Partition: 3}, {Topic: "b"}}
	for _, o := range []Request{
		{Off: []int32{2, 3}, Except: except},
		{Topics: []string{"shop.*", "audit"}, Brokers: []int32{1, 4}, Factor: 2, Balance: true},
		{Topics: []string{"7"}, Partitions: []int32{0, 2}, Factor: 3},
		{Topics: []string{"-dashed", "plain"}, Off: []int32{1}},
		{Topics: []string{"orders"}, To: []int32{1}},
		{File: "my --off 3.json"},
		{Balance: true},
		{Back: true},
	} {
		if got := goalOfCommand(o.command()); fmt.Sprint(got) != fmt.Sprint(o.goal()) {
			t.Errorf("%s: %+v", o.command(), got)
		}
	}
}
