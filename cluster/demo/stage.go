package demo

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/internal/sleep"
)

// stepTimeout limits how long a step waits for a state. JVMs on a busy machine need minutes.
const stepTimeout = 6 * time.Minute

// Config describes where a scene is staged.
type Config struct {
	Name      string // prefix of further topics and groups
	Topic     string
	Group     string // reads Topic
	Bootstrap []string
	Identity  *identity.Pin // nil accepts every cluster
	Brokers   int
	// Kdrill runs a command of kdrill on the local cluster, and returns its output.
	Kdrill func(ctx context.Context, args ...string) (string, error)
}

// Stage is a scene in progress. After the first failure of a step, the others do nothing, and [Stage.Err] returns it.
type Stage struct {
	Config
	// StopProducer and StopConsumer stop the application that writes Topic, and the one that reads it as Group.
	StopProducer, StopConsumer func()
	// Shared returns the client for single requests and records.
	Shared func() *kgo.Client

	ctx    context.Context
	cancel context.CancelCauseFunc
}

// NewStage returns a stage that lasts until ctx is done, or until Close.
func NewStage(ctx context.Context, cfg Config) *Stage {
	s := &Stage{Config: cfg}
	s.ctx, s.cancel = context.WithCancelCause(ctx)
	s.Shared = sync.OnceValue(func() *kgo.Client {
		client := s.Connect(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
		context.AfterFunc(s.ctx, client.Close)
		return client
	})
	return s
}

// Context returns the context that ends with the stage.
func (s *Stage) Context() context.Context { return s.ctx }

// Close ends all steps.
func (s *Stage) Close() { s.cancel(nil) }

// Err returns the first failure of a step or a client.
func (s *Stage) Err() error { return context.Cause(s.ctx) }

// Check ends the scene if err is not nil.
func (s *Stage) Check(what string, err error) {
	if err != nil {
		s.cancel(fmt.Errorf("%s: %w", what, err))
	}
}

// Named returns the name of a further topic, group or id of the scene.
func (s *Stage) Named(suffix string) string { return s.Name + "." + suffix }

// Connect returns a new client. It panics if the options contradict each other, which is a mistake in a scene.
func (s *Stage) Connect(options ...kgo.Opt) *kgo.Client {
	common := []kgo.Opt{kgo.SeedBrokers(s.Bootstrap...), kgo.AlwaysRetryEOF(), kgo.MetadataMinAge(time.Second), kgo.DisableClientMetrics()}
	if s.Identity != nil {
		common = append(common, security.PinnedDialer(s.Identity))
	}
	client, err := kgo.NewClient(slices.Concat(common, options)...)
	if err != nil {
		panic(err)
	}
	return client
}

// Admin returns the shared client for administration.
func (s *Stage) Admin() *kadm.Client { return kadm.NewClient(s.Shared()) }

// Run runs a command of kdrill.
func (s *Stage) Run(args ...string) {
	if s.Err() == nil {
		_, err := s.Kdrill(s.ctx, args...)
		s.Check("kdrill "+strings.Join(args, " "), err)
	}
}

// Pass lets time pass, and reports whether the scene continues.
func (s *Stage) Pass(d time.Duration) bool { return sleep.For(s.ctx, d) == nil }

// Retry repeats a step until it succeeds.
func (s *Stage) Retry(what string, step func() error) {
	deadline := time.Now().Add(stepTimeout)
	for s.Err() == nil {
		err := step()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			s.Check(what, err)
		}
		s.Pass(500 * time.Millisecond)
	}
}

// UseNodes makes two nodes of the cluster the application's producer and consumer.
func (s *Stage) UseNodes(producer, consumer string) {
	s.StopProducer = func() { s.Run("stop", producer, "--yes") }
	s.StopConsumer = func() { s.Run("stop", consumer, "--yes") }
}
