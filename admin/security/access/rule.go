// Package access answers who may do what in a cluster. It has the rules of access control lists (ACLs) and decides by
// them as Kafka's authorizers do.
//
// Package kclient reads the rules and the authorizer's settings from the cluster. [Options] are the options of Apache's
// kafka-acls, which become rules. [Filter] selects rules. [Rules.Decide] answers a question, with the rule that decides.
//
// All types are values. Names are spelled as in Apache's tools: Read, Allow, transactional-id.
package access

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Rule allows or denies an operation. Kafka calls it an ACL.
type Rule struct {
	Principal  string `json:"principal"`  // such as User:ann; User:* stands for everyone
	Host       string `json:"host"`       // an address; * stands for any
	Permission string `json:"permission"` // Allow or Deny
	Operation  string `json:"operation"`  // such as Read or Write
	Resource
}

// Resource is what a rule applies to.
type Resource struct {
	Type    string `json:"resource_type"` // such as topic or group
	Name    string `json:"resource_name"` // a name or a prefix; * stands for all names if Pattern is literal
	Pattern string `json:"pattern_type"`  // literal or prefixed
}

// The values of the fields of a rule that have a meaning here.
const (
	Allow = "Allow"
	Deny  = "Deny"

	Literal  = "literal"
	Prefixed = "prefixed"

	Any      = "*" // any host or name
	Everyone = "User:*"

	Topic           = "topic"
	Group           = "group"
	Cluster         = "cluster"
	TransactionalID = "transactional-id"
	Token           = "delegation-token"
	User            = "user"

	All             = "All"
	Read            = "Read"
	Write           = "Write"
	Create          = "Create"
	Delete          = "Delete"
	Alter           = "Alter"
	Describe        = "Describe"
	ClusterAction   = "ClusterAction"
	DescribeConfigs = "DescribeConfigs"
	AlterConfigs    = "AlterConfigs"
	IdempotentWrite = "IdempotentWrite"
	CreateTokens    = "CreateTokens"
	DescribeTokens  = "DescribeTokens"
	TwoPhaseCommit  = "TwoPhaseCommit"
)

// ClusterName is the name of the only resource of the type cluster.
const ClusterName = "kafka-cluster"

// The names by their number in the protocol.
var (
	permissions = []string{2: Deny, 3: Allow}
	patterns    = []string{3: Literal, 4: Prefixed}
	types       = []string{2: Topic, 3: Group, 4: Cluster, 5: TransactionalID, 6: Token, 7: User}
	operations  = []string{2: All, 3: Read, 4: Write, 5: Create, 6: Delete, 7: Alter, 8: Describe, 9: ClusterAction, 10: DescribeConfigs, 11: AlterConfigs, 12: IdempotentWrite, 13: CreateTokens, 14: DescribeTokens, 15: TwoPhaseCommit}
)

// nameOf returns the name of a number. A newer Kafka may have numbers without a name here.
func nameOf(names []string, number int8) string {
	if number > 0 && int(number) < len(names) && names[number] != "" {
		return names[number]
	}
	return fmt.Sprintf("%d", number)
}

// numberOf is the reverse of nameOf.
func numberOf(names []string, name string) int8 {
	if i := slices.Index(names, name); i > 0 {
		return int8(i)
	}
	var n int8
	_, _ = fmt.Sscanf(name, "%d", &n)
	return n
}

// supported has the operations of each type of resource, in the order in which they are shown. All is always possible.
var supported = map[string][]string{
	Topic:           {Read, Write, Describe, Create, Delete, Alter, DescribeConfigs, AlterConfigs},
	Group:           {Read, Describe, Delete, DescribeConfigs, AlterConfigs},
	Cluster:         {Describe, Create, Alter, DescribeConfigs, AlterConfigs, IdempotentWrite, ClusterAction},
	TransactionalID: {Write, Describe, TwoPhaseCommit},
	Token:           {Describe},
	User:            {CreateTokens, DescribeTokens},
}

// Operations returns the names of all operations.
func Operations() []string { return operations[2:] }

// ParseOperation returns the name of an operation. Upper and lower case are the same, and words may be separated:
// alter-configs.
func ParseOperation(text string) (string, error) {
	plain := strings.NewReplacer("-", "", "_", "", " ", "").Replace(text)
	for _, name := range operations {
		if name != "" && strings.EqualFold(name, plain) {
			return name, nil
		}
	}
	return "", fmt.Errorf("there is no operation %q: write %s", text, strings.Join(Operations(), ", "))
}

// ParsePrincipal returns a principal with its type. A name without a type is a user.
func ParsePrincipal(text string) (string, error) {
	text = strings.TrimSpace(text)
	kind, name, typed := strings.Cut(text, ":")
	switch {
	case !typed && text != "":
		return "User:" + text, nil
	case kind == "" || name == "":
		return "", fmt.Errorf("%q is not a principal: write User:ann", text)
	}
	return text, nil
}

// String returns the resource in words: topic orders, topics ord*, all topics.
func (r Resource) String() string {
	kind := strings.ReplaceAll(r.Type, "-", " ")
	switch {
	case r.Type == Cluster:
		return "the cluster"
	case r.Pattern == Prefixed:
		return kind + "s that begin with " + r.Name
	case r.Name == Any:
		return "all " + kind + "s"
	}
	return kind + " " + r.Name
}

// String returns the rule as a sentence without its end.
func (r Rule) String() string {
	from := ""
	if r.Host != Any {
		from = " from " + r.Host
	}
	may := " may "
	if r.Permission == Deny {
		may = " may not "
	}
	verb := verbOf(r.Operation)
	if r.Type == Cluster && r.Operation == Create {
		verb = "create topics in"
	}
	return r.Principal + may + verb + " " + r.Resource.String() + from
}

// verbOf returns an operation as it stands in a sentence.
func verbOf(operation string) string {
	switch operation {
	case All:
		return "do everything with"
	case DescribeConfigs:
		return "describe the configs of"
	case AlterConfigs:
		return "alter the configs of"
	case IdempotentWrite:
		return "write idempotently in"
	case ClusterAction:
		return "act as a broker in"
	case CreateTokens:
		return "create tokens of"
	case DescribeTokens:
		return "describe the tokens of"
	case TwoPhaseCommit:
		return "use two-phase commit with"
	}
	return strings.ToLower(operation)
}

// Sort sorts rules by resource, then by principal.
func Sort(rules []Rule) {
	slices.SortFunc(rules, func(a, b Rule) int { return slices.Compare(a.order(), b.order()) })
}

func (r Rule) order() []string {
	return []string{r.Type, r.Name, r.Pattern, r.Principal, r.Permission, r.Operation, r.Host}
}

// creation returns the request to create a rule.
func (r Rule) creation() kmsg.CreateACLsRequestCreation {
	c := kmsg.NewCreateACLsRequestCreation()
	c.ResourceType, c.ResourceName, c.ResourcePatternType = kmsg.ACLResourceType(numberOf(types, r.Type)), r.Name, kmsg.ACLResourcePatternType(numberOf(patterns, r.Pattern))
	c.Principal, c.Host = r.Principal, r.Host
	c.Operation, c.PermissionType = kmsg.ACLOperation(numberOf(operations, r.Operation)), kmsg.ACLPermissionType(numberOf(permissions, r.Permission))
	return c
}

// deletion returns the request to delete only this rule.
func (r Rule) deletion() kmsg.DeleteACLsRequestFilter {
	c, f := r.creation(), kmsg.NewDeleteACLsRequestFilter()
	f.ResourceType, f.ResourceName, f.ResourcePatternType = c.ResourceType, &c.ResourceName, c.ResourcePatternType
	f.Principal, f.Host, f.Operation, f.PermissionType = &c.Principal, &c.Host, c.Operation, c.PermissionType
	return f
}

// Creation returns the request to create rules.
func Creation(rules []Rule) kmsg.Request {
	req := kmsg.NewPtrCreateACLsRequest()
	for _, r := range rules {
		req.Creations = append(req.Creations, r.creation())
	}
	return req
}

// Deletion returns the request to delete exactly these rules.
func Deletion(rules []Rule) kmsg.Request {
	req := kmsg.NewPtrDeleteACLsRequest()
	for _, r := range rules {
		req.Filters = append(req.Filters, r.deletion())
	}
	return req
}
