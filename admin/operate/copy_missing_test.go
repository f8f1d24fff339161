package operate

import (
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
)

func TestACopyDoesNotWaitForATopicThatMayBeMissing(t *testing.T) {
	// count returns a client, and the number of times that it has asked for the metadata of both topics.
	count := func(topic string) (*kclient.Client, *atomic.Int32) {
		f, c := dial(t, kfake.NumBrokers(1), kfake.SeedTopics(1, topic))
		var requests atomic.Int32
		f.ControlKey(int16(kmsg.Metadata), func(req kmsg.Request) (kmsg.Response, error, bool) {
			if len(req.(*kmsg.MetadataRequest).Topics) == 2 {
				requests.Add(1)
			}
			return nil, nil, false
		})
		return c, &requests
	}
	for name, test := range map[string]struct {
		elsewhere string // the topic of another cluster
		create    bool
	}{
		"a new target":                    {"", true},
		"a new target in another cluster": {"other", true},
		"a target in another cluster":     {"backup", false},
	} {
		from, atSource := count("orders")
		to, atTarget := from, atSource
		if test.elsewhere != "" {
			to, atTarget = count(test.elsewhere)
		}
		_, err := CopyRecords{From: "orders", To: "backup", Create: test.create}.readPlan(t.Context(), from, to)
		if err != nil || atSource.Load() != 1 || atTarget.Load() != 1 {
			t.Errorf("%s: got %d and %d requests, %v, want one for each cluster", name, atSource.Load(), atTarget.Load(), err)
		}
	}
}
