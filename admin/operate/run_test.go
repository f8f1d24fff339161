package operate

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// carryOut runs an operation with all its harms.
func carryOut(ctx context.Context, c *kclient.Client, o Operation) (string, error) {
	result, err := PrepareUnexamined(Env{Client: c}, o).Run(ctx, Yes)
	return result.Done, err
}

func planNow(ctx context.Context, c *kclient.Client, o Operation) (Plan, error) {
	prepared, err := Prepare(ctx, Env{Client: c}, o)
	if err != nil {
		return Plan{}, err
	}
	return prepared.Plan(), nil
}

// planFor plans an operation without a client.
func planFor(o any, s *admin.Snapshot) (Plan, error) {
	if produce, ok := o.(Produce); ok { // its plan does not depend on the cluster
		return produce.prepare(context.Background(), Env{})
	}
	return o.(snapshotPlanner).Plan(s)
}

// recorder is a [Driver] that changes nothing, and records the operations that it gets.
type recorder[O any] struct {
	plan    func(O) (Plan, error)
	refusal error
	applied []O
}

func (r *recorder[O]) Allowed() error                            { return r.refusal }
func (r *recorder[O]) Plan(_ context.Context, o O) (Plan, error) { return r.plan(o) }

func (r *recorder[O]) Apply(_ context.Context, o O) (Result, error) {
	r.applied = append(r.applied, o)
	return Result{}, nil
}

// verify returns the operation that runs after its plan was confirmed.
func verify[O any](o O, confirmed Plan, preview func(O) (Plan, error)) (O, error) {
	r := &recorder[O]{plan: preview}
	if _, err := PrepareExternal(r, o).Run(context.Background(), Confirmed{Plan: confirmed}); err != nil {
		return o, err
	}
	return r.applied[0], nil
}

func TestAChangeRunsOnlyIfTheConsentCoversIt(t *testing.T) {
	change := Change{What: "topic orders", After: "altered"}
	harmless := PlanOf(change, nil)
	harmful := PlanOf(change, nil, Consequence{Text: "Records are deleted.", Harm: LosesData})
	for name, test := range map[string]struct {
		plan                Plan
		unreadable, refusal error
		isUnexamined        bool
		consent             Consent
		want                string // a part of the error, or nothing if the change runs
	}{
		"no harm":              {plan: harmless, consent: Unattended},
		"a harm":               {plan: harmful, consent: Unattended, want: "this can lose data"},
		"an accepted harm":     {plan: harmful, consent: Yes},
		"a confirmed harm":     {plan: harmful, consent: Confirmed{Plan: harmful}},
		"a new harm":           {plan: harmful, consent: Confirmed{Plan: harmless}, want: ErrChanged.Error()},
		"read-only":            {plan: harmless, refusal: errors.New("read-only"), consent: Confirmed{Plan: harmless}, want: "read-only"},
		"no plan":              {isUnexamined: true, consent: Unattended, want: "a harm could not be ruled out"},
		"no plan, accepted":    {isUnexamined: true, consent: Yes},
		"unreadable":           {unreadable: kerr.TopicAuthorizationFailed, consent: Unattended, want: "could not be checked"},
		"unreadable, accepted": {unreadable: kerr.TopicAuthorizationFailed, consent: Yes},
	} {
		r := &recorder[string]{refusal: test.refusal, plan: func(string) (Plan, error) { return test.plan, test.unreadable }}
		prepared := PrepareExternal(r, "orders")
		if !test.isUnexamined {
			prepared, _ = prepared.Examine(t.Context()) // Run returns the error of an unreadable plan again
		}
		starts := 0
		prepared.OnStart = func() { starts++ }

		_, err := prepared.Run(t.Context(), test.consent)
		hasRun := len(r.applied) == 1
		if hasRun != (test.want == "") || starts != len(r.applied) || !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%s: got %d starts, %d changes and %v, want the error %q", name, starts, len(r.applied), err, test.want)
		}
	}
}
