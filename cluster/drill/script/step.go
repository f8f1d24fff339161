package script

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
	"kdrill/internal/secret"
	"kdrill/internal/spelling"
	"kdrill/internal/strict"
)

// Step is one step of a case: a fault for nodes or for applications, an operation, wait or heal.
type Step struct {
	Text  string        // the original text, without the secrets of a command
	Wait  time.Duration // the time to wait
	Heal  bool          // heal the cluster, or only Nodes
	Fault cluster.Verb  // the fault
	Nodes []string      // the names or roles of the nodes
	// Extent is the extent of the fault.
	Extent cluster.Extent
	Fail   *apps.Injection // a fault for applications and clients, not for nodes
	Action Action          // a step for the [Subject]

	Operation    Operation
	InBackground bool // the next step begins while the operation runs
	Until        Milestone
	EmptyDisk    bool           // a start deletes the node's data first
	Change       cluster.Change // of a restart
	// ReadsLaterFile is set if the file of the operation cannot be checked in advance, as when an earlier step writes it.
	ReadsLaterFile bool

	Line int // of the file
}

// Topics returns the topics whose leader or follower the step names.
func (s Step) Topics() (topics []string) {
	for _, w := range s.Nodes {
		kind, of, _ := strings.Cut(w, ":")
		if p, ok := admin.ParsePartition(of); ok && (kind == "leader" || kind == "follower") {
			topics = append(topics, p.Topic)
		}
	}
	for _, name := range s.Extent.Partitions {
		if p, _ := admin.ParsePartition(name); !slices.Contains(topics, p.Topic) {
			topics = append(topics, p.Topic)
		}
	}
	return topics
}

func (r *reader) steps(n *yaml.Node) (steps []Step) {
	n = strict.Resolve(n)
	if n.Kind != yaml.SequenceNode {
		r.Wrong(n, "do: write steps in [], such as [kill leader:TOPIC/0, wait 10s, heal]")
		return nil
	}
	for _, item := range n.Content {
		steps = append(steps, r.step(item, r.Text(item, "do")))
	}
	return steps
}

// failVerb begins a step with the words of kdrill fail.
const failVerb = "fail"

var word = lazy.Regexp(`"[^"]*"|'[^']*'|[^\s"']+`)

func (r *reader) step(n *yaml.Node, text string) Step {
	if s, is := r.runbookStep(n, text); is {
		return s
	}
	s := Step{Text: text, Line: n.Line}
	words := word().FindAllString(text, -1)
	for i, w := range words {
		words[i] = strings.Trim(w, `"'`)
	}
	if len(words) == 0 {
		return s
	}
	verb, rest := words[0], words[1:]
	if action, is, err := parseAction(text, words); is {
		s.Action = action
		if action.Verb == Command {
			s.Text = secret.HideInCommand(text)
		}
		if err != nil {
			r.Wrong(n, "%s: %v", text, err)
		}
		return s
	}
	switch verb {
	case "wait":
		if len(rest) != 1 {
			r.Wrong(n, "%s: the time is missing: write for example wait 10s", text)
			return s
		}
		s.Wait = r.Duration(n, text, rest[0])
		return s
	case "heal":
		s.Heal = true
		s.Nodes = rest
		return s
	case failVerb:
		fault, err := apps.ParseFault(rest)
		if s.Fail = &fault; err != nil {
			r.Wrong(n, "%s: %v", text, err)
		}
		return s
	}
	verbs := append([]string{"wait", "heal", failVerb}, actionVerbs()...)
	for _, f := range fault.Commands() {
		verbs = append(verbs, string(f.Verb))
	}
	if !slices.Contains(verbs, verb) {
		r.Wrong(n, "there is no step %q: %s", verb, spelling.Meant(verb, append(verbs, "topic", "broker", "elect")))
		return s
	}
	if i := slices.Index(rest, emptyDisk); i >= 0 && verb == string(cluster.Start) {
		s.EmptyDisk = true
		rest = slices.Delete(rest, i, i+1)
	}
	if verb == string(cluster.Restart) {
		rest = r.change(n, &s)
	}
	o, err := fault.Parse(cluster.Verb(verb), rest)
	switch {
	case err != nil:
		r.Wrong(n, "%s", err)
	case len(o.Words) == 0:
		r.Wrong(n, "%s: the node is missing: write its name or a role, such as leader:TOPIC/0", verb)
	}
	s.Fault, s.Nodes, s.Extent = o.Verb, o.Words, o.Extent
	return s
}

// change parses the flags of a restart, and returns its other words.
func (r *reader) change(n *yaml.Node, s *Step) (nodes []string) {
	words, isComplete := splitArguments(s.Text)
	s.Text = secret.HideInCommand(s.Text)
	values := map[string][]string{"--engine": {""}, "--set": nil, "--unset": nil}
	for i := 1; i < len(words); i++ {
		flag, value, hasValue := strings.Cut(words[i], "=")
		if _, isFlag := values[flag]; !isFlag {
			nodes = append(nodes, words[i])
			continue
		}
		if !hasValue && i+1 < len(words) {
			i++
			value = words[i]
		}
		if value == "" || !isComplete {
			r.Wrong(n, "%s: the value of %s, or its closing quote, is missing", s.Text, flag)
		}
		values[flag] = append(values[flag], value)
	}
	engines := values["--engine"]
	var err error
	if s.Change, err = cluster.ParseChange(engines[len(engines)-1], values["--set"], values["--unset"]); err != nil {
		r.Wrong(n, "%s: %v", s.Text, err)
	}
	return nodes
}

var nodeName = lazy.Regexp(`^(broker|coordinator|controller)-(0|[1-9][0-9]{0,9})$`)

// Fits returns an error if the cluster lacks something that the drill needs: a node, enough brokers, or a relay.
func (d Drill) Fits(status cluster.Status) error {
	wrong := func(line int, format string, args ...any) error {
		return &strict.Error{File: cmp.Or(d.File, d.Name), Line: line, Text: fmt.Sprintf(format, args...)}
	}
	count := map[cluster.Role]int{}
	for _, n := range status.Nodes {
		count[n.Role]++
	}
	hasGrown := false // the status lacks the nodes that the drill adds
	for _, c := range d.Cases {
		for _, t := range c.Topics {
			if brokers := count[cluster.Broker]; t.Replication > brokers && status.Attached == nil && !hasGrown {
				return wrong(t.Line, "topic %s needs %s, but cluster %s has only %s: write replication: %d, or use a larger cluster",
					t.Name, human.Plural(t.Replication, "replica"), status.Name, human.Plural(brokers, "broker"), brokers)
			}
		}
		for _, s := range c.Steps {
			hasGrown = hasGrown || s.Operation.Runs("add")
			if (hasGrown || !s.Change.IsZero()) && status.Attached != nil {
				return wrong(s.Line, "%s: kdrill did not start cluster %s: play the drill on a copy, with --like", s.Text, status.Name)
			}
			if fault.Of(s.Fault).Links() && count[cluster.Relaying] == 0 {
				return wrong(s.Line, "%s: cluster %s has no relay between its nodes: use a cluster that was started with kdrill up --links", s.Text, status.Name)
			}
			if s.Fault == cluster.PauseReplication && !slices.ContainsFunc(status.Nodes, isEmbeddedBroker) {
				return wrong(s.Line, "%s: %s: use embedded brokers, or the step cut", s.Text, cluster.ApacheCannotPause)
			}
			for _, w := range slices.Concat(s.Extent.Peers, s.Nodes) {
				rack, isRack := strings.CutPrefix(w, "rack:")
				if isRack && status.Attached == nil && !slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool { return n.Rack == rack && rack != "" }) {
					return wrong(s.Line, "%s: cluster %s has no rack %s: use a cluster that was started with kdrill up --racks", s.Text, status.Name, rack)
				}
				if !hasGrown && lacks(status, w) {
					return wrong(s.Line, "%s: cluster %s has no %s", s.Text, status.Name, w)
				}
			}
		}
	}
	return nil
}

func isEmbeddedBroker(n cluster.NodeStatus) bool {
	return n.Role == cluster.Broker && n.Engine == cluster.Embedded
}

// lacks reports whether a word names a node or a host that the cluster does not have.
func lacks(status cluster.Status, word string) bool {
	if strings.HasPrefix(word, "host:") {
		_, err := fault.ResolveSeen(status, nil, []string{word})
		return err != nil
	}
	_, exists := status.Node(word)
	return nodeName().MatchString(word) && !exists
}

// Where returns a position in the drill: file and line.
func (d Drill) Where(line int) string { return fmt.Sprintf("%s:%d", cmp.Or(d.File, d.Name), line) }

// means checks that all words of a step stand for nodes.
func (r *reader) means(s Step, c *Case) {
	at := &yaml.Node{Line: s.Line}
	others := slices.DeleteFunc(slices.Clone(s.Extent.Peers), cluster.IsGroup)
	for _, w := range append(others, s.Nodes...) {
		kind, of, _ := strings.Cut(w, ":")
		switch {
		case nodeName().MatchString(w), c.runs(w):
		case strings.HasPrefix(w, "$") && StandsForBrokers(w):
		case r.subject.Name != "" && (r.subject.Instance(w) > 0 || selector.IsRole(w)): // its topics are known only when it runs
		case !selector.IsRole(w):
			var known []string
			for _, role := range selector.Roles {
				role, _, _ = strings.Cut(role, ":")
				known = append(known, role)
			}
			known = append(append(known, c.processes()...), "broker-1", "coordinator-1")
			r.Wrong(at, "%s: %q is not a node, role or client: %s", s.Text, w, spelling.Meant(kind, known))
		case kind == "leader" || kind == "follower":
			p, ok := admin.ParsePartition(of)
			i := slices.IndexFunc(c.Topics, func(t Topic) bool { return t.Name == p.Topic })
			switch {
			case !ok:
				r.Wrong(at, "%s: write %s:TOPIC/PARTITION, such as %[2]s:orders/0", s.Text, kind)
			case c.HasPermanentSteps(), i < 0 && (r.like != "" || c.isRunbook()): // only the cluster knows its partitions
			case i < 0:
				r.Wrong(at, "%s: the drill has no topic %s: %s", s.Text, p.Topic, adviseOnTopic(p.Topic, c.Topics))
			case int(p.Partition) >= c.Topics[i].Partitions:
				r.Wrong(at, "%s: topic %s has only %d partitions, and the first one is %[2]s/0", s.Text, p.Topic, c.Topics[i].Partitions)
			}
		}
	}
}

// runs reports whether a word is the name of a client's process, such as reader-1.
func (c *Case) runs(word string) bool { return slices.Contains(c.processes(), word) }

func (c *Case) processes() (names []string) {
	for _, client := range c.Clients {
		for i := range max(1, client.Members) {
			names = append(names, fmt.Sprintf("%s-%d", client.Name, i+1))
		}
	}
	return names
}
