package timelines

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/internal/testkit/synctest"
)

// countRequests returns the fetches and searches of a first call, two minutes after some events.
func countRequests(t *testing.T, events string, withoutPast bool) map[kmsg.Key]int {
	cases, err := parse("case cost\ntopic orders\ngroup billing\ngroup streams commit-every=30s\n" + events)
	if err != nil {
		t.Fatal(err)
	}
	counts := map[kmsg.Key]int{}
	synctest.Test(t, func(t *testing.T) {
		m := newModel(t, cases[0].events, time.Now().Add(-119*time.Second))
		o := &operator{t: t, model: m, cfg: m.clientConfig()}
		o.cfg.WithoutPast = withoutPast
		answer := o.cfg.Shortcut
		var mu sync.Mutex
		o.cfg.Shortcut = func(addr string, req kmsg.Request) kmsg.Response {
			if key := kmsg.Key(req.Key()); key == kmsg.Fetch || key == kmsg.ListOffsets {
				mu.Lock()
				counts[key]++
				mu.Unlock()
			}
			return answer(addr, req)
		}
		if _, err := o.call(); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Minute) // in virtual time, for the responses that are still on their way
	})
	return counts
}

func TestOnlyTroubleCostsRequestsForThePast(t *testing.T) {
	for events, isFree := range map[string]bool{"0s topic orders rate=24": true, "0s group billing speed=1": false} {
		with, without := countRequests(t, events, false), countRequests(t, events, true)
		if maps.Equal(with, without) != isFree {
			t.Errorf("%s: %v with the past, and %v without", events, with, without)
		}
	}
}

// readOnce returns the result of a reading two minutes after some events, and the number of its requests.
func readOnce(t *testing.T, events string, read func(*kclient.Client) (*admin.Snapshot, error)) (s *admin.Snapshot, requests int64) {
	t.Helper()
	cases, err := parse("case once\ntopic orders\n" + events)
	if err != nil {
		t.Fatal(err)
	}
	var count atomic.Int64
	synctest.Test(t, func(t *testing.T) {
		cfg := newModel(t, cases[0].events, time.Now().Add(-119*time.Second)).clientConfig()
		answer := cfg.Shortcut
		cfg.Shortcut = func(addr string, req kmsg.Request) kmsg.Response {
			if kmsg.Key(req.Key()) != kmsg.ApiVersions { // one for each connection
				count.Add(1)
			}
			return answer(addr, req)
		}
		client, err := kclient.NewClient(cfg)
		if err != nil {
			t.Fatal(err)
		}
		if s, err = read(client); err != nil {
			t.Error(err)
		}
		client.Close()
		time.Sleep(time.Minute) // in virtual time, for the responses that are still on their way
	})
	return s, count.Load()
}

func TestOnlyAGroupWithoutMembersCostsRequestsForItsReaders(t *testing.T) {
	for events, want := range map[string]admin.ReaderState{
		"group billing":        admin.ReaderAssigned,
		"group billing static": admin.ReaderAssigned,
		"group console-consumer-1\n0s group console-consumer-1 members=none":       admin.ReaderInactive,
		"group billing\n0s group billing members=none":                             admin.ReaderStopped,
		"group billing members=none memberless no-epoch":                           admin.ReaderCommits,
		"group billing members=none memberless no-epoch commit-every=5m":           admin.ReaderCommits,
		"group job-01950399-1f4c-0fb4-7406-9b5bfc3a11d0 members=none memberless":   admin.ReaderCommits,
		"topic old\ngroup billing reads=orders,old\n0s group billing reads=orders": admin.ReaderUnsubscribed,
	} {
		list := func(withReaders bool) (*admin.Snapshot, int64) {
			return readOnce(t, events, func(c *kclient.Client) (*admin.Snapshot, error) {
				return observe.Once(context.Background(), c, interests.Interest{Groups: true, Readers: withReaders})
			})
		}
		s, with := list(true)
		_, without := list(false)
		isFree := want == admin.ReaderAssigned || want == admin.ReaderInactive
		if got := s.Groups[0].ReaderState(); got != want || (with == without) != isFree {
			t.Errorf("%s: %v after %d requests instead of %d; want %v", events, got, with, without, want)
		}
	}
}

func TestAHealthyJobWithoutMembersCostsNoRequestsForThePast(t *testing.T) {
	const events = "group flink members=none memberless no-epoch"
	if with, without := countRequests(t, events, false), countRequests(t, events, true); !maps.Equal(with, without) {
		t.Errorf("%v with the past, and %v without", with, without)
	}
}

func TestACallStartsAgainOnceIfABrokerHasReturnedMeanwhile(t *testing.T) {
	const down = "0s broker 2 down\n0s broker 3 down\n"
	for events, want := range map[string]struct{ readings, members int }{
		"":                                {readings: 1, members: 3},
		down:                              {readings: 1, members: 1},
		down + "119s broker 3 down=false": {readings: 2, members: 2},
		down + "119s broker 3 down=false\n120s broker 2 down=false": {readings: 2, members: 2},
	} {
		readings := 0
		cases, err := parse("case return\ncluster brokers=3\ntopic orders\n" + events)
		if err != nil {
			t.Fatal(err)
		}
		synctest.Test(t, func(t *testing.T) {
			m := newModel(t, cases[0].events, time.Now().Add(-119500*time.Millisecond))
			o := &operator{t: t, model: m, cfg: m.clientConfig()}
			answer, first := o.cfg.Shortcut, o.cfg.Bootstrap[0]
			o.cfg.Shortcut = func(addr string, req kmsg.Request) kmsg.Response {
				if addr == first && kmsg.Key(req.Key()) == kmsg.ListGroups {
					readings++
					time.Sleep(time.Second) // in virtual time, so that each reading takes that long
				}
				return answer(addr, req)
			}
			s, err := o.call()
			if err != nil {
				t.Fatal(err)
			}
			members := slices.DeleteFunc(slices.Clone(s.Brokers), func(b admin.Broker) bool { return !b.Registered })
			if readings != want.readings || len(members) != want.members {
				t.Errorf("%q: %d members after %d readings, want %+v", events, len(members), readings, want)
			}
			time.Sleep(time.Minute) // in virtual time, for the responses that are still on their way
		})
	}
}
