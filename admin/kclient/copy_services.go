package kclient

import (
	"context"
	"fmt"

	"kdrill/admin/kclient/connect"
	"kdrill/admin/security/identity"
)

// Copy describes a local copy of another cluster. Flags and files that were written for the original still name its registry and its
// workers, so a command on a copy changes only services that belong to the copy.
type Copy struct {
	Name     string
	Identity *identity.Pin
	// ListensAt reports whether host:port is the address of one of the copy's nodes.
	ListensAt func(address string) bool
}

// Registry is a schema registry with the host:port of its servers.
type Registry interface {
	fmt.Stringer
	Addresses() []string
}

// CheckRegistry returns an error unless a registry is a node of the copy. A nil Copy accepts every registry.
func (c *Copy) CheckRegistry(registry Registry) error {
	if c == nil {
		return nil
	}
	for _, address := range registry.Addresses() {
		if !c.ListensAt(address) {
			const text = "cluster %s is a copy, and the registry %s does not belong to it: " +
				"start the copy's own with kdrill add registry, or name the registry's cluster with --context or --bootstrap-server"
			return fmt.Errorf(text, c.Name, registry)
		}
	}
	return nil
}

// CheckConnect returns an error unless the workers report the id of the copy. A nil Copy accepts all workers.
func (c *Copy) CheckConnect(ctx context.Context, workers *connect.Client) error {
	if c == nil {
		return nil
	}
	id, err := workers.KafkaClusterID(ctx)
	if err != nil {
		return err
	}
	if id == "" || id != c.Identity.ID() {
		const text = "cluster %s is a copy, and the Connect worker %s does not report its id: " +
			"name the worker's cluster with --context or --bootstrap-server"
		return fmt.Errorf(text, c.Name, workers)
	}
	return nil
}
