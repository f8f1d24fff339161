package respond

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/settings"
)

// ErrNoAuthorizer is the error for requests about access control lists in a cluster without them.
var ErrNoAuthorizer = refusal.New(kerr.SecurityDisabled, "no authorizer is configured: set authorizer.class.name to %s, or without ZooKeeper to %s", settings.ACLAuthorizer, settings.StandardAuthorizer)

// DescribeACLs serves DescribeAcls, versions 0 to 3. The rules are nil without an authorizer.
func DescribeACLs(rules *authorizer.Rules, req *kmsg.DescribeACLsRequest) *kmsg.DescribeACLsResponse {
	resp := req.ResponseKind().(*kmsg.DescribeACLsResponse)
	f := authorizer.Filter{
		Type: req.ResourceType, Name: req.ResourceName, Pattern: req.ResourcePatternType,
		Principal: req.Principal, Host: req.Host, Operation: req.Operation, Permission: req.PermissionType,
	}
	if err := checkFilter(f, rules != nil, ErrNoAuthorizer); err != nil {
		resp.ErrorCode, resp.ErrorMessage = refusal.Code(err), refusal.Text(err)
		return resp
	}
	for _, l := range rules.Select(f) {
		if req.Version == 0 && l.Pattern != kmsg.ACLResourcePatternTypeLiteral {
			continue // the response has no field for it
		}
		resource := kmsg.NewDescribeACLsResponseResource()
		resource.ResourceType, resource.ResourceName, resource.ResourcePatternType = l.Type, l.Name, l.Pattern
		for _, e := range l.Entries {
			a := kmsg.NewDescribeACLsResponseResourceACL()
			a.Principal, a.Host, a.Operation, a.PermissionType = e.Principal, e.Host, e.Operation, e.Permission
			resource.ACLs = append(resource.ACLs, a)
		}
		resp.Resources = append(resp.Resources, resource)
	}
	return resp
}

// checkFilter returns disabled without an authorizer, and an error for an invalid filter.
func checkFilter(f authorizer.Filter, secured bool, disabled error) error {
	switch {
	case !secured:
		return disabled
	case !f.Valid():
		return refusal.New(kerr.InvalidRequest, "the filter has an unknown type, pattern, operation or permission")
	}
	return nil
}

// DeleteACLs serves DeleteAcls, versions 0 to 3. Unless the cluster is secured by an authorizer, each filter gets the error
// disabled.
func DeleteACLs(req *kmsg.DeleteACLsRequest, secured bool, disabled error, remove func(authorizer.Filter) []kmsg.DeleteACLsResponseResultMatchingACL) *kmsg.DeleteACLsResponse {
	resp := req.ResponseKind().(*kmsg.DeleteACLsResponse)
	for _, q := range req.Filters {
		f := authorizer.Filter{
			Type: q.ResourceType, Name: q.ResourceName, Pattern: q.ResourcePatternType,
			Principal: q.Principal, Host: q.Host, Operation: q.Operation, Permission: q.PermissionType,
		}
		err := checkFilter(f, secured, disabled)
		result := kmsg.DeleteACLsResponseResult{ErrorCode: refusal.Code(err), ErrorMessage: refusal.Text(err)}
		if err == nil {
			result.MatchingACLs = remove(f)
		}
		resp.Results = append(resp.Results, result)
	}
	return resp
}

// DeletedACL returns the result for an entry that a filter has selected.
func DeletedACL(on authorizer.Resource, e authorizer.Entry, err error) kmsg.DeleteACLsResponseResultMatchingACL {
	return kmsg.DeleteACLsResponseResultMatchingACL{
		ErrorCode: refusal.Code(err), ErrorMessage: refusal.Text(err), ResourceType: on.Type, ResourceName: on.Name, ResourcePatternType: on.Pattern,
		Principal: e.Principal, Host: e.Host, Operation: e.Operation, PermissionType: e.Permission,
	}
}
