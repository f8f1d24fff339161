package api

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/wire"
)

// forwardConfigs returns a handler that forwards changes of configurations. Those of brokers pass through own before: it
// checks them, because the controllers do not know this broker's listeners, files and properties, and changes log levels,
// which the cluster does not store.
func (b *Broker) forwardConfigs(own handler) handler {
	return func(ctx context.Context, r *wire.Request) kmsg.Response {
		check, forward := func() kmsg.Response { return own(ctx, r) }, func() kmsg.Response { return b.Forward(ctx, r) }
		if req, ok := r.Body.(*kmsg.AlterConfigsRequest); ok {
			return inTurn(
				&req.Resources, func(q *kmsg.AlterConfigsRequestResource) entity { return entity{q.ResourceType, q.ResourceName} },
				func(resp kmsg.Response) *[]kmsg.AlterConfigsResponseResource {
					return &resp.(*kmsg.AlterConfigsResponse).Resources
				},
				func(a *kmsg.AlterConfigsResponseResource) (entity, int16) {
					return entity{a.ResourceType, a.ResourceName}, a.ErrorCode
				},
				check, forward,
			)
		}
		return inTurn(
			&r.Body.(*kmsg.IncrementalAlterConfigsRequest).Resources,
			func(q *kmsg.IncrementalAlterConfigsRequestResource) entity {
				return entity{q.ResourceType, q.ResourceName}
			},
			func(resp kmsg.Response) *[]kmsg.IncrementalAlterConfigsResponseResource {
				return &resp.(*kmsg.IncrementalAlterConfigsResponse).Resources
			},
			func(a *kmsg.IncrementalAlterConfigsResponseResource) (entity, int16) {
				return entity{a.ResourceType, a.ResourceName}, a.ErrorCode
			},
			check, forward,
		)
	}
}

// inTurn passes the resources of brokers to check, and forwards the accepted ones with all others. asked is the list in the
// request, which check and forward read; answers returns the list in a response.
func inTurn[Q, A any](asked *[]Q, of func(*Q) entity, answers func(kmsg.Response) *[]A, result func(*A) (entity, int16), check, forward func() kmsg.Response) kmsg.Response {
	brokers, rest := guard.Split(*asked, func(q *Q) bool {
		return of(q).kind == kmsg.ConfigResourceTypeBroker || of(q).kind == kmsg.ConfigResourceTypeBrokerLogger
	})
	*asked = brokers
	resp := check()
	done, accepted := guard.Split(*answers(resp), func(a *A) bool {
		on, code := result(a)
		return code != 0 || on.kind == kmsg.ConfigResourceTypeBrokerLogger
	})
	for _, q := range brokers {
		if slices.ContainsFunc(accepted, func(a A) bool { on, _ := result(&a); return on == of(&q) }) {
			rest = append(rest, q)
		}
	}
	if len(rest) == 0 {
		return resp
	}
	*asked = rest
	if resp = forward(); resp != nil {
		all := answers(resp)
		*all = append(*all, done...)
	}
	return resp
}
