package broker

import (
	"context"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/wire"
)

// Serve answers one request.
func (b *Broker) Serve(ctx context.Context, r *wire.Request) kmsg.Response {
	r.Written(func(answer kmsg.Response) { b.requests.served(r, answer) })
	return b.api.Serve(ctx, r)
}

// requestMemory is the limit for all large requests together, unless queued.max.request.bytes sets it.
const requestMemory = 256 << 20

func newMemory(v settings.Values) *wire.Memory {
	if most := v.Int("queued.max.request.bytes"); most > 0 {
		return wire.NewMemory(most)
	}
	return wire.NewMemory(requestMemory)
}

// versions returns the supported requests. Consumer groups need newer ones than Kafka 3.9 has with ZooKeeper.
func (b *Broker) versions() wire.Table {
	table := b.member.versions(wire.Versions(b.api.Serves))
	if consumerGroups(b.settings.Values) {
		return table.Raise(wire.API{Key: int16(kmsg.ConsumerGroupHeartbeat), Max: 1}, wire.API{Key: int16(kmsg.ConsumerGroupDescribe), Max: 1})
	}
	return table
}

// server returns the server for the connections of one listener.
func (b *Broker) server(listener string) *wire.Server {
	return &wire.Server{
		Handler:  b,
		Table:    b.versions(),
		Listener: listener,
		Features: b.member.features,
		Security: b.listening.Load().Security[listener].Security(b.api.Identity),
		Enter: func(ctx context.Context, conn net.Conn) (wire.Stay, time.Duration, error) {
			return b.connections.Enter(ctx, listener, conn)
		},
		Answered:        b.requests.served,
		Authenticated:   func(could bool) { b.connections.Authenticated(listener, could) },
		MaxRequestBytes: int(b.settings.Int("socket.request.max.bytes")),
		Memory:          b.memory,
		MaxIdle:         b.settings.Millis("connections.max.idle.ms"),
		Log:             b.loggers.Named(loggers.Network),
	}
}
