package server

import (
	"cmp"
	"context"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/wire"
)

// quotas limits how many partitions users and clients create and delete (KIP-599). Brokers apply all other quotas.
type quotas struct {
	all *quota.Quotas

	mu   sync.Mutex
	from *image.Image
}

func newQuotas(v settings.Values) *quotas {
	const windows = "controller.quota.window."
	w := quota.Windows{Count: int(v.Int(windows + "num")), Size: time.Duration(v.Int(windows+"size.seconds")) * time.Second}
	return &quotas{all: quota.New(w, w), from: image.New()}
}

// current returns the quotas of an image.
func (q *quotas) current(im *image.Image) *quota.Quotas {
	q.mu.Lock()
	defer q.mu.Unlock()
	done := ""
	for c := range persistent.Diff(q.from.Quotas, im.Quotas) { // sorted by entity
		if c.Key.Entity == done {
			continue
		}
		done = c.Key.Entity
		config := map[string]string{}
		for key, limit := range im.Quotas.From(image.QuotaKey{Entity: done}) {
			if key.Entity != done {
				break
			}
			config[key.Key] = strconv.FormatFloat(limit.Value, 'f', -1, 64)
		}
		q.all.Put(quota.Path(cmp.Or(c.New, c.Old)), config)
	}
	q.from = im
	return q.all
}

// changeTopics serves CreateTopics, DeleteTopics and CreatePartitions. The broker that has forwarded a request lets its
// sender pause.
func (s *server) changeTopics(ctx context.Context, r *wire.Request) (kmsg.Response, error) {
	user := strings.TrimPrefix(r.Conn.Principal, "User:")
	ctx, changes := s.quotas.current(s.controller.Image()).CountChanges(ctx, user, r.ClientID, r.Body)
	resp, err := s.controller.Answer(ctx, r.Body)
	if r.Throttle = changes.Rest(); err == nil {
		resp.(kmsg.SetThrottleResponse).SetThrottle(int32(r.Throttle.Milliseconds()))
	}
	return resp, err
}
