package verdict

import (
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
)

// RestingSinkOf returns the sink of a group if it is paused or stopped, or else nil. The snapshot may be nil.
func RestingSinkOf(s *admin.Snapshot, group string) *connectstate.Connector {
	if s == nil {
		return nil
	}
	if sink := s.Survey.Connect.SinkOf(group); sink != nil && sink.IsAtRest() {
		return sink
	}
	return nil
}

// ConnectorsOf returns the names of the connectors that name a topic, or whose groups read it.
func ConnectorsOf(s *admin.Snapshot, topic string) (names []string) {
	for i := range s.Survey.Connect.Connectors {
		if c := &s.Survey.Connect.Connectors[i]; slices.Contains(TopicsOf(s, c), topic) {
			names = append(names, c.Name)
		}
	}
	return names
}

// TopicsOf returns the topics that a connector names, or else those of its group, as for topics.regex. The snapshot may be nil.
func TopicsOf(s *admin.Snapshot, c *connectstate.Connector) (topics []string) {
	g := GroupOf(s, c)
	if g == nil || len(c.Topics) > 0 {
		return c.Topics
	}
	for rows := range g.ByTopic {
		topics = append(topics, rows[0].Topic)
	}
	return topics
}

// sinkClientPrefix begins the default client id of a sink's task. The name of the connector and the id of the task follow.
const sinkClientPrefix = "connector-consumer-"

// SinkTask returns the connector and the task behind a member, if it has the default client id of a sink.
func SinkTask(m *admin.Member) (connector string, task int, isSink bool) {
	rest, hasPrefix := strings.CutPrefix(m.ClientID, sinkClientPrefix)
	dash := strings.LastIndexByte(rest, '-')
	task, err := strconv.Atoi(rest[dash+1:])
	if !hasPrefix || dash <= 0 || err != nil {
		return "", 0, false
	}
	return rest[:dash], task, true
}

// MemberOf returns the member of a task in the sink's group, or nil.
func MemberOf(c *connectstate.Connector, task int, g *admin.Group) *admin.Member {
	for i := range g.Members {
		if name, id, _ := SinkTask(&g.Members[i]); name == c.Name && id == task {
			return &g.Members[i]
		}
	}
	return nil
}

// GroupOf returns the group of a sink, or nil if its members are unknown. The snapshot may be nil.
func GroupOf(s *admin.Snapshot, c *connectstate.Connector) *admin.Group {
	if s == nil || s.Problem != "" || c.Group == "" {
		return nil
	}
	if g, exists := s.Group(c.Group); exists && g.Error == "" {
		return g
	}
	return nil
}

// Lacks reports whether a task should be a member of the sink's group, and is known to be none. The group may be nil.
func Lacks(c *connectstate.Connector, t *connectstate.ConnectorTask, g *admin.Group) bool {
	if g == nil || t.State != connectstate.ConnectRunning || g.Rebalancing() {
		return false
	}
	mayBeTask := func(m admin.Member) bool { _, _, isNamed := SinkTask(&m); return !isNamed }
	return MemberOf(c, t.ID, g) == nil && !slices.ContainsFunc(g.Members, mayBeTask)
}
