package control

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"

	"kdrill/cluster"
)

// proxy returns the proxy of the cluster, even if no supervisor runs.
func (c *Client) proxy(ctx context.Context) (n cluster.NodeStatus, found bool, err error) {
	status, err := c.Status(ctx)
	if err != nil {
		return n, false, err
	}
	if n, found = status.Proxy(); !found {
		status = c.Idle()
		n, found = status.Proxy()
	}
	return n, found, nil
}

// OpenProxy returns the proxy of the cluster, which it adds or starts if necessary, when it serves.
func (c *Client) OpenProxy(ctx context.Context, by string) (cluster.NodeStatus, error) {
	n, found, err := c.proxy(ctx)
	if err != nil {
		return n, err
	}
	switch {
	case !found:
		n.Name, err = c.AddProxy(ctx, by)
	case !n.State.Runs():
		err = c.Do(ctx, n.Name, cluster.Order{Verb: cluster.Start, By: by})
	}
	if err != nil {
		return n, err
	}
	hasFailed := func(n cluster.NodeStatus) bool {
		return n.State == cluster.Exited || n.State == cluster.BackOff && n.Reason != ""
	}
	n, err = c.Await(ctx, n.Name, func(n cluster.NodeStatus) bool { return n.State == cluster.Serving || hasFailed(n) })
	if err != nil || !hasFailed(n) {
		return n, err
	}
	if n.State == cluster.BackOff { // the supervisor would start it again and again
		err = c.Do(ctx, n.Name, cluster.Order{Verb: cluster.Stop, By: by})
	}
	return n, errors.Join(fmt.Errorf("%s ended: %s", n.Name, n.Reason), err)
}

// ConfigureProxy returns the proxy of the cluster like [Client.OpenProxy], with a port and settings. With port 0 it gets
// a free one. A proxy with other settings must have been stopped.
func (c *Client) ConfigureProxy(ctx context.Context, port int, settings map[string]string, by string) (cluster.NodeStatus, error) {
	n, found, err := c.proxy(ctx)
	if err != nil {
		return n, err
	}
	if found { // otherwise a cluster that kdrill did not start may have no description yet
		spec, err := c.Spec()
		if err != nil {
			return n, err
		}
		if was, err := spec.Node(n.Name); err == nil && (port == 0 || was.Port == port) && maps.Equal(spec.Settings[n.Name], settings) {
			return c.OpenProxy(ctx, by)
		}
		if n.State.Runs() {
			return n, fmt.Errorf("%s runs with other settings: stop it with kdrill stop %s, and repeat this command", n.Name, n.Name)
		}
		if err := c.RemoveClient(ctx, n.Name, by); err != nil {
			return n, err
		}
	}
	request := cluster.Request{By: by, Role: cluster.Proxying, Port: port, Client: settings}
	if err := c.call(ctx, http.MethodPost, "/v1/nodes", request, nil); err != nil {
		return cluster.NodeStatus{}, err
	}
	return c.OpenProxy(ctx, by)
}

// AddProxy adds a proxy between applications and the brokers, starts it and returns its name.
func (c *Client) AddProxy(ctx context.Context, by string) (string, error) {
	var n cluster.NodeStatus
	err := c.call(ctx, http.MethodPost, "/v1/nodes", cluster.Request{By: by, Role: cluster.Proxying}, &n)
	return n.Name, err
}
