package guard

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
)

// CreateACLs needs the permission to alter the cluster.
var CreateACLs = ClusterEach(kmsg.ACLOperationAlter, func(req *kmsg.CreateACLsRequest, resp *kmsg.CreateACLsResponse) {
	for range req.Creations {
		resp.Results = append(resp.Results, kmsg.CreateACLsResponseResult{ErrorCode: kerr.ClusterAuthorizationFailed.Code})
	}
})

// DeleteACLs needs the permission to alter the cluster.
var DeleteACLs = ClusterEach(kmsg.ACLOperationAlter, func(req *kmsg.DeleteACLsRequest, resp *kmsg.DeleteACLsResponse) {
	for range req.Filters {
		resp.Results = append(resp.Results, kmsg.DeleteACLsResponseResult{ErrorCode: kerr.ClusterAuthorizationFailed.Code})
	}
})

// AlterQuotas needs the permission to alter the cluster's configuration.
var AlterQuotas = ClusterEach(kmsg.ACLOperationAlterConfigs, func(req *kmsg.AlterClientQuotasRequest, resp *kmsg.AlterClientQuotasResponse) {
	for _, e := range req.Entries {
		entry := kmsg.NewAlterClientQuotasResponseEntry()
		entry.ErrorCode = kerr.ClusterAuthorizationFailed.Code
		for _, part := range e.Entity {
			entry.Entity = append(entry.Entity, kmsg.AlterClientQuotasResponseEntryEntity{Type: part.Type, Name: part.Name})
		}
		resp.Entries = append(resp.Entries, entry)
	}
})

// AlterSCRAM needs the permission to alter the cluster.
var AlterSCRAM = ClusterEach(kmsg.ACLOperationAlter, func(req *kmsg.AlterUserSCRAMCredentialsRequest, resp *kmsg.AlterUserSCRAMCredentialsResponse) {
	for user := range check.SCRAM(req) {
		resp.Results = append(resp.Results, kmsg.AlterUserSCRAMCredentialsResponseResult{User: user, ErrorCode: kerr.ClusterAuthorizationFailed.Code})
	}
})
