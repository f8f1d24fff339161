package api

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
	"kdrill/node/kafka/settings"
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
	next := maps.Clone(now)
	for i, c := range changes {
		if slices.ContainsFunc(changes[:i], func(other kmsg.IncrementalAlterConfigsRequestResourceConfig) bool { return other.Name == c.Name }) {
			return nil, refusal.New(kerr.InvalidRequest, "%s occurs more than once", c.Name)
		}
		if c.Op == kmsg.IncrementalAlterConfigOpDelete {
			delete(next, c.Name)
			continue
		}
		if c.Value == nil {
			return nil, refusal.New(kerr.InvalidRequest, "null value not supported for %s", c.Name)
		}
		if c.Op == kmsg.IncrementalAlterConfigOpSet {
			next[c.Name] = *c.Value
			continue
		}
		if d, ok := b.find(e, c.Name); !ok || d.Type != kmsg.ConfigTypeList {
			return nil, refusal.New(kerr.InvalidConfig, "%s is not a list: it can only be set or deleted", c.Name)
		}
		value, ok := now[c.Name]
		if !ok {
			value = b.without(e, c.Name)
		}
		next[c.Name] = strings.Join(check.AlterList(settings.List(value), settings.List(*c.Value), c.Op), ",")
	}
	return next, nil
}
