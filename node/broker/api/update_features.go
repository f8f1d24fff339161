package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
)

// updateFeatures serves UpdateFeatures, versions 0 and 1. A cluster with ZooKeeper has no features that can be changed.
func (b *Broker) updateFeatures(_ context.Context, req *kmsg.UpdateFeaturesRequest) *kmsg.UpdateFeaturesResponse {
	response := req.ResponseKind().(*kmsg.UpdateFeaturesResponse)
	if !b.Controller.Active() {
		response.ErrorCode = kerr.NotController.Code
		return response
	}
	for _, u := range req.FeatureUpdates {
		result := kmsg.NewUpdateFeaturesResponseResult()
		err := refusal.New(kerr.InvalidRequest, "feature %s is not supported", u.Feature)
		result.Feature, result.ErrorCode, result.ErrorMessage = u.Feature, refusal.Code(err), refusal.Text(err)
		response.Results = append(response.Results, result)
	}
	return response
}
