package measure

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/cluster"
)

// startup is one start of measuring clients. It lists everything in its note before it creates it.
type startup struct {
	team       Team
	clients    []Client
	connection *brokers
	note       *startNote // nil once all clients are added: from then on, their settings list what to remove
	twins      []string   // that were created
	partitions int        // of the topic and its twins
}

// prepareStart removes the leftovers of a start that was killed, and checks that the clients can start.
func prepareStart(ctx context.Context, t Team, clients []Client) (_ *startup, err error) {
	note, err := t.lockNote(ctx)
	if err != nil {
		return nil, err
	}
	s := &startup{team: t, clients: clients, note: note}
	defer func() {
		if err != nil {
			s.close()
		}
	}()
	if _, err := t.removeLeftovers(ctx, note); err != nil {
		return nil, fmt.Errorf("remove the leftovers of an earlier start: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	if err := t.alone(ctx); err != nil {
		return nil, err
	}
	status, err := t.Cluster.Status(ctx)
	if err != nil {
		return nil, err
	}
	if s.clients, err = t.moveToCopy(status, clients); err != nil {
		return nil, err
	}
	if s.connection, err = dial(status); err != nil {
		return nil, err
	}
	for _, group := range t.Had {
		if err := removeGroup(ctx, s.connection, group); err != nil {
			return nil, err
		}
	}
	if err := vacant(ctx, s.connection, clients); err != nil {
		return nil, err
	}
	return s, note.addValues(markKey, newMarkValue())
}

func (s *startup) close() {
	if s.connection != nil {
		s.connection.Close()
	}
	if s.note != nil {
		s.note.unlock()
	}
}

func (s *startup) allAdded() bool { return s.note == nil }

// createTwins creates all twins of a topic that the clients use.
func (s *startup) createTwins(ctx context.Context, topic string) error {
	var twins []string
	for _, c := range s.clients {
		for _, name := range slices.Concat(c.Produce, c.Consume, []string{c.To}) {
			isTwin := name != topic && strings.HasSuffix(name, twin)
			if isTwin && !slices.Contains(twins, name) {
				twins = append(twins, name)
			}
		}
	}
	if err := s.note.addValues(topicKey, twins...); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.team.Timeout) // so that no request overtakes the cleanup
	defer cancel()
	like, err := readTopic(ctx, s.connection, topic)
	if err != nil {
		return err
	}
	s.partitions = len(like.Partitions)
	if twins == nil && !slices.ContainsFunc(s.clients, func(c Client) bool { return c.writesTestRecords() }) {
		return nil
	}
	if err := createTwins(ctx, s.connection, like, twins, s.note.mark()); err != nil {
		return err
	}
	s.twins = twins
	return nil
}

// run adds the clients and waits until they are ready.
func (s *startup) run(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.team.Timeout)
	defer cancel()
	names, err := s.addClients(ctx)
	if err != nil {
		return err
	}
	if err := s.note.clear(); err != nil {
		return err
	}
	s.note.unlock()
	s.note = nil
	for _, name := range names {
		if err := s.team.await(ctx, name); err != nil {
			return err
		}
	}
	for _, c := range s.clients {
		if c.Run != "" && c.Group != "" {
			if err := stable(ctx, s.connection, c.Group); err != nil {
				return fmt.Errorf("%s has not joined group %s yet: see kdrill logs %s-1", c.Name, c.Group, c.Name)
			}
		}
	}
	return nil
}

func (s *startup) addClients(ctx context.Context) (names []string, err error) {
	since := strconv.FormatInt(time.Now().UnixMilli(), 10)
	if err := s.note.addValues(groupKey, listGroups(s.clients)...); err != nil {
		return nil, err
	}
	if err := begin(ctx, s.connection, s.clients, s.note.mark()); err != nil {
		return nil, err
	}
	through, err := s.team.admit(ctx, s.clients, s.note)
	if err != nil {
		return nil, err
	}
	ctx = context.WithoutCancel(ctx) // otherwise a client could start after it was removed
	probed := map[string]bool{}
	for _, c := range s.clients {
		for range max(1, c.Members) {
			settings := c.configuration()
			settings["since"] = since
			maps.Copy(settings, through[c.Name])
			if len(names) == 0 && len(s.twins) > 0 {
				settings[cluster.TwinsSetting] = strings.Join(s.twins, ",")
			}
			if c.Weights == nil && !c.skipsProbes && claimProbes(probed, c.Produce) {
				settings["probe"] = "true"
			}
			name, err := s.team.Cluster.AddClient(ctx, c.Name, settings, s.team.By)
			if err != nil {
				return nil, err
			}
			names = append(names, name)
		}
	}
	return names, nil
}

func listGroups(clients []Client) []string {
	var groups []string
	for _, c := range clients {
		if group := c.ownGroup(); group != "" {
			groups = append(groups, group)
		}
	}
	return groups
}

// claimProbes reports whether a writer is the first of one of its topics. That writer also probes them.
func claimProbes(probed map[string]bool, topics []string) bool {
	isFirst := slices.ContainsFunc(topics, func(topic string) bool { return !probed[topic] })
	for _, topic := range topics {
		probed[topic] = true
	}
	return isFirst
}

// undo removes everything after a start that failed or was interrupted.
func (s *startup) undo(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.team.Timeout)
	defer cancel()
	if s.allAdded() {
		_, err := s.team.Discard(ctx)
		return err
	}
	if err := s.team.removeAll(ctx, s.note); err != nil {
		return err
	}
	return removeTopics(ctx, s.connection, s.twins) // a new twin may not show its mark yet
}
