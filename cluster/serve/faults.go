package serve

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

// arguments is the body of a request for nodes: the words after the verb on a command line.
type arguments struct {
	Args []string `json:"args"`
}

// affected is the answer with the names of the nodes.
type affected struct {
	Nodes []string `json:"nodes"`
}

func (a *API) resolve(ctx context.Context, words []string) ([]string, error) {
	status, err := a.Cluster.Status(ctx)
	if err != nil {
		return nil, err
	}
	targets, err := fault.Resolve(ctx, status, words)
	return fault.Names(targets), err
}

// changeNodes is [changeCluster] for faults.
func (a *API) changeNodes(ctx context.Context, o fault.Operation, report func(fault.Step)) error {
	_, err := fault.PrepareUnexamined(fault.Env{Supervisor: a.Cluster, Report: report}, o).Run(ctx, operate.Yes)
	return err
}

// order carries out a verb such as kill, and returns when the nodes show its effect.
func (a *API) order(r *http.Request) (any, error) {
	verb := cluster.Verb(r.PathValue("verb"))
	var verbs []string
	for _, f := range fault.Commands() {
		verbs = append(verbs, string(f.Verb))
	}
	if !slices.Contains(verbs, string(verb)) {
		return nil, refusal{http.StatusNotFound, fmt.Errorf("there is no fault %q: the faults are %s", verb, human.And(verbs))}
	}
	var body arguments
	if err := read(r, &body); err != nil {
		return nil, err
	}
	o, err := fault.Parse(verb, body.Args)
	if err != nil {
		return nil, err
	}
	o.By = by
	if len(o.Words) == 0 {
		return nil, badRequest(fmt.Errorf("%s: name at least one node, such as broker-1 or leader:orders/0", verb))
	}
	status, err := a.Cluster.Status(r.Context())
	if err != nil {
		return nil, err
	}
	o = fault.Recall(o, &status)
	if o.Nodes, err = a.resolve(r.Context(), o.Words); err != nil {
		return nil, err
	}
	began := time.Now()
	a.setDisturbed(true)
	return affected{o.Nodes}, a.changeNodes(r.Context(), &fault.Causing{Order: o}, func(s fault.Step) {
		if s.Done != nil {
			a.note(began, o.Line().String()+": "+s.Text)
			began = time.Now()
		}
	})
}

// fail begins a fault for applications. The body has the fields of the proxy's API, or the words after "kdrill fail" as args.
func (a *API) fail(r *http.Request) (any, error) {
	var fields map[string]json.RawMessage
	if err := read(r, &fields); err != nil {
		return nil, err
	}
	f, err := faultOf(fields)
	if err != nil {
		return nil, badRequest(fmt.Errorf("the fault cannot be read: %w", err))
	}
	a.rememberHits(r.Context())
	began := time.Now()
	if f, err = a.Proxy.Fail(r.Context(), f); err != nil {
		return nil, err
	}
	a.record(action{at: began, fault: &f})
	return f, nil
}

func faultOf(fields map[string]json.RawMessage) (apps.Injection, error) {
	if fields["args"] == nil {
		flags, err := apps.FlagsOf(fields)
		if err != nil {
			return apps.Injection{}, err
		}
		return flags.Posted()
	}
	var words []string
	if len(fields) > 1 || json.Unmarshal(fields["args"], &words) != nil {
		return apps.Injection{}, errors.New("args must be a list of texts, and the only field")
	}
	return apps.ParseFault(words)
}

func (a *API) setDisturbed(now bool) (before bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	before, a.disturbed = a.disturbed, now
	return before
}

func (a *API) heal(r *http.Request) (any, error) {
	var body arguments
	if err := read(r, &body); err != nil {
		return nil, err
	}
	return a.healNodes(r.Context(), body.Args)
}

// healNodes undoes the faults of the named nodes. Without names, it undoes all faults, and waits until the cluster has recovered from them.
func (a *API) healNodes(ctx context.Context, words []string) (any, error) {
	began := time.Now()
	nodes, err := a.resolve(ctx, words)
	if err != nil {
		return nil, err
	}
	healed := affected{[]string{}}
	err = a.changeNodes(ctx, fault.Healing{Nodes: nodes, By: by}, func(s fault.Step) {
		if s.Done != nil {
			healed.Nodes = append(healed.Nodes, s.Done.Name)
		}
		a.note(began, "kdrill heal: "+s.Text)
	})
	if len(nodes) > 0 {
		return healed, err
	}
	ended, failed := a.Proxy.Heal(ctx)
	if ended > 0 {
		a.note(began, "kdrill heal: "+human.Plural(ended, "fault")+" of applications ended")
	}
	if err = errors.Join(err, failed); err == nil && (a.setDisturbed(false) || len(healed.Nodes) > 0) {
		_, err = a.awaitHealthy(ctx, fault.Patience(a.Cluster.Idle()))
	}
	return healed, err
}

func (a *API) health(r *http.Request) (any, error) {
	text := r.URL.Query().Get("wait")
	if text == "" {
		return a.check(r.Context()), nil
	}
	timeout, err := human.ParseDuration(text)
	if err != nil || timeout <= 0 {
		return nil, badRequest(fmt.Errorf("wait=%s: write a time such as 30s", text))
	}
	return a.awaitHealthy(r.Context(), timeout)
}

func (a *API) awaitHealthy(ctx context.Context, timeout time.Duration) (health.Health, error) {
	for deadline := time.Now().Add(timeout); ; sleep.For(ctx, 50*time.Millisecond) {
		h := a.check(ctx)
		if h.Level == health.Healthy || ctx.Err() != nil {
			return h, ctx.Err()
		}
		if time.Now().After(deadline) {
			return h, refusal{http.StatusGatewayTimeout, fmt.Errorf("the cluster is not healthy after %s: %s", timeout, h.Why)}
		}
	}
}

// check returns the health of the cluster. It includes the processes, because the brokers notice a dead node only after seconds.
func (a *API) check(ctx context.Context) (h health.Health) {
	err := a.withClient(ctx, func(client *kclient.Client) error {
		s, err := observe.Once(ctx, client, interests.Interest{})
		if err == nil {
			h = health.Check(s)
		}
		return err
	})
	if err != nil {
		return health.Health{Level: health.Broken, Why: err.Error()}
	}
	status, err := a.Cluster.Status(ctx)
	if err != nil {
		return health.Health{Level: health.Unjudged, Why: err.Error()}
	}
	for _, n := range status.Nodes {
		if n.State != cluster.Serving && n.Role != cluster.Measuring && !h.Impaired() {
			h.Level, h.Why = health.Degraded, n.State.Of(n.Name)
		}
	}
	return h
}
