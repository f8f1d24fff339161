package kclient

import (
	"context"
	"fmt"
	"net"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The gate has two parts. [Client.pass] applies the costs of [requests]. Below it, every connection is a [gate], also those of the
// readers and writers of records: it refuses requests without a row, and changes of a cluster that must not be changed.

// pass sends a request, unless it would burden the broker for nothing.
func (c *Client) pass(ctx context.Context, q *brokerRequest) (kmsg.Response, error) {
	if requests[kmsg.Key(q.req.Key())].effect == changes {
		return c.sendAtCost(ctx, q)
	}
	return c.refusals.around(q.req, func(allowed kmsg.Request) (kmsg.Response, error) {
		q.allowed = allowed
		return c.sendAtCost(ctx, q)
	})
}

func (c *Client) sendAtCost(ctx context.Context, q *brokerRequest) (kmsg.Response, error) {
	cost := c.costOf(q.req)
	q.deadline = deadlines[cost]
	switch {
	case q.req.Key() == int16(kmsg.DescribeLogDirs):
		return c.askDisks(ctx, q)
	case cost != thread:
		return c.ask(ctx, q)
	case c.cfg.Embedded: // it is quick, or waits for ZooKeeper
		q.deadline = 0
	}
	isNeeded, err := c.needsZooKeeper(ctx, q.addr)
	if err != nil {
		return nil, err
	}
	if isNeeded {
		return c.withThread(ctx, q)
	}
	return c.ask(ctx, q)
}

// costOf is [costOf] in this cluster. A search for a coordinator needs ZooKeeper only to create the coordinators' topic.
func (c *Client) costOf(req kmsg.Request) cost {
	if find, ok := req.(*kmsg.FindCoordinatorRequest); ok && c.hasCoordinators[find.CoordinatorType].Load() {
		return memory
	}
	return costOf(req)
}

// forbiddenError is the reason why a cluster must not be changed.
type forbiddenError struct{ error }

func (e forbiddenError) Unwrap() error { return e.error }

// Allowed returns an error if the cluster must not be changed. It may ask the user.
func (c Config) Allowed() error {
	if c.MayChange == nil {
		return nil
	}
	if err := c.MayChange(); err != nil {
		return forbiddenError{err}
	}
	return nil
}

// allowedTo is [Config.Allowed] for a request. No permission is needed to ask whether the brokers would accept a change.
func (c Config) allowedTo(req kmsg.Request) error {
	if onlyChecks(req) {
		return nil
	}
	return c.Allowed()
}

// onlyChecks reports whether the brokers check the change in a request without making it.
func onlyChecks(req kmsg.Request) bool {
	switch r := req.(type) {
	case *kmsg.CreateTopicsRequest:
		return r.ValidateOnly
	case *kmsg.CreatePartitionsRequest:
		return r.ValidateOnly
	case *kmsg.IncrementalAlterConfigsRequest:
		return r.ValidateOnly
	case *kmsg.UpdateFeaturesRequest:
		return r.ValidateOnly
	}
	return false
}

// gate is a connection that only passes requests that are read-only or allowed.
type gate struct {
	net.Conn
	allowed      func() error // nil allows all changes
	hasBareLogin bool         // before Kafka 1.0, the messages of a login have no header
}

// Write handles one request. A client writes a whole request, beginning with its length, in one call.
func (g *gate) Write(request []byte) (int, error) {
	if g.allowed != nil && !readOnly(request) {
		if err := g.allowed(); err != nil {
			return 0, err
		}
	}
	header := kbin.Reader{Src: request}
	header.Int32() // the length
	key := kmsg.Key(header.Int16())
	if key == kmsg.SASLHandshake && header.Int16() == 0 {
		g.hasBareLogin = true
	}
	if _, hasRow := requests[key]; !hasRow && !g.hasBareLogin {
		return 0, forbiddenError{fmt.Errorf("kdrill does not send %s requests, because their cost is unknown", key.Name())}
	}
	return g.Conn.Write(request)
}

// readOnly reports whether a request leaves the cluster as it is. It reads the request as the broker will: a version may
// lack the field that turns a change into a check.
func readOnly(request []byte) bool {
	r := kbin.Reader{Src: request}
	r.Int32() // the length
	key, version := r.Int16(), r.Int16()
	if !r.Ok() {
		return false
	}
	if requests[kmsg.Key(key)].effect == reads {
		return true
	}
	req := kmsg.RequestForKey(key)
	if req == nil {
		return false
	}
	req.SetVersion(version)
	r.Int32() // the correlation ID
	r.NullableString()
	if req.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	return r.Ok() && req.ReadFrom(r.Src) == nil && onlyChecks(req)
}
