package api

import (
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/refusal"
)

// alterQuotas serves AlterClientQuotas, versions 0 and 1.
func (b *Broker) alterQuotas(ctx context.Context, req *kmsg.AlterClientQuotasRequest) *kmsg.AlterClientQuotasResponse {
	resp := req.ResponseKind().(*kmsg.AlterClientQuotasResponse)
	for _, entry := range req.Entries {
		answer := kmsg.NewAlterClientQuotasResponseEntry()
		e := quotaEntity{}
		for _, part := range entry.Entity {
			answer.Entity = append(answer.Entity, kmsg.AlterClientQuotasResponseEntryEntity{Type: part.Type, Name: part.Name})
			e[part.Type] = part.Name
		}
		slices.SortFunc(answer.Entity, func(a, b kmsg.AlterClientQuotasResponseEntryEntity) int { return strings.Compare(a.Type, b.Type) }) // like Apache's brokers
		err := b.alterQuota(ctx, e, entry.Ops, req.ValidateOnly)
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Entries = append(resp.Entries, answer)
	}
	return resp
}

func (b *Broker) alterQuota(ctx context.Context, e quotaEntity, ops []kmsg.AlterClientQuotasRequestEntryOp, validateOnly bool) error {
	path, err := e.path()
	if err != nil {
		return err
	}
	_, ip := e[ofIP]
	values := map[string]string{} // an empty value removes the quota
	for _, op := range ops {
		if values[op.Key], err = check.QuotaValue(op, ip); err != nil {
			return err
		}
	}
	if validateOnly {
		return nil
	}
	err = b.Entities.Change(ctx, path, func(config map[string]string) error {
		for key, value := range values {
			if value == "" {
				delete(config, key)
			} else {
				config[key] = value
			}
		}
		return nil
	})
	return err
}
