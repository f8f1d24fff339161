package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
	"kdrill/node/kafka/wire"
)

// alterConfigs serves AlterConfigs, versions 0 to 2. Configurations that the request does not list return to their
// defaults.
func (b *Broker) alterConfigs(ctx context.Context, req *kmsg.AlterConfigsRequest) *kmsg.AlterConfigsResponse {
	response := kmsg.NewPtrAlterConfigsResponse()
	response.Resources = make([]kmsg.AlterConfigsResponseResource, len(req.Resources))
	respond.InParallel(len(req.Resources), func(i int) {
		r, answer := req.Resources[i], &response.Resources[i]
		err := onlyOnce(i, len(req.Resources), func(j int) entity { return entity{req.Resources[j].ResourceType, req.Resources[j].ResourceName} })
		if err == nil {
			err = b.changeConfigs(ctx, entity{r.ResourceType, r.ResourceName}, req.ValidateOnly, func(entity, map[string]string) (map[string]string, error) {
				return replaced(r.Configs)
			})
		}
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
	})
	return response
}

func replaced(configs []kmsg.AlterConfigsRequestResourceConfig) (map[string]string, error) {
	next := map[string]string{}
	for _, c := range configs {
		if _, twice := next[c.Name]; twice {
			return nil, refusal.New(kerr.InvalidRequest, "%s occurs more than once", c.Name)
		}
		if c.Value == nil {
			return nil, refusal.New(kerr.InvalidRequest, "null value not supported for %s", c.Name)
		}
		next[c.Name] = *c.Value
	}
	return next, nil
}

// onlyOnce returns an error for a resource that occurs more than once in a request.
func onlyOnce(i, n int, at func(int) entity) error {
	for j := range n {
		if j != i && at(j) == at(i) {
			return refusal.New(kerr.InvalidRequest, "each resource must appear at most once")
		}
	}
	return nil
}

// thenRetire ends the connections of removed listeners after the request is answered, because the request may have
// arrived through one of them.
func (b *Broker) thenRetire(h handler) handler {
	return func(ctx context.Context, r *wire.Request) kmsg.Response {
		r.Written(func(kmsg.Response) { b.Own.EndRetired() })
		return h(ctx, r)
	}
}
