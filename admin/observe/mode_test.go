package observe

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

func TestWhatBrokersOfferTellsWhereMetadataIsKept(t *testing.T) {
	for _, tt := range []struct {
		offered []int16
		mode    admin.Mode
		hidden  bool
	}{
		{[]int16{kmsg.LeaderAndISR.Int16()}, admin.ModeZooKeeper, false},
		{[]int16{describeQuorum}, admin.ModeKRaft, false},
		{nil, admin.ModeKRaft, true}, // brokers before Kafka 3.3
	} {
		f := newFake(t, 1)
		f.offering(t, tt.offered...)
		c, err := kclient.NewClient(kclient.Config{Bootstrap: f.addrs, Deadline: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		w := newWorld(kclient.Config{})
		readMode(t.Context(), c, func(apply func(*world)) { apply(w) })
		if w.mode != tt.mode || w.quorum.isHidden != tt.hidden {
			t.Errorf("offers %v: mode %q, quorum hidden %v", tt.offered, w.mode, w.quorum.isHidden)
		}
	}
}
