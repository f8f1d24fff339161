package console

import (
	"context"
	"errors"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/cluster/control"
	"kdrill/cluster/recording"
	"kdrill/cmd/cli"
)

// past is the recording that the console shows. Without a client, it finds the supervisor of the cluster on first use.
type past struct {
	ctx    context.Context
	flags  cli.App
	client *control.Client

	mu       sync.Mutex
	recorded *recording.Recording
}

// Look implements tui.Past.
func (p *past) Look(at time.Time, steps int) (recording.Past, error) {
	r, err := p.open()
	if err != nil {
		return recording.Past{}, err
	}
	moment, err := r.Look(at, steps)
	if errors.Is(err, recording.ErrEmpty) && p.client.Attached() {
		err = cli.AdviseRecording(&p.flags.Connection, errors.New("this cluster is not recorded"))
	}
	return moment, err
}

// Events implements tui.Past.
func (p *past) Events() ([]admin.Event, error) {
	r, err := p.open()
	if err != nil {
		return nil, err
	}
	if p.client.Attached() && !p.client.Recorded() {
		return nil, cli.AdviseRecording(&p.flags.Connection, errors.New("this cluster is not recorded"))
	}
	return r.Events()
}

// Lags implements tui.Past.
func (p *past) Lags(group string, from, to time.Time) ([]admin.LagPoint, error) {
	r, err := p.open()
	if err != nil {
		return nil, err
	}
	return r.Lags(group, from, to)
}

// Moments implements tui.Past.
func (p *past) Moments(from, to time.Time, each func(recording.Moment)) error {
	r, err := p.open()
	if err != nil {
		return err
	}
	return r.Moments(from, to, each)
}

// Failures implements tui.Past.
func (p *past) Failures() ([][]byte, error) {
	r, err := p.open()
	if err != nil {
		return nil, err
	}
	return r.Failures()
}

func (p *past) open() (*recording.Recording, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.recorded != nil {
		return p.recorded, nil
	}
	if p.client == nil {
		client, err := p.flags.Supervisor(p.ctx)
		if err != nil {
			return nil, err
		}
		p.client = client
	}
	p.recorded = recording.Of(p.client.Directory())
	return p.recorded, nil
}

func (p *past) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.recorded != nil {
		p.recorded.Close()
	}
}
