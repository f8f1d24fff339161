package api

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/refusal"
)

// alterScram serves AlterUserScramCredentials, version 0, on the controller. The changes of one user are made
// completely or not at all.
func (b *Broker) alterScram(ctx context.Context, req *kmsg.AlterUserSCRAMCredentialsRequest) *kmsg.AlterUserSCRAMCredentialsResponse {
	resp := req.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
	changes := check.SCRAM(req)
	for _, user := range slices.Sorted(maps.Keys(changes)) {
		result := kmsg.NewAlterUserSCRAMCredentialsResponseResult()
		result.User = user
		err := changes[user].Err
		if !b.Controller.Active() {
			err = kerr.NotController
		}
		if err == nil {
			err = b.Entities.Change(ctx, "users/"+layout.Sanitize(user), changes[user].Apply)
		}
		result.ErrorCode, result.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Results = append(resp.Results, result)
	}
	return resp
}
