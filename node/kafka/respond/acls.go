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
	if err := CheckFilter(rules, f); err != nil {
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

// CheckFilter returns an error if a filter cannot select entries.
func CheckFilter(rules *authorizer.Rules, f authorizer.Filter) error {
	switch {
	case rules == nil:
		return ErrNoAuthorizer
	case !f.Valid():
		return refusal.New(kerr.InvalidRequest, "the filter has an unknown type, pattern, operation or permission")
	}
	return nil
}
