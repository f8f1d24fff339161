package kclient

import (
	"context"
	"maps"
	"net"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/memo"
)

// clusterView has the members of the cluster according to the latest metadata. It is immutable.
type clusterView struct {
	clusterID string
	members   []string         // addresses, sorted
	ids       map[string]int32 // of the members, by address
	aliases   []string         // bootstrap addresses that no broker has advertised
	ledger    *memo.Memo[ledger]

	retirements *memo.Memo[retirementNotes]
	deletions   *memo.Memo[deletionNotes]
	truncations *memo.Memo[truncationNotes]
}

// view returns the members, and requests them if they are unknown.
func (c *Client) view(ctx context.Context) (*clusterView, error) {
	if c.cluster.Load() == nil {
		if _, err := c.Brokers(ctx); err != nil {
			return nil, err
		}
	}
	return c.cluster.Load(), nil
}

// Members returns the brokers of the latest metadata. It sends no request.
func (c *Client) Members() []int32 {
	if v := c.cluster.Load(); v != nil {
		return slices.Sorted(maps.Values(v.ids))
	}
	return nil
}

// IsSameCluster reports whether two clients are known to reach one cluster. The id alone proves nothing, because container images
// have a default one.
func (c *Client) IsSameCluster(other *Client) bool {
	a, b := c.cluster.Load(), other.cluster.Load()
	if a == nil || b == nil || a.clusterID == "" {
		return c == other
	}
	return c == other || a.clusterID == b.clusterID && slices.Equal(a.members, b.members)
}

// learn remembers the brokers of a metadata response.
func (c *Client) learn(resp *kmsg.MetadataResponse) {
	c.mu.Lock()
	defer c.mu.Unlock()
	v := &clusterView{aliases: slices.Clone(c.cfg.Bootstrap), ids: map[string]int32{}}
	for _, b := range resp.Brokers {
		c.addresses[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
		v.ids[c.addresses[b.NodeID]] = b.NodeID
		v.members = append(v.members, c.addresses[b.NodeID])
	}
	slices.Sort(v.members)
	for _, advertised := range c.addresses {
		v.aliases = slices.DeleteFunc(v.aliases, func(a string) bool { return a == advertised })
	}
	if resp.ClusterID != nil {
		v.clusterID = *resp.ClusterID
	}
	if i := slices.IndexFunc(resp.Topics, func(t kmsg.MetadataResponseTopic) bool { return t.ErrorCode == 0 }); i >= 0 {
		c.someTopic.Store(resp.Topics[i].Topic)
	}
	if before := c.cluster.Load(); before != nil {
		v.ledger = before.ledger
		v.retirements = before.retirements
		v.deletions = before.deletions
		v.truncations = before.truncations
	} else {
		v.ledger = memo.In[ledger](c.cfg.Memos, "threads", v.clusterID)
		v.retirements = memo.In[retirementNotes](c.cfg.Memos, "retirements", v.clusterID)
		v.deletions = memo.In[deletionNotes](c.cfg.Memos, "deletions", v.clusterID)
		v.truncations = memo.In[truncationNotes](c.cfg.Memos, "truncations", v.clusterID)
	}
	c.cluster.Store(v)
}

// idOf returns the [attempt.ID] for an address, or "" for an alias.
func (v *clusterView) idOf(addr string) string {
	if id, isMember := v.ids[addr]; isMember {
		return strconv.Itoa(int(id))
	}
	return ""
}

func (v *clusterView) addresses() []string { return slices.Concat(v.members, v.aliases) }

// update changes the ledger. If it cannot be saved, it still limits this client.
func (v *clusterView) update(change func(*ledger)) { _ = v.ledger.Update(change) }
