package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// Elect makes the preferred replicas leaders of their partitions again.
type Elect struct {
	Partitions []admin.TopicPartition // all partitions if empty

	planned map[admin.TopicPartition]bool // if there are any, only these get an election
}

// includes reports whether the operation is about a partition.
func (o Elect) includes(at admin.TopicPartition) bool {
	if len(o.planned) > 0 {
		return o.planned[at]
	}
	return len(o.Partitions) == 0 || slices.Contains(o.Partitions, at)
}

// Line implements Operation.
func (o Elect) Line() shell.Line {
	names := make([]string, len(o.Partitions))
	for i, p := range o.Partitions {
		names[i] = p.String()
	}
	return shell.Command("kdrill elect", names...)
}

// Plan returns the plan for a snapshot.
func (o Elect) Plan(s *admin.Snapshot) (Plan, error) {
	const rule = "The first replica in the list becomes leader, if it is in sync."
	if s == nil {
		return planNoting(rule), nil
	}
	plan := Plan{subjects: leaderTable()}
	planned := map[admin.TopicPartition]bool{}
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
			if needsElection(s, &p) && o.includes(at) {
				planned[at] = true
				change := Change{What: "leader of " + at.String(), Before: admin.NodeName(p.Leader), After: admin.NodeName(p.Replicas[0])}
				plan.Changes = append(plan.Changes, change)
				plan.subjects.add(riskIf(s.IsCutFromController(p.Replicas[0])), at.String(), change.Before, change.After)
			}
		}
	}
	if err := requirePartitions(s, o.Partitions); err != nil {
		return Plan{}, err
	}
	plan.harm(StopsWork, describeCutCandidates(s, planned))
	plan.warnOf(reassign.DescribeOutage(s))
	plan.note(rule)
	o.planned = planned
	plan.basis.bound = o
	return plan, nil
}

func leaderTable(more ...Column) Subjects {
	columns := []Column{{Title: "partition", Kind: tabular.Name, Fill: true}, {Title: "leader"}, {Title: "then"}}
	return Subjects{Columns: append(columns, more...), Result: 2}
}

// describeCutCandidates warns of new leaders that would not hear of their election. It returns "" if there are none.
func describeCutCandidates(s *admin.Snapshot, planned map[admin.TopicPartition]bool) string {
	cut := map[int32]bool{}
	partitions := 0
	for at := range planned {
		if p, exists := s.Partition(at); exists && len(p.Replicas) > 0 && s.IsCutFromController(p.Replicas[0]) {
			cut[p.Replicas[0]] = true
			partitions++
		}
	}
	if partitions == 0 {
		return ""
	}
	return fmt.Sprintf("The controller is cut off from %s, so %s may take no writes until you heal the cut.",
		health.NameBrokers(s, slices.Sorted(maps.Keys(cut))), human.Plural(partitions, "partition"))
}

// MovesLeader reports whether an election of all partitions would give one of the brokers a leader.
func MovesLeader(s *admin.Snapshot, to []int32) bool {
	for _, t := range s.Topics {
		for i := range t.Partitions {
			if p := &t.Partitions[i]; len(p.Replicas) > 0 && slices.Contains(to, p.Replicas[0]) && needsElection(s, p) {
				return true
			}
		}
	}
	return false
}

// needsElection reports whether the preferred replica could lead a partition, but does not.
func needsElection(s *admin.Snapshot, p *admin.Partition) bool {
	if len(p.Replicas) == 0 || s.IsSilent(p.Replicas[0]) {
		return false
	}
	return p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0])
}

func requirePartitions(s *admin.Snapshot, partitions []admin.TopicPartition) error {
	for _, at := range partitions {
		if _, found := s.Partition(at); !found {
			return reassign.NoSuchPartition(at)
		}
	}
	return nil
}

// Election is the result of an election in one partition.
type Election struct {
	admin.TopicPartition
	Leader int32  `json:"leader"`          // the preferred replica, even if it does not lead
	Needed bool   `json:"needed"`          // another replica led before
	Error  string `json:"error,omitempty"` // why the preferred replica does not lead; otherwise empty
}

// prepare implements Operation.
func (o Elect) prepare(ctx context.Context, env Env) (Plan, error) {
	return planFromSnapshot(ctx, env.Client, o, interests.Interest{})
}

// apply implements Operation. It returns an [ElectionsError] if the controller has refused some elections.
func (o Elect) apply(ctx context.Context, env Env) (Result, error) {
	elections, err := o.hold(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	if failed := slices.DeleteFunc(slices.Clone(elections), func(e Election) bool { return e.Error == "" }); len(failed) > 0 {
		text := fmt.Sprintf("%d of %d elections failed, %s: %s", len(failed), len(elections), failed[0].TopicPartition, failed[0].Error)
		return Result{Elections: elections}, ElectionsError(text)
	}
	return Result{Done: human.Plural(len(elections), "partition") + " led by the preferred replica.", Elections: elections}, nil
}

// ElectionsError reports that some elections have failed. [Result.Elections] has the outcome of each.
type ElectionsError string

func (e ElectionsError) Error() string { return string(e) }

// hold runs the elections and returns their results: for all named partitions, or else for those that needed an
// election.
func (o Elect) hold(ctx context.Context, c *kclient.Client) ([]Election, error) {
	m, err := c.Metadata(ctx)
	if err != nil {
		return nil, err
	}
	preferred := map[admin.TopicPartition]int32{}
	var elections []Election
	needed := kadm.TopicsSet{}
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			if t.Topic == nil || len(p.Replicas) == 0 {
				continue
			}
			at := admin.TopicPartition{Topic: *t.Topic, Partition: p.Partition}
			preferred[at] = p.Replicas[0]
			switch named := slices.Contains(o.Partitions, at); {
			case !o.includes(at):
			case p.Leader != p.Replicas[0]:
				needed.Add(at.Topic, at.Partition)
			case named:
				elections = append(elections, Election{TopicPartition: at, Leader: p.Leader})
			}
		}
	}
	for _, at := range o.Partitions {
		if _, ok := preferred[at]; !ok {
			return nil, reassign.NoSuchPartition(at)
		}
	}
	if len(preferred) == 0 && slices.Contains(c.Hidden(ctx), admin.HiddenGroups) {
		return nil, fmt.Errorf("no topic is visible: %w", kclient.ErrNoTopicShown)
	}
	elections = append(elections, withdrawSilent(needed, preferred, pingCandidates(ctx, c, m, needed))...)
	if len(needed) == 0 {
		return elections, nil
	}
	results, err := elect(ctx, c, kadm.ElectPreferredReplica, needed)
	if err != nil {
		return elections, fmt.Errorf("elect preferred leaders: %w", err)
	}
	needed.Each(func(topic string, partition int32) {
		at := admin.TopicPartition{Topic: topic, Partition: partition}
		elections = append(elections, Election{TopicPartition: at, Leader: preferred[at], Needed: true, Error: failureOf(results, at)})
	})
	slices.SortFunc(elections, func(a, b Election) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return elections, nil
}

// failureOf returns why the election of a partition has failed, or "".
func failureOf(results kadm.ElectLeadersResults, at admin.TopicPartition) string {
	r, ok := results[at.Topic][at.Partition]
	if !ok {
		return "the controller's response has no result for it"
	}
	if r.Err != nil && !errors.Is(r.Err, kerr.ElectionNotNeeded) {
		return kclient.InWords(r.Err, r.ErrMessage).Error()
	}
	return ""
}

// pingCandidates returns the errors of the preferred replicas that the controller would elect, but that do not answer.
func pingCandidates(ctx context.Context, c *kclient.Client, m *kmsg.MetadataResponse, needed kadm.TopicsSet) map[int32]error {
	candidates := map[int32]bool{}
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			if t.Topic != nil && needed.Lookup(*t.Topic, p.Partition) && slices.Contains(p.ISR, p.Replicas[0]) {
				candidates[p.Replicas[0]] = true
			}
		}
	}
	var mu sync.Mutex
	var asking background.Group
	silent := map[int32]error{}
	for _, b := range m.Brokers {
		if !candidates[b.NodeID] {
			continue
		}
		asking.Go(func() {
			_, err := c.Ask(ctx, c.Addr(b.NodeID), kclient.APIVersions())
			mu.Lock()
			defer mu.Unlock()
			silent[b.NodeID] = err
		})
	}
	asking.Wait()
	return silent
}

// withdrawSilent removes the partitions whose preferred replica is silent from needed, and returns them as failed elections.
func withdrawSilent(needed kadm.TopicsSet, preferred map[admin.TopicPartition]int32, silent map[int32]error) (failed []Election) {
	for _, t := range needed.Sorted() {
		for _, id := range t.Partitions {
			at := admin.TopicPartition{Topic: t.Topic, Partition: id}
			if err := silent[preferred[at]]; err != nil {
				needed.Delete(t.Topic, id)
				why := admin.NodeName(preferred[at]) + " " + kclient.Reason(err)
				failed = append(failed, Election{TopicPartition: at, Leader: preferred[at], Needed: true, Error: why})
			}
		}
	}
	return failed
}

// firstRefusal returns the error of the first partition whose election failed.
func firstRefusal(results kadm.ElectLeadersResults) error {
	for _, topic := range slices.Sorted(maps.Keys(results)) {
		for _, id := range slices.Sorted(maps.Keys(results[topic])) {
			if r := results[topic][id]; r.Err != nil && !errors.Is(r.Err, kerr.ElectionNotNeeded) {
				return fmt.Errorf("%s/%d: %w", topic, id, kclient.InWords(r.Err, r.ErrMessage))
			}
		}
	}
	return nil
}

func elect(ctx context.Context, c *kclient.Client, how kadm.ElectLeadersHow, needed kadm.TopicsSet) (kadm.ElectLeadersResults, error) {
	var results kadm.ElectLeadersResults
	err := c.AtController(ctx, func(ctx context.Context, k kclient.Controller) (err error) {
		if results, err = k.ElectLeaders(ctx, how, needed); err != nil {
			return kclient.Permission(err, int16(kmsg.ElectLeaders), "")
		}
		for _, partitions := range results {
			for _, r := range partitions {
				if errors.Is(r.Err, kerr.NotController) {
					return r.Err
				}
			}
		}
		return nil
	})
	return results, err
}
