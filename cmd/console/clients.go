package console

import (
	"context"

	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	"kdrill/cmd/clients"
)

// limited returns clients that end by themselves, because a user may close the console and forget them.
func limited(team measure.Team) measure.ByHand {
	return measure.ByHand{Team: team, Limit: measure.ConsoleLimit}
}

// guest measures for the console on a cluster that kdrill did not start. It starts the recording only when a measurement needs it.
type guest struct{ app *cli.App }

func (g guest) Start(ctx context.Context, c measure.Choice) (string, error) {
	team, err := clients.Team(ctx, g.app, "console")
	if err != nil {
		return "", err
	}
	return limited(team).Start(ctx, c)
}

func (g guest) Stop(ctx context.Context) (measure.Verdict, error) {
	team, err := clients.Team(ctx, g.app, "console")
	if err != nil {
		return measure.Verdict{}, err
	}
	return team.Stop(ctx)
}

func (g guest) Add(ctx context.Context, a measure.Addition) (string, error) {
	team, err := clients.Team(ctx, g.app, "console")
	if err != nil {
		return "", err
	}
	return limited(team).Add(ctx, a)
}

// marker records faults for the console.
type marker struct{ app *cli.App }

func (m marker) Mark(ctx context.Context, of fault.Marked) (string, error) {
	record, err := m.app.Supervisor(ctx)
	if err != nil {
		return "", err
	}
	of.Node, err = fault.Mark(ctx, record, of)
	return of.String(), err
}
