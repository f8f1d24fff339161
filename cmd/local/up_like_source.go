package local

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/cluster"
	"kdrill/cluster/clone"
	"kdrill/cluster/recording"
	"kdrill/cmd/cli"
)

// source reads the original of a copy.
type source func(context.Context) (reading, error)

// reading is the state of an original.
type reading struct {
	recording.Moment
	name      string
	addresses []string // with which the user reaches it and its services
}

// findSource interprets --like. The name of a cluster takes precedence over a file, and a file over an address.
func (l likeFlags) findSource(original cli.App) (source, error) {
	isName, err := isKnownCluster(l.source)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(l.source); err == nil && !isName {
		return l.readRecording, nil
	}
	given := original.Given
	original.Given = func(flag string) bool { return flag != "cluster" && given(flag) }
	if isName {
		original.Context = l.source
	} else {
		original.Bootstrap = strings.Split(l.source, ",")
	}
	switch {
	case original.CheckBootstrap() != nil:
		return nil, cli.Usagef("--like %s: there is no such cluster or file: write a name from kdrill context list, host:port, "+
			"or the path of a recording", l.source)
	case l.at != "":
		return nil, cli.Usagef("--at needs a file with a recording, and %s is a cluster: kdrill record --export writes one", l.source)
	}
	return l.readRunning(&original), nil
}

// isKnownCluster reports whether a context or a local cluster has a name.
func isKnownCluster(name string) (bool, error) {
	file, err := cli.LoadContexts()
	if err != nil || file.Contexts[name] != nil {
		return err == nil, err
	}
	stateDir, err := cluster.StateDir()
	if err != nil || cluster.CheckName(name) != nil {
		return false, err
	}
	_, err = cluster.Open(stateDir, name)
	return !errors.Is(err, cluster.ErrNotFound), nil
}

func (l likeFlags) readRunning(original *cli.App) source {
	return func(ctx context.Context) (m reading, err error) {
		cfg, err := original.AdminConfig(ctx)
		if err == nil {
			cfg.Deadline = clone.ReadDeadline
			err = original.WithClientOf(ctx, cfg, func(c *kclient.Client) (err error) {
				m.Snapshot, err = clone.Read(ctx, c, original.Recorded(ctx))
				if err != nil || !l.traffic {
					return err
				}
				return clone.MeasureRates(ctx, c, m.Snapshot)
			})
		}
		if err != nil { // otherwise its advice would get the flags of the copy
			return m, errors.New(original.Advice(err.Error()))
		}
		m.Status = localStatus(ctx, original)
		m.name = original.Name()
		settings := original.Settings()
		services := []string{cfg.ZooKeeper, cfg.Registry, cfg.Connect, settings.Registry.URL, settings.Connect.URL}
		m.addresses = slices.Concat(cfg.Bootstrap, settings.Brokers, services)
		return m, nil
	}
}

// localStatus returns the nodes of a local cluster, or nil. For any other cluster, asking would start a supervisor.
func localStatus(ctx context.Context, a *cli.App) *cluster.Status {
	if a.Foreign() {
		return nil
	}
	client, err := a.OpenLocal()
	if err != nil {
		return nil
	}
	status, err := client.Status(ctx)
	if err != nil {
		return nil
	}
	return &status
}

func (l likeFlags) readRecording(context.Context) (m reading, err error) {
	r, past, err := recording.OpenAtEnd(l.source)
	if err != nil {
		return m, cli.Usagef("--like %s: %w", l.source, err)
	}
	defer r.Close()
	if l.at == "" {
		return reading{Moment: past.Moment, name: past.ClusterName(l.source)}, nil
	}
	at, err := records.ParseTime(l.at, past.To.Local())
	if err != nil {
		return m, cli.Usagef("--at: %w", err)
	}
	if at.Before(past.From.Truncate(time.Second)) || at.After(past.To) {
		return m, cli.Usagef("--at %s: the recording begins at %s, and ends at %s",
			l.at, past.From.Local().Format(time.DateTime), past.To.Local().Format(time.DateTime))
	}
	past, err = r.Look(at, 0)
	return reading{Moment: past.Moment, name: past.ClusterName(l.source)}, err
}
