package observe

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/connectors"
	"kdrill/admin/observe/history"
	"kdrill/admin/observe/survey"
	"kdrill/admin/values/connectstate"
	"kdrill/internal/background"
)

// takeSurvey is [survey.Take] with the facts for which records must be fetched, and with the connectors.
func takeSurvey(ctx context.Context, c *kclient.Client, s *admin.Snapshot, before admin.Survey) admin.Survey {
	return finishSurvey(ctx, c, s, before, survey.Begin(ctx, c, s, before))
}

// finishSurvey takes the result of [survey.Begin].
func finishSurvey(
	ctx context.Context, c *kclient.Client, s *admin.Snapshot, before admin.Survey, finish func(*admin.Snapshot) admin.Survey,
) admin.Survey {
	var next admin.Survey
	var connect connectstate.Connect
	var parts background.Group
	parts.Go(func() { next = finish(s) })
	parts.Go(func() { connect = connectors.SurveyConnectors(ctx, c, Once, s, before.Connect) })
	parts.Wait()

	next.Connect = connect
	if !c.Config().WithoutRecords {
		countAborts(ctx, c, s, &next)
	}
	return next
}

// The extent of a look at the end of a log.
const (
	lastTransactions = 5
	leastLastOffsets = 20
	lastBytes        = 8 * history.ProbeBytes
)

// countAborts looks at the last transactions in the topics whose producer has a new epoch.
func countAborts(ctx context.Context, c *kclient.Client, s *admin.Snapshot, taken *admin.Survey) {
	due := map[int32][]history.Search{}
	producers := map[string]*admin.RestartedProducer{}
	for i := range taken.Writes {
		w := &taken.Writes[i]
		producer := &w.Producers.Restarted
		at := admin.TopicPartition{Topic: w.Topic, Partition: producer.Partition}
		p, exists := s.Partition(at)
		if !producer.IsSuspect || !exists || p.Storage.Remote || p.Start < 0 || !s.Serves(p.Leader) {
			continue
		}
		from := max(p.Start, p.End-max(leastLastOffsets, lastTransactions*producer.Offsets))
		last := history.Search{Position: admin.Position{TopicPartition: at}, TopicID: w.ID, From: from, Bytes: lastBytes}
		due[p.Leader] = append(due[p.Leader], last)
		producers[w.Topic] = producer
	}
	for leader, searches := range due {
		chosen := history.Affordable(searches, history.MaxProbeBytes)
		fetchHeads(ctx, c, leader, chosen, true, func(s history.Search, sent *kmsg.FetchResponseTopicPartition) {
			producers[s.Topic].IsSuspect = false
			if end, _, record := firstRecord(sent, s.From); record == nil && sent.ErrorCode == 0 && end >= sent.LastStableOffset {
				producers[s.Topic].Aborts = len(sent.AbortedTransactions)
			}
		})
	}
}
