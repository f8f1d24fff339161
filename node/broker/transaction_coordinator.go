package broker

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
	"kdrill/node/broker/internaltopic"
	"kdrill/node/broker/metadata"
	"kdrill/node/broker/replica"
	"kdrill/node/broker/txn"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/loggers"
)

// Transactional ids are stored in the partitions of the transactions topic that this broker leads.

func (b *Broker) newTransactions() *txn.Coordinator {
	return txn.New(txn.Config{
		PartitionFor: func(id string) int32 { return b.internals.PartitionFor(internaltopic.Transactions, id) },
		Store:        transactionsStore{b.replicas},
		ProducerID:   b.producerIDs.Take,
		Leader: func(topic string, partition int32) (int32, bool) {
			return leaderIn(b.cache.Current(), topic, partition)
		},
		GroupPartition: func(id string) (at int32, ok bool) {
			at = b.internals.PartitionFor(internaltopic.Offsets, id)
			return at, at >= 0
		},
		BumpsEpochs: func() bool { return b.member.bumpsEpochs() },
		Mark:        b.mark,
		Settings:    transactionSettings(b.settings.Values),
		Log:         b.loggers.Named(loggers.Transaction),
	})
}

// leaderIn returns the leader of a partition, or -1 if there is none or it is not known yet. known is false if the
// partition does not exist. If a broker coordinates transactions but its metadata lacks their topic, it has not
// received any metadata yet, because LeaderAndIsr arrives first.
func leaderIn(c *metadata.Cluster, topic string, partition int32) (id int32, known bool) {
	if p, ok := c.Partition(topic, partition); ok {
		return p.Leader, true
	}
	return -1, c.Topics[internaltopic.Transactions] == nil
}

// transactionsStore stores the records of transaction coordinators.
type transactionsStore struct{ replicas *replica.Replicas }

func (s transactionsStore) Append(ctx context.Context, partition, epoch int32, batch []byte) error {
	_, err := s.replicas.AppendInternal(ctx, internaltopic.Transactions, partition, epoch, batch, nil)
	return err
}

func (s transactionsStore) Read(partition int32) iter.Seq2[[]byte, error] {
	return s.replicas.ReadInternal(internaltopic.Transactions, partition)
}

// mark sends markers to a broker, possibly this one.
func (b *Broker) mark(ctx context.Context, to int32, req *kmsg.WriteTxnMarkersRequest) (*kmsg.WriteTxnMarkersResponse, error) {
	if to == b.settings.BrokerID {
		return b.replicas.WriteTxnMarkers(ctx, req), nil
	}
	answer, err := b.askBroker(ctx, b.markerPeers, to, req)
	if err != nil {
		return nil, err
	}
	return answer.(*kmsg.WriteTxnMarkersResponse), nil
}

// askBroker sends another broker a request about transactions. Markers wait for replicas, so they have connections of
// their own: requests of replicas to the controller and the verification of producers must not wait behind them. A
// request to a broker that hangs ends when that broker's session has expired.
func (b *Broker) askBroker(ctx context.Context, by *peers, id int32, req kmsg.Request) (kmsg.Response, error) {
	address, ok := b.endpoint(id)
	if !ok {
		return nil, fmt.Errorf("%s: broker %d is not alive", kmsg.NameForKey(req.Key()), id)
	}
	gone := fmt.Errorf("%s: broker %d left", kmsg.NameForKey(req.Key()), id)
	ctx, cancel := b.cache.While(ctx, func(c *metadata.Cluster) bool { return c.Alive(id) }, gone)
	defer cancel()
	return by.request(ctx, address, req)
}

// marked informs group coordinators of the outcome of a transaction with offsets.
func (b *Broker) marked(ctx context.Context, topic string, partition int32, producerID int64, committed bool) error {
	if topic != internaltopic.Offsets {
		return nil
	}
	return b.groups.Decide(ctx, partition, producerID, committed)
}

// verifyTimeout limits how long a producer waits for its transaction's coordinator.
const verifyTimeout = 5 * time.Second

// verify asks a transaction's coordinator about partitions (KIP-890).
func (b *Broker) verify(ctx context.Context, v replica.Verification) map[log.TopicPartition]error {
	if !v.Add && !b.values().Bool("transaction.partition.verification.enable") {
		return nil
	}
	for try := 0; ; try++ {
		answer, err := b.askVerification(ctx, v)
		wrong := unverified(v.Partitions, answer, err)
		if !v.Add || try == 5 || !anyConcurrent(wrong) {
			return wrong
		}
		if sleep.For(ctx, addPause) != nil { // the producer's last transaction is about to end
			return wrong
		}
	}
}

// addPause is the pause before partitions are added to a transaction again (add.partitions.to.txn.retry.backoff.ms).
const addPause = 20 * time.Millisecond

func anyConcurrent(wrong map[log.TopicPartition]error) bool {
	for _, err := range wrong {
		if errors.Is(err, kerr.ConcurrentTransactions) {
			return true
		}
	}
	return false
}

// unverified returns an error for each partition that the coordinator has not confirmed as part of the transaction.
func unverified(asked []log.TopicPartition, verdicts map[log.TopicPartition]error, err error) map[log.TopicPartition]error {
	wrong := map[log.TopicPartition]error{}
	for _, at := range asked {
		verdict, judged := verdicts[at]
		switch {
		case err != nil:
			wrong[at] = err
		case !judged:
			wrong[at] = kerr.CoordinatorNotAvailable
		case verdict != nil:
			wrong[at] = verdict
		}
	}
	return wrong
}

func (b *Broker) askVerification(ctx context.Context, v replica.Verification) (map[log.TopicPartition]error, error) {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.Version = 5
	t := kmsg.NewAddPartitionsToTxnRequestTransaction()
	t.TransactionalID, t.ProducerID, t.ProducerEpoch, t.VerifyOnly = v.TransactionalID, v.ProducerID, v.ProducerEpoch, !v.Add
	for _, at := range v.Partitions {
		topic := kmsg.NewAddPartitionsToTxnRequestTransactionTopic()
		topic.Topic, topic.Partitions = at.Topic, []int32{at.Partition}
		t.Topics = append(t.Topics, topic)
	}
	req.Transactions = append(req.Transactions, t)
	leader, ok := b.cache.Current().Partition(internaltopic.Transactions, b.internals.PartitionFor(internaltopic.Transactions, v.TransactionalID))
	if !ok {
		return nil, kerr.CoordinatorNotAvailable
	}
	var resp *kmsg.AddPartitionsToTxnResponse
	if leader.Leader == b.settings.BrokerID {
		resp = b.transactions.AddPartitionsToTxn(ctx, req)
	} else {
		limit, cancel := context.WithTimeout(ctx, verifyTimeout)
		defer cancel()
		answer, err := b.askBroker(limit, b.verifyPeers, leader.Leader, req)
		if err != nil {
			b.log.Debug("transaction not verified", "transactional_id", v.TransactionalID, "err", err)
			return nil, kerr.CoordinatorNotAvailable
		}
		resp = answer.(*kmsg.AddPartitionsToTxnResponse)
	}
	if resp.ErrorCode != 0 {
		return nil, kerr.ErrorForCode(resp.ErrorCode)
	}
	verdicts := map[log.TopicPartition]error{}
	for _, t := range resp.Transactions {
		for _, topic := range t.Topics {
			for _, p := range topic.Partitions {
				verdicts[log.TopicPartition{Topic: topic.Topic, Partition: p.Partition}] = kerr.ErrorForCode(p.ErrorCode)
			}
		}
	}
	return verdicts, nil
}
