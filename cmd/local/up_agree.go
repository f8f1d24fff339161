package local

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/secret"
	"kdrill/internal/shell"
	"kdrill/node/kafka/settings"
)

// comparison compares a flag of up with an existing cluster.
type comparison struct {
	flag       string
	has, wants any
	state      string // completes "the cluster already exists, and"
	remedy     string
}

// replaceCluster is the remedy for a flag that only a new cluster can follow.
const replaceCluster = "add --cluster with a new name to start another one, or first delete this one with kdrill down --purge"

// agree returns an error for the first flag that contradicts an existing cluster, unless [UpFlags.addMissing] can follow it. The flags
// that need a new cluster come first, because their remedy settles all others.
func (f UpFlags) agree(spec cluster.Spec, dir string) error {
	file := filepath.Join(dir, cluster.SpecFile)
	if c, found := f.findContradiction(spec, file); found {
		return cli.Usagef("%s: cluster %s already exists, and %s: %s", c.typed(), spec.Name, c.state, c.remedy)
	}
	return cmp.Or(f.agreeOnSettings(spec, file), f.checkAdditions(spec))
}

func (f UpFlags) findContradiction(spec cluster.Spec, file string) (_ comparison, found bool) {
	for _, c := range slices.Concat(f.compareLayout(spec), f.compareEditable(spec, file)) {
		if f.Given(c.flag) && c.has != c.wants {
			return c, true
		}
	}
	return comparison{}, false
}

// typed returns the flag as the user has written it.
func (c comparison) typed() string {
	switch c.wants {
	case true:
		return "--" + c.flag
	case false:
		return "--" + c.flag + "=false"
	}
	return fmt.Sprintf("--%s %v", c.flag, c.wants)
}

// UnmetFlag returns a flag that a cluster does not meet as it is, or "".
func (f UpFlags) UnmetFlag(spec cluster.Spec) string {
	missing := f.missingRoles(spec)
	switch c, found := f.findContradiction(spec, cluster.SpecFile); {
	case found:
		return c.typed()
	case slices.Contains(missing, cluster.Broker):
		return fmt.Sprint("--brokers ", f.brokers)
	case slices.Contains(missing, cluster.Registry):
		return "--schemas"
	case f.agreeOnSettings(spec, cluster.SpecFile) != nil:
		return "--set"
	}
	return ""
}

// GivenFlag returns one of the given flags that describe a new cluster, or "".
func (f UpFlags) GivenFlag() (given string) {
	new(UpFlags).silentSet().VisitAll(func(flag *pflag.Flag) {
		if f.Given(flag.Name) && flag.Name != "yes" && flag.Name != "timeout" {
			given = "--" + flag.Name
		}
	})
	return given
}

// compareLayout compares the flags that choose the nodes.
func (f UpFlags) compareLayout(spec cluster.Spec) []comparison {
	mode := cmp.Or(spec.Mode, cluster.ZooKeeper)
	broker, coordinator := spec.EngineOf(cluster.Broker), spec.EngineOf(cluster.Coordinator)
	if mode == cluster.KRaft {
		coordinator = spec.EngineOf(cluster.Controller)
	}
	brokers := spec.Role(cluster.Broker)
	port := brokers[0].Port - brokers[0].Offset() // broker-1 may be retired
	racks := len(spec.Racks())
	quorum := "its quorum is in no rack"
	if spec.QuorumInRacks {
		quorum = "its quorum is in the racks"
	}
	links := "its nodes are connected without a relay"
	if spec.Linked() {
		links = "its nodes are connected through a relay"
	}
	return []comparison{
		{"mode", string(mode), f.mode, fmt.Sprintf("is in %s mode", mode), replaceCluster},
		{
			"engine", spec.Engine, sameEngine(f.engine, spec.Engine),
			"has the engine " + spec.Engine, changeEngine(spec.Engine, f.engine, cluster.AllQuorumNodes, cluster.AllBrokers),
		},
		{
			"broker-engine", broker, sameEngine(f.brokerEngine, broker),
			"its brokers have the engine " + broker, changeEngine(broker, f.brokerEngine, cluster.AllBrokers),
		},
		{
			"coordinator-engine", coordinator, sameEngine(f.coordinatorEngine, coordinator),
			"its quorum has the engine " + coordinator, changeEngine(coordinator, f.coordinatorEngine, cluster.AllQuorumNodes),
		},
		{"racks", racks, f.racks, "has " + human.Plural(racks, "rack"), replaceCluster},
		{"quorum-in-racks", spec.QuorumInRacks, f.quorumInRacks, quorum, replaceCluster},
		{"links", spec.Linked(), f.Links, links, replaceCluster},
		{"port", port, f.port, "its ports begin at " + strconv.Itoa(port), replaceCluster},
		{"schemas", len(spec.Role(cluster.Registry)) > 0 || f.Schemas, f.Schemas, "has a schema registry", replaceCluster},
		f.compareQuorum(spec),
		{
			"brokers", max(len(brokers), f.brokers), f.brokers, "has " + human.Plural(len(brokers), "broker"),
			"remove one with " + shell.Command("kdrill broker retire", brokers[len(brokers)-1].Name).String(),
		},
	}
}

// changeEngine returns the remedy for another engine. Only Apache's engines can replace each other.
func changeEngine(has, wants string, roles ...string) string {
	if !cluster.IsApache(has) || !cluster.IsApache(wants) {
		return replaceCluster
	}
	return "change it one node at a time with " + shell.Command("kdrill restart", roles...).With("--engine", wants).String()
}

// compareQuorum leaves a larger quorum to kdrill add, because new ZooKeeper nodes restart the others.
func (f UpFlags) compareQuorum(spec cluster.Spec) comparison {
	size := len(spec.Role(cluster.Coordinator)) + len(spec.Role(cluster.Controller))
	c := comparison{"coordinators", size, f.Coordinators, "has " + keepers(spec), replaceCluster}
	if size == 0 {
		c.state = "its " + keepers(spec)
	}
	grown := spec.Clone()
	add := grown.AddCoordinator
	if spec.Mode == cluster.KRaft {
		add = grown.AddController
	}
	if n, err := add(); err == nil && f.Coordinators > size {
		c.remedy = "add one at a time with " + shell.Command("kdrill add", string(n.Role)).String()
	}
	return c
}

// compareEditable compares the flags that an existing cluster can follow, too. file is its cluster.yaml.
func (f UpFlags) compareEditable(spec cluster.Spec, file string) []comparison {
	key := func(name, has, wants string) comparison {
		state := fmt.Sprintf("was started with --%s %s", name, has)
		if has == "" {
			state = "was started without --" + name
		}
		return comparison{name, has, wants, state, editSpec(file, fmt.Sprintf("set %s: %s", name, cmp.Or(wants, `""`)))}
	}
	disk := comparison{"disk", diskSizeOf(spec), f.disk, "its disks have the size " + diskSizeOf(spec), replaceCluster}
	if disk.has == "" {
		disk.state = "its disks have no size"
	}
	if f.disk != "" && !cluster.IsApache(spec.EngineOf(cluster.Broker)) {
		alter := shell.Command("kdrill broker alter --entity-default").With("--config", settings.DiskSize+"="+f.disk)
		disk.remedy = "leave out --disk, and change the size with " + alter.String()
	}
	heap := key("heap", spec.Heap, f.heap)
	if !spec.RunsApache() {
		heap.state, heap.remedy = "its embedded nodes do not run in a JVM", "leave out --heap"
	}
	return []comparison{
		disk,
		heap,
		key("timing", spec.Timing.Name(), cluster.ReadTiming(f.timing).Name()),
		key("restart", string(spec.Restart), f.restart),
		key("listen", spec.Listen, f.listen),
		key("advertise", spec.Advertise, f.advertise),
	}
}

func editSpec(file, change string) string {
	return fmt.Sprintf("run kdrill down, %s in %s, and run kdrill up", change, file)
}

// sameEngine returns has if the flag "apache" matches it, otherwise the flag.
func sameEngine(flag, has string) string {
	if flag == "apache" && strings.HasPrefix(has, "apache-") {
		return has
	}
	return flag
}

func (f UpFlags) agreeOnSettings(spec cluster.Spec, file string) error {
	wanted, err := cluster.ParseSettings(f.set)
	if err != nil {
		return cli.Usagef("--set %w", err)
	}
	for _, target := range slices.Sorted(maps.Keys(wanted)) {
		for _, name := range slices.Sorted(maps.Keys(wanted[target])) {
			value := wanted[target][name]
			if has, ok := spec.Settings[target][name]; !ok || has != value {
				return cli.Usagef("--set %s: cluster %s already exists without this property: %s",
					secret.Hide(target+"."+name+"="+value), spec.Name, addSetting(spec, file, target, name, value))
			}
		}
	}
	return nil
}

// addSetting returns the remedy for a setting that a role or a node lacks.
func addSetting(spec cluster.Spec, file, target, name, value string) string {
	nodes := map[cluster.Role]string{cluster.Broker: cluster.AllBrokers, spec.QuorumRole(): cluster.AllQuorumNodes}[cluster.Role(target)]
	if n, err := spec.Node(target); err == nil && n.Role.Member() {
		nodes = target
	}
	if nodes == "" {
		return editSpec(file, "add it under settings: "+target+":")
	}
	change := cluster.Change{Set: map[string]string{name: value}}
	return "add it with " + change.AddTo(shell.Command("kdrill restart", nodes)).String()
}

// missingRoles returns the role of each node that the flags ask for, and that a cluster lacks.
func (f UpFlags) missingRoles(spec cluster.Spec) (roles []cluster.Role) {
	if lacking := f.brokers - len(spec.Role(cluster.Broker)); f.Given("brokers") && lacking > 0 {
		roles = slices.Repeat([]cluster.Role{cluster.Broker}, lacking)
	}
	if f.Schemas && len(spec.Role(cluster.Registry)) == 0 {
		roles = append(roles, cluster.Registry)
	}
	return roles
}

// checkAdditions refuses too many brokers before the first one is added.
func (f UpFlags) checkAdditions(spec cluster.Spec) error {
	if f.Given("brokers") && f.brokers > cluster.MaxNodes {
		return cli.Usagef("--brokers %d: cluster %s can have at most %d", f.brokers, spec.Name, cluster.MaxNodes)
	}
	return nil
}

// addMissing adds the brokers and the registry that a running cluster lacks. It reads the spec before each, because another command may
// add them, too.
func (f UpFlags) addMissing(ctx context.Context, client *control.Client, report io.Writer) error {
	for {
		spec, err := client.Spec()
		if err != nil {
			return err
		}
		roles := f.missingRoles(spec)
		if len(roles) == 0 {
			return nil
		}
		name, err := client.AddMember(ctx, roles[0], "command line")
		if err != nil {
			return err
		}
		fmt.Fprintf(report, "added %s to cluster %s\n", name, spec.Name)
	}
}
