package observe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// askEligible is the name of this query in observation.busy.
const askEligible = "eligible"

// weak returns the topics of a KRaft cluster with a partition that is, or was, below min.insync.replicas. Only there
// can the replicas that may lead differ from those in sync.
func (w *world) weak() (names []string) {
	if w.mode != admin.ModeKRaft || w.Sum.Offline+w.Sum.BelowMinISR == 0 && !w.wasWeak {
		return nil
	}
	for name, t := range w.Topics {
		if slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool {
			return p.Offline() || t.ISRShortfall(&p) != "" || p.Eligible != nil
		}) {
			names = append(names, name)
		}
	}
	w.wasWeak = len(names) > 0
	slices.Sort(names)
	return names
}

// readEligible asks any broker which replicas may lead. Versions of Kafka before 3.8 cannot answer; there, only
// replicas in sync may lead.
func readEligible(ctx context.Context, c *kclient.Client, topics []string, post func(func(*world))) {
	for cursor := (*kmsg.DescribeTopicPartitionsRequestCursor)(nil); len(topics) > 0; {
		resp, err := c.AskAny(ctx, func() kmsg.Request {
			req := kmsg.NewPtrDescribeTopicPartitionsRequest()
			for _, name := range topics {
				t := kmsg.NewDescribeTopicPartitionsRequestTopic()
				t.Topic = name
				req.Topics = append(req.Topics, t)
			}
			req.Cursor = cursor
			return req
		}, kclient.Answered)
		if err != nil {
			return
		}
		answer := resp.(*kmsg.DescribeTopicPartitionsResponse)
		post(func(w *world) { w.applyEligible(answer) })
		if answer.NextCursor == nil {
			return
		}
		next := kmsg.NewDescribeTopicPartitionsRequestCursor()
		next.Topic, next.Partition = answer.NextCursor.Topic, answer.NextCursor.Partition
		cursor = &next
	}
}

func (w *world) applyEligible(resp *kmsg.DescribeTopicPartitionsResponse) {
	for _, t := range resp.Topics {
		if t.Topic == nil || t.ErrorCode != 0 || w.Topics[*t.Topic] == nil {
			continue
		}
		known := len(w.Topics[*t.Topic].Partitions)
		for _, q := range t.Partitions {
			if q.Partition < 0 || int(q.Partition) >= known {
				continue
			}
			w.change(*t.Topic, q.Partition, func(p *admin.Partition) {
				isErased := q.LeaderID < 0 && len(q.ISR) == 0 // an empty list then differs from an unread one
				p.Eligible = nil
				if len(q.EligibleLeaderReplicas)+len(q.LastKnownELR) > 0 || isErased {
					p.Eligible = &admin.Eligible{Replicas: append([]int32{}, q.EligibleLeaderReplicas...), LastLeader: -1}
				}
				if len(q.LastKnownELR) > 0 && q.LeaderID < 0 {
					p.Eligible.LastLeader = q.LastKnownELR[0]
				}
			})
		}
	}
}
