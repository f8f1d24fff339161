package authorizer

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The paths of lists, and of the notifications about changed lists. Prefixed resources have paths of their own.
const (
	Literal         = "/kafka-acl"
	Prefixed        = "/kafka-acl-extended/prefixed"
	LiteralChanges  = "/kafka-acl-changes"
	PrefixedChanges = "/kafka-acl-extended-changes"
	changePrefix    = "/acl_changes_"
)

// types maps resource types to their names in paths.
var types = map[kmsg.ACLResourceType]string{
	kmsg.ACLResourceTypeTopic: "Topic", kmsg.ACLResourceTypeGroup: "Group", kmsg.ACLResourceTypeCluster: "Cluster",
	kmsg.ACLResourceTypeTransactionalId: "TransactionalId", kmsg.ACLResourceTypeDelegationToken: "DelegationToken", kmsg.ACLResourceTypeUser: "User",
}

// unknownName is written by Apache's brokers for operations and permissions that a later release added.
const unknownName = "Unknown"

var operationNames = map[kmsg.ACLOperation]string{
	kmsg.ACLOperationUnknown: unknownName, kmsg.ACLOperationAll: "All", kmsg.ACLOperationRead: "Read", kmsg.ACLOperationWrite: "Write", kmsg.ACLOperationCreate: "Create",
	kmsg.ACLOperationDelete: "Delete", kmsg.ACLOperationAlter: "Alter", kmsg.ACLOperationDescribe: "Describe",
	kmsg.ACLOperationClusterAction: "ClusterAction", kmsg.ACLOperationDescribeConfigs: "DescribeConfigs", kmsg.ACLOperationAlterConfigs: "AlterConfigs",
	kmsg.ACLOperationIdempotentWrite: "IdempotentWrite", kmsg.ACLOperationCreateTokens: "CreateTokens", kmsg.ACLOperationDescribeTokens: "DescribeTokens",
}

var permissionNames = map[kmsg.ACLPermissionType]string{
	kmsg.ACLPermissionTypeUnknown: unknownName, kmsg.ACLPermissionTypeAllow: "Allow", kmsg.ACLPermissionTypeDeny: "Deny",
}

// Paths returns the znodes that must exist before lists can be stored.
func Paths() []string {
	paths := []string{LiteralChanges, PrefixedChanges}
	for _, name := range types {
		paths = append(paths, Literal+"/"+name, Prefixed+"/"+name)
	}
	return paths
}

// TypesBelow returns the parents of all lists, with the type and pattern of the lists below each.
func TypesBelow() map[string]Resource {
	parents := map[string]Resource{}
	for kind, name := range types {
		parents[Literal+"/"+name] = Resource{Type: kind, Pattern: kmsg.ACLResourcePatternTypeLiteral}
		parents[Prefixed+"/"+name] = Resource{Type: kind, Pattern: kmsg.ACLResourcePatternTypePrefixed}
	}
	return parents
}

// Path returns the znode of a list.
func (on Resource) Path() string {
	if on.Pattern == kmsg.ACLResourcePatternTypePrefixed {
		return Prefixed + "/" + types[on.Type] + "/" + on.Name
	}
	return Literal + "/" + types[on.Type] + "/" + on.Name
}

// Notice returns the path and data of the sequential znode that notifies brokers of a changed list.
func (on Resource) Notice() (path string, data []byte) {
	if on.Pattern == kmsg.ACLResourcePatternTypePrefixed {
		data, _ := json.Marshal(extendedChange{1, changeTypes[on.Type], on.Name, "PREFIXED"})
		return PrefixedChanges + changePrefix, data
	}
	return LiteralChanges + changePrefix, []byte(changeTypes[on.Type] + ":" + on.Name)
}

// extendedChange is the notification for a prefixed resource.
type extendedChange struct {
	Version      int    `json:"version"`
	ResourceType string `json:"resourceType"`
	Name         string `json:"name"`
	PatternType  string `json:"patternType"`
}

// changeTypes maps resource types to their names in notifications. They differ from paths: TRANSACTIONAL_ID instead of
// TransactionalId.
var changeTypes = map[kmsg.ACLResourceType]string{
	kmsg.ACLResourceTypeTopic: "TOPIC", kmsg.ACLResourceTypeGroup: "GROUP", kmsg.ACLResourceTypeCluster: "CLUSTER",
	kmsg.ACLResourceTypeTransactionalId: "TRANSACTIONAL_ID", kmsg.ACLResourceTypeDelegationToken: "DELEGATION_TOKEN", kmsg.ACLResourceTypeUser: "USER",
}

// ParseNotice decodes the data of [Resource.Notice].
func ParseNotice(data []byte) (Resource, error) {
	kind, name, literal := strings.Cut(string(data), ":")
	pattern := kmsg.ACLResourcePatternTypeLiteral
	if !literal || strings.HasPrefix(kind, "{") {
		var change extendedChange
		if err := json.Unmarshal(data, &change); err != nil {
			return Resource{}, fmt.Errorf("%q does not name a resource: %w", data, err)
		}
		if !strings.EqualFold(change.PatternType, "PREFIXED") {
			return Resource{}, fmt.Errorf("%q has an unknown pattern type", data)
		}
		kind, name, pattern = change.ResourceType, change.Name, kmsg.ACLResourcePatternTypePrefixed
	}
	for t, spelled := range changeTypes {
		if name != "" && strings.EqualFold(spelled, kind) {
			return Resource{t, name, pattern}, nil
		}
	}
	return Resource{}, fmt.Errorf("%q does not name a resource", data)
}

// list is the content of a list's znode.
type list struct {
	Version int    `json:"version"`
	ACLs    []line `json:"acls"`
}

type line struct {
	Principal      string `json:"principal"`
	PermissionType string `json:"permissionType"`
	Operation      string `json:"operation"`
	Host           string `json:"host"`
}

// Encode returns the data of a list's znode.
func Encode(entries []Entry) []byte {
	l := list{Version: 1, ACLs: make([]line, 0, len(entries))}
	for _, e := range entries {
		l.ACLs = append(l.ACLs, line{e.Principal, permissionNames[e.Permission], operationNames[e.Operation], e.Host})
	}
	data, _ := json.Marshal(l) // strings only: cannot fail
	return data
}

// Decode parses the data of a list's znode. As in Apache's brokers, unknown operations and permissions neither allow
// nor deny anything, and the other entries still apply.
func Decode(data []byte) ([]Entry, error) {
	if len(data) == 0 {
		return nil, nil
	}
	var l list
	if err := json.Unmarshal(data, &l); err != nil {
		return nil, err
	}
	if l.Version != 1 {
		return nil, fmt.Errorf("version %d of an access control list is not supported", l.Version)
	}
	entries := make([]Entry, 0, len(l.ACLs))
	for _, a := range l.ACLs {
		entries = append(entries, Entry{a.Principal, a.Host, keyOf(operationNames, a.Operation), keyOf(permissionNames, a.PermissionType)})
	}
	return entries, nil
}

// keyOf returns the key of a name, ignoring case, or the unknown one (0).
func keyOf[K comparable](names map[K]string, name string) (key K) {
	for k, spelled := range names {
		if strings.EqualFold(spelled, name) {
			return k
		}
	}
	return key
}
