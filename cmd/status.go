package cmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/internal/human"
)

func newStatus(a *app) *cobra.Command {
	return &cobra.Command{
		Use:        "status",
		SuggestFor: []string{"health", "info", "describe"},
		Short:      "Say whether the cluster is healthy",
		Long: `Say whether the cluster is healthy, and name the most serious problem if it is not.

"degraded" means that clients can read and write, but something is missing, such as a broker. "broken" means that some clients cannot read or write, or
that no failover is possible. "unknown" means that no problem is visible, but the brokers do not report the replicas of some partitions.

The exit status is 1 if the cluster is degraded, broken or unreachable.`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.status(c.Context()) },
	}
}

// clusterStatus is the output of kdrill status.
type clusterStatus struct {
	admin.Health
	Brokers    int    `json:"brokers"` // that serve
	Controller string `json:"controller,omitempty"`
	Topics     int    `json:"topics"`
	Partitions int    `json:"partitions"`
}

func (a *app) status(ctx context.Context) error {
	return a.withClient(ctx, func(client *kclient.Client) error {
		s, err := observe.Once(ctx, client, admin.Interest{})
		if err != nil {
			return err
		}
		status := clusterStatus{Health: admin.Check(s), Topics: len(s.Topics), Partitions: s.PartitionCount()}
		for _, b := range s.Brokers {
			if b.Registered && b.Error == "" {
				status.Brokers++
			}
		}
		if s.Controller >= 0 {
			status.Controller = s.ControllerName()
		}
		if status.Level == admin.Healthy && !a.foreign() {
			status.Level, status.Why = a.missingNodes(ctx)
		}
		if a.output == "json" {
			err = a.printJSON(status)
		} else {
			_, err = fmt.Fprint(a.out, status)
		}
		if err == nil && status.Impaired() {
			return commandStatus(exitFailed)
		}
		return err
	})
}

// missingNodes returns the health of a local cluster by its processes. A broker that has ended is in no response of
// the others if it had no partitions.
func (a *app) missingNodes(ctx context.Context) (admin.Level, string) {
	c, err := a.openLocal()
	if err != nil {
		return admin.Healthy, ""
	}
	status, err := c.Status(ctx)
	if err != nil {
		return admin.Healthy, ""
	}
	if missing := notServing(status); len(missing) > 0 {
		return admin.Degraded, strings.Join(missing, ", ")
	}
	return admin.Healthy, ""
}

func (s clusterStatus) String() string {
	var b strings.Builder
	b.WriteString(string(s.Level))
	if s.Why != "" {
		b.WriteString(": " + s.Why)
	}
	fmt.Fprintf(&b, "\n%s, %s with %s", human.Plural(s.Brokers, "broker"), human.Plural(s.Topics, "topic"), human.Plural(s.Partitions, "partition"))
	if s.Controller != "" {
		b.WriteString(", controller " + s.Controller)
	}
	return b.String() + "\n"
}
