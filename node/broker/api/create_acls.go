package api

import (
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
)

// createACLs serves CreateAcls, versions 0 to 3.
func (b *Broker) createACLs(ctx context.Context, req *kmsg.CreateACLsRequest) *kmsg.CreateACLsResponse {
	resp := req.ResponseKind().(*kmsg.CreateACLsResponse)
	errs := make([]error, len(req.Creations))
	byResource := map[authorizer.Resource][]int{}
	for i, c := range req.Creations {
		on := authorizer.Resource{Type: c.ResourceType, Name: c.ResourceName, Pattern: c.ResourcePatternType}
		if errs[i] = b.checkACL(on, c); errs[i] == nil {
			byResource[on] = append(byResource[on], i)
		}
	}
	for on, indexes := range byResource {
		err := b.ACLs.Change(ctx, on, func(entries []authorizer.Entry) []authorizer.Entry {
			entries = slices.Clone(entries)
			for _, i := range indexes {
				c := req.Creations[i]
				if e := (authorizer.Entry{Principal: c.Principal, Host: c.Host, Operation: c.Operation, Permission: c.PermissionType}); !slices.Contains(entries, e) {
					entries = append(entries, e)
				}
			}
			return entries
		})
		for _, i := range indexes {
			errs[i] = err
		}
	}
	for _, err := range errs {
		result := kmsg.NewCreateACLsResponseResult()
		result.ErrorCode, result.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Results = append(resp.Results, result)
	}
	return resp
}

// checkACL returns an error if a new entry is invalid.
func (b *Broker) checkACL(on authorizer.Resource, c kmsg.CreateACLsRequestCreation) error {
	switch {
	case b.ACLs == nil:
		return respond.ErrNoAuthorizer
	case strings.ContainsAny(on.Name, "/\x00") || on.Name == "." || on.Name == "..":
		return refusal.New(kerr.InvalidRequest, "%q cannot be the name of a znode", on.Name)
	}
	return check.ACL(c)
}
