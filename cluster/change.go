package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/internal/secret"
	"kdrill/internal/shell"
)

// Change is what a restart changes in a node. The zero value changes nothing.
type Change struct {
	Engine string            `json:"engine,omitempty" yaml:"engine,omitempty"`
	Set    map[string]string `json:"set,omitempty" yaml:"set,omitempty"`
	Unset  []string          `json:"unset,omitempty" yaml:"unset,omitempty,flow"`
}

// ParseChange reads the values of the flags --engine, --set and --unset.
func ParseChange(engine string, set, unset []string) (Change, error) {
	c := Change{Engine: engine, Set: map[string]string{}}
	for _, line := range set {
		name, value, hasValue := strings.Cut(line, "=")
		if name = strings.TrimSpace(name); !hasValue || name == "" {
			return c, fmt.Errorf("--set %s: write NAME=VALUE, such as message.max.bytes=2000", secret.Hide(line))
		}
		c.Set[name] = withoutUnit(name, value)
	}
	for _, name := range unset {
		name = strings.TrimSpace(name)
		if name == "" || strings.Contains(name, "=") {
			return c, fmt.Errorf("--unset %s: write only a name, such as message.max.bytes", secret.Hide(name))
		}
		if _, isSet := c.Set[name]; isSet {
			return c, fmt.Errorf("--set and --unset both name %s: leave out one of them", name)
		}
		c.Unset = append(c.Unset, name)
	}
	return c, nil
}

// IsZero reports whether the change is empty.
func (c Change) IsZero() bool { return c.Engine == "" && len(c.Set)+len(c.Unset) == 0 }

// Names returns the settings that the change sets or removes, sorted.
func (c Change) Names() []string {
	names := slices.AppendSeq(slices.Clone(c.Unset), maps.Keys(c.Set))
	slices.Sort(names)
	return slices.Compact(names)
}

// AddTo adds the flags of the change to a command line, without passwords.
func (c Change) AddTo(line shell.Line) shell.Line {
	if c.Engine != "" {
		line = line.With("--engine", c.Engine)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Set)) {
		line = line.With("--set", name+"="+ShownValue(name, c.Set[name]))
	}
	return line.With("--unset", c.Unset...)
}

// HasSecrets reports whether [Change.AddTo] hides a value.
func (c Change) HasSecrets() bool {
	return slices.ContainsFunc(c.Names(), func(name string) bool { return ShownValue(name, c.Set[name]) != c.Set[name] })
}

// ShownValue returns the value of a setting without its secrets.
func ShownValue(name, value string) string {
	var secrets secret.Set
	secrets.AddSetting(name, value)
	return secrets.Hide(value)
}

// Shifted returns the change for one of several nodes. As in the settings of a role, its ports are those of the role's first node.
func (c Change) Shifted(n Node) Change {
	c.Set = maps.Clone(c.Set)
	for _, name := range portSettings {
		if value, isSet := c.Set[name]; isSet {
			c.Set[name] = shiftPorts(value, n.Offset())
		}
	}
	return c
}

// Rollback is the way back of a node in a roll that has not finished.
type Rollback struct {
	Change `yaml:",inline"`
	// IsDue is set when a node of the roll has failed. Healing then applies the change.
	IsDue bool `yaml:"due,omitempty"`
	// Nodes has all nodes of the roll.
	Nodes []string `yaml:"nodes,omitempty,flow"`
}

// RollOf returns the nodes of a node's unfinished roll that still exist.
func (s *Spec) RollOf(n Node) []Node {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(other Node) bool { return !slices.Contains(n.Rollback.Nodes, other.Name) })
}

// SharesChange reports whether another node has the engine and the settings that n got from its unfinished roll.
func (s *Spec) SharesChange(n, other Node) bool {
	if n.Rollback.Engine != "" && s.NodeEngine(n) != s.NodeEngine(other) {
		return false
	}
	own, others := s.SettingsOf(n), s.SettingsOf(other)
	return !slices.ContainsFunc(n.Rollback.Names(), func(name string) bool {
		want, isWanted := own[name]
		got, isSet := others[name]
		if slices.Contains(portSettings, name) {
			want = shiftPorts(want, other.Offset()-n.Offset())
		}
		return isWanted != isSet || got != want
	})
}

// Undo returns the change that takes a node back after c, to the state before its unfinished roll if it has one.
func (s *Spec) Undo(n Node, c Change) Change {
	undo := Change{Set: map[string]string{}}
	if n.Rollback != nil {
		undo.Engine = n.Rollback.Engine
		undo.Unset = slices.Clone(n.Rollback.Unset)
		maps.Copy(undo.Set, n.Rollback.Set)
	}
	if engine := s.NodeEngine(n); undo.Engine == "" && c.Engine != "" && c.Engine != engine {
		undo.Engine = engine
	}
	settings := s.SettingsOf(n)
	for _, name := range c.Names() {
		before, had := settings[name]
		after, has := c.Set[name]
		switch {
		case slices.Contains(undo.Names(), name), had == has && before == after:
		case had:
			undo.Set[name] = before
		default:
			undo.Unset = append(undo.Unset, name)
		}
	}
	return undo
}

// Apply changes a node and no other. What all nodes of a role then share is stored for the role, so that a new node gets it, too.
func (s *Spec) Apply(node string, c Change) {
	n, err := s.Node(node)
	if err != nil {
		return
	}
	s.Nodes = slices.Clone(s.Nodes)
	if c.Engine != "" {
		s.changeEngine(n, c.Engine)
	}
	for _, name := range c.Names() {
		values := map[string]string{}
		for _, other := range s.Role(n.Role) {
			if value, isSet := s.SettingsOf(other)[name]; isSet && other.Name != node {
				values[other.Name] = value
			}
		}
		if value, isSet := c.Set[name]; isSet {
			values[node] = value
		}
		s.storeSetting(n.Role, name, values)
	}
}

// uniqueSettings must differ between nodes, or usually do.
var uniqueSettings = append([]string{rackSetting, autoJoin, "log.dir", "log.dirs"}, portSettings...)

// storeSetting replaces a setting of all nodes of a role. values has it by node.
func (s *Spec) storeSetting(role Role, name string, values map[string]string) {
	nodes := s.Role(role)
	distinct := slices.Compact(slices.Sorted(maps.Values(values)))
	if len(values) == len(nodes) && len(distinct) == 1 && !slices.Contains(uniqueSettings, name) {
		values = map[string]string{string(role): distinct[0]}
	}
	store := func(target string) {
		settings := map[string]string{}
		maps.Copy(settings, s.Settings[target])
		delete(settings, name)
		if value, isSet := values[target]; isSet {
			settings[name] = value
		}
		s.set(target, settings)
	}
	store(string(role))
	for _, n := range nodes {
		store(n.Name)
	}
}

// Update changes the fields of a node.
func (s *Spec) Update(node string, update func(*Node)) {
	s.Nodes = slices.Clone(s.Nodes)
	for i := range s.Nodes {
		if s.Nodes[i].Name == node {
			update(&s.Nodes[i])
		}
	}
}
