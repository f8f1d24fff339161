package api

import (
	"context"
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
)

// incrementalAlterConfigs serves IncrementalAlterConfigs, versions 0 and 1.
func (b *Broker) incrementalAlterConfigs(ctx context.Context, req *kmsg.IncrementalAlterConfigsRequest) *kmsg.IncrementalAlterConfigsResponse {
	response := kmsg.NewPtrIncrementalAlterConfigsResponse()
	response.Resources = make([]kmsg.IncrementalAlterConfigsResponseResource, len(req.Resources))
	respond.InParallel(len(req.Resources), func(i int) {
		r, answer := req.Resources[i], &response.Resources[i]
		err := onlyOnce(i, len(req.Resources), func(j int) entity { return entity{req.Resources[j].ResourceType, req.Resources[j].ResourceName} })
		switch {
		case err != nil:
		case r.ResourceType == kmsg.ConfigResourceTypeBrokerLogger:
			err = b.alterLoggers(r.ResourceName, req.ValidateOnly, r.Configs)
		default:
			err = b.changeConfigs(ctx, entity{r.ResourceType, r.ResourceName}, req.ValidateOnly, func(e entity, now map[string]string) (map[string]string, error) {
				return b.increment(e, now, r.Configs)
			})
		}
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
	})
	return response
}

// increment applies a list of changes to an entity's configuration.
func (b *Broker) increment(e entity, now map[string]string, changes []kmsg.IncrementalAlterConfigsRequestResourceConfig) (map[string]string, error) {
	changed, err := check.Increment(b.Values(), e.kind, now, changes)
	if err != nil {
		return nil, err
	}
	next := maps.Clone(now)
	for name, value := range changed {
		if delete(next, name); value != nil {
			next[name] = *value
		}
	}
	return next, nil
}
