package kclient

import (
	"context"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/security/identity"
	"kdrill/internal/route"
)

// AllowedOutside is [Config.Allowed] for a change in the schema registry or in Kafka Connect. They share the route of the brokers, so the
// change is refused if that route now leads to another cluster. Brokers that do not answer are no reason to refuse it.
func (c *Client) AllowedOutside(ctx context.Context) error {
	if err := c.cfg.Allowed(); err != nil || c.cfg.Identity.ID() == "" {
		return err
	}
	_, err := c.Brokers(ctx)
	if failed := route.Failure(err); failed != nil {
		return failed
	}
	return nil
}

// EarlyCheck is a hook for a client that only writes. Its connections request the id of the cluster as soon as they are open, so that
// the first write need not wait for a round trip.
type EarlyCheck struct{}

// OnBrokerConnect implements [kgo.HookBrokerConnect]. franz-go calls it after the login, and before any other request.
func (EarlyCheck) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, conn net.Conn, err error) {
	if g, isGate := conn.(*gate); isGate && err == nil {
		identity.BeginCheck(g.Conn)
	}
}

// routeWarner reports why a reader or writer of records waits. It would otherwise retry in silence.
type routeWarner struct{ warn func(string) }

// OnBrokerConnect implements [kgo.HookBrokerConnect].
func (w routeWarner) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if failed := route.Failure(err); failed != nil && w.warn != nil {
		w.warn(failed.Error())
	}
}
