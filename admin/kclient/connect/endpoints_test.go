package connect

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kdrill/internal/sleep"
	"kdrill/internal/testkit/synctest"
)

func TestAWorkerIsRecognisedInAnySpelling(t *testing.T) {
	c := network{"localhost:8083": member("k", "w")}.client(t, "localhost:8083", "localhost:8084")
	if _, err := c.KafkaClusterID(t.Context()); err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]Presence{
		"127.0.0.1:8083": Answers, "127.0.0.1:8084": Silent, "localhost:8084": Silent, "127.0.0.1:9": InDoubt, "192.0.2.1:8084": InDoubt,
	} {
		if got := c.PresenceOf(t.Context(), id); got != want {
			t.Errorf("%s: got %d, want %d", id, got, want)
		}
	}
}

func TestARestartBeforeTheResponseIsSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isRestarting atomic.Bool
		c := network{"a": func(_ context.Context, request string) (int, string) {
			switch {
			case strings.HasPrefix(request, "POST"):
				isRestarting.Store(true)
				time.Sleep(20 * time.Millisecond)
				isRestarting.Store(false)
			case strings.Contains(request, "/tasks/") && isRestarting.Load():
				return http.StatusOK, `{"state":"RESTARTING"}`
			}
			return http.StatusOK, `{"connector":{"state":"RUNNING"},"tasks":[{"state":"RUNNING"},{"id":1,"state":"RUNNING"}]}`
		}}.client(t, "a")

		w, err := c.Watch(t.Context(), "s3", Expectation{Restarts: func(id int, _ string) bool { return id != Itself }})
		if err == nil {
			err = c.During(t.Context(), w, func() error { return c.Restart(t.Context(), "s3", true, false) })
		}
		if err != nil {
			t.Fatal(err)
		}
		if now, err := c.Await(t.Context(), w); err != nil || !now.IsSettled {
			t.Errorf("got %+v and %v, want a settled result", now, err)
		}
	})
}

func TestTheOnlyWorkerAnswersUnderItsOwnName(t *testing.T) {
	c := network{}.client(t, "proxy")
	if got := c.PresenceOf(t.Context(), "proxy"); got != Answers {
		t.Errorf("got %d, want %d", got, Answers)
	}
}

func TestLocalhostReachesEachAddressOfThisComputer(t *testing.T) {
	c := network{}.client(t, "127.0.0.1:8083")
	own, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, address := range own {
		id := netip.AddrPortFrom(netip.MustParsePrefix(address.String()).Addr(), 8083).String()
		if got := c.PresenceOf(t.Context(), id); got != Answers {
			t.Errorf("%s: got %d, want %d", id, got, Answers)
		}
	}
}

func TestOnlyANewStateOfATaskShowsItsRestart(t *testing.T) {
	for _, c := range []struct {
		before, now string
		want        bool
	}{{Running, Unassigned, true}, {Unassigned, Unassigned, false}, {Running, Running, false}} {
		synctest.Test(t, func(t *testing.T) {
			workers := network{"a": answers(http.StatusOK, `{"state":"`+c.now+`"}`)}.client(t, "a")
			w := &Watch{name: "s3", stale: map[int]status{0: {State: c.before}}}
			err := workers.During(t.Context(), w, func() error { return sleep.For(t.Context(), 10*time.Millisecond) })
			if got := len(w.stale) == 0; got != c.want || err != nil {
				t.Errorf("from %s to %s: got %t and %v, want %t", c.before, c.now, got, err, c.want)
			}
		})
	}
}

func TestATaskIsOnlyPolledIfItsStatusCanShowARestart(t *testing.T) {
	for name, c := range map[string]struct {
		watch *Watch
		want  int32
	}{
		"a failed request":   {&Watch{stale: map[int]status{0: {}}}, 1},
		"a new config":       {&Watch{stale: map[int]status{0: {}}, expected: Expectation{Reconfigures: true}}, 0},
		"only the connector": {&Watch{stale: map[int]status{Itself: {}}}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var requests atomic.Int32
			workers := network{"a": func(context.Context, string) (int, string) {
				requests.Add(1)
				return http.StatusNotFound, "{}"
			}}.client(t, "a")
			err := workers.During(t.Context(), c.watch, func() error { return sleep.For(t.Context(), 10*time.Millisecond) })
			if got := requests.Load(); got != c.want || err != nil {
				t.Errorf("%s: got %d requests and %v, want %d", name, got, err, c.want)
			}
		})
	}
}

func TestOnlyWorkersOfUnconfirmedTasksAreListedAsAnswering(t *testing.T) {
	c := network{"a": answers(http.StatusOK, "{}")}.client(t, "a")
	last := states{Tasks: []status{{ID: 0, Worker: "a"}, {ID: 1, Worker: "b"}, {ID: 2, Worker: "a"}}}
	w := &Watch{name: "s3", stale: map[int]status{0: {}, 1: {}}}
	for isSettled, want := range map[bool]string{false: "a", true: ""} {
		if got, err := c.conclude(t.Context(), w, last, isSettled); strings.Join(got.Answering, " ") != want || err != nil {
			t.Errorf("settled: %t: got %v and %v, want %q", isSettled, got.Answering, err, want)
		}
	}
}
