package control

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/lazy"
)

var unsafeChars = lazy.Regexp(`[^a-z0-9._-]`)

// Attach returns a client for a cluster that kdrill did not start. The first call that needs a supervisor starts it.
func Attach(stateDir string, a cluster.Attached, nodes ...cluster.Node) (*Client, error) {
	if a.ID == "" {
		return nil, errors.New("the cluster reports no id, which kdrill needs to record its events")
	}
	name := "id-" + unsafeChars().ReplaceAllString(strings.ToLower(a.ID), "-")
	name = name[:min(len(name), 60)]
	c := newClient(filepath.Join(stateDir, cluster.AttachedHome, name))
	c.name, c.attached, c.targets = a.Name, &a, nodes
	return c, nil
}

// Attached reports whether kdrill did not start the cluster.
func (c *Client) Attached() bool { return c.attached != nil }

// Attachment returns what was passed to [Attach], or nil for a local cluster.
func (c *Client) Attachment() *cluster.Attached { return c.attached }

// Recorded reports whether the cluster has recorded events.
func (c *Client) Recorded() bool { return !host.Missing(filepath.Join(c.dir, cluster.TimelineFile)) }

// unrecorded returns the status of an attached cluster without a supervisor.
func (c *Client) unrecorded() cluster.Status {
	s := cluster.Describe(&cluster.Spec{Name: c.name, Attached: c.attached, Nodes: c.targets}, c.dir, nil)
	s.At = time.Now()
	return s
}

// outdated reports whether the supervisor of an attached cluster was started for other targets.
func (c *Client) outdated() bool {
	s, err := cluster.ReadSpec(c.dir)
	if err != nil || len(c.targets) == 0 {
		return false
	}
	nodes := slices.DeleteFunc(slices.Clone(s.Nodes), func(n cluster.Node) bool { return !n.IsRemote() })
	return !reflect.DeepEqual(s.Attached, c.attached) || !slices.Equal(nodes, c.sortedTargets())
}

// sortedTargets returns the targets in the order of a spec.
func (c *Client) sortedTargets() []cluster.Node {
	s := cluster.Spec{Nodes: slices.Clone(c.targets)}
	s.Sort()
	return s.Nodes
}

// writeAttachedSpec writes the spec for the next supervisor of an attached cluster. A running supervisor does not read it again.
func (c *Client) writeAttachedSpec() error {
	s, err := cluster.ReadSpec(c.dir)
	if errors.Is(err, cluster.ErrNotFound) {
		s = cluster.Spec{Name: filepath.Base(c.dir), Timing: cluster.Apache, Restart: cluster.RestartNo}
	} else if err != nil {
		return err
	}
	if c.outdated() { // the notes are about the processes of other targets
		if err := os.Remove(filepath.Join(c.dir, cluster.NotesFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	s.Attached, s.Nodes = c.attached, append(s.Companions(), c.targets...)
	if err := os.MkdirAll(c.dir, 0o700); err != nil {
		return err
	}
	return cluster.WriteSpec(c.dir, s)
}
