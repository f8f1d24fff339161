package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
)

// deleteACLs serves DeleteAcls, versions 0 to 3.
func (b *Broker) deleteACLs(ctx context.Context, req *kmsg.DeleteACLsRequest) *kmsg.DeleteACLsResponse {
	resp := req.ResponseKind().(*kmsg.DeleteACLsResponse)
	for _, q := range req.Filters {
		f := authorizer.Filter{
			Type: q.ResourceType, Name: q.ResourceName, Pattern: q.ResourcePatternType,
			Principal: q.Principal, Host: q.Host, Operation: q.Operation, Permission: q.PermissionType,
		}
		result := kmsg.NewDeleteACLsResponseResult()
		err := respond.CheckFilter(b.ACLs.Current(), f)
		result.ErrorCode, result.ErrorMessage = refusal.Code(err), refusal.Text(err)
		if err == nil {
			for _, l := range b.ACLs.Rules.Load().Select(f) {
				result.MatchingACLs = append(result.MatchingACLs, b.deleteFrom(ctx, l.Resource, f)...)
			}
		}
		resp.Results = append(resp.Results, result)
	}
	return resp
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
		m := kmsg.NewDeleteACLsResponseResultMatchingACL()
		m.ResourceType, m.ResourceName, m.ResourcePatternType = on.Type, on.Name, on.Pattern
		m.Principal, m.Host, m.Operation, m.PermissionType = e.Principal, e.Host, e.Operation, e.Permission
		m.ErrorCode, m.ErrorMessage = refusal.Code(err), refusal.Text(err)
		deleted = append(deleted, m)
	}
	return deleted
}
