package kclient

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/internal/background"
	"kdrill/internal/route"
)

// Fallback reaches brokers at their bootstrap addresses if none of the advertised addresses works, as with most Compose files. It adds them to the
// [Config.Route], which must not be nil. All clients of a configuration share one Fallback.
type Fallback struct {
	// Warn receives one sentence about the addresses that were replaced, or that cannot be reached. It may be nil.
	Warn func(string)

	mu          sync.Mutex
	needless    bool // an advertised address works
	tried       time.Time
	unreachable error // if no broker can be reached in any way
	warned      string
	replaced    []string
}

const (
	fallbackTimeout = 1500 * time.Millisecond // for connections to the advertised addresses
	fallbackEvery   = 10 * time.Second        // brokers that start later get their chance after this time
	fallbackBrokers = 16                      // a larger cluster does not publish a port for each broker
)

// Unreachable is the advice for an advertised address that cannot be reached.
func Unreachable(address string) string {
	return "reach it with --map " + address + "=HOST:PORT, --ssh HOST or --port-forward NAMESPACE/CLUSTER"
}

// Replaced describes each broker that is reached at another address than its advertised one. f may be nil.
func (f *Fallback) Replaced() []string {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.replaced
}

// err returns why no advertised address can be reached, if that is certain. f may be nil.
func (f *Fallback) err() error {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.unreachable
}

// fallBack checks the advertised addresses of a metadata response.
func (c *Client) fallBack(ctx context.Context, meta *kmsg.MetadataResponse) {
	f := c.cfg.Fallback
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.needless || time.Since(f.tried) < fallbackEvery {
		return
	}
	advertised := map[int32]string{}
	for _, b := range meta.Brokers[:min(len(meta.Brokers), fallbackBrokers)] {
		address := net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
		if _, mapped := c.cfg.Route.Lookup(address); !mapped {
			advertised[b.NodeID] = address
		}
	}
	if len(advertised) == 0 {
		return
	}
	failures := c.tryAddresses(ctx, advertised)
	if f.needless, f.unreachable = failures == nil, nil; f.needless || ctx.Err() != nil {
		return
	}
	var replaced []string
	for _, bootstrap := range c.cfg.Bootstrap {
		if id, ok := c.brokerAt(ctx, bootstrap, meta); ok && advertised[id] != "" {
			replaced = append(replaced, admin.NodeName(id)+" at "+bootstrap+" instead of "+advertised[id])
			if to, mapped := c.cfg.Route.Lookup(bootstrap); mapped {
				bootstrap = to
			}
			c.cfg.Route.Add(advertised[id], bootstrap)
			delete(advertised, id)
		}
	}
	f.tried = time.Now()
	f.replaced = slices.Concat(f.replaced, replaced)
	var sentences []string
	if len(replaced) > 0 {
		sentences = append(sentences, "the advertised addresses cannot be reached, so kdrill uses "+strings.Join(replaced, ", ")+": other clients need a second listener")
	}
	for _, b := range meta.Brokers {
		if address, err := advertised[b.NodeID], failures[b.NodeID]; address != "" && !TimedOut(err) && route.Failure(err) == nil {
			cause := fmt.Errorf("%s advertises %s to clients, which %s: %s", admin.NodeName(b.NodeID), address, Reason(Unanswered(address, 0, err)), Unreachable(address))
			if sentences = append(sentences, cause.Error()); len(advertised) == len(meta.Brokers) {
				f.unreachable = cause
			}
			break
		}
	}
	if text := strings.Join(sentences, "; "); text != "" && text != f.warned && f.Warn != nil {
		f.warned = text
		f.Warn(text)
	}
}

// tryAddresses returns the errors of connections to brokers, or nil as soon as one of them works.
func (c *Client) tryAddresses(ctx context.Context, addresses map[int32]string) map[int32]error {
	ctx, cancel := context.WithTimeout(ctx, max(fallbackTimeout, c.cfg.Deadline))
	defer cancel()
	type result struct {
		id  int32
		err error
	}
	results := make(chan result, len(addresses))
	for id, address := range addresses {
		if c.hasResponded(address) {
			return nil
		}
		background.Go(func() {
			conn, err := c.cfg.Route.Dial(ctx, address)
			if err == nil {
				conn.Close()
			}
			results <- result{id, err}
		})
	}
	failures := map[int32]error{}
	for range addresses {
		r := <-results
		if r.err == nil {
			return nil
		}
		failures[r.id] = r.err
	}
	return failures
}

// brokerAt returns the broker of a cluster that listens at an address, if that can be proven. A broker describes only its own configuration. Several
// connections must agree, because the address may belong to a load balancer.
func (c *Client) brokerAt(ctx context.Context, address string, meta *kmsg.MetadataResponse) (id int32, proven bool) {
	const connections = 8
	cfg := c.cfg
	cfg.Bootstrap, cfg.Fallback, cfg.Deadline = []string{address}, nil, max(cfg.Deadline, commandTimeout)
	ask := func() (accepted []int32) {
		other, err := Open(cfg)
		if err != nil {
			return nil
		}
		defer other.Close()
		own, err := other.Brokers(ctx)
		if err != nil || own.ClusterID == nil || meta.ClusterID == nil || *own.ClusterID != *meta.ClusterID {
			return nil
		}
		if len(own.Brokers) == 1 {
			return []int32{own.Brokers[0].NodeID}
		}
		req := kmsg.NewPtrDescribeConfigsRequest()
		for _, b := range own.Brokers {
			req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{
				ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(b.NodeID)), ConfigNames: []string{"broker.id"},
			})
		}
		resp, _ := other.Ask(ctx, address, req)
		if described, ok := resp.(*kmsg.DescribeConfigsResponse); ok {
			for _, r := range described.Resources {
				if id, err := strconv.ParseInt(r.ResourceName, 10, 32); err == nil && r.ErrorCode == 0 {
					accepted = append(accepted, int32(id))
				}
			}
		}
		return accepted
	}
	first := ask()
	for i := 1; len(first) == 1 && len(meta.Brokers) > 1 && i < connections; i++ {
		if !slices.Equal(first, ask()) {
			return 0, false
		}
	}
	if len(first) != 1 {
		return 0, false
	}
	return first[0], true
}
