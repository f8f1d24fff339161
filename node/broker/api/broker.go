package api

import (
	"context"
	"log/slog"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/controller"
	"kdrill/node/broker/group"
	"kdrill/node/broker/internaltopic"
	"kdrill/node/broker/metadata"
	"kdrill/node/broker/replica"
	"kdrill/node/broker/share"
	"kdrill/node/broker/share/coordinator"
	"kdrill/node/broker/state"
	"kdrill/node/broker/txn"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/wire"
)

// Broker gives the handlers access to the parts of a broker.
type Broker struct {
	ClusterID string
	Settings  *settings.Settings
	Values    func() settings.Values     // the current settings
	Listening func() *settings.Listening // the current listeners
	Epoch     func() int64               // epoch of the broker's registration
	Loggers   *loggers.Loggers
	Log       *slog.Logger

	Image        func() *image.Image // the newest state of the cluster; nil with ZooKeeper
	State        state.Source
	Cache        *metadata.Cache
	Internals    *internaltopic.Sizes
	Configs      *state.TopicConfigs
	Entities     *state.Entities
	ACLs         *state.ACLs   // nil: every client may do everything
	Tokens       *state.Tokens // nil: delegation tokens are disabled
	Quotas       *quota.Quotas
	Replicas     *replica.Replicas
	Controller   *controller.Controller // nil: the controllers are other nodes
	Groups       *group.Coordinator
	Transactions *txn.Coordinator
	Shares       *share.Leader            // nil: there are no share groups
	ShareStates  *coordinator.Coordinator // nil as well
	SharesOn     func() bool              // reports whether the cluster allows share groups
	Own          Own
	Forward      func(context.Context, *wire.Request) kmsg.Response // answers requests for the controllers; nil: this broker does

	handlers map[int16]handler
}

// Own changes the running broker's own configuration.
type Own interface {
	// Reconfigure runs change while no other change runs.
	Reconfigure(change func() error) error
	// CheckConfigs checks the complete new configuration of this broker, or of all brokers, and returns it in its
	// stored form.
	CheckConfigs(all bool, now, next map[string]string) (stored map[string]string, err error)
	// FollowConfigs applies the configuration that was just written for this broker, or for all.
	FollowConfigs(ctx context.Context, all bool) error
	// EndRetired closes the connections of removed listeners.
	EndRetired()
}

// New creates the handlers.
func New(b Broker) *Broker {
	b.handlers = b.handle()
	return &b
}

// Serves reports whether requests with a key are supported.
func (b *Broker) Serves(key int16) bool {
	_, ok := b.handlers[key]
	return ok
}

// Serve answers one request.
func (b *Broker) Serve(ctx context.Context, r *wire.Request) kmsg.Response {
	if b.Quotas.Any() {
		return b.limited(ctx, r, r.Times.Began)
	}
	return b.handlers[r.Key](ctx, r)
}
