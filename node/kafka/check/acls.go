package check

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/refusal"
)

// ACL returns an error if a new entry of an access control list is invalid.
func ACL(c kmsg.CreateACLsRequestCreation) error {
	kind, _, named := strings.Cut(c.Principal, ":")
	switch {
	case c.ResourceType <= kmsg.ACLResourceTypeAny || c.ResourceType > kmsg.ACLResourceTypeUser:
		return refusal.New(kerr.InvalidRequest, "access control lists exist for topics, groups, the cluster, transactional ids, delegation tokens and users")
	case c.ResourcePatternType != kmsg.ACLResourcePatternTypeLiteral && c.ResourcePatternType != kmsg.ACLResourcePatternTypePrefixed:
		return refusal.New(kerr.InvalidRequest, "the pattern of an access control list must be literal or prefixed")
	case c.ResourceName == "":
		return refusal.New(kerr.InvalidRequest, "the name of a resource cannot be empty")
	case c.ResourceType == kmsg.ACLResourceTypeCluster && c.ResourceName != authorizer.ClusterName:
		return refusal.New(kerr.InvalidRequest, "the only resource of type cluster is %s", authorizer.ClusterName)
	case c.Operation <= kmsg.ACLOperationAny || c.Operation > kmsg.ACLOperationDescribeTokens:
		return refusal.New(kerr.InvalidRequest, "unknown operation %d", c.Operation)
	case c.PermissionType != kmsg.ACLPermissionTypeAllow && c.PermissionType != kmsg.ACLPermissionTypeDeny:
		return refusal.New(kerr.InvalidRequest, "the permission must be allow or deny")
	case !named || kind == "" || c.Host == "":
		return refusal.New(kerr.InvalidRequest, "an entry needs a principal such as User:alice, and a host or *")
	}
	return nil
}
