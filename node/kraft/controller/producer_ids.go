package controller

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
)

// producerIDs is the number of producer ids that a broker gets at once.
const producerIDs = 1000

// allocateProducerIDs serves AllocateProducerIds, version 0.
func (t *term) allocateProducerIDs(req *kmsg.AllocateProducerIDsRequest) (*kmsg.AllocateProducerIDsResponse, error) {
	if _, err := t.registered(req.BrokerID, req.BrokerEpoch); err != nil {
		return nil, err
	}
	first := t.ahead.NextProducerID
	if first > math.MaxInt64-producerIDs {
		return nil, refusal.New(kerr.UnknownServerError, "all producer ids are used")
	}
	t.write(&record.ProducerIDs{BrokerID: req.BrokerID, BrokerEpoch: req.BrokerEpoch, NextProducerID: first + producerIDs})
	resp := req.ResponseKind().(*kmsg.AllocateProducerIDsResponse)
	resp.ProducerIDStart, resp.ProducerIDLen = first, producerIDs
	return resp, nil
}
