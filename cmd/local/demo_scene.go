package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/demo"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/shell"
	"kdrill/internal/sleep"
	"kdrill/internal/tabular"
	"kdrill/node/shop"
)

// shopWarmUp is how long the shop works before its incident, so that the recording knows its healthy state.
const shopWarmUp = 15 * time.Second

const otherDemoCluster = "use a new cluster, for example with --cluster demo"

// demoScene is a scene in the output of kdrill demo.
type demoScene struct {
	Name    string `json:"name"`
	Symptom string `json:"symptom"`
	Repair  string `json:"repair"`
}

func describeScene(s demo.Scene) demoScene {
	return demoScene{Name: s.Name, Symptom: s.Symptom, Repair: s.Repair}
}

func completeScenes(_ *cobra.Command, args []string, _ string) (names []string, _ cobra.ShellCompDirective) {
	if len(args) == 0 {
		for _, s := range demo.Demos() {
			names = append(names, s.Name+"\t"+s.Symptom)
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func listScenes(w *cli.Streams) error {
	var all []demoScene
	table := document.NewTable(tabular.Name.Titled("scene"), tabular.Text.Titled("symptom"))
	for _, s := range demo.Demos() {
		all = append(all, describeScene(s))
		table.Add(s.Name, s.Symptom)
	}
	if w.Output == "json" {
		return w.PrintJSON(all)
	}
	cli.PrintTable(w.Out, table)
	return nil
}

// runScene stages the incident with a name, or only prints its repair.
func runScene(ctx context.Context, a *cli.App, name string, hint bool) error {
	s, found := demo.Find(demo.Demos(), name)
	if !found {
		return cli.Usagef("the demo has no scene %q: kdrill demo --list shows the scenes", name)
	}
	if !hint {
		if err := stageScene(ctx, a, s); err != nil {
			return err
		}
	}
	if a.Output == "json" {
		return a.PrintJSON(describeScene(s))
	}
	if hint {
		_, err := fmt.Fprintln(a.Out, a.Advice(s.Repair))
		return err
	}
	fmt.Fprintf(a.Out, "the shop has an incident: %s\n", s.Symptom)
	fmt.Fprintln(a.Out, cmp.Or(a.Advice(s.Clue), a.Command("kdrill status")+" names the cause within two minutes, and so does the console"))
	fmt.Fprintln(a.Out, shell.Command("kdrill demo", s.Name), "--hint shows the repair")
	_, err := fmt.Fprintln(a.Out, a.Command("kdrill demo stop"), "removes the shop and its faults")
	return err
}

func stageScene(ctx context.Context, a *cli.App, s demo.Scene) error {
	if err := localForDemo(&a.Connection); err != nil {
		return err
	}
	if s.Links && runtime.GOOS != "linux" {
		return cli.Usagef("scene %s disturbs the network, which works only on Linux: kdrill demo --list shows other scenes", s.Name)
	}
	client, err := startIfDownWith(ctx, a, s.Links)
	if err != nil {
		return err
	}
	stage, err := openStage(ctx, client)
	if err != nil {
		return err
	}
	defer stage.Close()
	if err := checkSceneFits(s, client, stage); err != nil {
		return err
	}
	shop := DemoOn(client, "command line")
	shop.Scene = s.Name
	if _, err := shop.Start(ctx); err != nil {
		return a.Advise(err)
	}
	fmt.Fprintf(a.Err, "the shop runs on cluster %s; its incident begins in %s\n", client.Name(), shopWarmUp)
	if err := sleep.For(ctx, shopWarmUp); err != nil {
		return err
	}
	s.Change(stage)
	if err := stage.Err(); err != nil {
		return a.Advise(fmt.Errorf("stage scene %s: %w; kdrill demo stop removes the shop and its faults", s.Name, err))
	}
	return nil
}

// checkSceneFits returns an error if a cluster lacks something that a scene needs, or has records that its faults could destroy.
func checkSceneFits(s demo.Scene, client *control.Client, stage *demo.Stage) error {
	spec, err := client.Spec()
	if err != nil {
		return err
	}
	hasSeparateQuorum := len(spec.Role(cluster.Coordinator))+len(spec.Role(cluster.Controller)) > 0
	switch wanted := s.Brokers; {
	case wanted > 0 && (stage.Brokers != wanted || !hasSeparateQuorum):
		return fmt.Errorf("scene %s needs %d brokers that are not controllers: %s", s.Name, wanted, otherDemoCluster)
	case !s.HarmsBrokers:
		return nil
	case s.Links && len(spec.Role(cluster.Relaying)) == 0:
		return fmt.Errorf("scene %s disturbs the network, but the cluster was started without --links: %s", s.Name, otherDemoCluster)
	}
	others := slices.DeleteFunc(stage.Topics(), func(name string) bool { return slices.Contains(shop.Topics, name) })
	if len(others) > 0 {
		return fmt.Errorf("scene %s causes faults of brokers, which could harm your topic %s: %s", s.Name, others[0], otherDemoCluster)
	}
	return stage.Err()
}

// openStage returns a stage on which the shop's orders and payments are the application.
func openStage(ctx context.Context, client *control.Client) (*demo.Stage, error) {
	spec, err := client.Spec()
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	runKdrill := func(ctx context.Context, args ...string) (string, error) {
		c := exec.CommandContext(ctx, self, append(args, "--cluster", client.Name())...)
		c.Env = append(os.Environ(), "KDRILL_CONTEXT=")
		out, err := c.CombinedOutput()
		if err != nil {
			return "", fmt.Errorf("%w: %s", err, strings.TrimSpace(string(out)))
		}
		return string(out), nil
	}
	status := client.Idle()
	stage := demo.NewStage(ctx, demo.Config{
		Name: "shop", Topic: shop.Orders, Group: "shop-payments", Kdrill: runKdrill,
		Bootstrap: spec.Bootstrap(), Identity: status.Identity(), Brokers: len(spec.Role(cluster.Broker)),
	})
	stage.UseNodes("checkout-1", "payments-1")
	return stage, nil
}

// RemoveShop undoes the faults of the shop's scene, and removes the shop.
func RemoveShop(ctx context.Context, shop measure.Demo, client *control.Client) error {
	s, found := demo.Find(demo.Demos(), shop.RunningScene(ctx))
	if !found || s.Undo == nil {
		return shop.Stop(ctx)
	}
	stage, err := openStage(ctx, client)
	if err != nil {
		return err
	}
	defer stage.Close()
	s.Undo(stage)
	return errors.Join(stage.Err(), shop.Stop(ctx))
}
