package replica

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

func TestAFollowerAsksALateLeaderLessAndLessOften(t *testing.T) {
	for late, mostRequests := range map[time.Duration]int{10 * time.Millisecond: 3, 10 * time.Second: 120} {
		var waited, last time.Duration
		requests := 0
		for ; waited < late; requests++ {
			last = pause(last, waited, kerr.UnknownLeaderEpoch, time.Second)
			waited += last
		}
		if requests > mostRequests || waited > late*3/2 {
			t.Errorf("a leader that is %s late gets %d requests within %s", late, requests, waited)
		}
	}
}
