package rules

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"kdrill/admin"
	"kdrill/internal/lazy"
)

var wrongTopic = Rule{
	Kind: admin.Unconsumed, cluster: findWrongTopics,
	When: when("A group is also `unread` if its members seem to subscribe to the wrong topic. Either that topic does not exist, or " +
		"it has never had a record, while a topic with a similar name gets records and has no group. For example, " +
		"`order.v2` is similar to `Orders`."),
	Twin: "an empty topic for retries; the next version of a topic that is still read; topics that the ACLs hide",
}

func findWrongTopics(out *Report, s *admin.Snapshot) {
	if s.Survey.At.IsZero() { // such a reading may have only some topics
		return
	}
	withoutGroup := sync.OnceValue(func() map[string]string { return writtenWithoutGroup(s) })
	for i := range s.Groups {
		g := &s.Groups[i]
		// Kafka Streams creates its topics when it starts, and an observer reads the topics less often than the groups.
		isStarting := g.HasJustJoined("", admin.TrendOver) || s.EndsAt == nil && hasJustStarted(s, g)
		if isStarting || g.Rebalancing() || admin.IsThrowawayGroup(g.ID) || hasUnknownLag(s, g) {
			continue
		}
		for _, name := range wantedTopics(g) {
			t, exists := s.Topic(name)
			switch {
			case !exists && !slices.Contains(s.Hidden, admin.HiddenTopics):
				addWrongTopic(out, g, name+", which the brokers do not list", withoutGroup()[stemOf(name)])
			case exists && t.End() == 0 && withoutGroup()[stemOf(name)] != "":
				addWrongTopic(out, g, name+", which has never had a record", withoutGroup()[stemOf(name)])
			}
		}
	}
}

// wantedTopics returns the subscribed topics of a group, or the assigned ones if its protocol hides the subscriptions.
func wantedTopics(g *admin.Group) []string {
	names := subscribedTopics(g)
	if len(names) > 0 {
		return names
	}
	for rows := range g.ByTopic {
		if rows[0].Member != "" {
			names = append(names, rows[0].Topic)
		}
	}
	return names
}

func addWrongTopic(out *Report, g *admin.Group, topic, similar string) {
	signal := out.add(admin.Finding{
		Kind: admin.Unconsumed, Subject: g.ID, Stopped: true, Summary: "it waits for " + topic,
		Advice: "Compare the names of the topic in the consumer and the producer.",
	})
	if similar == "" {
		signal.Excuse = "harmless if it is created later, or hidden from you"
		signal.Advice += " If they are right, create the topic."
		return
	}
	signal.Evidence = []string{fmt.Sprintf("%s has a similar name and gets records, but no listed group reads it.", similar)}
}

// writtenWithoutGroup returns the topics that get records and have no group, by the stems of their names.
func writtenWithoutGroup(s *admin.Snapshot) map[string]string {
	lags := s.LagsByTopic()
	topics := map[string]string{}
	for i := range s.Survey.Writes {
		w := &s.Survey.Writes[i]
		if _, isRead := lags[w.Topic]; !isRead && s.Survey.At.Sub(w.QuietSince()) < remembered {
			topics[stemOf(w.Topic)] = w.Topic
		}
	}
	return topics
}

var nameVariants = lazy.Regexp(`s?([._-]v\d+$|[._-]|$)`)

// stemOf returns the same text for Orders_Created and order.created.v2.
func stemOf(topic string) string { return nameVariants().ReplaceAllString(strings.ToLower(topic), "") }
