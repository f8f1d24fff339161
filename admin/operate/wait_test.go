package operate

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/parallel"
)

func TestAChangeIsAwaitedOnTheBrokerThatLearnsOfItLast(t *testing.T) {
	parallel.InShortRun(t)
	f, c := dial(t, kfake.SeedTopics(1, "orders"))
	m, err := c.Brokers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var asked atomic.Int32
	f.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		if len(r.(*kmsg.MetadataRequest).Topics) == 0 || f.CurrentNode() != 2 || asked.Add(1) > 3 {
			return nil, nil, false
		}
		return r.ResponseKind(), nil, true
	})
	isLed := func(m *kmsg.MetadataResponse) bool { return led(m) == 1 }
	spread(t.Context(), c, time.Minute, idsOf(m.Brokers), isLed, []string{"orders"}, true)
	if asked.Load() != 4 {
		t.Errorf("the broker knows the topic from the fourth request on, and got %d", asked.Load())
	}
}
