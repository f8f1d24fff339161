package e2e

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/security/access"
)

// standIn is a broker without a connection. It has the facts that no snapshot has, so that such operations get their real plans.
type standIn struct {
	rules    []access.Rule
	users    []string // each has a password
	features []string // each has level 2
	moving   []reassign.Ongoing
}

// needsStandIn reports whether the plan of an operation needs the facts of a [standIn].
func needsStandIn(o operate.Operation) bool {
	switch o.(type) {
	case operate.AddACLs, operate.DeleteACLs, operate.AlterQuota, operate.SetPassword, operate.DeleteUsers:
		return true
	case operate.UpdateFeatures, operate.CancelMoves:
		return true
	}
	return false
}

func (s standIn) plan(ctx context.Context, o operate.Operation) (operate.Plan, error) {
	client, err := kclient.NewClient(kclient.Config{Bootstrap: []string{"broker.invalid:1"}, Shortcut: s.answer})
	if err != nil {
		return operate.Plan{}, err
	}
	defer client.Close()
	return planWith(ctx, client, o)
}

func planWith(ctx context.Context, client *kclient.Client, o operate.Operation) (operate.Plan, error) {
	prepared, err := operate.Prepare(ctx, operate.Env{Client: client}, o)
	if err != nil {
		return operate.Plan{}, err
	}
	return prepared.Plan(), nil
}

// answer returns an empty response to any request about other facts.
func (s standIn) answer(_ string, req kmsg.Request) kmsg.Response {
	switch resp := req.ResponseKind().(type) {
	case *kmsg.MetadataResponse:
		return s.describeCluster(resp)
	case *kmsg.ApiVersionsResponse:
		resp.FinalizedFeaturesEpoch = 1
		for _, name := range s.features {
			resp.SupportedFeatures = append(resp.SupportedFeatures, kmsg.ApiVersionsResponseSupportedFeature{Name: name, MaxVersion: 2})
			level := kmsg.ApiVersionsResponseFinalizedFeature{Name: name, MaxVersionLevel: 2}
			resp.FinalizedFeatures = append(resp.FinalizedFeatures, level)
		}
		return resp
	case *kmsg.DescribeACLsResponse:
		for _, c := range access.Creation(s.rules).(*kmsg.CreateACLsRequest).Creations {
			acl := kmsg.DescribeACLsResponseResourceACL{
				Principal: c.Principal, Host: c.Host, Operation: c.Operation, PermissionType: c.PermissionType,
			}
			resp.Resources = append(resp.Resources, kmsg.DescribeACLsResponseResource{
				ResourceType: c.ResourceType, ResourceName: c.ResourceName, ResourcePatternType: c.ResourcePatternType,
				ACLs: []kmsg.DescribeACLsResponseResourceACL{acl},
			})
		}
		return resp
	case *kmsg.DescribeUserSCRAMCredentialsResponse:
		password := []kmsg.DescribeUserSCRAMCredentialsResponseResultCredentialInfo{{Mechanism: 1, Iterations: 4096}}
		for _, user := range s.users {
			resp.Results = append(resp.Results, kmsg.DescribeUserSCRAMCredentialsResponseResult{User: user, CredentialInfos: password})
		}
		return resp
	case *kmsg.DescribeClientQuotasResponse: // the default user has a limit
		resp.Entries = []kmsg.DescribeClientQuotasResponseEntry{{
			Entity: []kmsg.DescribeClientQuotasResponseEntryEntity{{Type: "user"}},
			Values: []kmsg.DescribeClientQuotasResponseEntryValue{{Key: "producer_byte_rate", Value: 1e6}},
		}}
		return resp
	case *kmsg.ListPartitionReassignmentsResponse:
		for _, m := range s.moving {
			p := kmsg.ListPartitionReassignmentsResponseTopicPartition{
				Replicas: m.Replicas, AddingReplicas: m.Adding, RemovingReplicas: m.Removing,
			}
			partitions := []kmsg.ListPartitionReassignmentsResponseTopicPartition{p}
			resp.Topics = append(resp.Topics, kmsg.ListPartitionReassignmentsResponseTopic{Topic: m.Topic, Partitions: partitions})
		}
		return resp
	default:
		return resp
	}
}

// describeCluster lists three brokers, and a topic for each move.
func (s standIn) describeCluster(resp *kmsg.MetadataResponse) kmsg.Response {
	resp.ClusterID, resp.ControllerID = new("stand-in"), 1
	for id := int32(1); id <= 3; id++ {
		resp.Brokers = append(resp.Brokers, kmsg.MetadataResponseBroker{NodeID: id, Host: "broker.invalid", Port: id})
	}
	for _, m := range s.moving {
		partitions := []kmsg.MetadataResponseTopicPartition{{Leader: m.Replicas[0], Replicas: m.Replicas, ISR: m.Origin()}}
		resp.Topics = append(resp.Topics, kmsg.MetadataResponseTopic{Topic: new(m.Topic), Partitions: partitions})
	}
	return resp
}
