package clone

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/sleep"
)

// builder has the connections to a new copy.
type builder struct {
	*Shape
	nodes  *cluster.Client
	kafka  *kgo.Client
	config kclient.Config
}

// Build gives a new cluster, whose nodes all serve, the contents of the shape. It then compares the two, adds the differences to the
// notes, and stores these for [Notes]. report gets the name of each step, and timeout limits it.
func (s *Shape) Build(ctx context.Context, nodes *cluster.Client, timeout time.Duration, report func(string)) error {
	status, err := nodes.Status(ctx)
	if err != nil {
		return err
	}
	b := builder{Shape: s, nodes: nodes, config: fault.Observed(status)}
	b.config.Deadline = timeout
	b.kafka, err = kgo.NewClient(
		kgo.SeedBrokers(status.Bootstrap...), kgo.ClientID("kdrill-copy"), kgo.DisableClientMetrics(), kgo.MetadataMinAge(pollEvery),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DisableIdempotentWrite(),
		kgo.ProduceRequestTimeout(time.Minute), kgo.UnknownTopicRetries(-1), kgo.AlwaysRetryEOF(),
		security.PinnedDialer(status.Identity()),
	)
	if err != nil {
		return err
	}
	defer b.kafka.Close()
	for _, step := range b.steps() {
		report(step.name)
		limited, cancel := context.WithTimeout(ctx, timeout)
		err := step.do(limited)
		if err != nil && limited.Err() != nil {
			err = fmt.Errorf("not done after %s (%w): raise --timeout, or copy less with --topics and --data", timeout, err)
		}
		cancel()
		if err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	return writeNotes(nodes.Directory(), s.Notes)
}

type step struct {
	name string
	do   func(context.Context) error
}

// steps starts the clients while all brokers run, because a client on an offline partition would never be ready.
func (b *builder) steps() []step {
	all := []step{
		{"preparing the brokers", b.prepare},
		{"creating topics", b.createTopics},
		{"ordering replicas", b.orderReplicas},
		{"generating records", b.fill},
		{"creating groups", b.createGroups},
	}
	if len(b.Clients) > 0 {
		all = append(all, step{"starting the traffic", b.startClients})
	}
	return append(all, step{"matching the state of the original", b.matchState})
}

const pollEvery = 100 * time.Millisecond

// retry repeats an attempt until it succeeds. If the context ends first, it returns the last error before that.
func retry(ctx context.Context, attempt func() error) (last error) {
	for {
		began := time.Now()
		err := attempt()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return cmp.Or(last, err)
		}
		last = err
		if sleep.For(ctx, max(pollEvery, time.Since(began))) != nil { // large metadata is expensive
			return last
		}
	}
}

// await waits until the metadata of the copy passes a check.
func (b *builder) await(ctx context.Context, check func(kadm.Metadata) error) error {
	return retry(ctx, func() error {
		m, err := kadm.NewClient(b.kafka).Metadata(ctx)
		if err != nil {
			return err
		}
		return check(m)
	})
}

func (b *builder) awaitBrokers(ctx context.Context, n int) error {
	return b.await(ctx, func(m kadm.Metadata) error {
		if len(m.Brokers) != n {
			return fmt.Errorf("%d brokers are registered instead of %d", len(m.Brokers), n)
		}
		return nil
	})
}

// prepare waits for the brokers, and sets the feature that decides which replicas may lead.
func (b *builder) prepare(ctx context.Context) error {
	if err := b.awaitBrokers(ctx, len(b.Brokers)); err != nil || b.ELR < 0 {
		return err
	}
	c, err := kclient.Dial(ctx, b.config)
	if err != nil {
		return err
	}
	defer c.Close()
	s, err := observe.Once(ctx, c, admin.Interest{})
	if err != nil || elrLevel(s) == b.ELR {
		return err
	}
	update := operate.UpdateFeatures{Levels: map[string]int16{elrFeature: b.ELR}, Down: b.ELR < elrLevel(s)}
	if _, err := update.Do(ctx, c); err != nil {
		b.note("The copy cannot have %s=%d, so it may elect other leaders: %v.", elrFeature, b.ELR, err)
	}
	return ctx.Err()
}

func (b *builder) endBroker(ctx context.Context, id int32) error {
	order := cluster.Order{Verb: cluster.Kill, By: b.Origin.Label(), Sure: true}
	if slices.Contains(b.Stopped, id) {
		order.Verb = cluster.Stop
	}
	if err := b.nodes.Do(ctx, admin.NodeName(id), order); err != nil {
		return err
	}
	_, err := b.nodes.Await(ctx, admin.NodeName(id), func(n cluster.NodeStatus) bool { return !n.State.Runs() })
	return err
}

// matchState ends the brokers that are down in the original, and notes the partitions whose state still differs.
func (b *builder) matchState(ctx context.Context) error {
	for i, id := range b.Down {
		if err := b.endBroker(ctx, id); err != nil {
			return err
		}
		if err := b.awaitBrokers(ctx, len(b.Brokers)-i-1); err != nil {
			return err
		}
	}
	return b.await(ctx, func(m kadm.Metadata) error {
		leaders, isrs, err := b.differences(m)
		b.noteFor(leaders, "The leader differs from the original, or the partition is offline in only one of them")
		b.noteFor(isrs, "The ISR differs from the original, because all running replicas of a copy are in sync")
		return err
	})
}

// differences returns the partitions with another leader, and those with another ISR.
func (s *Shape) differences(m kadm.Metadata) (leaders, isrs []string, err error) {
	isDown := func(id int32) bool { return slices.Contains(s.Down, id) }
	for at, p := range s.partitions {
		switch got := m.Topics[at.Topic].Partitions[at.Partition]; {
		case !slices.Equal(got.Replicas, p.Replicas), got.Leader >= 0 && slices.ContainsFunc(got.ISR, isDown):
			return nil, nil, errors.New(at.String() + " is still changing")
		case got.Leader != p.Leader:
			leaders = append(leaders, at.String())
		case !slices.Equal(slices.Sorted(slices.Values(got.ISR)), slices.Sorted(slices.Values(p.ISR))):
			isrs = append(isrs, at.String())
		}
	}
	return leaders, isrs, nil
}
