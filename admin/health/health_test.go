package health

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
)

func TestHealthOfOtherServices(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	left := func(ago time.Duration) func(*admin.Snapshot) {
		return func(s *admin.Snapshot) {
			s.Brokers[1] = admin.Broker{ID: 2, GoneAt: now.Add(-ago), Error: "refuses connections"}
		}
	}
	reports := func(replicas, isr []int32) func(*admin.Snapshot) {
		return func(s *admin.Snapshot) {
			s.Topics[0].Partitions[0].Replicas, s.Topics[0].Partitions[0].ISR = replicas, isr
		}
	}
	for _, tt := range []struct {
		name    string
		changes []func(*admin.Snapshot)
		missing []admin.Missing
		want    string
	}{
		{"an empty broker has just left", []func(*admin.Snapshot){left(time.Second)}, nil, "degraded broker-2 is down"},
		{"an empty broker was scaled away", []func(*admin.Snapshot){left(time.Hour)}, nil, "healthy "},
		{
			"its supervisor misses it",
			[]func(*admin.Snapshot){left(time.Hour)},
			[]admin.Missing{{ID: 2, Broker: true}},
			"degraded broker-2 is down",
		},
		{
			"it still has a replica",
			[]func(*admin.Snapshot){left(time.Hour), reports([]int32{1, 2}, []int32{1})},
			nil,
			"degraded broker-2 is down",
		},
		{
			"no replicas are reported",
			[]func(*admin.Snapshot){reports(nil, nil)},
			nil, "unknown the brokers report no replicas of 1 partition",
		},
		{
			"no ISR is reported",
			[]func(*admin.Snapshot){reports([]int32{1}, nil)},
			nil, "unknown the brokers report no replicas of 1 partition",
		},
		{"a visible problem comes first", []func(*admin.Snapshot){reports(nil, nil), left(time.Second)}, nil, "degraded broker-2 is down"},
	} {
		s := &admin.Snapshot{
			At: now, Mode: admin.ModeZooKeeper, Controller: 1,
			Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}},
			Topics: []*admin.Topic{
				{Name: "hub", MinISR: 1, Strict: true, Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}}}},
			},
		}
		for _, change := range tt.changes {
			change(s)
		}
		if h := Check(s.Without(tt.missing...)); string(h.Level)+" "+h.Why != tt.want {
			t.Errorf("%s: %+v, want %s", tt.name, h, tt.want)
		}
	}
}

func TestManyDeadBrokersAreCounted(t *testing.T) {
	for want, dead := range map[string]int32{"broker-1, broker-2 are down": 2, "rack a is down": 4, "5 brokers are down": 5} {
		s := &admin.Snapshot{Controller: 8}
		for id := int32(1); id <= 8; id++ {
			s.Brokers = append(s.Brokers, admin.Broker{ID: id, Rack: []string{"a", "b"}[(id-1)/4], Registered: id > dead})
		}
		if got := Check(s).Why; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOnlyAnUrgentFindingAboutTheClusterImpairsItsHealth(t *testing.T) {
	for name, test := range map[string]struct {
		before  Level
		finding admin.Finding
		want    Level
	}{
		"a broker":            {Healthy, admin.Finding{Kind: admin.Slow, Subject: "broker-1", Urgent: true}, Degraded},
		"it has stopped":      {Healthy, admin.Finding{Kind: admin.Slow, Subject: "broker-1", Urgent: true, Stopped: true}, Broken},
		"only a risk":         {Healthy, admin.Finding{Kind: admin.Slow, Subject: "broker-1"}, Healthy},
		"a worse problem":     {Broken, admin.Finding{Kind: admin.Slow, Subject: "broker-1", Urgent: true}, Broken},
		"the cluster":         {Unjudged, admin.Finding{Kind: admin.Unavailable, Subject: "cluster", Urgent: true}, Degraded},
		"no topic for groups": {Healthy, admin.Finding{Kind: admin.Uncreatable, Subject: admin.OffsetsTopic, Urgent: true}, Broken},
		"an application":      {Healthy, admin.Finding{Kind: admin.Stuck, Subject: "billing", Urgent: true}, Healthy},
		"the user's login":    {Healthy, admin.Finding{Kind: admin.Expiring, Subject: admin.Login, Urgent: true}, Healthy},
		"Kafka Connect": {
			Healthy, admin.Finding{Kind: admin.Unreachable, Subject: connectstate.ConnectSubject, Urgent: true}, Healthy,
		},
	} {
		if got := (Health{Level: test.before}).With(&test.finding); got.Level != test.want {
			t.Errorf("%s: got %s, want %s", name, got.Level, test.want)
		}
	}
}
