package clone

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/control"
	"kdrill/cluster/fault"
	"kdrill/internal/sleep"
)

// builder has the connections to a new copy.
type builder struct {
	*Shape
	nodes  *control.Client
	kafka  *kgo.Client
	config kclient.Config
}

// Build gives a new cluster, whose nodes all serve, the contents of the shape. It then compares the two, and stores the differences.
// report gets the name of each step, and timeout limits it.
func (s *Shape) Build(ctx context.Context, nodes *control.Client, timeout time.Duration, report func(string)) error {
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
	if err := s.Record().Write(nodes.Directory()); err != nil {
		return err
	}
	return writeNotes(nodes.Directory(), s.Notes())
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
	}
	if len(b.FailedDirs) > 0 {
		all = append(all, step{"placing replicas in directories", b.placeInDirs})
	}
	all = append(all, step{"generating records", b.fill}, step{"creating groups", b.createGroups})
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

// prepare waits for the brokers, and sets what is stored in the cluster.
func (b *builder) prepare(ctx context.Context) error {
	if err := b.awaitBrokers(ctx, len(b.Brokers)); err != nil {
		return err
	}
	if b.Mode == cluster.KRaft {
		if err := b.setELR(ctx); err != nil {
			return err
		}
	}
	return b.setDynamicConfigs(ctx)
}

// setELR sets the feature that decides which replicas may lead.
func (b *builder) setELR(ctx context.Context) error {
	c, err := kclient.Dial(ctx, b.config)
	if err != nil {
		return err
	}
	defer c.Close()
	s, err := observe.Once(ctx, c, interests.Interest{})
	if err != nil || levelOf(s, elrFeature) == b.ELR {
		return err
	}
	update := operate.UpdateFeatures{Levels: map[string]int16{elrFeature: b.ELR}, Down: b.ELR < levelOf(s, elrFeature)}
	if _, err := operate.PrepareUnexamined(operate.Env{Client: c}, update).Run(ctx, operate.Yes); err != nil {
		text := fmt.Sprintf("The copy cannot have %s=%d, so it may elect other leaders: %v.", elrFeature, b.ELR, err)
		b.doubt(fidelity.UncopiedWeakness, text, "Leave out --engine.")
	}
	return ctx.Err()
}

func (b *builder) setDynamicConfigs(ctx context.Context) error {
	var unset []string
	if b.Mode == cluster.KRaft && b.ELR == 0 && b.Defaults[minISR] == "" { // a controller that started with the feature has set it
		unset = []string{minISR}
	}
	err := b.alterBroker(ctx, b.Defaults, unset)
	for _, broker := range b.Brokers {
		err = cmp.Or(err, b.alterBroker(ctx, broker.Dynamic, nil, broker.ID))
	}
	if err != nil {
		b.doubt(fidelity.UncopiedWeakness, fmt.Sprintf("The copy refuses a dynamic config of the original: %v.", err),
			"Leave out --engine.")
	}
	return ctx.Err()
}

// alterBroker changes the dynamic configs of a broker, or without one those of all.
func (b *builder) alterBroker(ctx context.Context, set map[string]string, unset []string, broker ...int32) error {
	var changes []kadm.AlterConfig
	for name, value := range set {
		changes = append(changes, kadm.AlterConfig{Op: kadm.SetConfig, Name: name, Value: &value})
	}
	for _, name := range unset {
		changes = append(changes, kadm.AlterConfig{Op: kadm.DeleteConfig, Name: name})
	}
	if len(changes) == 0 {
		return nil
	}
	var refusal error
	err := retry(ctx, func() error {
		answers, err := kadm.NewClient(b.kafka).AlterBrokerConfigs(ctx, changes, broker...)
		for _, answer := range answers {
			if kerr.IsRetriable(answer.Err) {
				return answer.Err
			}
			refusal = cmp.Or(refusal, answer.Err)
		}
		return err
	})
	return cmp.Or(refusal, err)
}
