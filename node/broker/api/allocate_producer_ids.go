package api

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/state"
	"kdrill/node/kafka/refusal"
)

// allocateProducerIDs serves AllocateProducerIds, version 0: the controller reserves a block of ids for the broker.
func (b *Broker) allocateProducerIDs(ctx context.Context, req *kmsg.AllocateProducerIDsRequest) *kmsg.AllocateProducerIDsResponse {
	response := req.ResponseKind().(*kmsg.AllocateProducerIDsResponse)
	err := b.asksAsRegistered(ctx, req.BrokerID, req.BrokerEpoch)
	if err == nil {
		response.ProducerIDLen = state.ProducerIDBlock
		response.ProducerIDStart, err = b.State.TakeProducerIDs(ctx, req.BrokerID)
	}
	response.ErrorCode = refusal.Code(err)
	return response
}

// asksAsRegistered returns an error if this broker is not the controller, or if the sender is not registered with this
// epoch.
func (b *Broker) asksAsRegistered(ctx context.Context, id int32, epoch int64) error {
	if !b.Controller.Active() {
		return kerr.NotController
	}
	registered, err := b.State.BrokerEpoch(ctx, id)
	switch {
	case errors.Is(err, state.ErrMissing):
		return kerr.BrokerIDNotRegistered
	case err != nil:
		return err
	case epoch != registered:
		return kerr.StaleBrokerEpoch
	}
	return nil
}
