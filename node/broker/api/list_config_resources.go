package api

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
)

// listConfigResources serves ListConfigResources, versions 0 and 1: the names of what has configurations. Version 0 only
// asks for client metrics.
func (b *Broker) listConfigResources(ctx context.Context, req *kmsg.ListConfigResourcesRequest) *kmsg.ListConfigResourcesResponse {
	resp := req.ResponseKind().(*kmsg.ListConfigResourcesResponse)
	kinds := req.ResourceTypes
	if req.Version == 0 {
		kinds = []int8{int8(kmsg.ConfigResourceTypeClientMetrics)}
	} else if len(kinds) == 0 {
		kinds = []int8{
			int8(kmsg.ConfigResourceTypeTopic), int8(kmsg.ConfigResourceTypeBroker), int8(kmsg.ConfigResourceTypeBrokerLogger),
			int8(kmsg.ConfigResourceTypeClientMetrics), int8(kmsg.ConfigResourceTypeGroupConfig),
		}
	}
	for _, kind := range kinds {
		names, err := b.configured(ctx, kmsg.ConfigResourceType(kind))
		if err != nil {
			return &kmsg.ListConfigResourcesResponse{Version: req.Version, ErrorCode: refusal.Code(err)}
		}
		for _, name := range names {
			resp.ConfigResources = append(resp.ConfigResources, kmsg.ListConfigResourcesResponseConfigResource{Name: name, Type: kind})
		}
	}
	return resp
}

// configured returns the names of all topics and live brokers, or of the groups or client metrics with configurations.
func (b *Broker) configured(ctx context.Context, kind kmsg.ConfigResourceType) (names []string, err error) {
	switch kind {
	case kmsg.ConfigResourceTypeTopic:
		return slices.Sorted(maps.Keys(b.Cache.Current().Topics)), nil
	case kmsg.ConfigResourceTypeBroker, kmsg.ConfigResourceTypeBrokerLogger:
		for _, id := range slices.Sorted(maps.Keys(b.Cache.Current().Brokers)) {
			names = append(names, strconv.Itoa(int(id)))
		}
		return names, nil
	case kmsg.ConfigResourceTypeClientMetrics:
		return b.State.Entities(ctx, "client-metrics")
	case kmsg.ConfigResourceTypeGroupConfig:
		return b.State.Entities(ctx, "groups")
	}
	return nil, refusal.New(kerr.UnsupportedVersion, "there are no resources of type %v", kind)
}
