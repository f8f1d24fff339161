package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// DeleteTopics deletes topics and their records.
type DeleteTopics struct{ Topics []string }

// Line implements Operation.
func (o DeleteTopics) Line() shell.Line {
	return shell.Command("kdrill topic delete", o.Topics...).Add("--yes")
}

// Interest implements Interested.
func (o DeleteTopics) Interest() admin.Interest { return interestInTopics(o.Topics) }

func interestInTopics(names []string) admin.Interest {
	return admin.Interest{Offsets: names, Only: names}
}

// Plan implements Operation.
func (o DeleteTopics) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return Plan{Cost: "This permanently deletes all of their records."}, nil
	}
	var plan Plan
	partitions, records, whole := 0, int64(0), true
	for _, name := range o.Topics {
		t, ok := s.Topic(name)
		if !ok {
			return Plan{}, NoTopic(s, name)
		}
		n, known := recordsOf(t)
		plan.Changes = append(plan.Changes, Change{What: "topic " + name, Before: holds(len(t.Partitions), n, known), After: "deleted"})
		partitions, records, whole = partitions+len(t.Partitions), records+n, whole && known
	}
	plan.Cost = "This permanently deletes " + holds(partitions, records, whole) + "."
	return plan, nil
}

// recordsOf returns the number of records in a topic. known is false if it is unknown for a partition.
func recordsOf(t *admin.Topic) (n int64, known bool) {
	known = true
	for _, p := range t.Partitions {
		if p.End < 0 || p.Start < 0 {
			known = false
			continue
		}
		n += p.End - p.Start
	}
	return n, known
}

func holds(partitions int, records int64, known bool) string {
	text := human.Plural(partitions, "partition") + " with " + human.AtLeast(records, known) + " record"
	if records != 1 || !known {
		text += "s"
	}
	return text
}

// Do implements Operation. It waits until the topics are no longer listed. If some are refused, the others are still
// deleted.
func (o DeleteTopics) Do(ctx context.Context, c *kclient.Client) (string, error) {
	var deleted []string
	var refused error
	err := c.AtController(ctx, func(ctx context.Context, k *kadm.Client) error {
		deleted, refused = nil, nil
		answer, err := k.DeleteTopics(ctx, o.Topics...)
		if err != nil {
			return err
		}
		for _, name := range o.Topics {
			t, err := answer.On(name, nil)
			if err == nil {
				err = kclient.Permission(kclient.InWords(t.Err, t.ErrMessage), int16(kmsg.DeleteTopics), name)
			}
			switch {
			case err == nil:
				deleted = append(deleted, name)
			case errors.Is(err, kerr.NotController):
				return err
			case refused == nil:
				refused = fmt.Errorf("delete topic %s: %w", name, orNoSuchTopic(name, err))
			}
		}
		return nil
	})
	if err != nil {
		return "", fmt.Errorf("delete %s: %w", human.And(o.Topics), err)
	}
	if len(deleted) > 0 {
		err = until(ctx, c, strings.Join(deleted, ", ")+": marked for deletion; its files are deleted when all brokers with a replica are running", func(m *kmsg.MetadataResponse) bool {
			for _, t := range m.Topics {
				if t.ErrorCode != kerr.UnknownTopicOrPartition.Code {
					return false
				}
			}
			return true
		}, deleted...)
	}
	switch {
	case refused != nil && len(deleted) > 0:
		return "", fmt.Errorf("%w (%s deleted)", refused, human.And(deleted))
	case refused != nil:
		return "", refused
	case len(deleted) == 1:
		return "Topic " + deleted[0] + " deleted.", err
	}
	return human.Plural(len(deleted), "topic") + " deleted.", err
}

// NoTopic returns why the snapshot does not contain a topic, which may exist nevertheless.
func NoTopic(s *admin.Snapshot, name string) error {
	if why := s.Unread[admin.UnreadTopics]; why != "" {
		return fmt.Errorf("could not look up topic %s: %s", name, why)
	}
	if slices.Contains(s.Hidden, admin.HiddenTopics) {
		return fmt.Errorf("there is no topic %s, or you are not allowed to see it (%s): kdrill topics lists the others", name, kclient.Grant("Describe", "--topic", name))
	}
	return noSuchTopic(name)
}

// noSuchTopic returns the error for a topic that certainly does not exist. Brokers confirm this only to users that may
// describe the topic.
func noSuchTopic(name string) error {
	return fmt.Errorf("there is no topic %s: kdrill topics lists all topics", name)
}

// orNoSuchTopic replaces a protocol error for a missing topic with a readable one.
func orNoSuchTopic(name string, err error) error {
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return noSuchTopic(name)
	}
	return err
}
