package operate

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/background"
)

// Permitted returns an error if the brokers report that the user lacks a permission for an operation. Call it before the user has to
// answer or wait. The operations that are missing here let the brokers check their request when they plan.
func Permitted(ctx context.Context, c *kclient.Client, o Operation) error {
	switch o := o.(type) {
	case DeleteTopics:
		return c.MaySendForTopics(ctx, kmsg.DeleteTopics, o.Topics...)
	case TruncateTopics:
		return c.MaySendForTopics(ctx, kmsg.DeleteRecords, o.Topics...)
	case ResetOffsets:
		return mayCommit(ctx, c, o.Groups, o.interest().Offsets)
	case SkipRecord:
		return mayCommit(ctx, c, []string{o.Group}, []string{o.Topic})
	case DeleteGroups:
		return c.MaySendForGroups(ctx, kmsg.DeleteGroups, o.Groups...)
	case DeleteOffsets:
		return c.MaySendForGroups(ctx, kmsg.OffsetDelete, o.Group)
	case RemoveMembers:
		return c.MaySendForGroups(ctx, kmsg.LeaveGroup, o.Group)
	case Produce:
		return c.MaySendForTopics(ctx, kmsg.Produce, o.Topic)
	case AddPartitions:
		if grows, err := o.checkGrowth(ctx, c); err == nil && !grows {
			return nil
		}
		return c.MaySendForTopics(ctx, kmsg.CreatePartitions, o.Topic)
	case AlterConfigs:
		if o.Broker != "" {
			return c.MaySendForCluster(ctx, kmsg.IncrementalAlterConfigs)
		}
		if o.Group == "" {
			return c.MaySendForTopics(ctx, kmsg.IncrementalAlterConfigs, o.Topic)
		}
	case AlterTopic:
		return permitAll(ctx, c, o.Parts())
	case Undo:
		parts, _ := inverseOf(o.Entry.Values) // the plan reports a damaged entry
		return permitAll(ctx, c, parts)
	case restoreOffsets:
		groups := slices.Sorted(maps.Keys(o.saved))
		return mayCommit(ctx, c, groups, o.saved.Topics(groups))
	case UpdateFeatures:
		return c.MaySendForCluster(ctx, kmsg.UpdateFeatures)
	case AddACLs:
		return mayChangeRules(ctx, c, kmsg.CreateACLs)
	case DeleteACLs:
		return mayChangeRules(ctx, c, kmsg.DeleteACLs)
	case AlterQuota:
		return c.MaySendForCluster(ctx, kmsg.AlterClientQuotas)
	case Elect, ElectUnclean, ElectAway:
		return c.MaySendForCluster(ctx, kmsg.ElectLeaders)
	case Mover, CancelMoves, restoreOrder:
		return c.MaySendForCluster(ctx, kmsg.AlterPartitionAssignments)
	case Amend:
		if _, ok := o.Amendment.(reassign.Steering); ok {
			return c.MaySendForCluster(ctx, kmsg.AlterPartitionAssignments)
		}
	case SetPassword, DeleteUsers:
		if _, err := c.Accounts(ctx); kclient.Denied(err) { // Alter includes Describe
			return kclient.Permission(kerr.ClusterAuthorizationFailed, int16(kmsg.AlterUserSCRAMCredentials), "")
		}
		return c.MaySendForCluster(ctx, kmsg.AlterUserSCRAMCredentials)
	}
	return nil
}

func permitAll(ctx context.Context, c *kclient.Client, parts []Operation) error {
	for _, part := range parts {
		if err := Permitted(ctx, c, part); err != nil {
			return err
		}
	}
	return nil
}

func mayCommit(ctx context.Context, c *kclient.Client, groups, topics []string) error {
	var forTopics error
	var asking background.Group
	asking.Go(func() { forTopics = c.MaySendForTopics(ctx, kmsg.OffsetCommit, topics...) })
	forGroups := c.MaySendForGroups(ctx, kmsg.OffsetCommit, groups...)
	asking.Wait()
	return cmp.Or(forGroups, forTopics)
}

func mayChangeRules(ctx context.Context, c *kclient.Client, key kmsg.Key) error {
	if _, err := c.ACLsOfType(ctx, kmsg.ACLResourceTypeCluster); kclient.Denied(err) { // Alter includes Describe
		return kclient.Permission(kerr.ClusterAuthorizationFailed, int16(key), "")
	}
	return c.MaySendForCluster(ctx, key)
}
