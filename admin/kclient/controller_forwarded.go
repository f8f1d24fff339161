package kclient

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// linkOverOpenConn returns a link over the connection of [Dial] if req creates topics on a distant cluster, or else nil. Any KRaft
// broker forwards the request (KIP-590), and a new connection would take three round trips.
//
// A broker that is cut off from the controllers would hold the request, and its outcome would be unknown. So the broker first has to
// forward a check without topics, which needs no permission.
func (c *Client) linkOverOpenConn(ctx context.Context, req kmsg.Request) *controllerLink {
	_, isCreation := req.(*kmsg.CreateTopicsRequest)
	isFirstStep := !c.cfg.KeepsRunning && time.Since(c.dialedAt) < connectTimeout
	if !isCreation || onlyChecks(req) || !isFirstStep || !c.IsDistant() {
		return nil
	}
	addrs, _ := c.addrs()
	key := connKey{addrs[0], ordinary}
	if !forwardsChanges(c.recentVersions(key.addr)) {
		return nil
	}

	check := kmsg.NewPtrCreateTopicsRequest()
	check.ValidateOnly = true
	if _, err := c.sendOnce(ctx, &brokerRequest{connKey: key, req: check, allowed: withoutTimeout{check}}, c.cfg.Deadline); err != nil {
		return nil
	}
	w, err := c.conn(key)
	if err != nil {
		return nil
	}
	to := c.newSentTo()
	return &controllerLink{Controller: forwarder{conn: w, addr: key.addr, to: to}, addr: key.addr, to: to, end: func() {}}
}

// forwardsChanges reports whether a broker runs with KRaft. Other servers without ZooKeeper may refuse changes with NOT_CONTROLLER.
func forwardsChanges(versions *kmsg.ApiVersionsResponse) bool {
	isOfQuorum := func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == int16(kmsg.DescribeQuorum) }
	return versions != nil && !UsesZooKeeper(versions) && slices.ContainsFunc(versions.ApiKeys, isOfQuorum)
}

// withoutTimeout keeps franz-go from opening another connection, as it does for a [kmsg.TimeoutRequest].
type withoutTimeout struct{ kmsg.Request }

// forwarder sends the request of [Client.Change] over a connection for ordinary requests.
type forwarder struct {
	Controller // nil, because Change calls only Request
	conn       *conn
	addr       string
	to         *sentTo
}

// Request implements [kmsg.Requestor].
func (f forwarder) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	f.to.sends(f.addr)
	f.conn.activity.excuse(operationTimeout)
	return f.conn.broker.Request(ctx, withoutTimeout{req})
}
