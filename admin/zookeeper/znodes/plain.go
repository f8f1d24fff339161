package znodes

import (
	"context"
	"strings"
)

// The reads in this file need one request each, and take any path below the chroot.

// Data returns the data of a znode.
func (c *Client) Data(ctx context.Context, at string) ([]byte, error) {
	return call(ctx, c, func() ([]byte, error) {
		data, _, err := c.session.Get(c.chroot + at)
		return data, problem(at, err)
	})
}

// Names returns the names of the children of a znode.
func (c *Client) Names(ctx context.Context, at string) ([]string, error) {
	return call(ctx, c, func() ([]string, error) {
		names, _, err := c.session.Children(c.chroot + at)
		return names, problem(at, err)
	})
}

// Sync returns when the server has caught up with the leader of the ensemble, so that later reads see all earlier changes.
func (c *Client) Sync(ctx context.Context, at string) error {
	_, err := call(ctx, c, func() (string, error) { return c.session.Sync(c.chroot + at) })
	return problem(at, err)
}

// Voters returns the number of servers in the ensemble's own list that are no observers. A standalone server lists none.
func (c *Client) Voters(ctx context.Context) (int, error) {
	const members = "/zookeeper/config"
	return call(ctx, c, func() (int, error) {
		data, _, err := c.session.Get(members)
		return strings.Count(string(data), ":participant"), problem(members, err)
	})
}
