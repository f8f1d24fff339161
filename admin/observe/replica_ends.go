package observe

import (
	"context"
	"iter"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/admin/observe/lastepoch"
)

// askEnds is the name of this query in observation.busy.
const askEnds = "replica ends"

// askReplicaEnds asks each broker for the ends of its replicas of the shown partitions, in one request.
func (o *observation) askReplicaEnds(ctx context.Context, shown []admin.TopicPartition) {
	if len(shown) == 0 {
		o.world.brokerHistory.ReplicaEnds = nil
	}
	if o.world.brokerHistory.FollowersHidden {
		return
	}
	for broker, partitions := range o.world.reachableReplicas(shown) {
		searches := o.world.planEpochSearches(broker, partitions.Each)
		o.start(ctx, askEnds+strconv.Itoa(int(broker)), func(ctx context.Context, post func(func(*world))) {
			if ends, err := readLogEndsOf(ctx, o.client, broker, partitions); err == nil {
				at := time.Now()
				epochs := searches.Run(ctx, o.client, broker, ends)
				post(func(w *world) {
					w.brokerHistory.NoteReplicaEnds(broker, ends, epochs, at)
					w.noteLogEnds(broker, ends, at)
				})
			}
		})
	}
}

// reachableReplicas returns the replicas of some partitions by broker, without brokers that do not answer.
func (w *world) reachableReplicas(partitions []admin.TopicPartition) map[int32]history.PartitionList {
	byBroker := map[int32]history.PartitionList{}
	for _, at := range partitions {
		p := w.Partition(at)
		if p == nil || p.Opaque() {
			continue
		}
		for _, broker := range p.Replicas {
			if w.Answers(broker) {
				byBroker[broker] = byBroker[broker].With(at)
			}
		}
	}
	return byBroker
}

// offline returns the partitions without a leader that match, sorted.
func (w *world) offline(matches func(*admin.Partition) bool) (all []admin.TopicPartition) {
	if w.Sum.Offline == 0 {
		return nil
	}

	for _, t := range w.Topics {
		if t.Totals().Offline == 0 {
			continue
		}
		for i := range t.Partitions {
			if p := &t.Partitions[i]; p.Offline() && matches(p) {
				all = append(all, admin.TopicPartition{Topic: t.Name, Partition: p.ID})
			}
		}
	}
	slices.SortFunc(all, admin.TopicPartition.Compare)
	return all
}

// needsEnds reports whether a finding about an offline partition depends on the ends of its running replicas. They show the best replica
// for an unclean election, or a last leader that has lost its log.
func (w *world) needsEnds(p *admin.Partition) bool {
	e := p.Eligible
	return e != nil && (w.Answers(e.LastLeader) || e.LastLeader < 0 && len(e.Replicas) == 0)
}

// readOfflineEnds reads the ends of the running replicas of offline partitions, which show the cost of an unclean election.
func (l *look) readOfflineEnds(ctx context.Context, c *kclient.Client) {
	all := l.world.offline(func(*admin.Partition) bool { return true })
	l.readEnds(ctx, c, l.world.reachableReplicas(all))
}

func (l *look) readEnds(ctx context.Context, c *kclient.Client, byBroker map[int32]history.PartitionList) {
	for broker, partitions := range byBroker {
		var searches lastepoch.Searches
		l.post(func(w *world) { searches = w.planEpochSearches(broker, partitions.Each) })
		l.ask(func() {
			if ends, err := readLogEndsOf(ctx, c, broker, partitions); err == nil {
				epochs := searches.Run(ctx, c, broker, ends)
				l.post(func(w *world) { w.brokerHistory.NoteReplicaEnds(broker, ends, epochs, time.Now()) })
			}
		})
	}
	l.waiting.Wait()
}

// planEpochSearches returns the searches for the offline partitions in which an unclean election could choose among several replicas.
func (w *world) planEpochSearches(broker int32, partitions iter.Seq[admin.TopicPartition]) lastepoch.Searches {
	all := lastepoch.Searches{}
	for at := range partitions {
		p := w.Partition(at)
		isRival := func(id int32) bool { return id != broker && w.Answers(id) }
		if p == nil || !p.Offline() || !slices.ContainsFunc(p.Replicas, isRival) {
			continue
		}
		all.Add(at, w.Topics[at.Topic].ID, p, w.brokerHistory.ReplicaEnds[broker][at])
	}
	return all
}
