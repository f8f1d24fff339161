package console

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/doctor"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/lookback"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/cluster/control"
	"kdrill/cmd/cli"
	"kdrill/internal/userfile"
)

// kafka is the console's connection to the cluster. It connects on first use, so that the console opens without a broker. A client from
// [kclient.NewClient] does that, too, but gives up sooner and does not explain why no broker answers.
type kafka struct {
	cfg     kclient.Config
	context string          // the name of the cluster, if it has one
	local   *control.Client // nil for a cluster that kdrill did not start

	mu      sync.Mutex
	client  *kclient.Client
	outside *kclient.Client // for work that needs no broker, nil until it is used

	addedRegistry string            // that the local cluster got after the console opened
	replaced      []*kclient.Client // running work may still use them
}

// currentConfig returns the settings for a new client. It replaces the clients once the local cluster has got a schema registry. The
// caller holds mu.
func (k *kafka) currentConfig() kclient.Config {
	if k.local != nil && k.cfg.Registry == "" && k.addedRegistry == "" {
		if spec, err := k.local.Spec(); err == nil && spec.RegistryURL() != "" {
			k.addedRegistry = spec.RegistryURL()
			k.replaced = []*kclient.Client{k.client, k.outside}
			k.client = nil
			k.outside = nil
		}
	}
	cfg := k.cfg
	cfg.Registry = cmp.Or(cfg.Registry, k.addedRegistry)
	return cfg
}

// clientFor returns the client for a list or an operation. It does not wait for a broker if none is needed.
func (k *kafka) clientFor(ctx context.Context, work any) (*kclient.Client, error) {
	if !inspect.IsOutside(work) {
		return k.dial(ctx)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if cfg := k.currentConfig(); k.outside == nil {
		c, err := kclient.Open(cfg)
		if err != nil {
			return nil, err
		}
		k.outside = c
	}
	return k.outside, nil
}

func (k *kafka) dial(ctx context.Context) (*kclient.Client, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if cfg := k.currentConfig(); k.client == nil {
		c, err := kclient.Dial(ctx, cfg)
		if err != nil {
			return nil, err
		}
		k.client = c
	}
	return k.client, nil
}

func (k *kafka) close() {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, c := range append(k.replaced, k.client, k.outside) {
		if c != nil {
			c.Close()
		}
	}
}

// The methods are those of [backend.Kafka].

func (k *kafka) Run(ctx context.Context, o operate.Operation, consent operate.Consent, listener reassign.Listener) (operate.Result, error) {
	c, err := k.clientFor(ctx, o)
	if err != nil {
		return operate.Result{}, err
	}
	_, isMover := o.(operate.Mover)
	if _, isConfirmed := consent.(operate.Confirmed); isConfirmed || isMover {
		if err := k.Permitted(ctx, o); err != nil {
			return operate.Result{}, err
		}
	}

	// Run itself reads the plan that it compares with a confirmed one.
	prepared := operate.PrepareUnexamined(operate.Env{Client: c, Listener: listener, Journal: k.cfg.Journal}, o)
	isMoving := false
	prepared.OnStart = func() { isMoving = isMover }
	result, err := prepared.Run(ctx, consent)
	if isMoving || errors.Is(err, operate.ErrChanged) { // these errors need no diagnosis
		return result, err
	}
	return result, k.understood(ctx, o, err)
}

func (k *kafka) understood(ctx context.Context, work any, err error) error {
	if err != nil && k.cfg.Explain != nil && !inspect.IsOutside(work) {
		err = doctor.Understand(ctx, k.cfg, err)
	}
	return err
}

func (k *kafka) Permitted(ctx context.Context, o operate.Operation) error {
	c, err := k.clientFor(ctx, o)
	if err != nil {
		return nil // the operation reports it
	}
	return k.understood(ctx, o, operate.Permitted(ctx, c, o))
}

func (k *kafka) Plan(ctx context.Context, o operate.Operation) (operate.Plan, error) {
	c, err := k.clientFor(ctx, o)
	if err != nil {
		return operate.Plan{}, err
	}
	if _, isMover := o.(operate.Mover); !isMover { // a user who may not move replicas can still save a plan
		if err := k.Permitted(ctx, o); err != nil {
			return operate.Plan{}, err
		}
	}
	prepared, err := operate.Prepare(ctx, operate.Env{Client: c}, o)
	if err != nil {
		return operate.Plan{}, k.understood(ctx, o, err)
	}
	return prepared.Plan(), nil
}

func (k *kafka) WatchMoves(ctx context.Context, report func(reassign.Progress) bool) error {
	c, err := k.dial(ctx)
	if err != nil {
		return err
	}
	return operate.Executor(c).Watch(ctx, report)
}

func (k *kafka) MayHavePlan(clusterID string) bool {
	return reassign.MayHaveOpenPlan(k.cfg.ThrottleNotes, clusterID)
}

func (k *kafka) TopicConfigs(ctx context.Context, topic string) ([]kclient.ConfigEntry, error) {
	c, err := k.dial(ctx)
	if err != nil {
		return nil, err
	}
	return c.TopicConfigs(ctx, topic)
}

func (k *kafka) TopicDefaults(ctx context.Context) (map[string]string, error) {
	c, err := k.dial(ctx)
	if err != nil {
		return nil, err
	}
	return c.TopicDefaults(ctx)
}

func (k *kafka) Absences(ctx context.Context, s *admin.Snapshot, since time.Time, progress func(done, all int)) (admin.Absences, error) {
	c, err := k.dial(ctx)
	if err != nil {
		return admin.Absences{}, err
	}
	return lookback.ReadAbsences(ctx, c, s, since, progress), nil
}

func (k *kafka) Inspect(ctx context.Context, p inspect.Page) (*inspect.List, error) {
	c, err := k.clientFor(ctx, p)
	if err != nil {
		return nil, err
	}
	list, err := p.Read(ctx, c)
	return list, k.understood(ctx, p, err)
}

func (k *kafka) Tail(ctx context.Context, spec records.Spec) (*records.Tail, error) {
	c, err := k.dial(ctx)
	if err != nil {
		return nil, err
	}
	if chosen := spec.Schema; chosen != nil {
		f := schemas.Format{Topic: spec.Topic, Schema: cmp.Or(chosen.File, schemas.NoFormat), Message: chosen.Message}
		f.Schema = userfile.Expand(f.Schema)
		if err := schemas.Verify(ctx, f); err != nil {
			return nil, err
		}
		recordio.Decoder(c).Use(f)
		if err := rememberFormat(k.context, f); err != nil {
			return nil, err
		}
	}
	return recordio.Tail(c, spec)
}

// rememberFormat stores a format in a context, if there is one with this name.
func rememberFormat(name string, f schemas.Format) error {
	file, err := cli.LoadContexts()
	if err != nil || file.Contexts[name] == nil {
		return err
	}
	return file.Update(func() error {
		if c := file.Contexts[name]; c != nil {
			c.KeepFormat(f)
		}
		return nil
	})
}
