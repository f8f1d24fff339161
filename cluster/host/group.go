package host

import (
	"slices"
	"syscall"
)

// GroupRuns reports whether a process group has a member that is no zombie.
func GroupRuns(group int) bool {
	return syscall.Kill(-group, 0) == nil && slices.ContainsFunc(allProcesses(), func(k kin) bool { return k.group == group })
}
