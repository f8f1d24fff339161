package local

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/engine/apache"
	"kdrill/cmd/cli"
)

// raise creates and starts a cluster from the flags.
func raise(ctx context.Context, conn *cli.Connection, f UpFlags, self string) (*control.Client, error) {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return nil, err
	}
	spec, err := f.describe(conn.Cluster, cluster.Engines(stateDir))
	if err != nil {
		return nil, err
	}
	if spec.Restart, err = cluster.ParsePolicy(f.restart); err != nil {
		return nil, cli.Usage(err)
	}
	if spec.Settings, err = cluster.ParseSettings(f.set); err != nil {
		return nil, cli.Usagef("--set %w", err)
	}
	if err := f.sizeDisks(&spec); err != nil {
		return nil, cli.Usage(err)
	}
	if f.shape != nil {
		f.shape.Apply(&spec, filepath.Join(stateDir, spec.Name))
	}
	if err := f.placeInRacks(&spec); err != nil {
		return nil, err
	}
	spec.Listen, spec.Advertise = f.listen, f.advertise
	if f.Schemas {
		if _, err := spec.AddRegistry(); err != nil {
			return nil, err
		}
	}
	spec.Temporary = conn.Temporary
	spec.AnyPorts = (f.forTests || f.AnyPorts) && !f.Given("port")
	if f.forTests {
		spec.AddProxy(0, spec.Settings["proxy-1"])
	}
	if f.Given("port") {
		spec.PlacePorts(f.port)
	}
	if f.Links {
		if err := spec.AddRelay(); err != nil {
			return nil, cli.Usage(err)
		}
	}
	if err := cmp.Or(spec.Check(), spec.CheckNew()); err != nil {
		return nil, cli.Usage(err)
	}
	return control.CreateAndStart(ctx, stateDir, spec, self)
}

func (f UpFlags) placeInRacks(spec *cluster.Spec) error {
	spec.QuorumInRacks = f.quorumInRacks
	if f.Given("racks") {
		if err := spec.SpreadOverRacks(f.racks); err != nil {
			return cli.Usagef("--racks %d: %w", f.racks, err)
		}
	}
	if f.quorumInRacks && len(spec.Racks()) == 0 {
		return cli.Usagef("--quorum-in-racks: the cluster has no racks: add --racks, such as --racks 3")
	}
	return nil
}

// describe returns the specification of a new cluster. It replaces the engine "apache" with the newest one.
func (f UpFlags) describe(name string, engines apache.Store) (spec cluster.Spec, err error) {
	// Spec.Check comes too late for a mistyped number, such as a port: each node of a spec is compared with all others.
	if f.brokers > cluster.MaxNodes {
		return spec, cli.Usagef("--brokers %d: must be 1 to %d", f.brokers, cluster.MaxNodes)
	}
	if f.Coordinators > cluster.MaxNodes {
		return spec, cli.Usagef("--coordinators %d: must be at most %d", f.Coordinators, cluster.MaxNodes)
	}

	if f.mode, err = f.modeFor(engines); err != nil {
		return spec, err
	}
	if cluster.Metadata(f.mode) == cluster.KRaft {
		spec = cluster.NewKRaftSpec(name, f.Coordinators, f.brokers, cluster.ReadTiming(f.timing))
	} else {
		spec = cluster.NewSpec(name, f.Coordinators, f.brokers, cluster.ReadTiming(f.timing))
		spec.Mode = cluster.Metadata(f.mode)
	}
	named := func(engine string) string {
		if engine == "apache" && err == nil {
			var newest apache.Distribution
			newest, err = engines.Newest(f.mode)
			return newest.Name
		}
		return engine
	}
	spec.Engine = named(f.engine)
	keeper := cluster.Coordinator
	if spec.Mode == cluster.KRaft {
		keeper = cluster.Controller
	}
	for role, engine := range map[cluster.Role]string{cluster.Broker: f.brokerEngine, keeper: f.coordinatorEngine} {
		if engine == "" {
			continue
		}
		if spec.Engines == nil {
			spec.Engines = map[cluster.Role]string{}
		}
		spec.Engines[role] = named(engine)
	}
	switch {
	case spec.RunsApache():
		spec.Heap = cmp.Or(f.heap, strings.TrimSpace(os.Getenv("KAFKA_HEAP_OPTS")))
	case f.heap != "" && err == nil:
		err = cli.Usagef("--heap %s: embedded nodes do not run in a JVM: leave it out, or add --engine apache", f.heap)
	}
	return spec, err
}

// Engine returns the value of --engine.
func (f UpFlags) Engine() string { return f.engine }

// Timing returns the value of --timing.
func (f UpFlags) Timing() cluster.Timing { return cluster.ReadTiming(f.timing) }

// SetTiming replaces the value of --timing.
func (f *UpFlags) SetTiming(t cluster.Timing) { f.timing = t.Name() }

// ChooseModeFor returns the mode of a new cluster that will be upgraded. Unless the user chose one, it is KRaft if the upgrade needs that.
func (f *UpFlags) ChooseModeFor(next apache.Distribution) cluster.Metadata {
	if !f.Given("mode") && next.Supports(f.mode) != nil {
		f.mode = apache.KRaftMode
	}
	return cluster.Metadata(f.mode)
}

// modeFor returns the mode that the user chose. The default is ZooKeeper, or KRaft if the Kafka version requires it.
func (f UpFlags) modeFor(engines apache.Store) (string, error) {
	isChosen := f.Given("mode") || f.shape != nil
	if isChosen || !strings.HasPrefix(f.engine, "apache") || f.brokerEngine != "" || f.coordinatorEngine != "" {
		return f.mode, nil
	}
	names := []string{f.engine}
	if f.engine == "apache" {
		var err error
		if names, err = engines.Names(); err != nil {
			return "", err
		}
	}
	for _, name := range names {
		if d, err := engines.Get(name); err != nil || d.Supports(f.mode) == nil { // the start reports an unknown engine
			return f.mode, nil
		}
	}
	return apache.KRaftMode, nil
}
