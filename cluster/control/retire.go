package control

import (
	"context"
	"fmt"
	"net/http"

	"kdrill/cluster"
)

// byRetirement is the sender of the requests that end a retirement.
const byRetirement = "retirement"

func brokerName(id int32) string { return fmt.Sprintf("%s-%d", cluster.Broker, id) }

// HasBroker reports whether the spec lists a broker.
func (c *Client) HasBroker(id int32) bool {
	spec, err := c.Spec()
	if err == nil {
		_, err = spec.Node(brokerName(id))
	}
	return err == nil
}

// StopBroker stops an empty broker, and waits for the end of its process. The timeline gets no fault.
func (c *Client) StopBroker(ctx context.Context, id int32) error {
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}
	name := brokerName(id)
	if n, _ := status.Node(name); cluster.Stop.Possible(name, n.State) == nil {
		if err := c.Do(ctx, name, cluster.Order{Verb: cluster.Stop, By: byRetirement, Retires: true}); err != nil {
			return err
		}
	}
	_, err = c.Await(ctx, name, func(n cluster.NodeStatus) bool { return !n.State.Runs() })
	return err
}

// RemoveBroker removes a stopped broker from the spec, and deletes its folder.
func (c *Client) RemoveBroker(ctx context.Context, id int32) error {
	return c.call(ctx, http.MethodDelete, "/v1/nodes/"+brokerName(id), cluster.Request{By: byRetirement, Retires: true}, nil)
}
