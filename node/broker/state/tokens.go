package state

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/internal/sleep"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/token"
)

// Tokens holds all delegation tokens in memory. Change notifications keep them current.
type Tokens struct {
	source Source
	Key    token.Key
	Cache  *token.Cache
	check  time.Duration // delegation.token.expiry.check.interval.ms
	expire func() bool   // reports whether this broker removes expired tokens, which is the controller's task
	log    *slog.Logger

	mu sync.Mutex // held while a token is read or changed, so that the last reading applies
}

// NewTokens returns nil if no key is configured; delegation tokens are then disabled.
func NewTokens(source Source, v settings.Values, controls func() bool, log *slog.Logger) *Tokens {
	secret := v.Text("delegation.token.secret.key")
	if secret == "" {
		secret = v.Text("delegation.token.master.key") // its old name
	}
	if secret == "" {
		return nil
	}
	key := token.Key{Secret: secret, MaxLifetime: v.Int("delegation.token.max.lifetime.ms"), Lifetime: v.Int("delegation.token.expiry.time.ms")}
	return &Tokens{source: source, Key: key, Cache: token.NewCache(key), check: v.Millis("delegation.token.expiry.check.interval.ms"), expire: controls, log: log}
}

// Load reads all tokens.
func (t *Tokens) Load(ctx context.Context) error {
	ids, err := t.source.Tokens(ctx)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if err := t.refresh(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

func (t *Tokens) refresh(ctx context.Context, id string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.read(ctx, id)
}

// read stores the current state of a token. The caller holds the lock.
func (t *Tokens) read(ctx context.Context, id string) error {
	now, err := t.source.Token(ctx, id)
	switch {
	case errors.Is(err, ErrMissing):
		t.Cache.Remove(id)
	case err != nil:
		return err
	default:
		t.Cache.Put(now)
	}
	return nil
}

// Run follows the notifications and removes expired tokens until ctx ends.
func (t *Tokens) Run(ctx context.Context) error {
	if t == nil {
		<-ctx.Done()
		return nil
	}
	var sweeping sync.WaitGroup
	defer sweeping.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	sweeping.Go(func() { sleep.Every(ctx, t.check, func() { t.sweep(ctx) }) })
	return t.source.FollowTokens(ctx, func(id string) {
		if err := t.refresh(ctx, id); err != nil && ctx.Err() == nil {
			t.log.Error("delegation token not read", "token", id, "err", err)
		}
	})
}

// sweep removes expired tokens.
func (t *Tokens) sweep(ctx context.Context) {
	if !t.expire() {
		return
	}
	for _, known := range t.Cache.All() {
		if !known.Expired(time.Now().UnixMilli()) {
			continue
		}
		if err := t.remove(ctx, known.ID); err != nil {
			if ctx.Err() == nil {
				t.log.Error("delegation token not removed, tried again later", "token", known.ID, "err", err)
			}
			continue
		}
		t.log.Info("delegation token expired", "token", known.ID, "owner", known.Owner)
	}
}

// Make stores a new token.
func (t *Tokens) Make(ctx context.Context, blank token.Token, most int64) (token.Token, error) {
	blank.ID = EncodeID(NewID())
	made := t.Key.Make(blank, most, time.Now().UnixMilli())
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.store(ctx, made); err != nil {
		return token.Token{}, err
	}
	t.log.Info("delegation token created", "token", made.ID, "owner", made.Owner, "requester", made.Requester)
	return made, nil
}

// Renew extends the token with a secret, and returns its new expiry.
func (t *Tokens) Renew(ctx context.Context, hmac []byte, who token.Principal, period int64) (ends int64, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	known, ok := t.Cache.Find(hmac)
	if !ok {
		return 0, kerr.DelegationTokenNotFound
	}
	after, err := t.Key.Renew(known, who, period, time.Now().UnixMilli())
	if err != nil {
		return 0, err
	}
	if err := t.store(ctx, after); err != nil {
		return 0, err
	}
	t.log.Info("delegation token renewed", "token", after.ID, "owner", after.Owner, "by", who)
	return after.Ends, nil
}

// Expire is like Renew, but shortens the lifetime or ends the token at once.
func (t *Tokens) Expire(ctx context.Context, hmac []byte, who token.Principal, period int64) (ends int64, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	known, ok := t.Cache.Find(hmac)
	if !ok {
		return 0, kerr.DelegationTokenNotFound
	}
	after, remove, err := t.Key.Expire(known, who, period, time.Now().UnixMilli())
	switch {
	case err != nil:
	case remove:
		err = t.drop(ctx, after.ID)
	default:
		err = t.store(ctx, after)
	}
	if err != nil {
		return 0, err
	}
	t.log.Info("delegation token ends sooner", "token", after.ID, "owner", after.Owner, "by", who, "removed", remove)
	return after.Ends, nil
}

func (t *Tokens) remove(ctx context.Context, id string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.drop(ctx, id)
}

// store writes a token to the source and to memory. The caller holds the lock.
func (t *Tokens) store(ctx context.Context, changed token.Token) error {
	return cmp.Or(t.source.PutToken(ctx, changed), t.read(ctx, changed.ID))
}

// drop removes a token from the source and from memory. The caller holds the lock.
func (t *Tokens) drop(ctx context.Context, id string) error {
	return cmp.Or(t.source.RemoveToken(ctx, id), t.read(ctx, id))
}
