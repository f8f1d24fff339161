package operate

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// Configs are only changed with IncrementalAlterConfigs. Brokers before Kafka 2.3 get no change: their AlterConfigs would delete all
// configs that a request omits, and secrets cannot be read in order to repeat them.

// setConfigs sets configs by resource and name at one broker. Nil values remove them.
func setConfigs(ctx context.Context, c *kclient.Client, at int32, kind kmsg.ConfigResourceType, all map[string]map[string]*string) error {
	return sendConfigs(ctx, c, at, configsRequest(kind, all))
}

func configsRequest(kind kmsg.ConfigResourceType, all map[string]map[string]*string) *kmsg.IncrementalAlterConfigsRequest {
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		r := kmsg.NewIncrementalAlterConfigsRequestResource()
		r.ResourceType, r.ResourceName = kind, name
		for _, config := range slices.Sorted(maps.Keys(all[name])) {
			one := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
			one.Name, one.Value = config, all[name][config]
			if one.Value == nil {
				one.Op = kmsg.IncrementalAlterConfigOpDelete
			}
			r.Configs = append(r.Configs, one)
		}
		req.Resources = append(req.Resources, r)
	}
	return req
}

func sendConfigs(ctx context.Context, c *kclient.Client, at int32, req *kmsg.IncrementalAlterConfigsRequest) error {
	resp, err := c.AtLeader(ctx, at, req)
	if err == nil {
		err = kclient.Outcome(resp)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", admin.NodeName(at), err)
	}
	return nil
}
