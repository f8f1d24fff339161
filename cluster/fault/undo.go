package fault

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// Open returns the faults whose recovery the supervisor has not seen, and that nothing has resumed or healed. The newest is last.
func Open(status *cluster.Status) (all []admin.Event) {
	var clocks []struct { // package recovery writes them
		Fault   admin.Event   `json:"fault"`
		Resumed time.Duration `json:"resumed"`
		OverAt  time.Time     `json:"over_at"`
	}
	if status == nil || json.Unmarshal(status.Faults, &clocks) != nil {
		return nil
	}

	for _, c := range clocks {
		if c.Resumed == 0 && c.OverAt.IsZero() {
			all = append(all, c.Fault)
		}
	}
	return all
}

// AreIDs reports whether there are words, and all are ids of faults, such as f3.
func AreIDs(words []string) bool {
	return len(words) > 0 && !slices.ContainsFunc(words, func(word string) bool {
		number, hasPrefix := strings.CutPrefix(word, "f")
		_, err := strconv.ParseUint(number, 10, 32)
		return !hasPrefix || err != nil
	})
}

// Undo ends some faults of a local cluster, and leaves all others, also those of the same nodes. It does not wait for a node to start,
// because another fault may prevent that.
func Undo(ctx context.Context, supervisor Nodes, by string, report func(Step), ids ...string) error {
	status, err := supervisor.Status(ctx)
	if err != nil {
		return err
	}

	chosen := slices.DeleteFunc(Open(&status), func(e admin.Event) bool {
		n, isNode := status.Node(e.Subject)
		return !slices.Contains(ids, e.Fault) || !isNode || n.IsRemote() || e.New == string(cluster.Mark)
	})
	for _, id := range ids {
		if !slices.ContainsFunc(chosen, func(e admin.Event) bool { return e.Fault == id }) {
			return Misnamed(id + " is no open fault of a local node: name the node instead, or see kdrill faults")
		}
	}

	for _, e := range chosen {
		if err := supervisor.Do(ctx, e.Subject, cluster.Order{Verb: cluster.Undo, Fault: e.Fault, By: by}); err != nil {
			return err
		}
		if status, err = supervisor.Status(ctx); err != nil {
			return err
		}
		n, _ := status.Node(e.Subject)
		report(Step{Text: e.Fault + " undone: " + e.Subject + " " + Of(cluster.Verb(e.New)).Became(ExtentOf(e)), Done: &n})
	}
	return nil
}

// Recall replaces the roles in an order to resume by the targets of their pauses. A paused node soon loses its role.
func Recall(o cluster.Order, status *cluster.Status) cluster.Order {
	if o.Verb != cluster.Resume {
		return o
	}

	open := Open(status)
	slices.Reverse(open)
	o.Words = slices.Clone(o.Words)
	for n, word := range o.Words {
		i := slices.IndexFunc(open, func(e admin.Event) bool { return isPauseOf(e, word) })
		if i < 0 {
			continue
		}
		o.Words[n] = open[i].Subject
		if len(o.Words) == 1 && len(o.Extent.Partitions) == 0 {
			o.Extent.Partitions = ExtentOf(open[i]).Partitions
		}
	}
	return o
}

func isPauseOf(e admin.Event, role string) bool {
	if e.New != string(cluster.PauseReplication) {
		return e.Role == role && Of(cluster.Verb(e.New)).Undo == cluster.Resume
	}
	partition, isFollower := strings.CutPrefix(role, followerRole)
	return e.Role == role || (isFollower && e.Extent == partition)
}
