package proxy

import (
	"bytes"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
)

// When a broker dies, the cluster elects other leaders for its partitions. A broker that only seems dead to some clients
// remains the leader. So after the time of an election, these clients see another broker in its place, the stand-in: it
// has another id and another port, and leads to the same broker. Partitions without another replica in sync stay without
// a leader.

// standIn is the difference between the ids of a broker and its stand-in.
const standIn = 1 << 30

// failOver replaces brokers that seem dead to the client by their stand-ins, and reports whether the response has changed.
func (e *exchange) failOver(response kmsg.Response) (changed bool) {
	gone := e.gone()
	if len(gone) == 0 {
		return false
	}
	replace := func(ids ...*int32) {
		for _, id := range ids {
			if slices.Contains(gone, *id) {
				*id, changed = *id+standIn, true
			}
		}
	}
	switch r := response.(type) {
	case *kmsg.MetadataResponse:
		for i := range r.Topics {
			for j := range r.Topics[i].Partitions {
				p := &r.Topics[i].Partitions[j]
				if slices.Contains(gone, p.Leader) && !slices.ContainsFunc(p.ISR, func(id int32) bool { return !slices.Contains(gone, id) }) {
					p.Leader, p.ErrorCode, changed = -1, kerr.LeaderNotAvailable.Code, true
				}
				replace(&p.Leader)
				for _, ids := range [][]int32{p.Replicas, p.ISR, p.OfflineReplicas} {
					for k := range ids {
						replace(&ids[k])
					}
				}
			}
		}
		for i := range r.Brokers {
			replace(&r.Brokers[i].NodeID)
		}
		replace(&r.ControllerID)
	case *kmsg.FindCoordinatorResponse:
		replace(&r.NodeID)
		for i := range r.Coordinators {
			replace(&r.Coordinators[i].NodeID)
		}
	case *kmsg.DescribeClusterResponse:
		for i := range r.Brokers {
			replace(&r.Brokers[i].NodeID)
		}
		replace(&r.ControllerID)
	case *kmsg.ProduceResponse:
		for i := range r.Topics {
			for j := range r.Topics[i].Partitions {
				replace(&r.Topics[i].Partitions[j].CurrentLeader.LeaderID)
			}
		}
		for i := range r.Brokers {
			replace(&r.Brokers[i].NodeID)
		}
	case *kmsg.FetchResponse:
		for i := range r.Topics {
			for j := range r.Topics[i].Partitions {
				p := &r.Topics[i].Partitions[j]
				replace(&p.CurrentLeader.LeaderID, &p.PreferredReadReplica)
			}
		}
		for i := range r.Brokers {
			replace(&r.Brokers[i].NodeID)
		}
	case *kmsg.ShareFetchResponse:
		for i := range r.Topics {
			for j := range r.Topics[i].Partitions {
				replace(&r.Topics[i].Partitions[j].CurrentLeader.LeaderID)
			}
		}
		for i := range r.NodeEndpoints {
			replace(&r.NodeEndpoints[i].NodeID)
		}
	case *kmsg.ShareAcknowledgeResponse:
		for i := range r.Topics {
			for j := range r.Topics[i].Partitions {
				replace(&r.Topics[i].Partitions[j].CurrentLeader.LeaderID)
			}
		}
		for i := range r.NodeEndpoints {
			replace(&r.NodeEndpoints[i].NodeID)
		}
	}
	return changed
}

// gone returns the brokers that seem dead to the client and have been replaced.
func (e *exchange) gone() []int32 {
	if !e.proxy.faults.some.Load() {
		return nil
	}
	e.mu.Lock()
	who, app := e.who, e.app
	e.mu.Unlock()
	return e.proxy.faults.replaced(e.sender(who, app), app, func(broker int32, at time.Time) {
		app.mu.Lock()
		defer app.mu.Unlock()
		app.note(waits.Step{At: at, What: waits.Replaced, Broker: broker})
	})
}

// replacedAgain returns the response of a stand-in after the fault: the broker leads and coordinates itself again, and the
// client has to look for it. It returns nil for all other requests.
func (e *exchange) replacedAgain(a *asked, rest []byte) kmsg.Response {
	if e.gate < standIn || a.noResponse || slices.Contains(e.gone(), e.id) {
		return nil
	}
	why := kerr.NotCoordinator
	if a.Key == keyProduce || fetches(a.Key) {
		why = kerr.NotLeaderForPartition
	}
	return e.refuse(a, rest, why.Message)
}

// forBroker names the broker instead of its stand-in in an encoded request. Brokers refuse connections that were meant for
// others.
func forBroker(r *kmsg.ApiVersionsRequest, encoded []byte) {
	if r.NodeID >= standIn {
		edit(r, encoded, func() { r.NodeID -= standIn })
	}
}

// edit changes fields of a fixed size in a request and in its encoding, and reports whether this was possible.
func edit(r kmsg.Request, encoded []byte, change func()) bool {
	before := r.AppendTo(nil)
	if !bytes.HasSuffix(encoded, before) { // tags of the header come first
		return false
	}
	change()
	copy(encoded[len(encoded)-len(before):], r.AppendTo(nil))
	return true
}
