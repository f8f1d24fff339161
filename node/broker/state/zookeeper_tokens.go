package state

import (
	"context"
	"errors"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
	"kdrill/node/kafka/token"
)

// Tokens returns the ids of all delegation tokens.
func (z ZooKeeper) Tokens(ctx context.Context) ([]string, error) {
	for _, path := range []string{layout.DelegationTokens, layout.DelegationTokenChanges} {
		if err := z.Session.Ensure(ctx, path); err != nil {
			return nil, err
		}
	}
	return z.Session.Children(ctx, layout.DelegationTokens)
}

// Token reads a delegation token. For an invalid one it returns [ErrMissing] and logs the reason.
func (z ZooKeeper) Token(ctx context.Context, id string) (token.Token, error) {
	path := layout.DelegationToken(id)
	data, _, err := z.Session.Get(ctx, path)
	if errors.Is(err, zk.ErrNoNode) {
		return token.Token{}, ErrMissing
	}
	if err != nil {
		return token.Token{}, err
	}
	t, err := token.Decode(path, data)
	if err != nil {
		z.Log.Error("delegation token not understood", "err", err)
		return t, ErrMissing
	}
	return t, nil
}

// PutToken writes a delegation token and notifies all brokers.
func (z ZooKeeper) PutToken(ctx context.Context, t token.Token) error {
	path := layout.DelegationToken(t.ID)
	err := z.Session.Set(ctx, path, t.Encode(), -1)
	if errors.Is(err, zk.ErrNoNode) {
		_, err = z.Session.Create(ctx, path, t.Encode(), 0)
	}
	if err != nil {
		return err
	}
	return z.notifyToken(ctx, t.ID)
}

// RemoveToken removes a delegation token, if it exists, and notifies all brokers.
func (z ZooKeeper) RemoveToken(ctx context.Context, id string) error {
	if err := z.Session.Delete(ctx, layout.DelegationToken(id), -1); err != nil && !errors.Is(err, zk.ErrNoNode) {
		return err
	}
	return z.notifyToken(ctx, id)
}

func (z ZooKeeper) notifyToken(ctx context.Context, id string) error {
	_, err := z.Session.Create(ctx, layout.DelegationTokenChangePrefix, []byte(id), zk.FlagSequence)
	return err
}

// FollowTokens calls take for each changed delegation token until ctx ends. It may also report some earlier changes.
func (z ZooKeeper) FollowTokens(ctx context.Context, take func(id string)) error {
	n := notices{session: z.Session, path: layout.DelegationTokenChanges}
	return n.follow(ctx, func(data []byte) { take(string(data)) })
}
