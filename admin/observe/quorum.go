package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

// askQuorum is the name of this query in observation.busy.
const askQuorum = "quorum"

// silentVoter is the time since its last fetch after which a voter no longer counts as serving. It is twice the longest
// interval between fetches with Apache's defaults.
const silentVoter = 4 * time.Second

// deposedWithin limits how long a former leader of the quorum still answers. If only lower epochs arrive for longer, the cluster was
// created again.
const deposedWithin = 10 * time.Second

// quorum returns the leader and the positions of the controllers of a KRaft cluster, as reported by any broker. Brokers
// do not answer while the leader that they know hangs; the voters are then asked directly, if they are known.
func quorum(ctx context.Context, c *kclient.Client, voters []string) (*kmsg.DescribeQuorumResponse, error) {
	resp, err := c.AskAny(ctx, kclient.DescribeQuorum, func(r kmsg.Response) error {
		q := r.(*kmsg.DescribeQuorumResponse)
		if err := kclient.Outcome(q); err != nil {
			return err
		}
		if len(q.Topics) != 1 || len(q.Topics[0].Partitions) != 1 {
			return kclient.ErrEmptyAnswer
		}
		return nil
	}, voters...)
	switch {
	case err == nil:
	case ctx.Err() != nil || untold(err):
		return nil, err
	default:
		return nil, kclient.ErrNoController
	}
	return resp.(*kmsg.DescribeQuorumResponse), nil
}

// readQuorum also returns the response, or nil.
func readQuorum(ctx context.Context, c *kclient.Client, voters []string, post func(func(*world))) *kmsg.DescribeQuorumResponse {
	resp, err := quorum(ctx, c, voters)
	if ctx.Err() != nil {
		return nil
	}
	at := time.Now()
	post(func(w *world) {
		if err != nil {
			w.missQuorum(err)
			return
		}
		w.applyQuorum(resp, at)
	})
	return resp
}

// haveAllMetadata reports whether each broker in some metadata has fetched all committed records of the metadata log. The broker that
// has answered is one of them, so it is not cut off. resp may be nil.
func haveAllMetadata(resp *kmsg.DescribeQuorumResponse, m *kmsg.MetadataResponse) bool {
	if resp == nil {
		return false
	}
	q := &resp.Topics[0].Partitions[0]
	isCurrent := map[int32]bool{}
	for _, r := range slices.Concat(q.CurrentVoters, q.Observers) {
		isCurrent[r.ReplicaID] = q.HighWatermark > 0 && r.LogEndOffset >= q.HighWatermark
	}
	return !slices.ContainsFunc(m.Brokers, func(b kmsg.MetadataResponseBroker) bool { return !isCurrent[b.NodeID] })
}

// missQuorum records why the quorum cannot be read: brokers may not or cannot report it, or no controller answers them.
func (w *world) missQuorum(err error) {
	w.quorum.controller, w.quorum.wasAsked = -1, true
	w.quorum.isHidden = untold(err)
	if w.quorum.isHidden {
		w.noteUnread(admin.UnreadController, err)
		return
	}
	if w.quorum.leaderlessSince.IsZero() || w.problem != "" { // silent brokers are no evidence against the controllers
		w.quorum.leaderlessSince = time.Now()
	}
	for i := range w.quorum.coordinators {
		w.quorum.coordinators[i].Role, w.quorum.coordinators[i].Error = "", admin.NoLeader
	}
	for i := range w.quorum.observers {
		w.quorum.observers[i].Error = admin.NoLeader
	}
}

// untold reports whether an error means that brokers may not or cannot describe the quorum.
func untold(err error) bool {
	return errors.Is(err, kerr.ClusterAuthorizationFailed) || errors.Is(err, kerr.UnsupportedVersion) || errors.Is(err, kerr.InvalidRequest)
}

// voters returns the addresses on which the KRaft controllers listen for each other. They are only usable here if
// nothing is secured.
func (w *world) voters() (addresses []string) {
	for _, c := range w.quorum.coordinators {
		if w.mode == admin.ModeKRaft && w.plaintext && c.Address != "" {
			addresses = append(addresses, c.Address)
		}
	}
	return addresses
}

// applyQuorum processes the leader and the positions of the controllers.
func (w *world) applyQuorum(resp *kmsg.DescribeQuorumResponse, at time.Time) {
	q := &resp.Topics[0].Partitions[0]
	if q.LeaderEpoch < w.quorum.controllerEpoch && at.Sub(w.quorum.readAt) < deposedWithin {
		return // the answer is outdated
	}
	w.quorum.readAt = at
	w.quorum.leaderlessSince = cmp.Or(w.quorum.leaderlessSince, at)
	if q.LeaderID >= 0 {
		w.quorum.leaderlessSince = time.Time{}
	}
	if w.quorum.controllerEpoch >= 0 && q.LeaderEpoch != w.quorum.controllerEpoch {
		w.quorum.controllerAt = at
	}
	w.quorum.controller, w.quorum.controllerEpoch = q.LeaderID, q.LeaderEpoch
	w.quorum.wasAsked = true
	w.noteUnread(admin.UnreadController, nil)
	var end, now int64 // now is the leader's clock, taken from its own last fetch; it may differ from ours
	for _, list := range [][]kmsg.DescribeQuorumResponseTopicPartitionReplicaState{q.CurrentVoters, q.Observers} {
		for _, r := range list {
			if now = max(now, r.LastFetchTimestamp); r.ReplicaID == q.LeaderID {
				end = r.LogEndOffset
			}
		}
	}
	member := func(r kmsg.DescribeQuorumResponseTopicPartitionReplicaState, role string) admin.Coordinator {
		c := admin.Coordinator{ID: r.ReplicaID, Role: role, Zxid: r.LogEndOffset, Lag: max(0, end-r.LogEndOffset), Answered: at, Address: quorumAddress(resp, r.ReplicaID)}
		switch silent := time.Duration(now-r.LastFetchTimestamp) * time.Millisecond; {
		case r.ReplicaID == q.LeaderID:
			c.Role, c.Lag = "leader", 0
		case r.LogEndOffset < 0:
			c.Role, c.Lag, c.Error = "", -1, "has not fetched since the leader was elected"
		case r.LastFetchTimestamp > 0 && silent > silentVoter:
			c.Role, c.Answered, c.HasStoppedFetching = "", at.Add(-silent), true
			c.Error = fmt.Sprintf("has not fetched for %s", human.Age(silent.Round(time.Second)))
		}
		return c
	}
	w.quorum.coordinators, w.quorum.observers = nil, nil
	for _, v := range q.CurrentVoters {
		w.quorum.coordinators = append(w.quorum.coordinators, member(v, "follower"))
	}
	for _, o := range q.Observers {
		w.quorum.observers = append(w.quorum.observers, member(o, "observer"))
	}
	for _, list := range [][]admin.Coordinator{w.quorum.coordinators, w.quorum.observers} {
		slices.SortFunc(list, func(a, b admin.Coordinator) int { return int(a.ID) - int(b.ID) })
	}
}

// quorumAddress returns a voter's address for other nodes. Older controllers do not report it.
func quorumAddress(resp *kmsg.DescribeQuorumResponse, id int32) string {
	for _, n := range resp.Nodes {
		if n.NodeID == id && len(n.Listeners) > 0 {
			return net.JoinHostPort(n.Listeners[0].Host, strconv.Itoa(int(n.Listeners[0].Port)))
		}
	}
	return ""
}

// resolveController returns the controller. In KRaft mode that is the leader of the quorum, because brokers report an
// arbitrary broker as controller there.
func resolveController(ctx context.Context, c *kclient.Client, role string) (Node, error) {
	m, err := c.Brokers(ctx)
	if err != nil {
		return Node{}, err
	}
	w := newWorld(c.Config())
	readMode(ctx, c, func(apply func(*world)) { apply(w) })
	switch w.mode {
	case admin.ModeUnknown:
		return Node{}, fmt.Errorf("%s: no broker reports whether the cluster has a ZooKeeper or a KRaft quorum: %s", role, w.unread[whereMetadataIs])
	case admin.ModeZooKeeper:
		if role != "controller" {
			return Node{}, fmt.Errorf("%s: the cluster has no KRaft quorum; its controller is one of the brokers (controller), "+
				"its ZooKeeper nodes have a leader (coordinator-leader)", role)
		}
		if m.ControllerID < 0 {
			return Node{}, kclient.ErrNoController
		}
		return Node{Broker: m.ControllerID}, nil
	}
	if why := w.unread[admin.UnreadController]; why != "" {
		return Node{}, fmt.Errorf("%s: the brokers do not report which node leads the controllers: %s", role, why)
	}
	resp, err := quorum(ctx, c, nil)
	if err != nil {
		return Node{}, fmt.Errorf("find the leader of the controllers: %w", err)
	}
	leader := resp.Topics[0].Partitions[0].LeaderID
	switch {
	case leader < 0:
		return Node{}, kclient.ErrNoController
	case slices.ContainsFunc(m.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == leader }):
		return Node{Broker: leader}, nil
	}
	return Node{Broker: -1, Controller: leader, Coordinator: quorumAddress(resp, leader)}, nil
}
