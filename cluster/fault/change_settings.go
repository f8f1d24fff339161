package fault

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/kclient"
	"kdrill/cluster"
	"kdrill/cluster/engine"
	"kdrill/cluster/host"
	"kdrill/internal/properties"
	"kdrill/internal/shell"
)

// exclusiveSettings cannot have the same value on two nodes of one computer.
var exclusiveSettings = []string{"broker.id", "node.id", "log.dir", "log.dirs", "metadata.log.dir", "dataDir", "dataLogDir"}

// checkNames refuses a value that several nodes cannot share, and the removal of a setting that is probably misspelt.
func (p *planner) checkNames(o cluster.Order) error {
	for _, name := range exclusiveSettings {
		if _, isSet := o.Change.Set[name]; isSet && len(o.Nodes) > 1 {
			return fmt.Errorf("%s cannot share one %s: restart each node with a value of its own", summary(o.Nodes), name)
		}
	}
	nodes := slices.DeleteFunc(slices.Clone(p.before.Nodes), func(n cluster.Node) bool { return !slices.Contains(o.Nodes, n.Name) })
	for _, name := range o.Change.Unset {
		if err := engine.CheckRemoval(&p.before, nodes, name); err != nil {
			return fmt.Errorf("--unset %s: %w", name, err)
		}
	}
	return nil
}

// checkFolders warns if a node would no longer use a folder with its data.
func (p *planner) checkFolders(n cluster.Node) {
	usual := filepath.Join(host.NodeFolder(p.status.Directory, n.Name), "data")
	folders := func(s *cluster.Spec) []string {
		own := s.SettingsOf(n)
		all := properties.List(cmp.Or(own["log.dirs"], own["dataDir"], usual))
		return append(all, cmp.Or(own["metadata.log.dir"], own["dataLogDir"], append(all, usual)[0]))
	}
	isKept := func(old string) bool {
		return slices.ContainsFunc(folders(&p.after), func(next string) bool { return filepath.Clean(next) == filepath.Clean(old) })
	}
	if left := slices.DeleteFunc(folders(&p.before), isKept); len(left) > 0 {
		p.warn(n.Name, "would leave its data behind in %s: it starts without these records, and copies only those that another node has",
			list(slices.Compact(left)))
	}
}

// checkDynamicConfigs warns of the settings for which a broker has a dynamic config, which overrides its file.
func (p *planner) checkDynamicConfigs(ctx context.Context, n cluster.Node, c cluster.Change) {
	entries, err := askBrokers(ctx, p.status, func(ctx context.Context, client *kclient.Client) ([]kclient.ConfigEntry, error) {
		return client.BrokerConfigs(ctx, strconv.Itoa(n.ID), c.Names()...)
	})
	if err != nil {
		p.warn(n.Name, "did not report whether a dynamic config overrides %s", list(c.Names()))
	}
	for _, e := range entries {
		value, isSet := c.Set[e.Name]
		isDynamic := e.Source == kclient.SourceThisBroker || e.Source == kclient.SourceAllBrokers
		if !isDynamic || (isSet && value == e.Value) { // with the same value, the user only makes the config permanent
			continue
		}

		alter := alterCommand(n, e, c)
		if isSet {
			p.overridden[e.Name] = append(p.overridden[e.Name], alter.String())
		}
		p.warn(n.Name, "would ignore %s, because a dynamic config overrides the file: change that with %s", e.Name, alter)
	}
}

// alterCommand returns the command that makes the change in a dynamic config.
func alterCommand(n cluster.Node, e kclient.ConfigEntry, c cluster.Change) shell.Line {
	alter := shell.Command("kdrill broker alter", n.Name)
	if e.Source == kclient.SourceAllBrokers {
		alter = shell.Command("kdrill broker alter").Add("--entity-default")
	}
	if value, isSet := c.Set[e.Name]; isSet {
		return alter.With("--config", e.Name+"="+cluster.ShownValue(e.Name, value))
	}
	if e.Name == minISRSetting && e.Source == kclient.SourceAllBrokers { // Kafka 4 refuses to delete it
		return alter.With("--config", e.Name+"=1")
	}
	return alter.With("--delete-config", e.Name)
}

// checkEffect refuses a change whose new values are all overridden on each of its brokers.
func (p *planner) checkEffect(c cluster.Change) error {
	brokers := 0
	for _, planned := range p.nodes {
		if n, _ := p.before.Node(planned.name); n.Role == cluster.Broker {
			brokers++
		}
	}
	if brokers == 0 || c.Engine != "" || len(c.Unset) > 0 {
		return nil
	}

	var commands []string
	for _, name := range slices.Sorted(maps.Keys(c.Set)) {
		if len(p.overridden[name]) < brokers {
			return nil
		}
		commands = append(commands, slices.Compact(slices.Sorted(slices.Values(p.overridden[name])))...)
	}
	const text = "the restart would have no effect, because a dynamic config overrides %s in the files: change that with %s"
	return fmt.Errorf(text, list(c.Names()), strings.Join(commands, " && "))
}
