package check

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/cluster/drill/script"
	"kdrill/node/proxy"
)

// stateWithGroups returns a program whose group g reads the input, and whose group h reads a topic.
func stateWithGroups(topic string) *state {
	s := newState(&script.Subject{}, nil)
	s.history = *calmHistory()
	addCase(&s.history, "", writeRefused)
	s.phase = s.history.Phases[1]
	s.input = "in"
	p := &process{activity: newActivity()}
	p.readyAt = second(0)
	s.instances[0].process = p
	s.observeReader(p, "in", "g")
	s.observeReader(p, topic, "h")
	return s
}

func TestStallBehindACommitOfTheFirstStage(t *testing.T) {
	for _, c := range []struct {
		topic         string
		committed     int64
		lastHeartbeat int
		want          Kind
		cause         string
	}{
		{"valid", 0, 0, Stalled, mistakes[deadStage] + ". Records wait for the group h on valid"},
		{"in", 0, 0, Stalled, mistakes[deadStage] + ". Records wait for the group h on in"},
		{"valid", 0, 40, Stalled, mistakes[endlessWait] + ". Records wait for the group h on valid"},
		{"valid", 1e9, 0, Lost, mistakes[ignoredError] + ". The record had reached valid"},
	} {
		s := stateWithGroups(c.topic)
		s.phase.RefusedFor = time.Second
		s.history.Expected.UsualTopics = []string{"out", "valid"}
		deliver(s.phaseRecords(), "valid", "123", second(0))
		s.traffic.committed[0] = 6
		s.traffic.commits = map[Subscription]offsets{{"in", "g"}: {0: 6}, {c.topic, "h"}: {0: c.committed}}
		s.mainProcess().consumers = map[string]consumer{"g": {}, "h": {lastSeen: second(c.lastHeartbeat)}}
		d := newDrain(s, second(0))
		d.noteProbes(s.phaseRecords(), second(0))
		d.probeRounds = 2 * mostProbeRounds
		for n := 0; d.decide(second(n)) == keepWaiting; n++ {
			s.reading.began = second(n + 1)
		}
		s.phase.Wait = d.describe(s.reading.began)
		if c.want == Stalled {
			deliver(s.phaseRecords(), "out", "123", second(100)) // after kdrill's restart
		}
		v := Judge(&s.history)
		claimsRetries := strings.Contains(fmt.Sprint(v.Profile.Unchecked), "had not given up")
		if len(v.Findings) != 1 || v.Findings[0].Kind != c.want || v.Findings[0].Cause != c.cause || claimsRetries {
			t.Errorf("%+v: got %+v and %v", c, v.Findings, v.Profile.Unchecked)
		}
	}
}

func TestFetchErrorIsAimedAtTheGroup(t *testing.T) {
	for _, c := range []struct {
		topic, client, want string
		isListed            bool
	}{
		{"valid", "a", "", false},
		{"in", "b", "g", false},
		{"in", "a", "g", true},
	} {
		s := stateWithGroups(c.topic)
		for group, client := range map[string]string{"g": "a", "h": c.client} {
			heartbeat := &proxy.Request{Identity: apps.Identity{Client: client}, Body: &kmsg.HeartbeatRequest{Group: group}}
			s.observeRequest(s.mainProcess(), heartbeat)
		}
		got := s.aimAtGroup()
		listed := fmt.Sprint(Judge(&s.history).Profile.Unchecked)
		if got != c.want || strings.Contains(listed, "client.id") != c.isListed {
			t.Errorf("%+v: got %q with %s", c, got, listed)
		}
	}
}

func TestServicesWithoutAGroup(t *testing.T) {
	s := stateWithGroups("valid")
	p := s.mainProcess()
	delete(p.groups, "in")
	for _, topic := range []string{"in", "valid", "prices"} {
		s.observeFetcher(p, apps.Process{Program: "mail.py", PID: 7}, topic)
		id := serviceID{topic: topic, program: "mail.py"}
		if isWatched := p.services[id] != nil && s.handlesRecords(id); isWatched != (topic == "in") {
			t.Errorf("%s: the exit of its reader restarts the script: %t", topic, isWatched)
		}
	}
	s.observeFetcher(p, apps.Process{Program: "sum.py", PID: 8}, "in")
	if listed := fmt.Sprint(Judge(&s.history).Profile.Unchecked); !strings.Contains(listed, "each of mail.py and sum.py alone") {
		t.Errorf("got %s", listed)
	}
}
