package backend

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/tui/contract"
)

// changeNodes causes or heals faults. It returns a [fault.StartsError] if that would lose records, so that the console asks.
func (b *Backend) changeNodes(ctx context.Context, o fault.Operation, acceptsLoss bool, report func(fault.Step)) error {
	env := fault.Env{Supervisor: b.with.Nodes, Report: report}
	if acceptsLoss {
		_, err := fault.PrepareUnexamined(env, o).Run(ctx, operate.Yes)
		return err
	}

	prepared, err := fault.Prepare(ctx, env, o)
	if err != nil {
		return err
	}
	_, err = prepared.Run(ctx, operate.Unattended)
	if harms, isRefused := errors.AsType[operate.HarmError](err); isRefused {
		return fault.StartsError{Harm: harms[0].Text}
	}
	return err
}

// order carries out an order as the command line does. The user can stop a rolling restart between two nodes.
func (b *Backend) order(o cluster.Order) (string, error) {
	if b.with.Nodes == nil {
		return "", ErrNotStarted
	}
	ctx := b.ctx
	if o.Rolling() {
		ctx = b.start(RestartJob)
		defer b.Cancel(RestartJob)
	}
	var done, others []string
	err := b.changeNodes(ctx, &fault.Causing{Order: o}, o.AcceptsLoss, func(s fault.Step) {
		b.send(RestartMsg(s))
		if s.Done != nil {
			done = append(done, s.Done.Name)
		} else if !s.Waits {
			others = append(others, s.Text)
		}
	})
	result := strings.Join(done, ", ") + " " + fault.Of(o.Verb).Became(fault.Reach(strings.Join(done, ", "), o.Extent))
	switch {
	case err != nil && len(done) > 0:
		return "", fmt.Errorf("%w; %s", err, result)
	case err != nil:
		return "", err
	case len(done) == 0:
		return strings.Join(others, "; ") + ".", nil
	}
	return strings.Join(append([]string{result}, others...), "; ") + ".", nil
}

// heal undoes faults as the command line does.
func (b *Backend) heal(h contract.Heal) (string, error) {
	if b.with.Nodes == nil {
		return "", ErrNotStarted
	}

	var healed []string
	healing := fault.Healing{Nodes: h.Nodes, ByID: fault.AreIDs(h.Nodes), By: "console"} // without words: the key U chooses its nodes
	err := b.changeNodes(b.ctx, healing, h.AcceptsLoss, func(s fault.Step) {
		switch {
		case s.Done == nil:
		case healing.ByID:
			healed = append(healed, s.Text)
		default:
			healed = append(healed, s.Done.Name)
		}
	})
	if err != nil {
		return "", err
	}
	if healing.ByID {
		return strings.Join(healed, "; ") + ".", nil
	}

	if len(h.Nodes) == 0 {
		ended, err := fault.HealApplications(b.ctx, b.with.Nodes)
		if err != nil {
			return "", err
		}
		if ended > 0 {
			healed = append(healed, human.Plural(ended, "fault")+" of applications")
		}
	}
	if len(healed) == 0 {
		return "There is nothing to heal.", nil
	}
	return strings.Join(healed, ", ") + " healed.", nil
}

// ChangesNodes reports whether an action changes the supervisor's status within moments.
func ChangesNodes(a contract.Action) bool {
	switch a := a.(type) {
	case cluster.Order:
		return !a.Rolling()
	case contract.Heal, contract.Measure, contract.AddClient, measure.RateChange:
		return true
	}
	return false
}
