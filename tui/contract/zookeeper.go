package contract

import (
	"kdrill/admin"
	"kdrill/tui/widgets/ui"
)

// NoZooKeeper returns why there is no ZooKeeper to show, empty if there is one.
func NoZooKeeper(d Data) string {
	switch s := d.Snapshot; {
	case s == nil:
		return ""
	case s.Mode == admin.ModeKRaft:
		return ui.Keyed("This cluster has no ZooKeeper: it runs in KRaft mode. Press {7} to see its controllers.")
	case len(s.Coordinators) > 0 || s.Problem != "":
		return ""
	case s.Mode == admin.ModeUnknown:
		return "kdrill does not know yet if this cluster has a ZooKeeper."
	}
	return "The address of ZooKeeper is unknown: start kdrill with --zookeeper host:port."
}
