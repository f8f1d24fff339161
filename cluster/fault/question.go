package fault

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
)

// Question asks for confirmation of a fault.
type Question struct {
	Title string // Kill broker-2 (SIGKILL, pid 41211)
	Facts []Fact // the consequences
	// Button is the answer that confirms: Kill.
	Button string
	// IsHarmless is true if the order only starts nodes that are down.
	IsHarmless bool
	// Warned is true if there are warnings: the user must type the name of the cluster to continue.
	Warned bool
}

// Covers reports whether a confirmation of q also holds for the current question: it has the same nodes and processes, and no harm
// that q did not show. A cluster that recovers meanwhile needs no new question.
func (q Question) Covers(now Question) bool {
	if q.Title != now.Title {
		return false
	}
	for _, fact := range now.Facts {
		newLeaderChanges := fact.Name == noLeaderChanges.Name && slices.Contains(q.Facts, noLeaderChanges)
		if (fact.Mood != Plain || newLeaderChanges) && !slices.Contains(q.Facts, fact) {
			return false
		}
	}
	return true
}

// costNames are the facts about the wait for writes. Programs read the names of facts.
var costNames = []string{"the cluster", "acks=all writes", "then"}

// lastingNames are the facts about harm that outlasts the wait, unless their mood is [Plain].
var lastingNames = []string{"data loss", "offline", "below min ISR"}

// CostFirst returns the facts with the lasting harm first, then the wait for writes, and then other warnings, each the worst first.
func CostFirst(facts []Fact) []Fact {
	rank := func(f Fact) int {
		if i := slices.Index(lastingNames, f.Name); i >= 0 && f.Mood != Plain {
			return i - len(lastingNames)
		}
		return slices.Index([]bool{slices.Contains(costNames, f.Name), f.Mood == Bad, f.Mood == Warn, true}, true)
	}
	return slices.SortedStableFunc(slices.Values(facts), func(a, b Fact) int { return rank(a) - rank(b) })
}

var (
	noLeaderChanges = Fact{"leader changes", "none", Plain}
	noneOffline     = Fact{"offline", "none", Plain}
	noneBelowMinISR = Fact{"below min ISR", "none", Plain}
)

// Effects returns the facts without those about what does not happen. A question shows these, and a dry run all.
func (q Question) Effects() []Fact {
	isNone := func(f Fact) bool { return f == noLeaderChanges || f == noneOffline || f == noneBelowMinISR }
	return slices.DeleteFunc(slices.Clone(q.Facts), isNone)
}

// Ask returns the question about an order. s is the current state of the cluster, nil if it is unknown.
func Ask(o cluster.Order, status *cluster.Status, s *admin.Snapshot) (Question, error) {
	f := Of(o.Verb)
	nodes, err := nodesOf(status, o.Nodes)
	if err != nil {
		return Question{}, err
	}
	if o.EmptyDisk {
		return askEmptyDisk(o, nodes, s)
	}
	if o.Verb == cluster.PauseReplication {
		return askReplication(o, nodes, status, s)
	}
	q := Question{Title: title(f, o, nodes), Facts: append(abroad(f, nodes, status), consequences(f, o.Extent, nodes, status, s)...)}
	if all := warnings(f, nodes, status, s); len(all) > 0 {
		q.Facts, q.Warned = append([]Fact{{"warning", strings.Join(all, "; "), Bad}}, q.Facts...), true // first, so that a small screen shows it
	}
	q.Button = cmp.Or(buttons[f.Verb], strings.ToUpper(string(f.Verb[:1]))+string(f.Verb[1:]))
	if onlyStarts(f, nodes) {
		q.Button, q.IsHarmless = "Start", !q.Warned
	}
	return q, nil
}

// buttons has the answers that differ from the verb of their fault.
var buttons = map[cluster.Verb]string{
	cluster.Slow: "Delay", cluster.Throttle: "Limit", cluster.Starve: "Limit", cluster.Fill: "Fill the disk",
}

func onlyStarts(f Kind, nodes []cluster.NodeStatus) bool {
	return f.Verb == cluster.Restart && !slices.ContainsFunc(nodes, runs)
}

func title(f Kind, o cluster.Order, nodes []cluster.NodeStatus) string {
	var roles []string
	for _, word := range o.Words {
		role := "the " + strings.Replace(word, ":", " of ", 1)
		if rack, is := strings.CutPrefix(word, "rack:"); is {
			role = "in rack " + rack
		}
		if host, is := strings.CutPrefix(word, "host:"); is {
			role = "on host " + host
		}
		if !slices.Contains(o.Nodes, word) && !slices.Contains(roles, role) {
			roles = append(roles, role)
		}
	}
	if len(roles) == 0 && len(nodes) == 1 && nodes[0].Role == cluster.Coordinator {
		roles = []string{"a ZooKeeper node"}
	}
	if f.KeepsRunning {
		return strings.Join(append([]string{f.imperative(list(o.Nodes), o.Extent)}, roles...), ", ")
	}
	how := f.Signal
	if len(nodes) == 1 && nodes[0].PID > 0 {
		how += fmt.Sprintf(", pid %d", nodes[0].PID)
	}
	verb := string(f.Verb)
	text := fmt.Sprintf("%s%s %s (%s)", strings.ToUpper(verb[:1]), verb[1:], list(o.Nodes), how)
	if onlyStarts(f, nodes) {
		text = "Start " + list(o.Nodes)
	}
	return strings.Join(append([]string{text}, roles...), ", ")
}

func runs(n cluster.NodeStatus) bool { return n.PID > 0 || n.State == cluster.Serving }

// list returns "broker-1, broker-2 and broker-3".
func list(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}
