package server

import (
	"errors"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/wire"
)

// access has the access control lists of the newest image. It is nil without an authorizer.
type access struct {
	superUsers map[string]bool
	empty      *authorizer.Rules // without lists

	mu    sync.Mutex
	from  *image.Image
	rules *authorizer.Rules
}

func newAccess(v settings.Values) *access {
	if v.Text("authorizer.class.name") == "" {
		return nil
	}
	super := authorizer.ParseSuperUsers(v.Text("super.users"))
	empty := authorizer.New(authorizer.Settings{SuperUsers: super, AllowIfNoACLIsFound: v.Bool("allow.everyone.if.no.acl.found"), Ranges: true})
	return &access{superUsers: super, empty: empty, from: image.New(), rules: empty}
}

// current returns the rules of an image. They are made again only if its lists have changed.
func (a *access) current(im *image.Image) *authorizer.Rules {
	a.mu.Lock()
	defer a.mu.Unlock()
	changed := false
	for range persistent.Diff(a.from.ACLs, im.ACLs) {
		changed = true
		break
	}
	if a.from = im; !changed {
		return a.rules
	}
	lists := map[authorizer.Resource][]authorizer.Entry{}
	for _, r := range im.ACLs.All() {
		on, entry := authorizer.FromRecord(r)
		lists[on] = append(lists[on], entry)
	}
	a.rules = a.empty
	for on, entries := range lists {
		a.rules = a.rules.With(on, entries)
	}
	return a.rules
}

var errNotReady = errors.New("this controller has not read all access control lists yet")

// ready returns errNotReady if the lists that decide about a user may be incomplete. Super users need none.
func (s *server) ready(from *wire.ConnInfo) error {
	if s.access.superUsers[from.Principal] || s.complete(s.controller.Image()) {
		return nil
	}
	s.reportNotReady.Do(func() {
		s.log.Warn("only users in super.users are accepted until this controller has read the access control lists: the other controllers need such a user to elect a leader", "principal", from.Principal)
	})
	return errNotReady
}

// mayActForCluster reports whether a principal belongs to a broker or a controller.
func (a *access) mayActForCluster(im *image.Image, who authorizer.Who) bool {
	return a.current(im).Allowed(who, kmsg.ACLOperationClusterAction, kmsg.ACLResourceTypeCluster, authorizer.ClusterName)
}
