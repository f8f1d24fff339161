package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/layout"
	"kdrill/internal/plain"
)

// singleValue is a flag that may be repeated only with the same value.
type singleValue struct {
	pflag.Value
	flag  *pflag.Flag
	first string
}

// singleList is a [singleValue] whose elements [RefuseEmpty] can still see.
type singleList struct {
	*singleValue
	pflag.SliceValue
}

// RefuseSecondValues makes flags that name a cluster or a server refuse another one, instead of taking the last or both.
func RefuseSecondValues(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		f := flags.Lookup(name)
		single := &singleValue{Value: f.Value, flag: f}
		f.Value = single
		if list, isList := single.Value.(pflag.SliceValue); isList {
			f.Value, f.DefValue = singleList{single, list}, "" // the help would show [] as the default
		}
	}
}

func (v *singleValue) Set(text string) error {
	switch {
	case !v.flag.Changed:
		v.first = text
		return v.Value.Set(text)
	case text != v.first:
		return secondValueError{v.flag, v.first, text}
	}
	return nil
}

// secondValueError is the error of a [singleValue]. It hides the login in a URL.
type secondValueError struct {
	flag          *pflag.Flag
	first, second string
}

func (e secondValueError) Error() string {
	advice := "name only one cluster"
	if _, isList := e.flag.Value.(singleList); isList {
		advice += ", with commas between its addresses"
	}
	return plain.Line(fmt.Sprintf("--%s %s: it already names %s: %s", e.flag.Name, plain.URLs(e.second), plain.URLs(e.first), advice))
}

// flagError returns the error for a wrong flag. pflag would repeat a second value with its password.
func flagError(_ *cobra.Command, err error) error {
	if second, isSecond := errors.AsType[secondValueError](err); isSecond {
		return Usage(second)
	}
	return Usage(err)
}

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
