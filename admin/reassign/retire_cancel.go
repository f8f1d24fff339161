package reassign

import (
	"context"
	"fmt"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

// RetirementCancellation lets leaving brokers get replicas again, and cancels the plan that empties them.
type RetirementCancellation struct{ Brokers []int32 }

// Command returns the command line of the cancellation.
func (o RetirementCancellation) Command() shell.Line { return retireCommand(o.Brokers).Add("--cancel") }

// Steps also accepts a cordoned broker, whose retirement may have begun on another computer.
func (o RetirementCancellation) Steps(s *admin.Snapshot) (all []Step, err error) {
	for _, id := range o.Brokers {
		name := admin.NodeName(id)
		if !s.Serves(id) {
			return nil, fmt.Errorf("%s does not serve: start it first, unless its retirement is finished, which cannot be undone", name)
		}
		b, _ := s.Broker(id)
		if b.Retirement == admin.Leaving {
			all = append(all, Step{What: name, Before: string(admin.Leaving), After: "stays"})
		}
		if b.IsCordoned() {
			all = append(all, Step{What: "cordon of " + name, Before: "on", After: "off"})
		}
	}
	return all, nil
}

// CancelRetirement keeps the brokers, even if a move cannot be cancelled safely. Its error then says so.
func (e Executor) CancelRetirement(ctx context.Context, o RetirementCancellation) (string, error) {
	defer background.Changing(remainsOfMoves)()
	if err := e.Cluster.Allowed(); err != nil {
		return "", err
	}
	s, err := e.Cluster.Snapshot(ctx, interests.Interest{LogDirs: true})
	if err != nil {
		return "", err
	}
	steps, err := o.Steps(s)
	if err != nil {
		return "", err
	}
	if len(steps) == 0 {
		return "Nothing to do: there is no retirement of " + BrokerNames(o.Brokers) + ".", nil
	}
	var cancelled string
	var failure error
	if e.isEmptying(ctx, o.Brokers) {
		cancelled, failure = e.Cancel(ctx, Cancellation{OnlyPlan: true})
	}
	for _, id := range o.Brokers {
		b, _ := s.Broker(id)
		if err := keepBroker(ctx, e.Cluster, b); err != nil && failure != nil {
			return "", withSentences(failure, err.Error())
		} else if err != nil {
			return "", withSentences(err, cancelled)
		}
	}
	kept := BrokerNames(o.Brokers) + " can get replicas again, for example with kdrill topic move --balance."
	if failure != nil {
		return "", withSentences(failure, kept)
	}
	return sentences(cancelled, kept), nil
}

// keepBroker restores the former cordon of a broker, and removes the note about it.
func keepBroker(ctx context.Context, c Cluster, b *admin.Broker) error {
	note, isNoted := c.Retirements()[b.ID]
	if b.IsCordoned() {
		cordon, err := readCordon(ctx, c, b.ID)
		if err != nil {
			return err
		}
		if cordon == "" {
			return fmt.Errorf("%s stays cordoned: remove %s from its file, and restart it", admin.NodeName(b.ID), CordonConfig)
		}
		if err := c.SetCordon(ctx, b.ID, note.Cordon); err != nil {
			return err
		}
	}
	if !isNoted {
		return nil
	}
	return c.NoteRetirement(ctx, b.ID, kclient.RetirementNote{})
}
