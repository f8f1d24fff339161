package control

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"kdrill/cluster"
	"kdrill/cluster/host"
)

// ResumeRecording starts the supervisor of an attached cluster again if it died during a recording that the user asked for. It reports
// whether the supervisor had died. The recording keeps its own settings, whatever flags named the cluster this time.
func (c *Client) ResumeRecording(ctx context.Context) (died bool, err error) {
	if c.attached == nil || host.Missing(filepath.Join(c.dir, cluster.NotesFile)) { // a supervisor that goes down removes this file
		return false, nil
	}
	spec, err := c.Spec()
	if err != nil || !spec.Recorded || len(supervisors(c.dir)) > 0 {
		return false, nil // every use of the spec reports its errors
	}
	recorder := newClient(c.dir)
	recorder.name = c.name
	recorder.attached = spec.Attached
	recorder.targets = slices.DeleteFunc(spec.Nodes, func(n cluster.Node) bool { return !n.IsRemote() })
	return true, recorder.KeepRecording(ctx)
}

// Borrow reports whether the cluster is an attached one without a supervisor. The next request may start one, which would record the
// cluster for an hour. So the caller then calls [Client.Release] after its work.
func (c *Client) Borrow(ctx context.Context) bool {
	if c.attached != nil {
		_, err := c.Passive().Status(ctx)
		c.isBorrowed = errors.Is(err, cluster.ErrDown)
	}
	return c.isBorrowed
}

// IsBorrowed returns the result of [Client.Borrow].
func (c *Client) IsBorrowed() bool { return c.isBorrowed }

// Release stops the supervisor of an attached cluster, unless the user has asked for a recording meanwhile, or it still has test clients.
func (c *Client) Release(ctx context.Context) error {
	spec, err := c.Spec()
	if errors.Is(err, cluster.ErrNotFound) { // no request has started one
		return nil
	}
	if err != nil || spec.Recorded || len(spec.Role(cluster.Measuring)) > 0 {
		return err
	}
	_, err = c.Down(ctx, false)
	return err
}
