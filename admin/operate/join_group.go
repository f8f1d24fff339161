package operate

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate/membership"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// JoinGroup reads topics as a member of a group, and commits. It is no [Operation], because the caller has the output: see [Driver].
type JoinGroup struct {
	Group  string
	Topics []string
}

// Look returns the command that prints the same records, and changes nothing.
func (o JoinGroup) Look() shell.Line {
	return shell.Command("kdrill consume", o.Topics...).With("--unread-by", o.Group)
}

// Permitted is [Permitted] for this change.
func (o JoinGroup) Permitted(ctx context.Context, c *kclient.Client) error {
	var ofTopics, ofHidden error
	var asking background.Group
	asking.Go(func() { ofTopics = c.MaySendForTopics(ctx, kmsg.Fetch, o.Topics...) })
	asking.Go(func() { // a login without any rule for the group may not even ask for its permissions
		switch coordinator, _, err := c.FindCoordinator(ctx, o.Group); {
		case err == nil:
			c.ConnectAhead(kmsg.JoinGroup, coordinator) // joins have a connection of their own
		case kclient.Denied(err):
			ofHidden = kclient.Permission(kerr.GroupAuthorizationFailed, int16(kmsg.JoinGroup), o.Group)
		}
	})
	ofGroup := c.MaySendForGroups(ctx, kmsg.JoinGroup, o.Group)
	asking.Wait()
	return cmp.Or(ofTopics, ofHidden, ofGroup)
}

// Read returns the snapshot for [JoinGroup.Plan].
func (o JoinGroup) Read(ctx context.Context, c *kclient.Client) (*admin.Snapshot, error) {
	interest := interestIn([]string{o.Group})
	interest.Offsets, interest.Only = o.Topics, o.Topics
	return observe.Once(ctx, c, interest)
}

// Plan returns the plan for a snapshot.
func (o JoinGroup) Plan(s *admin.Snapshot) (plan Plan, err error) {
	g, err := o.find(s)
	if err != nil {
		return plan, err
	}
	var uncommitted []string
	for _, name := range o.Topics {
		t, exists := s.Topic(name)
		if !exists {
			return plan, kclient.NoTopic(s, name)
		}
		uncommitted = append(uncommitted, uncommittedIn(g, t)...)
		plan.Changes = append(plan.Changes, Change{What: o.Group + " in " + name, Before: describeLagIn(g, t), After: "read and committed"})
	}
	if len(uncommitted) > 0 {
		const text = "Group %s has no offset in %s, and starts at the first record there."
		plan.alertOf(fmt.Sprintf(text, o.Group, human.Some(uncommitted, 3)))
	}

	plan.harm(LosesData, o.describeReaders(s, g))
	plan.basis.facts = []string{o.Group, fmt.Sprint(len(plan.Harms()))}
	return plan, nil
}

// find returns the group, or an empty one if it is new.
func (o JoinGroup) find(s *admin.Snapshot) (*admin.Group, error) {
	if _, exists := s.Group(o.Group); !exists {
		_, isOffline := offlineOffsets(s, o.Group)
		if isUnknown := isOffline || len(silentBrokers(s)) > 0; !isUnknown && s.OtherGroups[o.Group] == "" {
			return &admin.Group{ID: o.Group}, nil
		}
	}
	g, err := known(s, o.Group)
	if err != nil {
		return nil, err
	}
	if g.Type == admin.Share || g.Type == admin.Streams || g.Protocol == "stream" {
		kind := admin.Streams
		if g.Type == admin.Share {
			kind = admin.Share
		}
		problem := fmt.Errorf("%s is a %s group, which a consumer cannot join", o.Group, kind)
		return nil, shell.Suggest(problem, "look at its unread records with", o.Look())
	}
	return g, nil
}

// describeReaders returns the harm for the other consumers of a group, or "".
func (o JoinGroup) describeReaders(s *admin.Snapshot, g *admin.Group) string {
	look := fmt.Sprintf(" To look without committing, use %s instead of --group.", shell.Command("--unread-by", o.Group))
	switch {
	case len(g.Members) == 1 && strings.HasPrefix(g.Members[0].ClientID, "kdrill"):
		const text = "Group %s has 1 member, which is another kdrill. If that was killed, repeat the command in %d s. " +
			"Otherwise each would miss the records that the other prints."
		return fmt.Sprintf(text, o.Group, int(membership.SessionTimeout.Seconds())) + look
	case len(g.Members) > 0:
		const text = "Group %s has %s. kdrill would cause a rebalance, and the application would never get the records that kdrill prints."
		return fmt.Sprintf(text, o.Group, human.Plural(len(g.Members), "member")) + look
	case g.CommitsWithoutMembers():
		return warnOfStandalone(s, o.Group).Text + " It and kdrill would overwrite each other's offsets." + look
	}
	return ""
}

// uncommittedIn names the partitions with records in which a group has no offset, or only the topic if that is true of all.
func uncommittedIn(g *admin.Group, t *admin.Topic) (names []string) {
	committed := map[int32]bool{}
	for _, row := range g.Of(t.Name) {
		if row.Committed >= 0 {
			committed[row.Partition] = true
		}
	}
	if len(committed) == 0 {
		return []string{t.Name}
	}
	for i := range t.Partitions {
		if p := &t.Partitions[i]; !committed[p.ID] && (p.End < 0 || p.End > p.Start) {
			names = append(names, admin.TopicPartition{Topic: t.Name, Partition: p.ID}.String())
		}
	}
	return names
}

// describeLagIn returns the lag of a group that starts at the first record wherever it has no offset.
func describeLagIn(g *admin.Group, t *admin.Topic) string {
	committed := map[int32]int64{}
	for _, row := range g.Of(t.Name) {
		committed[row.Partition] = row.Committed
	}
	var lag int64
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if p.Start < 0 || p.End < 0 {
			return "unknown lag"
		}
		lag += max(p.End-max(p.Start, committed[p.ID]), 0)
	}
	return "lag " + human.Count(lag)
}
