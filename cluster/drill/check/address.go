package check

import (
	"fmt"
	"slices"
	"syscall"

	"kdrill/cluster/drill/script"
	"kdrill/cluster/host"
	"kdrill/node/proxy"
)

// adviseOnAddress lists the ways in which a program gets kdrill's address.
func adviseOnAddress(s *script.Subject) string {
	if s.Port != 0 {
		return fmt.Sprintf("kdrill listens at localhost:%d, so --port must be the port of one of its brokers", s.Port)
	}
	return "if it does not read BOOTSTRAP_SERVERS, pass '$BOOTSTRAP_SERVERS' in single quotes as an argument, " +
		"or as NAME='$BOOTSTRAP_SERVERS' before the command; if its address is fixed, add --port 9092"
}

// checkPort returns an error if the program would reach another process at its fixed port.
func checkPort(s *script.Subject) error {
	if s.Port == 0 {
		return nil
	}
	if err := proxy.CheckPortIsFree(s.Port); err != nil {
		return fmt.Errorf("%w, and %s must not use it: stop that process, or leave out the port and pass '$BOOTSTRAP_SERVERS'", err, s.Name)
	}
	return nil
}

// instanceOf returns the name of the instance to which a process belongs, empty if there is none. An unknown process, with the id 0,
// counts as the first instance. It takes the mutex.
func (s *state) instanceOf(pid int) string {
	s.Lock()
	instances := s.instances
	s.Unlock()
	for _, in := range instances {
		if in.process.runs() && (pid == 0 || descendsFrom(pid, in.process.PID)) {
			return in.name
		}
	}
	return ""
}

// descendsFrom reports whether a process is the ancestor or was started by it.
func descendsFrom(pid, ancestor int) bool {
	if group, err := syscall.Getpgid(pid); err == nil && group == ancestor {
		return true
	}
	root, err := host.Identify(ancestor)
	return err == nil && slices.ContainsFunc(host.Family(root), func(m host.Marked) bool { return m.PID == pid })
}
