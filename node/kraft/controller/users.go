package controller

import (
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
)

// alterSCRAM serves AlterUserScramCredentials, version 0. The changes of one user are made completely or not at all.
func (t *term) alterSCRAM(req *kmsg.AlterUserSCRAMCredentialsRequest) (*kmsg.AlterUserSCRAMCredentialsResponse, error) {
	resp := req.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
	changes := check.SCRAM(req)
	for _, user := range slices.Sorted(maps.Keys(changes)) {
		err := changes[user].Err
		if err == nil {
			err = t.changeSCRAM(user, changes[user])
		}
		result := kmsg.NewAlterUserSCRAMCredentialsResponseResult()
		result.User, result.ErrorCode, result.ErrorMessage = user, refusal.Code(err), refusal.Text(err)
		resp.Results = append(resp.Results, result)
	}
	return resp, nil
}

func (t *term) changeSCRAM(user string, change *check.SCRAMChange) error {
	credentials := map[string]string{}
	for number, mechanism := range check.Mechanisms {
		if _, ok := t.ahead.Credentials.Find(image.CredentialKey{User: user, Mechanism: number}); ok {
			credentials[mechanism] = ""
		}
	}
	if err := change.Apply(credentials); err != nil {
		return err
	}
	for _, number := range slices.Sorted(maps.Keys(check.Mechanisms)) {
		mechanism := check.Mechanisms[number]
		if text, ok := change.Set[mechanism]; ok {
			c, err := auth.ParseCredential(text)
			if err != nil {
				return err
			}
			t.write(&record.UserSCRAMCredential{
				Name: user, Mechanism: number, Salt: c.Salt, StoredKey: c.StoredKey, ServerKey: c.ServerKey, Iterations: int32(c.Iterations),
			})
		} else if slices.Contains(change.Deleted, mechanism) {
			t.write(&record.RemoveUserSCRAMCredential{Name: user, Mechanism: number})
		}
	}
	return nil
}

// alterQuotas serves AlterClientQuotas, versions 0 and 1.
func (t *term) alterQuotas(req *kmsg.AlterClientQuotasRequest) (*kmsg.AlterClientQuotasResponse, error) {
	resp := req.ResponseKind().(*kmsg.AlterClientQuotasResponse)
	for _, entry := range req.Entries {
		answer := kmsg.NewAlterClientQuotasResponseEntry()
		names := map[string]*string{}
		var entity []record.QuotaEntity
		for _, part := range entry.Entity {
			answer.Entity = append(answer.Entity, kmsg.AlterClientQuotasResponseEntryEntity{Type: part.Type, Name: part.Name})
			names[part.Type] = part.Name
			entity = append(entity, record.QuotaEntity{EntityType: part.Type, EntityName: part.Name})
		}
		slices.SortFunc(entity, func(a, b record.QuotaEntity) int { return strings.Compare(a.EntityType, b.EntityType) })
		err := t.tryUnless(req.ValidateOnly, func() error {
			if err := check.QuotaEntity(names); err != nil {
				return err
			}
			_, ip := names["ip"]
			for _, op := range entry.Ops {
				if _, err := check.QuotaValue(op, ip); err != nil {
					return err
				}
				t.write(&record.ClientQuota{Entity: entity, Key: op.Key, Value: op.Value, Remove: op.Remove})
			}
			return nil
		})
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Entries = append(resp.Entries, answer)
	}
	return resp, nil
}
