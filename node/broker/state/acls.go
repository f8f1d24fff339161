package state

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/settings"
)

// ACLs holds all access control lists in memory. Change notifications keep them current.
type ACLs struct {
	source Source
	log    *slog.Logger

	Rules atomic.Pointer[authorizer.Rules]
	mu    sync.Mutex // held while a list is read and stored, so that the last reading applies
}

// NewACLs returns nil if no authorizer is configured; all clients may then do everything.
func NewACLs(source Source, s *settings.Settings, log *slog.Logger) *ACLs {
	if s.Text("authorizer.class.name") == "" {
		return nil
	}
	a := &ACLs{source: source, log: log}
	a.Rules.Store(authorizer.New(authorizer.Settings{
		SuperUsers: authorizer.ParseSuperUsers(s.Text("super.users")), AllowIfNoACLIsFound: s.Bool("allow.everyone.if.no.acl.found"),
		Ranges: s.Text("authorizer.class.name") == settings.StandardAuthorizer,
	}))
	return a
}

// Current returns the current rules, or nil without an authorizer.
func (a *ACLs) Current() *authorizer.Rules {
	if a == nil {
		return nil
	}
	return a.Rules.Load()
}

// Load reads all lists. Run receives some older notifications again, which is harmless.
func (a *ACLs) Load(ctx context.Context) error {
	resources, err := a.source.ACLs(ctx)
	if err != nil {
		return err
	}
	for _, on := range resources {
		err := a.Refresh(ctx, on)
		if Malformed(err) {
			a.log.Error("access control list is malformed: only super users have access until it is set again", "resource", on.Path(), "err", err)
			a.Rules.Store(a.Rules.Load().With(on, denyAll))
		} else if err != nil {
			return err
		}
	}
	return nil
}

// denyAll replaces an unreadable list, so that it grants no permission.
var denyAll = []authorizer.Entry{{
	Principal: authorizer.AnyPrincipal, Host: authorizer.AnyHost, Operation: kmsg.ACLOperationAll, Permission: kmsg.ACLPermissionTypeDeny,
}}

// Refresh reads one list.
func (a *ACLs) Refresh(ctx context.Context, on authorizer.Resource) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	entries, err := a.source.ACL(ctx, on)
	if err != nil {
		return err
	}
	a.Rules.Store(a.Rules.Load().With(on, entries))
	return nil
}

// Change changes a list in the source and in memory. A list without entries is removed.
func (a *ACLs) Change(ctx context.Context, on authorizer.Resource, change func([]authorizer.Entry) []authorizer.Entry) error {
	var before, after int
	err := a.source.ChangeACL(ctx, on, func(entries []authorizer.Entry) []authorizer.Entry {
		changed := change(entries)
		before, after = len(entries), len(changed)
		return changed
	})
	if err = cmp.Or(err, a.Refresh(ctx, on)); err == nil && before != after {
		a.log.Info("access control list changed", "resource", on.Path(), "entries", after)
	}
	return err
}

// Run follows the lists until ctx ends.
func (a *ACLs) Run(ctx context.Context) error {
	if a == nil {
		<-ctx.Done()
		return nil
	}
	return a.source.FollowACLs(ctx, func(on authorizer.Resource) {
		if err := a.Refresh(ctx, on); err != nil && ctx.Err() == nil {
			a.log.Error("access control list not read, the previous one stays in effect", "resource", on.Path(), "err", err)
		}
	})
}
