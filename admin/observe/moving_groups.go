package observe

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// A broker lists only the groups that it has loaded. While a partition of __consumer_offsets changes its leader, as in a rolling restart,
// no broker lists its groups, and none reports an error. A request for a group by name does report one. So each broker is asked about
// an unused name in each partition that it leads, before and after its list.

var errGroupsMove = errors.New("some of its groups are moving to another coordinator")

// groupProbes has those names.
type groupProbes struct {
	byBroker  map[int32][]string
	leaders   []int32 // by partition
	hasMoved  atomic.Bool
	isLoading atomic.Bool // a broker has refused its list for that reason
}

// probesOf returns no names if the user may not see the topic, or if the cluster maps groups to partitions in its own way.
func probesOf(w *world) *groupProbes {
	probes, t := &groupProbes{byBroker: map[int32][]string{}}, w.Topics[admin.OffsetsTopic]
	if t == nil || admin.RecogniseStorage(w.clusterID, nil).Replication != admin.ByISR {
		return probes
	}
	for _, p := range t.Partitions {
		probes.leaders = append(probes.leaders, p.Leader)
	}
	isCovered := map[int32]bool{}
	for n := 0; len(isCovered) < len(t.Partitions) && n < 100*len(t.Partitions); n++ {
		name := "kdrill-probe-" + strconv.Itoa(n)
		if id := admin.OffsetsPartition(name, len(t.Partitions)); !isCovered[id] {
			leader := t.Partitions[id].Leader
			isCovered[id], probes.byBroker[leader] = true, append(probes.byBroker[leader], name)
		}
	}
	return probes
}

// probe returns a step that fails if a broker does not coordinate all groups that it should.
func (r round) probe(c *kclient.Client) func(context.Context) error {
	return func(ctx context.Context) error {
		p := r.probes
		if p == nil || len(p.byBroker[r.broker]) == 0 {
			return nil
		}
		answers, err := describeType(ctx, c, r.addr, admin.Classic, p.byBroker[r.broker])
		if slices.ContainsFunc(answers, func(d describedGroup) bool {
			return errors.Is(d.err, kerr.NotCoordinator) || errors.Is(d.err, kerr.CoordinatorLoadInProgress)
		}) {
			p.hasMoved.Store(true)
			return errGroupsMove
		}
		return err
	}
}

// groupGuess is the work after a broker's list, done in the same round trip. It assumes that the named group is a classic one, and that
// only the leader of its partition lists it.
type groupGuess struct {
	groups  []admin.Group // none at the other brokers
	isEmpty bool          // the broker is one of the others, and has passed its second probe
}

// guess returns the step that fills g. It does nothing unless the round reads a single group on a distant cluster.
func (r round) guess(c *kclient.Client, g *groupGuess) func(context.Context) error {
	return func(ctx context.Context) error {
		p := r.probes
		switch {
		case r.groups || p == nil || len(p.leaders) == 0 || !c.IsDistant():
			return nil
		case p.leaders[admin.OffsetsPartition(r.group, len(p.leaders))] != r.broker:
			g.isEmpty = true
			return r.probe(c)(ctx)
		}
		g.groups, _ = r.describeGroups(ctx, c, []kmsg.ListGroupsResponseGroup{{Group: r.group}}) // a failure makes the guess wrong
		return nil
	}
}

// fits reports whether the list has confirmed the guess.
func (g *groupGuess) fits(listed []kmsg.ListGroupsResponseGroup) bool {
	if len(listed) != 1 {
		return len(listed) == 0 && g.isEmpty
	}
	isClassic := listed[0].GroupType == "" || strings.EqualFold(listed[0].GroupType, admin.Classic)
	return isClassic && len(g.groups) == 1 && g.groups[0].Error == ""
}
