package state

import (
	"context"

	"kdrill/internal/layout"
	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/token"
)

// Source stores the agreed state of a cluster.
type Source interface {
	CreateTopic(ctx context.Context, name string, a layout.TopicAssignment, overrides map[string]string) error
	DeleteTopic(ctx context.Context, name string) error
	BeingDeleted(ctx context.Context, name string) (bool, error)
	Assignment(ctx context.Context, topic string) (a layout.TopicAssignment, version int32, err error)
	Assign(ctx context.Context, topic string, a layout.TopicAssignment, version int32) error

	// The configuration overrides of topics, brokers, users, clients and addresses.
	Overrides(ctx context.Context, entity string) (map[string]string, error)
	Override(ctx context.Context, entity string, change func(now map[string]string) (next map[string]string, err error)) error
	OverridesChange(ctx context.Context) (follow func(ctx context.Context, take func(entity string)) error, err error)
	Entities(ctx context.Context, below string) ([]string, error)

	ACLs(ctx context.Context) ([]authorizer.Resource, error)
	ACL(ctx context.Context, on authorizer.Resource) ([]authorizer.Entry, error)
	ChangeACL(ctx context.Context, on authorizer.Resource, change func([]authorizer.Entry) []authorizer.Entry) error
	FollowACLs(ctx context.Context, take func(authorizer.Resource)) error

	Tokens(ctx context.Context) (ids []string, err error)
	Token(ctx context.Context, id string) (token.Token, error)
	PutToken(ctx context.Context, t token.Token) error
	RemoveToken(ctx context.Context, id string) error
	FollowTokens(ctx context.Context, take func(id string)) error

	Brokers(ctx context.Context) ([]int32, error)
	BrokerEpoch(ctx context.Context, id int32) (int64, error)
	TakeProducerIDs(ctx context.Context, broker int32) (first int64, err error)
	LogDirFailed(ctx context.Context, broker int32) error
}
