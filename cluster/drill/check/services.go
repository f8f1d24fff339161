package check

import (
	"errors"
	"slices"
	"syscall"
	"time"

	"kdrill/internal/lazy"
)

// shellScript matches a command that runs a shell, or starts processes in the background.
var shellScript = lazy.Regexp(`(^|[\s/])(ba|da|z)?sh\s|\.sh\b|\s&\s`)

// service is the process that has last joined a group.
type service struct {
	pid      int
	lastSeen time.Time
}

// endScriptWithoutService ends a script that has not restarted one of its services, so that kdrill restarts it. In production, each
// service has its own supervisor, so its exit is no stall.
func (s *state) endScriptWithoutService() {
	p := s.mainProcess()
	if !p.runs() || p.stopping || !shellScript().MatchString(s.subject.Run) {
		return
	}
	for group, member := range p.services {
		if !errors.Is(syscall.Kill(member.pid, 0), syscall.ESRCH) {
			member.lastSeen = time.Now()
		} else if s.handlesRecords(group) && time.Since(member.lastSeen) > 2*time.Second+s.pace.startup {
			s.exits++
			s.note(processExited, "the process of the group "+group+" exited, so kdrill killed the rest of "+s.subject.Name)
			p.stop(syscall.SIGKILL)
			return
		}
	}
}

func (s *state) handlesRecords(group string) bool {
	isReadByGroup := func(topic string) bool { return slices.Contains(s.history.Readers[topic].Groups, group) }
	return isReadByGroup(s.input) || slices.ContainsFunc(s.history.Expected.UsualTopics, isReadByGroup)
}
