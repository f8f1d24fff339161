package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
)

// updateMetadata serves UpdateMetadata.
func (b *Broker) updateMetadata(_ context.Context, req *kmsg.UpdateMetadataRequest) *kmsg.UpdateMetadataResponse {
	response := kmsg.NewPtrUpdateMetadataResponse()
	err := error(kerr.StaleBrokerEpoch)
	var deleted []string
	if !b.isStale(req.BrokerEpoch) {
		deleted, err = b.Cache.Update(req)
	}
	if err != nil {
		b.Log.Warn("metadata refused", "controller", req.ControllerID, "controller_epoch", req.ControllerEpoch, "broker_epoch", req.BrokerEpoch, "err", err)
		response.ErrorCode = refusal.Code(err)
		return response
	}
	b.Replicas.MembersChanged()
	b.Configs.Forget(deleted...)
	for _, topic := range deleted {
		b.Groups.TopicDeleted(topic)
	}
	return response
}

// isStale reports whether the controller refers to an earlier registration of this broker.
func (b *Broker) isStale(epoch int64) bool { return epoch != -1 && epoch < b.Epoch() }
