package verdict

import (
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
)

func RestingSinkOf(s *admin.Snapshot, group string) *connectstate.Connector {
	if s == nil {
		return nil
	}
	if sink := s.Survey.Connect.SinkOf(group); sink != nil && sink.IsAtRest() {
		return sink
	}
	return nil
}

func ConnectorsOf(s *admin.Snapshot, topic string) (names []string) {
	for i := range s.Survey.Connect.Connectors {
		if c := &s.Survey.Connect.Connectors[i]; slices.Contains(TopicsOf(s, c), topic) {
			names = append(names, c.Name)
		}
	}
	return names
}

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

const sinkClientPrefix = "connector-consumer-"

func SinkTask(m *admin.Member) (connector string, task int, isSink bool) {
	rest, hasPrefix := strings.CutPrefix(m.ClientID, sinkClientPrefix)
	dash := strings.LastIndexByte(rest, '-')
	task, err := strconv.Atoi(rest[dash+1:])
	if !hasPrefix || dash <= 0 || err != nil {
		return "", 0, false
	}
	return rest[:dash], task, true
}

func MemberOf(c *connectstate.Connector, task int, g *admin.Group) *admin.Member {
	for i := range g.Members {
		if name, id, _ := SinkTask(&g.Members[i]); name == c.Name && id == task {
			return &g.Members[i]
		}
	}
	return nil
}

func GroupOf(s *admin.Snapshot, c *connectstate.Connector) *admin.Group {
	if s == nil || s.Problem != "" || c.Group == "" {
		return nil
	}
	if g, exists := s.Group(c.Group); exists && g.Error == "" {
		return g
	}
	return nil
}

func Lacks(c *connectstate.Connector, t *connectstate.ConnectorTask, g *admin.Group) bool {
	if g == nil || t.State != connectstate.ConnectRunning || g.Rebalancing() {
		return false
	}
	mayBeTask := func(m admin.Member) bool { _, _, isNamed := SinkTask(&m); return !isNamed }
	return MemberOf(c, t.ID, g) == nil && !slices.ContainsFunc(g.Members, mayBeTask)
}
