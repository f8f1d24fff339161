package cli

import (
	"context"
	"errors"
	"io"
	"path"
	"slices"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/layout"
	"kdrill/internal/plain"
)

// agreementTimeout limits the delay of a change while one of its servers is dead.
const agreementTimeout = 2 * time.Second

// checkServersAgree returns an error if --zookeeper or --connect belongs to other brokers than those that the command line names. A
// server that does not answer proves nothing: the change may be its repair.
func checkServersAgree(a *App) error {
	namesBrokers := slices.ContainsFunc([]string{"bootstrap-server", "cluster", "context"}, a.Given) || a.isNamedByFile
	flag, readID := "zookeeper", idInZooKeeper
	if a.scope == Services {
		flag, readID = "connect", idOfWorkers
	}
	if !namesBrokers || !a.Given(flag) {
		return nil
	}

	ctx, cancel := context.WithTimeout(context.Background(), agreementTimeout)
	defer cancel()
	var own, other string
	err := withQuietClient(ctx, a, func(client *kclient.Client) error {
		metadata, err := client.RecentBrokers(ctx)
		if err != nil || metadata.ClusterID == nil {
			return err
		}
		own = *metadata.ClusterID
		other, err = readID(ctx, client)
		return err
	})
	if err == nil && other != "" && other != own {
		const text = "--%s belongs to the cluster with the id %s, but the brokers of %s have the id %s: name only one cluster"
		return Usagef(text, flag, plain.Line(other), plain.Line(a.Name()), plain.Line(own))
	}
	return nil
}

func idInZooKeeper(ctx context.Context, client *kclient.Client) (id string, err error) {
	cfg := client.Config()
	err = znodes.WithSession(ctx, znodes.Config{Connect: cfg.ZooKeeper, Access: cfg.ZooKeeperAccess}, func(c *znodes.Client) error {
		n, err := c.Get(ctx, path.Join("/", c.Chroot(), layout.ClusterID))
		found, invalid := layout.Decode[layout.ClusterIdentity](n.Path, n.Data)
		id = found.ID
		return errors.Join(err, invalid)
	})
	return id, err
}

func idOfWorkers(ctx context.Context, client *kclient.Client) (string, error) {
	workers, err := client.Connect()
	if err != nil {
		return "", err
	}
	return workers.KafkaClusterID(ctx)
}

// quietConfig is for a second connection to the chosen cluster. The command's own has printed the warnings.
func quietConfig(ctx context.Context, a *App) (kclient.Config, error) {
	quiet := *a
	quiet.Err = io.Discard
	return settledConfig(ctx, &quiet)
}

func withQuietClient(ctx context.Context, a *App, do func(*kclient.Client) error) error {
	cfg, err := quietConfig(ctx, a)
	if err != nil {
		return err
	}
	client, err := kclient.Dial(ctx, cfg)
	if err != nil {
		return err
	}
	defer client.Close()
	return do(client)
}
