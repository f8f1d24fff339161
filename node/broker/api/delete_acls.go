package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/respond"
)

// deleteACLs serves DeleteAcls, versions 0 to 3.
func (b *Broker) deleteACLs(ctx context.Context, req *kmsg.DeleteACLsRequest) *kmsg.DeleteACLsResponse {
	return respond.DeleteACLs(req, b.ACLs.Current() != nil, respond.ErrNoAuthorizer, func(f authorizer.Filter) (deleted []kmsg.DeleteACLsResponseResultMatchingACL) {
		for _, l := range b.ACLs.Current().Select(f) {
			deleted = append(deleted, b.deleteFrom(ctx, l.Resource, f)...)
		}
		return deleted
	})
}

// deleteFrom deletes the entries selected by a filter from one list, based on its current content in ZooKeeper.
func (b *Broker) deleteFrom(ctx context.Context, on authorizer.Resource, f authorizer.Filter) (deleted []kmsg.DeleteACLsResponseResultMatchingACL) {
	var gone []authorizer.Entry
	err := b.ACLs.Change(ctx, on, func(entries []authorizer.Entry) (kept []authorizer.Entry) {
		gone = nil
		for _, e := range entries {
			if f.Matches(on, e) {
				gone = append(gone, e)
			} else {
				kept = append(kept, e)
			}
		}
		return kept
	})
	for _, e := range gone {
		deleted = append(deleted, respond.DeletedACL(on, e, err))
	}
	return deleted
}
