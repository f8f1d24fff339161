package api

import (
	"context"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/wire"
)

// Awaited lists the requests that may wait for followers, leaders or other members of a group. None of
// their time is counted as request time, because their handlers do not report how long they waited.
var Awaited = map[kmsg.Key]bool{
	kmsg.OffsetCommit: true, kmsg.JoinGroup: true, kmsg.SyncGroup: true, kmsg.CreateTopics: true, kmsg.DeleteTopics: true,
	kmsg.DeleteRecords: true, kmsg.InitProducerID: true, kmsg.AddPartitionsToTxn: true, kmsg.AddOffsetsToTxn: true, kmsg.EndTxn: true,
	kmsg.TxnOffsetCommit: true, kmsg.CreatePartitions: true, kmsg.ElectLeaders: true, kmsg.ShareGroupHeartbeat: true, kmsg.ShareAcknowledge: true,
}

// limited serves a request of a client that may have quotas. It answers at once and includes the time for which the
// connection is then paused (KIP-219).
func (b *Broker) limited(ctx context.Context, r *wire.Request, began time.Time) kmsg.Response {
	if betweenBrokers[kmsg.Key(r.Key)] || isFollower(r) {
		return b.handlers[r.Key](ctx, r)
	}
	user := strings.TrimPrefix(r.Conn.Principal, "User:")
	var produced int
	switch req := r.Body.(type) {
	case *kmsg.ProduceRequest:
		produced = producedBytes(req)
	case *kmsg.FetchRequest:
		if most, limited := b.Quotas.Most(quota.Fetch, user, r.ClientID); limited {
			req.MaxBytes = int32(min(float64(req.MaxBytes), most))
		}
	}
	ctx, changes := b.Quotas.CountChanges(ctx, user, r.ClientID, r.Body)
	resp := b.handlers[r.Key](ctx, r)
	now := time.Now()
	rest := changes.Rest()
	if t, ok := resp.(kmsg.ThrottleResponse); ok { // a controller has counted the changes
		millis, _ := t.Throttle()
		rest = max(rest, time.Duration(millis)*time.Millisecond)
	}
	if produced > 0 {
		rest = max(rest, b.Quotas.Take(quota.Produce, user, r.ClientID, float64(produced), now))
	}
	if fetched, ok := resp.(*kmsg.FetchResponse); ok {
		rest = max(rest, b.Quotas.Take(quota.Fetch, user, r.ClientID, float64(fetchedBytes(fetched)), now))
	}
	if !Awaited[kmsg.Key(r.Key)] && !awaitsAcks(r, resp) {
		const percentPerSecond = 100
		busy := now.Sub(began) - r.Waited
		rest = max(rest, b.Quotas.Take(quota.Request, user, r.ClientID, busy.Seconds()*percentPerSecond, now))
	}
	if rest <= 0 {
		return resp
	}
	r.Throttle = rest
	return r.Amend(resp, func(resp kmsg.Response) {
		if t, ok := resp.(kmsg.SetThrottleResponse); ok {
			t.SetThrottle(int32(rest.Milliseconds()))
		}
	})
}
