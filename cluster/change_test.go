package cluster

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kdrill/cluster/host"
	"kdrill/internal/testkit/seed"
)

// configurations returns the engine and the settings of each node.
func configurations(s *Spec) map[string]string {
	all := map[string]string{}
	for _, n := range s.Nodes {
		all[n.Name] = fmt.Sprint(s.NodeEngine(n), s.SettingsOf(n))
	}
	return all
}

func TestAChangeAffectsOneNodeAndCanBeUndone(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	for _, s := range []Spec{NewSpec("shop", 2, 2, Brisk), NewKRaftSpec("shop", 2, 2, Brisk), NewKRaftSpec("shop", 0, 2, Brisk)} {
		s.Engine = "apache-3.8.1"
		s.Settings = Settings{"broker": {"a": "1", "kdrill.http.listener": "localhost:8000"}}
		for range 300 {
			n := s.Nodes[random.IntN(len(s.Nodes))]
			c := Change{Engine: pick("", "apache-3.8.1", "apache-3.9.1"), Set: map[string]string{pick("a", "b"): pick("1", "2")}}
			if random.IntN(3) == 0 {
				c = Change{Unset: []string{pick("a", "b", "kdrill.http.listener")}}
			}
			checkChange(t, &s, n, c)
		}
	}
}

func checkChange(t *testing.T, s *Spec, n Node, c Change) {
	t.Helper()
	original, before, undo := s.Clone(), configurations(s), s.Undo(n, c)
	s.Apply(n.Name, c)
	after := configurations(s)
	changed, _ := s.Node(n.Name)
	if rest := s.Undo(changed, c); !rest.IsZero() || s.Check() != nil {
		t.Fatalf("%s lacks a part of %+v: %v\n%+v", n.Name, c, s.Check(), s)
	}
	after[n.Name] = before[n.Name]
	if !maps.Equal(before, after) || !maps.Equal(before, configurations(&original)) {
		t.Fatalf("%+v for %s has changed another node or a clone:\n%v\n%v", c, n.Name, before, after)
	}
	back := s.Clone()
	if back.Apply(n.Name, undo); !maps.Equal(before, configurations(&back)) {
		t.Fatalf("%+v does not undo %+v for %s", undo, c, n.Name)
	}
}

func TestANewNodeGetsWhatAllNodesOfItsRoleHave(t *testing.T) {
	s := NewKRaftSpec("shop", 1, 2, Brisk)
	s.Engine = "apache-3.9.1"
	c := Change{Engine: "apache-4.4.0", Set: map[string]string{"message.max.bytes": "2000"}}
	for _, n := range s.Nodes {
		s.Apply(n.Name, c)
		grown := s.Clone()
		if added, _ := grown.AddController(); !grown.Undo(added, c).IsZero() {
			t.Errorf("after %s, a new controller has %s", n.Name, configurations(&grown)[added.Name])
		}
	}
	if added := s.AddBroker(); !s.Undo(added, c).IsZero() {
		t.Errorf("the new broker has %s", configurations(&s)[added.Name])
	}
}

func TestTheWayBackLeadsToTheStateBeforeTheFirstAttempt(t *testing.T) {
	s := NewSpec("shop", 1, 2, Brisk)
	s.Settings = Settings{"broker": {"a": "old"}}
	for _, c := range []Change{{Set: map[string]string{"a": "wrong"}}, {Set: map[string]string{"a": "worse", "b": "new"}}} {
		n, _ := s.Node("broker-1")
		back := &Rollback{Change: s.Undo(n, c)}
		s.Apply(n.Name, c)
		s.Update(n.Name, func(n *Node) { n.Rollback = back })
	}
	n, _ := s.Node("broker-1")
	if line := (Order{Verb: Restart, Change: n.Rollback.Change}).Line().String(); line != "kdrill restart --set a=old --unset b" {
		t.Error(line)
	}
}

func TestACommandLineHidesThePasswordsOfAChange(t *testing.T) {
	const jaas = `sasl.jaas.config=Plain required password="s3cr3tive";`
	c, err := ParseChange("", []string{"ssl.key.password=hunter22", jaas, "a=b=c"}, nil)
	line := Order{Verb: Restart, Change: c}.Line().String()
	hasLeak := strings.Contains(line, "hunter22") || strings.Contains(line, "s3cr3tive")
	if err != nil || hasLeak || !strings.Contains(line, "a=b=c") || !c.HasSecrets() {
		t.Errorf("%s: %v", line, err)
	}
}

func TestASpecOfFormat6KeepsItsContentThroughARoll(t *testing.T) {
	released, err := os.ReadFile("testdata/copy-d6bc32eb.yaml")
	dir := filepath.Join(t.TempDir(), "copy")
	if err != nil || os.Mkdir(dir, 0o700) != nil || os.WriteFile(filepath.Join(dir, SpecFile), released, 0o600) != nil {
		t.Fatal("cannot copy the spec", err)
	}
	rewrite := func(value string, back *Rollback) string {
		s, err := ReadSpec(dir)
		if err != nil {
			t.Fatal(err)
		}
		s.Apply("broker-2", Change{Set: map[string]string{"message.max.bytes": value}})
		s.Update("broker-2", func(n *Node) { n.Rollback = back })
		if err := WriteSpec(dir, s); err != nil {
			t.Fatal(err)
		}
		data, _ := os.ReadFile(filepath.Join(dir, SpecFile))
		return string(data)
	}
	if text := rewrite("2000", &Rollback{Change: Change{Unset: []string{"a"}}}); !strings.Contains(text, "rollback:") {
		t.Errorf("during the roll:\n%s", text)
	}
	sorted := func(text string) []string { return slices.Sorted(strings.Lines(text)) }
	if text := rewrite("5000", nil); !slices.Equal(sorted(text), sorted(strings.Replace(string(released), "format: 6", "format: 14", 1))) {
		t.Errorf("after the way back:\n%s", text)
	}
}

func TestOnlyRunningNodesWithAnotherConfigurationDiffer(t *testing.T) {
	s := NewSpec("shop", 1, 4, Brisk)
	lives := map[string]Life{}
	for _, n := range s.Nodes {
		lives[n.Name] = Life{State: Serving, Process: host.Process{PID: 1}, Digest: s.Digest(n)}
	}
	running := Describe(&s, "", lives).Nodes
	lives["broker-2"] = Life{State: Stopped, Digest: lives["broker-2"].Digest}
	s.Settings = Settings{"broker": {"a": "1"}}
	s.Remove("broker-4")
	if got := strings.Join(s.differingNodes(running, lives), " "); got != "broker-1 broker-3 broker-4" {
		t.Error(got)
	}
}
