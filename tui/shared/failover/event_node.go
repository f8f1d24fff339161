package failover

import (
	"slices"

	"kdrill/admin"
)

// NodeOf returns the node whose log explains an event. For an event without one, the result is no name of a node.
func NodeOf(e admin.Event) string {
	switch e.Kind() {
	case admin.KindLeader, admin.KindController, admin.KindZooKeeperLeader:
		return e.Next()
	case admin.KindOffline:
		return e.Former()
	case admin.KindWriteStall, admin.KindReadStall, admin.KindTruncated, admin.KindLost:
		return e.By
	case admin.KindISR:
		if changed := slices.Concat(ISRChange(e)); len(changed) > 0 {
			return admin.NodeName(changed[0])
		}
	}
	return e.Subject
}

// ISRChange returns the brokers that have left and joined an ISR.
func ISRChange(e admin.Event) (left, joined []int32) {
	without := func(all, others []int32) []int32 {
		return slices.DeleteFunc(slices.Clone(all), func(id int32) bool { return slices.Contains(others, id) })
	}
	before, after := e.ISRs()
	return without(before, after), without(after, before)
}
