package lookback

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
)

func TestTheLastEntryCountsIfTheLogHasThePresentOffsets(t *testing.T) {
	for _, test := range []struct {
		log       string
		committed int64
		want      int // seconds after noon, or -1
	}{
		{"7 9", 9, 5},
		{"7 9", 12, -1},
		{"7 9 empty", 9, 10},
		{"empty", 0, -1},
		{"empty", -1, 0},
		{"", -1, -1},
		{"7 -1", -1, 0},
		{"7 -1", 7, -1},
		{"1m 9 -1m 7", 9, 60},
	} {
		g := &admin.Group{Partitions: []admin.GroupLag{{Topic: "orders", Committed: test.committed}}}
		found := trace{group: g, commits: map[admin.TopicPartition]Entry{}}
		for _, e := range parseLog(test.log).Entries {
			found.add(e)
		}
		if found.isConfirmed() != (test.want >= 0) || (test.want >= 0 && secondsAfterNoon(found.last) != test.want) {
			t.Errorf("%+v: got %s, confirmed %v", test, found.last, found.isConfirmed())
		}
	}
}

func TestTheLastEntryOfAGroupIsKnownIfItHasThePresentOffset(t *testing.T) {
	small, large := coordinator{every: 5 * time.Minute}, coordinator{every: 100 * time.Millisecond}
	for name, c := range map[string]struct {
		coordinator
		group     string
		committed int64
		waited    time.Duration
		leader    int32
		want      string
		err       error
	}{
		"a small log":                  {small, "g", small.end() - 1, 0, 1, "5m0s ago", nil},
		"a group without offsets":      {small, "g", -1, 0, 1, "5m0s ago", nil},
		"another group":                {small, "h", -1, 0, 1, "unknown", nil},
		"a commit that the log lacks":  {small, "g", 999, 0, 1, "unknown", nil},
		"no leader":                    {small, "g", small.end() - 1, 0, -1, "unknown", errNoLeader},
		"a large log":                  {large, "g", large.end() - 1, 0, 1, "unknown", nil},
		"near the first unread record": {coordinator{every: time.Second}, "g", 3599, time.Second, 1, "1s ago, or later", nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			client := newClient(t, c.answer)
			s := &admin.Snapshot{
				Topics:  []*admin.Topic{{Name: OffsetsTopic, Partitions: []admin.Partition{{Leader: c.leader}}}},
				Brokers: []admin.Broker{{ID: 1, Registered: true}},
			}
			g := &admin.Group{ID: c.group, At: time.Now(), Partitions: []admin.GroupLag{{Topic: "orders", Committed: c.committed}}}
			if c.waited > 0 {
				g.Partitions[0].Lag, g.Partitions[0].Trend.Still = 1, c.waited
			}

			found, err := ReadLastEntries(t.Context(), client, s, []*admin.Group{g})
			got := "unknown"
			if entry, isFound := found[c.group]; isFound {
				got = time.Since(entry.At).String() + " ago" + map[bool]string{false: ", or later"}[entry.IsExact]
			}
			if got != c.want || !errors.Is(err, c.err) {
				t.Errorf("%s: %s, %v", name, got, err)
			}
		})
	}
}

func TestAnIncompleteResponseDatesNoGroup(t *testing.T) {
	for want, edit := range map[error]func(kmsg.Response){
		errNoLeader: func(resp kmsg.Response) {
			if list, ok := resp.(*kmsg.ListOffsetsResponse); ok {
				list.Topics = nil
			}
		},
		errNothingSent: func(resp kmsg.Response) {
			if fetch, ok := resp.(*kmsg.FetchResponse); ok {
				fetch.Topics[0].Partitions[0].RecordBatches = nil
			}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			client := newClient(t, func(addr string, req kmsg.Request) kmsg.Response {
				resp := coordinator{every: time.Minute}.answer(addr, req)
				edit(resp)
				return resp
			})
			s := &admin.Snapshot{
				Topics:  []*admin.Topic{{Name: OffsetsTopic, Partitions: []admin.Partition{{Leader: 1}}}},
				Brokers: []admin.Broker{{ID: 1, Registered: true}},
			}
			if found, err := ReadLastEntries(t.Context(), client, s, []*admin.Group{{ID: "g"}}); len(found) > 0 || !errors.Is(err, want) {
				t.Errorf("got %v, %v; want %v", found, err, want)
			}
		})
	}
}

func TestAGroupThatTheBeginningConfirmsIsNotSearchedAgain(t *testing.T) {
	countFetches := func(waited time.Duration) (fetches int) {
		synctest.Test(t, func(t *testing.T) {
			answer := func(address string, req kmsg.Request) kmsg.Response {
				if req.Key() == int16(kmsg.Fetch) {
					fetches++
				}
				return coordinator{every: time.Second}.answer(address, req)
			}
			client := newClient(t, answer)
			s := &admin.Snapshot{
				Topics:  []*admin.Topic{{Name: OffsetsTopic, Partitions: []admin.Partition{{Leader: 1}}}},
				Brokers: []admin.Broker{{ID: 1, Registered: true}},
			}
			g := &admin.Group{ID: "g", At: time.Now(), Partitions: []admin.GroupLag{{Topic: "orders", Committed: -1, Lag: 1}}}
			g.Partitions[0].Trend.Still = waited

			found, err := ReadLastEntries(t.Context(), client, s, []*admin.Group{g})
			if err != nil || len(found) != 1 || g.LongestWait() != waited {
				t.Errorf("%v, %v after a wait of %s", found, err, g.LongestWait())
			}
		})
		return fetches
	}
	if got, want := countFetches(time.Second), countFetches(0); got != want {
		t.Errorf("%d fetches, want %d", got, want)
	}
}
