package reassign_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
)

// TestTheGuardNamesEveryLossInApachesDecisions judges each move and each cancellation of the table. Besides, each replica in sync may have
// a dead broker or a failed directory that the controller does not know yet.
func TestTheGuardNamesEveryLossInApachesDecisions(t *testing.T) {
	checkStates(t, func(version model.Version, s partitionState, requests, answers []string) error {
		for fault, c := range s.withUnnoticedFaults(version) {
			seen := readState(c)
			for i, request := range requests {
				if err := checkGuard(c, seen, request, answers[i]); err != nil {
					return fmt.Errorf("%s%s gives %s: %w", fault, request, answers[i], err)
				}
			}
		}
		return nil
	})
}

func (s partitionState) withUnnoticedFaults(version model.Version) map[string]*model.Cluster {
	c, _ := s.cluster(version)
	all := map[string]*model.Cluster{"": c}
	for _, id := range s.online(s.isr) {
		dead, failed := c.Clone(), c.Clone()
		dead.Kill(id)
		failed.FailDir(id, c.Broker(id).Dirs[0])
		all[fmt.Sprintf("if broker-%d has just died, ", id)] = dead
		all[fmt.Sprintf("if the disk of broker-%d has just failed, ", id)] = failed
	}
	return all
}

func readState(c *model.Cluster) reassign.State {
	s := reassign.State{Snapshot: c.Snapshot(time.Time{}), Ongoing: c.Reassignments(), Dirs: map[int32]reassign.LogDirs{}}
	for _, b := range c.Brokers {
		if b.Serves() {
			s.Dirs[b.ID] = c.LogDirs(b.ID, nil)
		}
	}
	s.AllowsUnclean = map[string]bool{"t": c.Topics[0].AllowsUnclean}
	return s
}

func checkGuard(c *model.Cluster, seen reassign.State, request, answer string) error {
	p := c.Topics[0].Partitions[0]
	var change reassign.Change
	switch {
	case request == "c" && p.IsMoving():
		change.Cancel = seen.Ongoing
	case request[0] == 'm' && request[1:] != digits(p.Replicas):
		change.Start = []reassign.Reassignment{{TopicPartition: p.TopicPartition, From: p.Replicas, To: parseDigits(request[1:])}}
	default:
		return nil
	}
	var harms []reassign.HarmKind
	isRefused := false
	for _, h := range reassign.Guard(seen, change).Harms {
		harms = append(harms, h.Kind)
		isRefused = isRefused || h.IsRefusal()
	}
	isReplacement := request[0] == 'm' && p.IsMoving()
	switch {
	case isRefused && !isReplacement && len(liveInSync(c, p.Replicas, p.ISR)) == len(p.Replicas):
		return fmt.Errorf("the guard refuses it for a healthy partition: %v", harms)
	case isRefused:
		return nil
	case isReplacement, answer[0] == '!':
		return fmt.Errorf("the guard permits it: %v", harms)
	}
	return checkNamed(c, request, answer, harms)
}

// checkNamed returns an error if a permitted request has a consequence that the guard must refuse, or has not named.
func checkNamed(c *model.Cluster, request, answer string, harms []reassign.HarmKind) error {
	names := func(kinds ...reassign.HarmKind) bool {
		return slices.ContainsFunc(harms, func(kind reassign.HarmKind) bool { return slices.Contains(kinds, kind) })
	}
	lists := strings.Split(answer, ",")
	p := c.Topics[0].Partitions[0]
	replicas, isr := parseDigits(lists[0]), parseDigits(lists[3])
	keepsLastInSync := len(liveInSync(c, p.Replicas, p.ISR)) == 0 && slices.Equal(isr, p.ISR) && names(reassign.OnlyDeadCopy)
	if loss := findLoss(c, replicas, isr); loss != "" && !keepsLastInSync {
		return fmt.Errorf("%s, and the guard names %v", loss, harms)
	}
	target := model.Without(replicas, parseDigits(lists[2]))
	adding := parseDigits(lists[1])
	staying := len(liveInSync(c, target, isr)) + len(adding)
	wasWritable := len(liveInSync(c, p.Replicas, p.ISR)) >= min(c.Topics[0].MinISR, len(p.Replicas))
	switch {
	case wasWritable && staying < min(c.Topics[0].MinISR, len(target)) && !names(reassign.BelowMinISR):
		return fmt.Errorf("writes fail, and the guard names %v", harms)
	case request != "c" && staying < min(len(liveInSync(c, p.Replicas, p.ISR)), len(target)) &&
		!names(reassign.BelowMinISR, reassign.FewerInSync):
		return fmt.Errorf("a replica in sync gives way to one that is not, and the guard names %v", harms)
	case len(adding) > 0 && c.Topics[0].AllowsUnclean && len(liveInSync(c, p.Replicas, p.ISR)) == 0:
		return fmt.Errorf("the empty replica can be elected without a further failure, and the guard names %v", harms)
	case len(adding) > 0 && c.Topics[0].AllowsUnclean && !names(reassign.UncleanElection):
		return fmt.Errorf("the incomplete replica can be elected, and the guard names %v", harms)
	}
	return nil
}

// liveInSync returns the brokers of a list whose replicas work, and are in an ISR.
func liveInSync(c *model.Cluster, brokers, isr []int32) []int32 {
	p := c.Topics[0].Partitions[0]
	return slices.DeleteFunc(slices.Clone(brokers), func(id int32) bool { return !c.Works(p, id) || !slices.Contains(isr, id) })
}

// findLoss describes how the new replicas and ISR of a partition may lose records, or returns "".
func findLoss(c *model.Cluster, replicas, isr []int32) string {
	p := c.Topics[0].Partitions[0]
	if promoted := model.Without(isr, p.ISR); len(promoted) > 0 {
		return "the ISR gets " + admin.IDs(promoted) + " without a copy"
	}
	if deleted := model.Without(p.Replicas, replicas); len(deleted) > 0 && len(liveInSync(c, replicas, isr)) == 0 {
		return "no live replica in sync remains, and the logs of " + admin.IDs(deleted) + " are deleted"
	}
	return ""
}
