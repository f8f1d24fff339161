package clone

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"kdrill/cluster"
	"kdrill/cluster/fidelity"
)

// waitSettings returns the timeouts that decide how long clients wait after a fault.
func (s *Shape) waitSettings() []cluster.TimedSetting {
	if s.Mode == cluster.KRaft {
		return []cluster.TimedSetting{cluster.KRaftSession, cluster.ReplicaLag, cluster.FirstRebalance, cluster.QuorumFetch}
	}
	return []cluster.TimedSetting{cluster.ZooKeeperSession, cluster.ReplicaLag, cluster.FirstRebalance}
}

func millis(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64) // 0 for a value that is not set
	return n
}

// addTimeouts finds the longest timeouts of the original, and decides whether the copy takes them.
func (s *Shape) addTimeouts(all brokerValues, o Options) {
	s.timeouts = map[string]int64{}
	areLonger := false
	for _, setting := range s.waitSettings() {
		longest := int64(0)
		for _, values := range all {
			longest = max(longest, cmp.Or(millis(values[setting.Key]), millis(setting.Apache)))
		}
		if len(all) == 0 {
			longest = millis(setting.Apache)
		}
		s.timeouts[setting.Key] = longest
		areLonger = areLonger || longest > millis(setting.Brisk)
	}
	s.TakesTimeouts = o.Timeouts || o.NeedsTimeouts && areLonger
	switch hasOwnControllers := slices.ContainsFunc(s.Quorum, func(v Voter) bool { return !v.IsBroker }); {
	case len(all) == 0:
		s.add(fidelity.Difference{
			Kind: fidelity.UnreadTimeouts, Text: "The timeouts of the original are unknown.",
			Assumption: "the original has Apache's default timeouts",
		})
	case s.Mode == cluster.KRaft && hasOwnControllers:
		s.add(fidelity.Difference{
			Kind: fidelity.UnreadTimeouts, Text: "The timeouts of the controllers are unknown.",
			Assumption: "the controllers have the same timeouts as the brokers",
		})
	}
}

// noteShortTimeouts compares the timeouts of a complete spec with those of the original.
func (s *Shape) noteShortTimeouts(spec *cluster.Spec) {
	var shorter []string
	for _, setting := range s.waitSettings() {
		nodes := spec.Role(cluster.Broker)
		if setting == cluster.KRaftSession || setting == cluster.QuorumFetch {
			nodes = spec.Voters()
		}
		longest := int64(0)
		for _, n := range nodes {
			longest = max(longest, millis(cmp.Or(spec.SettingsOf(n)[setting.Key], setting.In(spec.Timing))))
		}
		if wanted := s.timeouts[setting.Key]; longest < wanted {
			shorter = append(shorter, fmt.Sprintf("%s is %d instead of %d", setting.Key, longest, wanted))
		}
	}
	if len(shorter) == 0 {
		return
	}
	remedy := "Start the copy with --timing original."
	if s.TakesTimeouts {
		remedy = "Give the original's value with --set."
	}
	s.doubt(fidelity.ShortTimeouts, "Clients wait less than in the original: "+shorter[0]+".", remedy)
}
