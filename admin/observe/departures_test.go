package observe

import (
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

func worldWith(brokers ...admin.Broker) *world {
	w := newWorld(kclient.Config{})
	for _, b := range brokers {
		w.Brokers[b.ID] = &b
	}
	return w
}

func TestAFailureIsKeptUntilItsBrokerReturns(t *testing.T) {
	w := worldWith(admin.Broker{ID: 1}, admin.Broker{ID: 2})
	w.departures.asked = map[int32]bool{1: true, 2: true}
	w.applyFailures([]admin.Absence{{Broker: 1, Unknown: "first"}, {Broker: 2}})
	w.applyFailures([]admin.Absence{{Broker: 1, Unknown: "second"}})
	if got := w.currentFailures(); len(got) != 2 || got[0].Unknown != "second" {
		t.Errorf("while both are down: %+v", got)
	}

	w.Brokers[1].Registered = true
	if got := w.currentFailures(); len(got) != 1 || got[0].Broker != 2 {
		t.Errorf("after the return: %+v", got)
	}
	if !maps.Equal(w.departures.asked, map[int32]bool{2: true}) {
		t.Errorf("its next failure would not be dated: %v", w.departures.asked)
	}
}

func TestARecordingContinuesOnlyWhatIsRecent(t *testing.T) {
	now := time.Now()
	for name, test := range map[string]struct {
		age             time.Duration
		recorded        admin.Looks
		looks, failures int
	}{
		"it still runs":    {0, admin.Looks{now.Add(-time.Hour)}, 1, 1},
		"an older release": {0, nil, 1, 1},
		"it ended today":   {10 * time.Hour, admin.Looks{now.Add(-11 * time.Hour)}, 2, 0},
	} {
		w := worldWith(admin.Broker{ID: 1, Host: "new"}, admin.Broker{ID: 2})
		w.resumeDepartures(&admin.Snapshot{
			At: now.Add(-test.age), Looks: test.recorded, Failures: []admin.Absence{{Broker: 2}},
			Brokers: []admin.Broker{{ID: 1, Host: "old"}, {ID: 2, Host: "old"}, {ID: 3, Host: "old"}},
		}, now)
		if len(w.looks) != test.looks || len(w.departures.failures) != test.failures {
			t.Errorf("%s: got %d looks and %d failures", name, len(w.looks), len(w.departures.failures))
		}
		if got := w.Brokers[1].Host + " " + w.Brokers[2].Host; got != "new old" {
			t.Errorf("%s: got the hosts %s", name, got)
		}
	}
}

func TestNoLogsAreReadWithoutADeparture(t *testing.T) {
	if got := readDepartures(t.Context(), nil, &admin.Snapshot{}, nil, nil); got != nil {
		t.Errorf("got %+v", got)
	}
}

// withoutBrokerTwo returns a world in which broker-2 was never seen, but has a replica, and a client whose cluster knows its address.
func withoutBrokerTwo(t *testing.T, cfg kclient.Config) (*world, *kclient.Client) {
	metadata := &kmsg.MetadataResponse{
		Brokers: []kmsg.MetadataResponseBroker{{NodeID: 1, Host: "one.invalid", Port: 9092}},
		Topics: []kmsg.MetadataResponseTopic{{
			Topic: new("orders"), Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}},
		}},
	}
	cfg.Bootstrap = []string{"one.invalid:9092"}
	cfg.Shortcut = func(_ string, req kmsg.Request) kmsg.Response {
		switch req.(type) {
		case *kmsg.MetadataRequest:
			return metadata
		case *kmsg.DescribeClusterRequest:
			return &kmsg.DescribeClusterResponse{Brokers: []kmsg.DescribeClusterResponseBroker{
				{NodeID: 1, Host: "outdated", IsFenced: true}, {NodeID: 2, Host: "two", IsFenced: true}, {NodeID: 9, IsFenced: true},
			}}
		}
		return req.ResponseKind()
	}
	c, err := kclient.NewClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)

	w := newWorld(cfg)
	w.applyMetadata(metadata, time.Now())
	return w, c
}

func TestASingleReadingAsksOnceAboutADeparture(t *testing.T) {
	for name, test := range map[string]struct {
		cfg                  kclient.Config
		isKnown, withDetails bool
		wantHost, wantDating string
	}{
		"KRaft":               {cfg: kclient.Config{Mode: admin.ModeKRaft}, wantHost: "two", wantDating: "new"},
		"ZooKeeper":           {cfg: kclient.Config{Mode: admin.ModeZooKeeper}, wantDating: "new"},
		"without the past":    {cfg: kclient.Config{WithoutPast: true}, withDetails: true, wantHost: "two"},
		"an earlier call did": {isKnown: true, wantDating: "earlier"},
		"that, but a report":  {isKnown: true, withDetails: true, wantHost: "two", wantDating: "new"},
	} {
		w, c := withoutBrokerTwo(t, test.cfg)
		if test.isKnown {
			w.applyFailures([]admin.Absence{{Broker: 2}})
		}
		(&look{world: w}).dateDepartures(t.Context(), c, test.withDetails)

		dating := ""
		for _, f := range w.currentFailures() {
			dating += map[bool]string{true: "earlier", false: "new"}[f.Unknown == ""]
		}
		if w.Brokers[2].Host != test.wantHost || dating != test.wantDating || w.Brokers[1].Host != "one.invalid" {
			t.Errorf("%s: got the hosts %q and %q, and the dating %q; want %+v", name, w.Brokers[1].Host, w.Brokers[2].Host, dating, test)
		}
	}
}

func TestWhenAnObserverAsksAboutADeparture(t *testing.T) {
	unknownMode := func(o *observation) { o.last.Mode = admin.ModeUnknown }
	awaitingDetails := func(o *observation) {
		o.world.departures.asked[2] = true
		o.world.departures.needsPauses = true
	}
	for name, test := range map[string]struct {
		change func(*observation)
		want   bool
	}{
		"a broker has left":        {func(*observation) {}, true},
		"no snapshot yet":          {func(o *observation) { o.last = nil }, false},
		"it has asked":             {func(o *observation) { o.world.departures.asked[2] = true }, false},
		"a recording may know":     {func(o *observation) { o.busy[askRecording] = true }, false},
		"another search runs":      {func(o *observation) { o.busy[askDepartures] = true }, false},
		"the mode is unknown":      {unknownMode, false},
		"the quorum is not read":   {func(o *observation) { o.last.Unasked = true }, false},
		"the mode stays unknown":   {func(o *observation) { unknownMode(o); o.started = time.Time{} }, true},
		"details await the groups": {awaitingDetails, false},
		"details with the groups":  {func(o *observation) { awaitingDetails(o); o.last.GroupsAt = time.Now() }, true},
	} {
		cfg := kclient.Config{Mode: admin.ModeKRaft, Deadline: time.Hour}
		o := idleObservation(cfg)
		o.world, o.client = withoutBrokerTwo(t, cfg)
		o.started, o.last, o.answers = time.Now(), o.world.snapshot(time.Now()), make(chan func(*world), 9)
		o.last.Unasked = false
		test.change(o)

		asked := len(o.world.departures.asked)
		o.askDepartures(t.Context(), time.Now())
		o.tasks.Wait()
		if got := len(o.answers) > 0 || len(o.world.departures.asked) > asked; got != test.want {
			t.Errorf("%s: it asks: %v, want %v", name, got, test.want)
		}
	}
}
