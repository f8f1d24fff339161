package check

import (
	"errors"
	"slices"
	"syscall"
	"time"

	"kdrill/admin/apps"
	"kdrill/internal/lazy"
)

// shellScript matches a command that runs a shell, or starts processes in the background.
var shellScript = lazy.Regexp(`(^|[\s/])(ba|da|z)?sh\s|\.sh\b|\s&\s`)

// serviceID has a group, or else the topic and the name of a program that reads without one.
type serviceID struct{ group, topic, program string }

func (id serviceID) String() string {
	if id.group != "" {
		return "the process of the group " + id.group
	}
	return "a process that read " + id.topic
}

// service is the process that has last joined a group, or fetched a topic without one.
type service struct {
	pid      int
	lastSeen time.Time
}

// observeFetcher records the services that read a topic on which the program has no group.
func (s *state) observeFetcher(p *process, from apps.Process, topic string) {
	if from.PID == 0 || len(p.groups[topic]) > 0 {
		return
	}
	p.services[serviceID{topic: topic, program: from.Program}] = &service{from.PID, p.lastRequest}
	reader := s.observeReader(p, topic)
	reader.Programs = with(reader.Programs, from.Program)
	s.history.Readers[topic] = reader
}

// endScriptWithoutService ends a script that has not restarted one of its services, so that kdrill restarts it. In production, each
// service has its own supervisor, so its exit is no stall.
func (s *state) endScriptWithoutService() {
	p := s.mainProcess()
	if !p.runs() || p.stopping || !shellScript().MatchString(s.subject.Run) {
		return
	}
	for id, member := range p.services {
		if !errors.Is(syscall.Kill(member.pid, 0), syscall.ESRCH) {
			member.lastSeen = time.Now()
		} else if s.handlesRecords(id) && time.Since(member.lastSeen) > 2*time.Second+s.pace.startup {
			s.exits++
			s.note(processExited, id.String()+" exited, so kdrill killed the rest of "+s.subject.Name)
			p.stop(syscall.SIGKILL)
			return
		}
	}
}

func (s *state) handlesRecords(id serviceID) bool {
	isRead := func(topic string) bool {
		if id.group == "" {
			return topic == id.topic
		}
		return slices.Contains(s.history.Readers[topic].Groups, id.group)
	}
	return isRead(s.input) || slices.ContainsFunc(s.history.Expected.UsualTopics, isRead)
}
