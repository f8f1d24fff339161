package kraft

import (
	"context"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/record"
)

// ACLs implements [state.Source].
func (s *Source) ACLs(context.Context) (all []authorizer.Resource, err error) {
	seen := map[authorizer.Resource]bool{}
	for _, a := range s.Images.Newest().ACLs.All() {
		if on, _ := authorizer.FromRecord(a); !seen[on] {
			seen[on] = true
			all = append(all, on)
		}
	}
	return all, nil
}

// ACL implements [state.Source].
func (s *Source) ACL(_ context.Context, on authorizer.Resource) (entries []authorizer.Entry, err error) {
	for _, a := range s.Images.Newest().ACLs.All() {
		if resource, entry := authorizer.FromRecord(a); resource == on {
			entries = append(entries, entry)
		}
	}
	return entries, nil
}

// ChangeACL implements [state.Source].
func (*Source) ChangeACL(context.Context, authorizer.Resource, func([]authorizer.Entry) []authorizer.Entry) error {
	return errForwarded
}

// FollowACLs implements [state.Source]. It begins with all lists.
func (s *Source) FollowACLs(ctx context.Context, take func(authorizer.Resource)) error {
	return s.Images.Follow(ctx, image.New(), func(old, now *image.Image) {
		changed := map[authorizer.Resource]bool{}
		for c := range persistent.Diff(old.ACLs, now.ACLs) {
			for _, a := range []*record.AccessControlEntry{c.Old, c.New} {
				if a != nil {
					on, _ := authorizer.FromRecord(a)
					changed[on] = true
				}
			}
		}
		for on := range changed {
			take(on)
		}
	})
}
