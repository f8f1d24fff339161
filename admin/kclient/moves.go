package kclient

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ListMoves returns the current moves. With ZooKeeper, only the controller knows them, and it first finishes its queue of changes.
// ListMoves waits for that while the controller answers pings.
func (c *Client) ListMoves(ctx context.Context) (*kmsg.ListPartitionReassignmentsResponse, error) {
	request := func() kmsg.Request { return kmsg.NewPtrListPartitionReassignmentsRequest() }
	resp, err := c.AskAny(ctx, request, Answered)
	if errors.Is(err, kerr.NotController) || TimedOut(err) {
		if late, failed := c.askBusyController(ctx, request()); failed == nil || Late(failed) {
			resp, err = late, failed
		}
	}
	if err != nil {
		return nil, ExplainNotController(err)
	}
	return resp.(*kmsg.ListPartitionReassignmentsResponse), nil
}

func (c *Client) askBusyController(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	m, err := c.Brokers(ctx)
	if err != nil {
		return nil, err
	}
	addr := c.Addr(m.ControllerID)
	if addr == "" {
		return nil, ErrNoController
	}
	if isNeeded, _ := c.needsZooKeeper(ctx, addr); !isNeeded || c.lookAtZooKeeper(ctx).state == zooKeeperDown {
		return nil, ErrNoController
	}
	return c.ask(ctx, &brokerRequest{connKey: connKeyOf(addr, req), limit: controllerTimeout, deadline: slowFor, req: req})
}

// assignment is the future replicas of a partition; nil cancels its move.
type assignment struct {
	topic     string
	partition int32
	replicas  []int32
}

// Reassign starts or cancels moves. After an error, it returns the answers that it has received before. A request that only cancels
// is never withheld: the controller queues it without keeping a thread, and the move may be what harms the cluster.
func (c *Client) Reassign(ctx context.Context, req kadm.AlterPartitionAssignmentsReq) (kadm.AlterPartitionAssignmentsResponses, error) {
	if err := c.cfg.Allowed(); err != nil {
		return nil, err
	}
	all := assignmentsOf(req)
	startsMove := slices.ContainsFunc(all, func(a assignment) bool { return a.replicas != nil })
	answers := kadm.AlterPartitionAssignmentsResponses{}
	send := func(some []assignment) error {
		part := kadm.AlterPartitionAssignmentsReq{}
		for _, a := range some {
			part.Assign(a.topic, a.partition, a.replicas)
		}
		return c.atController(ctx, startsMove, nil, func(ctx context.Context, k Controller) error {
			answered, err := k.AlterPartitionAssignments(ctx, part)
			addAnswers(answers, answered)
			return err
		})
	}
	addrs, _ := c.addrs()
	if isNeeded, _ := c.needsZooKeeper(ctx, addrs...); !isNeeded {
		return answers, send(all)
	}
	return answers, inBatches(all, send)
}

func assignmentsOf(req kadm.AlterPartitionAssignmentsReq) (all []assignment) {
	for _, topic := range slices.Sorted(maps.Keys(req)) {
		for _, partition := range slices.Sorted(maps.Keys(req[topic])) {
			all = append(all, assignment{topic, partition, req[topic][partition]})
		}
	}
	return all
}

func addAnswers(to, from kadm.AlterPartitionAssignmentsResponses) {
	for topic, partitions := range from {
		if to[topic] == nil {
			to[topic] = map[int32]kadm.AlterPartitionAssignmentsResponse{}
		}
		maps.Copy(to[topic], partitions)
	}
}
