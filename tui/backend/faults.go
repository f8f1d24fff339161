package backend

import (
	"fmt"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/tui/contract"
)

// order carries out an order as the command line does. The user can stop a rolling restart between two nodes.
func (b *Backend) order(o cluster.Order) (string, error) {
	if b.with.Nodes == nil {
		return "", ErrNotStarted
	}
	if fault.Returns(o.Verb) && !o.AcceptsLoss {
		words := o.Words
		if len(words) == 0 {
			words = o.Nodes
		}
		if err := fault.CheckStarts(b.ctx, b.with.Nodes, o.Nodes, words); err != nil {
			return "", err
		}
	}
	ctx := b.ctx
	if o.Rolling() {
		ctx = b.start(RestartJob)
		defer b.Cancel(RestartJob)
	}
	var done, others []string
	err := fault.Do(ctx, b.with.Nodes, o, func(s fault.Step) {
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
	if !h.AcceptsLoss {
		if err := fault.CheckStarts(b.ctx, b.with.Nodes, h.Nodes, nil); err != nil { // the key U chooses its nodes itself
			return "", err
		}
	}

	var healed []string
	if fault.AreIDs(h.Nodes) {
		err := fault.Undo(b.ctx, b.with.Nodes, "console", func(s fault.Step) {
			if s.Done != nil {
				healed = append(healed, s.Text)
			}
		}, h.Nodes...)
		return strings.Join(healed, "; ") + ".", err
	}

	err := fault.Heal(b.ctx, b.with.Nodes, "console", func(s fault.Step) {
		if s.Done != nil {
			healed = append(healed, s.Done.Name)
		}
	}, h.Nodes...)
	if err != nil {
		return "", err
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
	return strings.Join(healed, ", ") + " restored.", nil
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
