package coordinator_test

import (
	"slices"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
	"kdrill/node/coordinator/session"
)

const (
	timeout = 2 * time.Second
	scan    = 50 * time.Millisecond
)

// expiries calls Expired like a leader, for the time d, and returns when each session expired.
func expiries(tr *session.Tracker, d time.Duration) map[int64]time.Duration {
	start, ended := time.Now(), map[int64]time.Duration{}
	for time.Since(start) < d {
		time.Sleep(scan)
		for _, id := range tr.Expired() {
			ended[id] = time.Since(start)
			tr.Close(id)
		}
	}
	return ended
}

func leader() *session.Tracker {
	tr := session.New(time.Second)
	tr.Renew()
	return tr
}

func TestSilentSessionExpiresAfterTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := leader()
		tr.Open(1, timeout)
		tr.Open(2, 2*timeout)
		ended := expiries(tr, 3*timeout)
		for id, want := range map[int64]time.Duration{1: timeout, 2: 2 * timeout} {
			if ended[id] < want || ended[id] > want+2*scan {
				t.Errorf("session %d expired after %v, its timeout is %v", id, ended[id], want)
			}
		}
	})
}

func TestSignOfLifeOnAnyNodeKeepsSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := leader()
		tr.Open(1, timeout) // connected here
		tr.Open(2, timeout) // connected elsewhere
		for range 5 {
			if ended := expiries(tr, timeout*2/3); len(ended) > 0 {
				t.Fatalf("ended: %v", ended)
			}
			tr.Touch(1)
			tr.TouchAll([]int64{2, 99})
		}
	})
}

func TestNewLeaderRestartsTimeouts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := session.New(time.Second)
		tr.Open(1, timeout)
		time.Sleep(10 * timeout) // a follower knows nothing of the other nodes' clients
		tr.Renew()
		if ended := expiries(tr, 2*timeout); ended[1] < timeout {
			t.Errorf("ended after %v", ended[1])
		}
	})
}

func TestPausedLeaderRestartsTimeouts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := leader()
		tr.Open(1, timeout)
		expiries(tr, scan)
		time.Sleep(10 * timeout) // SIGSTOP
		if ended := expiries(tr, 2*timeout); ended[1] < timeout {
			t.Errorf("ended after %v", ended[1])
		}
	})
}

func TestUnclosedSessionExpiresAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := leader()
		tr.Open(1, timeout)
		reports := 0
		for range 3 * timeout / scan {
			time.Sleep(scan)
			reports += len(tr.Expired())
		}
		if reports != 2 {
			t.Errorf("reported %d times in three timeouts", reports)
		}
	})
}

func TestTakeTouchedReturnsEachSessionOnce(t *testing.T) {
	tr := leader()
	for range 3 {
		tr.Touch(4)
		tr.Touch(5)
	}
	ids := tr.TakeTouched()
	if slices.Sort(ids); !slices.Equal(ids, []int64{4, 5}) || tr.TakeTouched() != nil {
		t.Errorf("%v", ids)
	}
}

// Some of many sessions are silent. Each of them expires after its own timeout, while others are touched, closed or
// opened again.
func TestManySessions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := leader()
		const sessions = 500
		ends := func(id int64) time.Duration { return timeout + time.Duration(id)*scan }
		for id := range int64(sessions) {
			tr.Open(id, 100*timeout)
			tr.Open(id, ends(id)) // a shorter one
		}
		start, heard, ended := time.Now(), map[int64]time.Duration{}, map[int64]time.Duration{}
		for n := 0; time.Since(start) < 2*ends(sessions); n++ {
			if next := tr.Next(time.Hour); n < 40 && next > ends(0) {
				t.Fatalf("Next returns %v", next)
			}
			time.Sleep(scan)
			for _, id := range tr.Expired() {
				ended[id] = time.Since(start)
				tr.Close(id)
			}
			if id := int64(n*7) % sessions; n < 40 {
				tr.Touch(id)
				heard[id] = time.Since(start)
				tr.Close(sessions - id - 1)
				tr.Open(sessions-id-1, ends(sessions-id-1))
				heard[sessions-id-1] = time.Since(start)
			}
		}
		for id := range int64(sessions) {
			want := heard[id] + ends(id)
			if ended[id] <= want || ended[id] > want+2*scan {
				t.Errorf("session %d expired after %v, want %v", id, ended[id], want)
			}
		}
	})
}
