package kclient

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/security"
	"kdrill/internal/route"
)

// recordResponse records whether the broker at addr responded or failed.
func (c *Client) recordResponse(addr string, resp kmsg.Response, err error) {
	if err == nil {
		c.failedReads.note(resp)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if errors.Is(err, syscall.ECONNREFUSED) { // the next process at this address may differ
		delete(c.lateDisks, addr)
		delete(c.versionsOf, addr)
		delete(c.accepted, addr)
	}
	isStillSilent := c.silent[addr] && err != nil // a timeout also breaks the connection of other requests
	c.silent[addr] = isStillSilent || TimedOut(err) || errors.Is(err, context.Canceled)
	if err != nil {
		delete(c.responded, addr)
		return
	}
	c.responded[addr] = time.Now()
	if resp != nil && resp.Key() != int16(kmsg.ApiVersions) {
		c.accepted[addr] = true
	}
	c.noteCoordinators(resp)
	if versions, ok := resp.(*kmsg.ApiVersionsResponse); ok && versions.ErrorCode == 0 {
		c.versionsOf[addr] = versions
	}
}

// noteVersions records the response with which a connection has begun.
func (c *Client) noteVersions(addr string, versions *kmsg.ApiVersionsResponse) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.versionsOf[addr] = versions
}

// lately is how long a response shows that its broker is alive.
const lately = 2 * time.Second

// recentVersions returns the versions of a broker that has just answered a request, or nil.
func (c *Client) recentVersions(addr string) *kmsg.ApiVersionsResponse {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.responded[addr]) >= lately {
		return nil
	}
	return c.versionsOf[addr]
}

// Offered returns the requests that any broker offers. It seldom has to ask, so the levels of features in the result may be old.
func (c *Client) Offered(ctx context.Context) (*kmsg.ApiVersionsResponse, error) {
	addrs, _ := c.addrs()
	_, versions, err := c.firstAlive(ctx, addrs)
	return versions, err
}

// OfferedBy is [Client.Offered] for one broker.
func (c *Client) OfferedBy(ctx context.Context, broker int32) (*kmsg.ApiVersionsResponse, error) {
	if versions := c.recentVersions(c.Addr(broker)); versions != nil {
		return versions, nil
	}
	resp, err := c.Ask(ctx, c.Addr(broker), APIVersions())
	versions, _ := resp.(*kmsg.ApiVersionsResponse)
	return versions, err
}

// UsesZooKeeper reports whether a broker supports LeaderAndIsr, which only a controller with ZooKeeper sends.
func UsesZooKeeper(versions *kmsg.ApiVersionsResponse) bool {
	return slices.ContainsFunc(versions.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == int16(kmsg.LeaderAndISR)
	})
}

// isAccepted reports whether an address has shown that the settings for TLS and SASL fit it.
func (c *Client) isAccepted(addr string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.accepted[addr]
}

// isSilent reports whether a request to an address has timed out since its last response. The next one would probably wait as long.
func (c *Client) isSilent(addr string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.silent[addr]
}

// hasResponded reports whether the last request to an address got a response.
func (c *Client) hasResponded(addr string) bool { return c.HasRespondedSince(addr, time.Time{}) }

// HasRespondedSince reports whether the last request to an address got a response after a time.
func (c *Client) HasRespondedSince(addr string, since time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.responded[addr].After(since)
}

// Addr returns the address of a broker, or "" if it is unknown.
func (c *Client) Addr(id int32) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.addresses[id]
}

// addrs returns the broker addresses, beginning with the one that responded most recently, and the time of that response.
// Brokers with outdated metadata come last.
func (c *Client) addrs() (addrs []string, last time.Time) { return c.addrsFor(ordinary) }

// addrsFor is [Client.addrs] for a kind of request. Among the brokers that have just responded, it prefers those with a free connection.
func (c *Client) addrsFor(kind requestKind) (addrs []string, last time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	addrs = slices.Compact(slices.Sorted(maps.Values(c.addresses)))
	for _, b := range c.cfg.Bootstrap {
		if !slices.Contains(addrs, b) {
			addrs = append(addrs, b)
		}
	}
	slices.SortStableFunc(addrs, func(a, b string) int { return c.responded[b].Compare(c.responded[a]) })
	isReady := func(addr string) bool {
		return time.Since(c.responded[addr]) < lately && len(c.conns[connKey{addr, kind}]) > 0
	}
	if i := slices.IndexFunc(addrs, isReady); i > 0 {
		addrs[0], addrs[i] = addrs[i], addrs[0]
	}
	var outdated []string
	if compared := c.outdated.Load(); compared != nil {
		outdated = slices.Clone(*compared)
	}
	for _, id := range c.CutOff() {
		outdated = append(outdated, c.addresses[id])
	}
	for _, old := range outdated {
		addrs = append(slices.DeleteFunc(addrs, func(addr string) bool { return addr == old }), old)
	}
	if len(addrs) > 0 {
		last = c.responded[addrs[0]]
	}
	return addrs, last
}

// Metadata returns the metadata of topics, or of all topics if none is named. It returns the
// first response from any broker.
func (c *Client) Metadata(ctx context.Context, topics ...string) (*kmsg.MetadataResponse, error) {
	if c.isDialed(topics) && isSettled(c.dialed) && !c.isCorrected.Load() {
		return cloneMetadata(c.dialed), nil
	}
	resp, err := c.metadata(ctx, topics)
	if err == nil && topics == nil {
		c.noteMetadataSize(resp)
	}
	return resp, err
}

// isDialed reports whether [Dial] has just requested the metadata of some topics.
func (c *Client) isDialed(topics []string) bool {
	isFresh := time.Since(c.dialedAt) < c.cfg.Hedge+2*c.RoundTrip() // a command may check a permission first
	return isFresh && c.cfg.HasTopics(topics...)
}

// isSettled reports whether all topics exist and have their leaders. Otherwise, a caller may be waiting for that.
func isSettled(m *kmsg.MetadataResponse) bool {
	isOffline := func(p kmsg.MetadataResponseTopicPartition) bool { return p.ErrorCode != 0 || p.Leader < 0 }
	return !slices.ContainsFunc(m.Topics, func(t kmsg.MetadataResponseTopic) bool {
		return t.ErrorCode != 0 || len(t.Partitions) == 0 || slices.ContainsFunc(t.Partitions, isOffline)
	})
}

// cloneMetadata returns a copy whose topics and partitions may be changed. It shares the lists of replicas.
func cloneMetadata(m *kmsg.MetadataResponse) *kmsg.MetadataResponse {
	clone := *m
	clone.Topics = slices.Clone(m.Topics)
	for i := range clone.Topics {
		clone.Topics[i].Partitions = slices.Clone(clone.Topics[i].Partitions)
	}
	return &clone
}

// MetadataOf is like [Client.Metadata], but asks one broker.
func (c *Client) MetadataOf(ctx context.Context, broker int32, topics ...string) (*kmsg.MetadataResponse, error) {
	resp, err := c.Ask(ctx, c.Addr(broker), metadataOf(topics))
	if err != nil {
		return nil, err
	}
	return resp.(*kmsg.MetadataResponse), nil
}

// Brokers returns only the brokers and the controller.
func (c *Client) Brokers(ctx context.Context) (*kmsg.MetadataResponse, error) {
	return c.metadata(ctx, []string{})
}

// RecentBrokers is [Client.Brokers], but returns the response of [Dial] if that has just arrived.
func (c *Client) RecentBrokers(ctx context.Context) (*kmsg.MetadataResponse, error) {
	if time.Since(c.dialedAt) < c.cfg.Hedge && !c.isCorrected.Load() {
		return c.dialed, nil
	}
	return c.Brokers(ctx)
}

// metadata requests all topics if topics is nil.
func (c *Client) metadata(ctx context.Context, topics []string) (*kmsg.MetadataResponse, error) {
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := metadataOf(topics)
		req.IncludeTopicAuthorizedOperations = c.cfg.hasOnlyTopic(topics) // see [Client.MaySendForTopics]
		return req
	}, checkJoined)
	if err != nil {
		return nil, unreachable(c.cfg.Bootstrap, err)
	}
	meta := resp.(*kmsg.MetadataResponse)
	if len(meta.Brokers) > 0 {
		c.fallBack(ctx, meta)
		c.learn(meta)
	}
	return meta, nil
}

func (c *Client) noteMetadataSize(all *kmsg.MetadataResponse) {
	partitions := 0
	for i := range all.Topics {
		partitions += len(all.Topics[i].Partitions)
	}
	c.smallMetadata.Store(partitions < admin.OffsetsAtOnce)
}

func metadataOf(topics []string) *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	if topics != nil {
		req.Topics = []kmsg.MetadataRequestTopic{}
	}
	for _, t := range topics {
		topic := kmsg.NewMetadataRequestTopic()
		topic.Topic = kmsg.StringPtr(t)
		req.Topics = append(req.Topics, topic)
	}
	return req
}

// checkJoined returns errNotJoined if the metadata lists no brokers. A denial that [refusals] repeats has none either.
func checkJoined(r kmsg.Response) error {
	m := r.(*kmsg.MetadataResponse)
	isAllowed := func(t kmsg.MetadataResponseTopic) bool { return !isDenial(t.ErrorCode) }
	isDenied := len(m.Topics) > 0 && !slices.ContainsFunc(m.Topics, isAllowed)
	if len(m.Brokers) == 0 && !isDenied {
		return errNotJoined
	}
	return nil
}

// errNotJoined is the error for a broker that has not received any metadata from the controller yet.
var errNotJoined = errors.New("a broker responds, but has not joined the cluster yet: try again in a moment")

// unreachable returns an error that says what to do when no broker answers.
func unreachable(bootstrap []string, err error) error {
	switch {
	case errors.Is(err, context.Canceled), route.Failure(err) != nil, security.Failure(err) != nil:
		return err
	case errors.Is(err, errNotJoined):
		return errNotJoined
	}
	return fmt.Errorf("no broker of %s answers (%w): start the cluster, or name another with --bootstrap-server", strings.Join(bootstrap, ","), err)
}
