package quorum

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/wire"
	"kdrill/node/kraft/quorum/raft"
)

// peers has the connections to other nodes. A fetch may wait for half a second, and the other requests cannot wait
// behind it, so each address has two.
type peers struct {
	cfg   Config
	mu    sync.Mutex
	conns map[connKey]*peer
}

type connKey struct {
	address string
	fetch   bool
}

type peer struct {
	mu       sync.Mutex
	client   *wire.Client
	versions map[int16]int16 // the newest by key
	kraft    [2]int16        // supported kraft.version

	refusal error     // why the last connection was refused, nil if it was not
	until   time.Time // when the next one is tried
}

func newPeers(c Config) *peers { return &peers{cfg: c, conns: map[connKey]*peer{}} }

func (p *peers) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.conns {
		c.mu.Lock()
		if c.client != nil {
			c.client.Close()
		}
		c.mu.Unlock()
	}
}

// get returns a working connection.
func (p *peers) get(ctx context.Context, key connKey) (*wire.Client, *peer, error) {
	p.mu.Lock()
	c := p.conns[key]
	if c == nil {
		c = &peer{}
		p.conns[key] = c
	}
	p.mu.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client != nil && c.client.Broken() == nil {
		return c.client, c, nil
	}
	if c.refusal != nil && time.Now().Before(c.until) {
		return nil, nil, c.refusal
	}
	client, err := p.cfg.Dialer.Dial(ctx, key.address, fmt.Sprintf("raft-client-%d", p.cfg.ID))
	if c.refusal = nil; auth.Refusal(err) != nil {
		c.refusal, c.until = err, time.Now().Add(time.Second)
	}
	if err != nil {
		return nil, nil, err
	}
	if c.client != nil {
		c.client.Close()
	}
	c.client = client
	return client, c, c.learnVersions(ctx)
}

func (c *peer) learnVersions(ctx context.Context) error {
	var r *kmsg.ApiVersionsResponse
	for _, version := range []int16{4, 3} { // up to version 3, Apache's nodes hide features whose lowest level is 0
		ask := kmsg.NewPtrApiVersionsRequest()
		ask.Version, ask.ClientSoftwareName, ask.ClientSoftwareVersion = version, "kdrill", "1"
		answer, err := c.client.Request(ctx, ask)
		if err == nil {
			r = answer.(*kmsg.ApiVersionsResponse)
			if r.ErrorCode == 0 {
				break
			}
		} else if ctx.Err() != nil || c.client.Broken() != nil || version == 3 {
			c.client.Close()
			return err
		}
	}
	c.versions, c.kraft = map[int16]int16{}, [2]int16{}
	for _, k := range r.ApiKeys {
		c.versions[k.ApiKey] = k.MaxVersion
	}
	for _, f := range r.SupportedFeatures {
		if f.Name == "kraft.version" {
			c.kraft = [2]int16{f.MinVersion, f.MaxVersion}
		}
	}
	return nil
}

// send sends a request, and passes the answer to the state machine.
func (n *Node) send(q raft.Request) {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.Timeouts.Request)
	defer cancel()
	answer, err := n.exchange(ctx, q)
	now := time.Now()
	if err == nil {
		n.post(func() {
			n.answered = true
			n.raft.Answer(now, q.ID, answer)
		})
		return
	}
	n.cfg.Log.Debug("no answer from another node of the quorum", "address", q.To, "request", fmt.Sprintf("%T", q.Body), "err", err)
	var other foreign
	if errors.As(err, &other) {
		n.post(func() {
			n.once(other.Error(), "the node belongs to another cluster: check controller.quorum.bootstrap.servers and controller.quorum.voters", "address", q.To, "this cluster", n.cfg.ClusterID)
		})
	}
	n.post(func() {
		if refusal := auth.Refusal(err); refusal != nil {
			n.once("refused "+q.To, refusal.Error())
		}
		if final := n.patience.Spent(err); !n.answered {
			n.refused = final
		}
		n.raft.Fail(now, q.ID)
	})
}

// foreign is the error of a node in another cluster.
type foreign struct{ address string }

func (f foreign) Error() string { return f.address + " belongs to another cluster" }

func (n *Node) exchange(ctx context.Context, q raft.Request) (raft.Answer, error) {
	_, fetch := q.Body.(raft.Fetch)
	client, peer, err := n.peers.get(ctx, connKey{q.To, fetch})
	if err != nil {
		return raft.Answer{}, err
	}
	if _, ok := q.Body.(raft.AskVersions); ok {
		return raft.Answer{MinVersion: peer.kraft[0], MaxVersion: peer.kraft[1]}, nil
	}
	request := n.encode(q.Body)
	newest, ok := peer.versions[request.Key()]
	vote, isVote := q.Body.(raft.Vote)
	if !ok || isVote && vote.Pre && newest < 2 {
		return raft.Answer{Error: raft.UnsupportedVersion}, nil
	}
	request.SetVersion(min(newest, request.MaxVersion()))
	response, err := client.Request(ctx, request)
	if err != nil {
		return raft.Answer{}, err
	}
	return decode(q.To, response)
}
