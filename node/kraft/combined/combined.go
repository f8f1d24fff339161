// Package combined runs nodes of a KRaft cluster that are broker and controller at once (process.roles=broker,controller).
//
// Both parts are those of packages broker and server, in one process. They share the node's ID, its log and its log
// directories. The broker reads the cluster's state from the controller beside it, instead of from the network.
package combined

import (
	"context"
	"io"
	"slices"

	"kdrill/node/broker"
	"kdrill/node/config"
	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/observer"
	"kdrill/node/kafka/settings"
	"kdrill/node/kraft/server"
)

// Run serves a node with the server.properties at a path until ctx ends, and writes its log to out.
type Run = func(ctx context.Context, configPath string, out io.Writer) error

// Or returns a function that serves nodes with both roles, and all others by run.
func Or(run Run) Run {
	return func(ctx context.Context, configPath string, out io.Writer) error {
		file, err := config.Load(configPath)
		if err != nil {
			return err
		}
		if roles := file.List("process.roles"); !slices.Contains(roles, "broker") || !slices.Contains(roles, "controller") {
			return run(ctx, configPath, out)
		}
		s, err := settings.LoadCombined(configPath)
		if err != nil {
			return err
		}
		return server.RunWith(ctx, configPath, out, func(ctx context.Context, all *loggers.Loggers, c observer.Controller) error {
			return broker.RunBeside(ctx, s, all, c)
		})
	}
}
