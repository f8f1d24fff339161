package guard

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// DescribeConfigs allows the resources whose configuration the sender may describe.
var DescribeConfigs = Typed(func(a Requester, req *kmsg.DescribeConfigsRequest, serve func() *kmsg.DescribeConfigsResponse) *kmsg.DescribeConfigsResponse {
	no := Keep(&req.Resources, func(r *kmsg.DescribeConfigsRequestResource) bool {
		may, _ := a.configs(kmsg.ACLOperationDescribeConfigs, r.ResourceType, r.ResourceName)
		return may
	})
	resp := serve()
	for _, r := range no {
		answer := kmsg.NewDescribeConfigsResponseResource()
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		_, answer.ErrorCode = a.configs(kmsg.ACLOperationDescribeConfigs, r.ResourceType, r.ResourceName)
		resp.Resources = append(resp.Resources, answer)
	}
	return resp
})

// AlterConfigs allows the resources whose configuration the sender may alter.
var AlterConfigs = Typed(func(a Requester, req *kmsg.AlterConfigsRequest, serve func() *kmsg.AlterConfigsResponse) *kmsg.AlterConfigsResponse {
	no := Keep(&req.Resources, func(r *kmsg.AlterConfigsRequestResource) bool {
		may, _ := a.configs(kmsg.ACLOperationAlterConfigs, r.ResourceType, r.ResourceName)
		return may
	})
	resp := serve()
	for _, r := range no {
		answer := kmsg.NewAlterConfigsResponseResource()
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		_, answer.ErrorCode = a.configs(kmsg.ACLOperationAlterConfigs, r.ResourceType, r.ResourceName)
		resp.Resources = append(resp.Resources, answer)
	}
	return resp
})

// IncrementalAlterConfigs has the rule of [AlterConfigs].
var IncrementalAlterConfigs = Typed(func(a Requester, req *kmsg.IncrementalAlterConfigsRequest, serve func() *kmsg.IncrementalAlterConfigsResponse) *kmsg.IncrementalAlterConfigsResponse {
	no := Keep(&req.Resources, func(r *kmsg.IncrementalAlterConfigsRequestResource) bool {
		may, _ := a.configs(kmsg.ACLOperationAlterConfigs, r.ResourceType, r.ResourceName)
		return may
	})
	resp := serve()
	for _, r := range no {
		answer := kmsg.NewIncrementalAlterConfigsResponseResource()
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		_, answer.ErrorCode = a.configs(kmsg.ACLOperationAlterConfigs, r.ResourceType, r.ResourceName)
		resp.Resources = append(resp.Resources, answer)
	}
	return resp
})

// configs reports whether the sender may perform an operation on the configuration of a resource, and returns the error
// code if not.
func (a Requester) configs(op kmsg.ACLOperation, kind kmsg.ConfigResourceType, name string) (may bool, code int16) {
	switch kind {
	case kmsg.ConfigResourceTypeTopic:
		return a.MayTopic(op, name), kerr.TopicAuthorizationFailed.Code
	case kmsg.ConfigResourceTypeGroupConfig:
		return a.MayGroup(op, name), kerr.GroupAuthorizationFailed.Code
	}
	return a.MayCluster(op), kerr.ClusterAuthorizationFailed.Code
}
