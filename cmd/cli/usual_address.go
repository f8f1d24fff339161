package cli

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"kdrill/admin/kclient"
	"kdrill/cluster"
	"kdrill/cluster/control"
)

// UsualAddress is where the quickstart of Apache Kafka, and most containers, listen.
const UsualAddress = "localhost:9092"

// PointToKafka returns a hint if a command has failed for lack of a cluster, but a Kafka answers at an address. Otherwise it returns "".
// It connects only if the user has named no cluster, and none of kdrill's runs.
func PointToKafka(ctx context.Context, a *App, err error, address string) string {
	_, isAbsent := errors.AsType[AbsentError](err)
	isNamed := a.Cluster != cluster.DefaultName || os.Getenv(ClusterVariable)+a.Context != "" || slices.ContainsFunc(clusterFlags, a.Given)
	stateDir, err := cluster.StateDir()
	if !isAbsent || isNamed || a.scope != Brokers || err != nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	local, _ := control.List(ctx, stateDir) // without the folder, there is no local cluster
	for _, c := range local {
		if c.Presence != control.Down {
			return ""
		}
	}

	client, err := kclient.Dial(ctx, kclient.Config{Bootstrap: []string{address}})
	if err != nil {
		return ""
	}
	client.Close()
	return "a Kafka answers at " + address + ": to use that one, add -b " + address
}
